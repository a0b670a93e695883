import { describe } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { selectReleases } from "#test/harness/select-releases";
import { defineScenarioTests } from "./scenarios.ts";

/** OVN 23.03 runs the scenarios with known differences, and one in this many of the others. */
const SAMPLE_INTERVAL = 24;

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) =>
  defineScenarioTests(
    release,
    {},
    ({ differs }, index) =>
      RUNS_ALL_COMBINATIONS ||
      release !== "23.03.1" ||
      differs !== undefined ||
      index % SAMPLE_INTERVAL === 0,
  ),
);
