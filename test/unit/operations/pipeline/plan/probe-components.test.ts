import { expect, test } from "vitest";
import type { InvolvedComponent } from "#operations/pipeline/plan/change";
import { ComponentProbe, describeComponent } from "#operations/pipeline/plan/probe-components";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { LivenessScript } from "../../liveness-results.ts";
import { FROM_CRON, IMPAIRED, UNKNOWN, withGateway } from "../../liveness-results.ts";
import { buildState } from "../fixture-states.ts";
import { ScriptedSession } from "../scripted-session.ts";

const STATE = buildState();
const CONTROLLER = {
  zone: "az2",
  configIndex: 1,
  kind: "controller",
  isRequired: true,
  changesFlows: true,
} as const;
const NORTHD = { ...CONTROLLER, kind: "northd" } as const;
const GATEWAY = { ...CONTROLLER, kind: "gateway", chassis: "gw2" } as const;

function createProbe(liveness: LivenessScript, increment = true) {
  const scripted = new ScriptedSession(STATE, liveness);
  scripted.now = 60_000;
  const probe = new ComponentProbe(scripted.session, { timeout: 1000, increment });
  const findFaults = async (components: InvolvedComponent[] = [CONTROLLER, NORTHD, GATEWAY]) =>
    (await probe.findFaults(components)).map(
      (fault) =>
        `${fault.liveness.state}: ${describeComponent(fault, fault.liveness).text}${fault.runsFromCron ? " (cron)" : ""}`,
    );
  return { scripted, findFaults };
}

const cronJob = (state: "on-time" | "overdue") =>
  ({ state, intervalSeconds: 60, lastRun: null, ageSeconds: null, resolutionSeconds: 0 }) as const;
const NORTHD_STOPPED = "not-working: ovn-northd is stopped or paused";
const CONTROLLER_STOPPED = "not-working: the controller is stopped or paused";

test.each<[string, LivenessScript, unknown[]]>([
  ["working components", { az1: { controller: STOPPED }, az2: withGateway("gw9", STOPPED) }, []],
  ["a stopped ovn-northd", { az2: { northd: STOPPED } }, [NORTHD_STOPPED]],
  [
    "a silent gateway",
    { az2: withGateway("gw2", UNRESPONSIVE) },
    ["not-working: ovn-controller on gateway gw2 is not responding"],
  ],
  ["an unknown gateway", { az2: withGateway("gw2", UNKNOWN) }, []],
  ["a failed IC-SB", { icSb: IMPAIRED }, ["not-working: IC-SB cannot write"]],
  ["an unknown IC-SB", { icSb: UNKNOWN }, []],
  [
    "a failed IC-SB and a stopped controller",
    { icSb: IMPAIRED, az2: { controller: STOPPED } },
    [CONTROLLER_STOPPED],
  ],
  [
    "a punctual cron job",
    { az2: { ...FROM_CRON, cronJob: cronJob("on-time"), northd: STOPPED } },
    ["unknown: the controller runs only from cron (cron)", NORTHD_STOPPED],
  ],
  [
    "an overdue cron job",
    { az2: { ...FROM_CRON, cronJob: cronJob("overdue") } },
    ["not-working: the controller runs only from cron (cron)"],
  ],
  ["an overdue cron job that a daemon has replaced", { az2: { cronJob: cronJob("overdue") } }, []],
  [
    "a zone without a name",
    { az2: null },
    Array(2).fill(expect.stringMatching(/^unknown: .* name is not set/)),
  ],
])("lists the faults of %s", async (_, liveness, faults) => {
  expect(await createProbe(liveness).findFaults()).toEqual(faults);
});

test.each([
  [true, true, true],
  [true, false, false],
  [false, true, false],
])(
  "with increment=%s and isRequired=%s, the probe increments: %s",
  async (allowed, isRequired, increment) => {
    const { scripted, findFaults } = createProbe({}, allowed);
    await findFaults([
      { ...NORTHD, isRequired },
      { ...GATEWAY, isRequired: false },
    ]);
    expect(scripted.probes).toMatchObject([{ increment, controllers: [], gateways: ["gw2"] }]);
    expect(new Set(scripted.probes[0]?.zones)).toEqual(new Set(["az2"]));
  },
);

test("a result older than five seconds is checked without an increment, which can only add faults", async () => {
  const { scripted, findFaults } = createProbe({ az2: { northd: STOPPED } });
  const findAfter = (milliseconds: number) => {
    scripted.now += milliseconds;
    return findFaults([CONTROLLER, NORTHD]);
  };
  await findAfter(0);
  scripted.liveness = { az2: { controller: STOPPED } };
  expect(await findAfter(5000)).toEqual([NORTHD_STOPPED]);
  expect(await findAfter(1)).toEqual([CONTROLLER_STOPPED, NORTHD_STOPPED]);
  await findAfter(1);
  expect(scripted.probes.map(({ increment }) => increment)).toEqual([true, false]);
});

test("an unknown component has the hint of its probe, and a failed one suggests a probe", () => {
  expect(describeComponent(NORTHD, UNKNOWN).hints).toEqual(["retry"]);
  expect(describeComponent(NORTHD, STOPPED).hints).toEqual([
    { argv: expect.arrayContaining(["status", "--probe"]) },
  ]);
});
