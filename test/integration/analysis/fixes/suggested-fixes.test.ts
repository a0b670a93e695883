// Runs the suggested commands of the doctor test cases on real servers, next to a tenant with the same addresses.

import { afterAll, beforeAll, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import type { PathSet } from "#analysis/paths/paths";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import type { Fix } from "#core/util/problem";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { sampleCases } from "#test/harness/combinations";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { CASES } from "#test/unit/analysis/doctor/cases/all";
import { addBystander, addNetwork, BYSTANDER, BYSTANDER_PATHS } from "./bystander.ts";
import {
  CHECKS_WITHOUT_RUNNABLE_FIX,
  CUT_OFF_CASES,
  INTENDED_LOSSES,
  OWN_PATHS,
  PREPARATIONS,
  SKIPPED_CASES,
  UNCONVERGED_CASES,
} from "./case-settings.ts";
import { FixTestbed, listZoneViews } from "./fix-testbed.ts";

/** Checks whether a command, as a test case expects it, changes a database and needs no value from the operator. */
function isRunnable(command: string): boolean {
  const hasPlaceholder = /(?<![\w-])(?!NAT )[A-Z][A-Z_]+(?![\w-])/.test(command);
  return (
    /^\w+: ovn-(\S*[ns]bctl(?! list)|icctl(?! trace| route| status| reachability| ipam list| gateway ping)) /.test(
      command,
    ) && !hasPlaceholder
  );
}

/** The cases with a runnable command. The title is the code, and the position among the cases of that code. */
const RUNNABLE_CASES = CASES.map((checkCase) => {
  const { code, mutate, fix: commands } = checkCase;
  return {
    title: `${code}/${CASES.filter((other) => other.code === code).indexOf(checkCase) + 1}`,
    code,
    mutate,
    commands,
  };
}).filter(({ commands }) => commands.some(isRunnable));

test("every check either has a case that runs its fix, or is listed with the reason why it has none", () => {
  const covered = RUNNABLE_CASES.filter(({ title }) => !(title in SKIPPED_CASES)).map(({ code }) => code);
  const listed = Object.values(CHECKS_WITHOUT_RUNNABLE_FIX).flatMap((codes) => codes.trim().split(/\s+/));
  const skipped = new Set(Object.keys(SKIPPED_CASES).map((title) => title.replace(/\/.*/, "")));
  const runnable = new Set([...covered, ...skipped]);
  expect([...runnable, ...listed].sort()).toEqual(DOCTOR_CHECKS.map(({ code }) => code));
});

test("every setting belongs to a case with a runnable command", () => {
  const titles = [SKIPPED_CASES, PREPARATIONS, INTENDED_LOSSES].flatMap(Object.keys);
  const opening = OWN_PATHS.flatMap(([cases]) => cases.split(/\s+/));
  expect(RUNNABLE_CASES.map(({ title }) => title)).toEqual(
    expect.arrayContaining([...titles, ...opening, ...UNCONVERGED_CASES, ...CUT_OFF_CASES]),
  );
});

let testbed: FixTestbed;
beforeAll(async () => {
  testbed = await FixTestbed.start();
}, INSTALL_TIMEOUT_MS);
afterAll(() => testbed?.stop());

/** Builds the rows of a case, and adds the rows that the case implies but ovn-northd needs. */
function buildFixture(title: string, mutate: FixtureMutation): DeploymentFixture {
  const fixture = new DeploymentFixture();
  mutate(fixture);
  for (const [i, view] of listZoneViews(new DeploymentState(fixture.dumps)).entries()) {
    const [n, uplink] = [i + 1, `lr${i + 1}-ts1`];
    if (view.nbIndexes.routerPortByName.has(`lr${n}-ls1`)) addNetwork(fixture, n, `lr${n}-ls1`);
    const port = view.nbIndexes.routerPortByName.get(uplink);
    const chassis = view.sb.Chassis.get(view.sbIndexes.portByName.get(`cr-${uplink}`)?.chassis ?? "");
    if (chassis === undefined || port?.gateway_chassis.length !== 0 || port.ha_chassis_group !== null)
      continue;
    fixture
      .add(`az${n}.nb`, "Gateway_Chassis", { name: "active", chassis_name: chassis.name })
      .set(`az${n}.nb`, "Logical_Router_Port", uplink, { gateway_chassis: ["active"] });
  }
  addBystander(fixture);
  PREPARATIONS[title]?.(fixture);
  return fixture;
}

function listPaths({ sources, destinations }: PathSet): string[] {
  return sources.flatMap((from) =>
    destinations.map((to) => `${from.router} ${from.prefix} > ${to.router} ${to.prefix}`),
  );
}

/** Lists the reachable paths that start or end in the bystander's networks. */
function listBystanderPaths(deployment: DeploymentState): string[] {
  const reachable = analyzeReachability(deployment).groups.filter(({ verdict }) => verdict === "reachable");
  return reachable
    .flatMap(listPaths)
    .filter((path) => path.includes(BYSTANDER))
    .sort();
}

test.each(sampleCases(RUNNABLE_CASES.filter(({ title }) => !(title in SKIPPED_CASES))))(
  "the fix for $title is pasted whole into a shell of another zone, clears the finding, and loses or opens no other path",
  async ({ title, code, mutate }) => {
    const checks = DOCTOR_CHECKS.filter((check) => check.code === code);
    const diagnose = (deployment: DeploymentState) =>
      runChecks(deployment, checks, { verbose: true }).findings;
    await testbed.load(buildFixture(title, mutate).dumps);
    // A running controller would clear these findings without the fix.
    const isPending = checks[0]?.awaits === "controller" || UNCONVERGED_CASES.includes(title);
    const before = await (isPending ? testbed.read() : testbed.converge());
    await testbed.expectSameDiagnosisFromDump();
    // The testbed has no hosts.
    const blocks = diagnose(before).map(({ fix }) =>
      fix.filter((command) => !command.host || command.argv[0] === "ovn-appctl"),
    );
    const commands: Fix[] = [];
    for (const block of blocks) {
      await testbed.paste(block, before);
      const complete = block.filter(({ placeholders }) => placeholders === undefined);
      const pasted = complete.filter(({ isAlternative }) => !isAlternative);
      // A block without a default leaves the choice to the operator, who takes the first alternative.
      const chosen = pasted.length > 0 ? [] : complete.slice(0, 1).map(({ isAlternative: _, ...fix }) => fix);
      await testbed.paste(chosen, before);
      commands.push(...pasted, ...chosen);
    }
    expect(commands, "the suggested commands").not.toEqual([]);
    if (isPending) {
      // A change can now be pending in the other zone, but that is another finding.
      const fixed = diagnose(before).map(({ id }) => id);
      const left = diagnose(await testbed.read()).filter(({ id }) => fixed.includes(id));
      expect(
        left.map(({ text }) => text),
        "the findings before convergence",
      ).toEqual([]);
    }
    const after = await testbed.converge();

    expect(diagnose(after), "the findings after convergence").toEqual([]);
    const changes = compareReachability(before, after);
    const lost = changes.filter(
      (change) =>
        change.effect === "lost" ||
        (change.effect === "unknown" && change.after !== "reachable" && change.after !== null),
    );
    if (title in INTENDED_LOSSES)
      expect(commands.filter(({ condition }) => condition === undefined)).toEqual([]);
    expect(lost.flatMap(listPaths).sort(), "the lost paths").toEqual(INTENDED_LOSSES[title] ?? []);
    const opened = changes.filter(({ effect }) => effect === "gained");
    const own = OWN_PATHS.find(([titles]) => titles.split(/\s+/).includes(title))?.[1] ?? [];
    expect(
      opened.flatMap(listPaths).filter((path) => !own.includes(path)),
      "the other opened paths",
    ).toEqual([]);
    expect(listBystanderPaths(after), "the paths of the bystander").toEqual(
      CUT_OFF_CASES.includes(title) ? [] : BYSTANDER_PATHS,
    );
  },
);
