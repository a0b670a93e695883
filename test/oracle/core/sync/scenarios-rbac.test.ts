/** Runs the scenarios with one controller on the restricted listeners. Only `test:long` runs all of them. */
import { describe } from "vitest";
import { selectReleases } from "#test/harness/select-releases";
import type { Scenario } from "./scenario.ts";
import { defineScenarioTests } from "./scenarios.ts";

const RUNS_ALL = process.env.OVSDB_TEST_ALL_RBAC === "1";
const RELEASES = selectReleases("sid");
const SAMPLE_INTERVAL = 30;

/** The commands after which az1's controller must write rows that az1's certificate does not cover. */
const COMMANDS_THAT_NEED_FULL_ACCESS = [
  /^az1 set NB_Global \. '?name=(?!""|az1$)/,
  // A row that is created on an unrestricted listener has no owner.
  /^ic\.sb create .*availability_zone=\{ic\.sb Availability_Zone name=az1\}/,
];

/** Most scenarios change az1, so az1 is the restricted zone whenever possible. */
function needsFullAccess({ steps }: Scenario): boolean {
  return steps
    .flat()
    .some((command) => COMMANDS_THAT_NEED_FULL_ACCESS.some((pattern) => pattern.test(command)));
}

describe.each(RELEASES)("OVN %s with RBAC", (release) => {
  describe("and az1 restricted", () =>
    defineScenarioTests(
      release,
      { rbac: true, unrestrictedZones: ["az2"] },
      (scenario, index) => !needsFullAccess(scenario) && (RUNS_ALL || index % SAMPLE_INTERVAL === 0),
    ));
  if (RUNS_ALL)
    describe("and az2 restricted", () => defineScenarioTests(release, { rbac: true }, needsFullAccess));
});
