// Runs the rounds of `ZoneReadiness` on scripted probes, in simulated time.
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { ZoneEndpoints } from "#core/connection/endpoints";
import type { readZoneName } from "#core/connection/zone-name";
import { yieldToIo } from "#core/util/event-loop";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { ZoneReadiness } from "#operations/wait/zone-readiness";
import { STOPPED, UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { LivenessScript } from "../liveness-results.ts";
import { buildLiveness, FROM_CRON, IMPAIRED, UNKNOWN, UNTESTABLE, withGateway } from "../liveness-results.ts";
import { buildState } from "../pipeline/fixture-states.ts";

const REMOTE = { remotes: "unix:none", tls: {} };
const AZ1: ZoneEndpoints = { name: "az1", nb: REMOTE, sb: REMOTE };

interface Scenario {
  /** The awaited zone. Default: az1. */
  readonly zone?: string;
  readonly configured?: readonly ZoneEndpoints[];
  readonly nameInNb?: Awaited<ReturnType<typeof readZoneName>>;
  readonly state?: DeploymentState;
  readonly timeout?: number;
}

function watchZone({
  zone = "az1",
  configured = [AZ1],
  nameInNb = "az1",
  state,
  timeout = 30_000,
}: Scenario = {}) {
  let now = 0;
  let resume = () => {};
  let scripts: Record<"passive" | "incremented", LivenessScript>;
  const [pauses, timeouts, probes] = [[] as number[], new Set<number>(), [] as string[]];
  const spies = [
    vi.spyOn(performance, "now").mockImplementation(() => now),
    vi.spyOn(timers, "setTimeout").mockImplementation((milliseconds = 0) => {
      pauses.push(milliseconds);
      return new Promise((resolve) => {
        resume = () => resolve(undefined);
      });
    }),
  ];
  syncBuiltinESMExports();
  const [pool, controller] = [new ConnectionPool({ timeout }), new AbortController()];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
    return pool.close();
  });
  const readiness = new ZoneReadiness(
    { icNb: REMOTE, icSb: REMOTE, zones: configured },
    [zone],
    { pool, timeout, signal: controller.signal },
    {
      async probeLiveness({ zones }, options) {
        probes.push(!options.increment ? "read" : options.zones?.length === 0 ? "write test" : "increment");
        timeouts.add(options.timeout);
        const names = zones.map(({ name }) => name);
        return buildLiveness(options.increment ? scripts.incremented : scripts.passive, names, options);
      },
      readDeployment: async () => state ?? buildState(),
      readZoneName: async () => nameInNb,
    },
  );
  const listener = vi.fn();
  let unsubscribe: (() => void) | undefined;
  return {
    pauses,
    timeouts,
    listener,
    abort: () => controller.abort(),
    unsubscribe: () => unsubscribe?.(),
    /** Runs a round at the time `at`, and returns its result and its probes. */
    async runRound(at: number, passive: LivenessScript = {}, incremented = passive) {
      [now, scripts] = [at, { passive, incremented }];
      unsubscribe ??= readiness.subscribe(listener);
      resume();
      await yieldToIo();
      return { ...readiness.getResult(zone), probes: probes.splice(0) };
    },
  };
}

const [READ, INCREMENT, WRITE_TEST] = [["read"], ["read", "increment"], ["read", "write test"]];
const reached = (text: string, probes = INCREMENT) => ({ state: "reached", text, probes });
const missing = (text: string, probes = READ) => ({ state: "missing", text, probes });
const unknown = (text: string, probes = READ) => ({ state: "unknown", text, probes });
const READY = "zone az1: the controller and ovn-northd responded";
const SLOW_NORTHD = { az1: { northd: UNRESPONSIVE } };
const STOPPED_NORTHD = { az1: { northd: STOPPED } };

describe("a configured zone", () => {
  const gateways = [WORKING, UNTESTABLE].map((liveness, i) => ({ name: `gw${i}`, liveness }));

  test.each<[string, LivenessScript, object]>([
    ["working components", {}, reached(READY)],
    [
      "a working and an untestable gateway",
      { az1: { gateways } },
      reached("zone az1: the controller, ovn-northd and 1 gateway responded; 1 gateway not tested"),
    ],
    [
      "an untestable controller",
      { az1: { controller: UNTESTABLE } },
      { ...reached("zone az1: ovn-northd responded"), warning: "the controller of zone az1 was not tested" },
    ],
    [
      "two stopped components",
      { az1: { controller: STOPPED, northd: STOPPED, ...withGateway("gw1", UNKNOWN) } },
      missing("the controller of zone az1 is stopped or paused; ovn-northd of zone az1 is stopped or paused"),
    ],
    ["an unknown ovn-northd", { az1: { northd: UNKNOWN } }, unknown("ovn-northd of zone az1 was not tested")],
    ["a failed IC-NB", { icNb: IMPAIRED }, missing("IC-NB cannot write")],
    ["an unknown IC-SB", { icSb: UNKNOWN, icNb: IMPAIRED }, unknown("IC-SB was not tested")],
    ...[{ zone: "az9" }, { configIndex: null }].map((az1): [string, LivenessScript, object] => [
      `the identity ${JSON.stringify(az1)}`,
      { az1 },
      unknown("cannot check zone az1: the NB configured for it has another NB_Global.name"),
    ]),
  ])("is judged with %s", async (_, liveness, expected) => {
    expect(await watchZone().runRound(0, liveness)).toEqual(expected);
  });

  test.each<[string, Scenario, object]>([
    ["by its name in NB", { configured: [{ ...AZ1, name: null }] }, reached(READY)],
    [
      "without its NB",
      { configured: [{ ...AZ1, nb: null }] },
      { ...unknown("cannot check zone az1: its NB is not configured", []), isFinal: true },
    ],
    [
      "without any configured zone",
      { configured: [] },
      { ...unknown("cannot check zone az1: its SB is not configured", []), isFinal: true },
    ],
    [
      "while an NB without a label is unreadable",
      {
        configured: [{ ...AZ1, name: null }],
        nameInNb: new ProblemError("refused", { code: "unreachable" }),
      },
      { ...unknown("cannot check zone az1: refused", []), isFinal: false },
    ],
  ])("is located %s", async (_, scenario, expected) => {
    expect(await watchZone(scenario).runRound(0)).toEqual(expected);
  });

  test.each<[string, LivenessScript, string[]]>([
    ["no fault", {}, READ],
    ["a slow ovn-northd", SLOW_NORTHD, READ],
    [
      "a slow ovn-northd and an untestable controller",
      { az1: { northd: UNRESPONSIVE, controller: UNTESTABLE } },
      READ,
    ],
    ["a stopped gateway", { az1: withGateway("gw1", STOPPED) }, READ],
    ["a stopped ovn-northd", STOPPED_NORTHD, INCREMENT],
    ["an unknown ovn-northd", { az1: { northd: UNKNOWN } }, INCREMENT],
    ["a failed IC-SB", { icSb: IMPAIRED }, INCREMENT],
  ])("is incremented again after %s only if the first increment is obsolete", async (_, liveness, probes) => {
    const { runRound } = watchZone();
    await runRound(0);
    await runRound(1000, liveness);
    expect(await runRound(2000)).toEqual(reached(READY, probes));
  });

  test("is ready without a second increment when a slow ovn-northd acknowledges the first", async () => {
    const { runRound, pauses, listener } = watchZone();
    expect(await runRound(0, {}, SLOW_NORTHD)).toEqual(
      missing("ovn-northd of zone az1 is not responding", INCREMENT),
    );
    expect(await runRound(9000)).toEqual(reached(READY, READ));
    expect([pauses, listener.mock.calls.length]).toEqual([[500, 5000], 2]);
  });

  test("doubles the pause between increments that fail, up to 30 seconds", async () => {
    const { runRound } = watchZone();
    await runRound(0, {}, STOPPED_NORTHD);
    for (const at of [1000, 3000, 7000, 15_000, 31_000, 61_000]) {
      expect((await runRound(at - 1, {}, STOPPED_NORTHD)).probes).toEqual(READ);
      expect((await runRound(at, {}, STOPPED_NORTHD)).probes).toEqual(INCREMENT);
    }
  });

  test.each(["abort", "unsubscribe"] as const)("is not probed after %s", async (end) => {
    const watch = watchZone();
    await watch.runRound(0);
    watch[end]();
    expect([(await watch.runRound(5000)).probes, watch.pauses]).toEqual([[], [5000]]);
  });

  test.each([
    [1, 1000],
    [3000, 3000],
    [30_000, 5000],
  ])("limits the probes of a wait of %i ms to %i ms", async (timeout, limit) => {
    const { runRound, timeouts } = watchZone({ timeout });
    await runRound(0);
    expect([...timeouts]).toEqual([limit]);
  });
});

describe("the write test", () => {
  const SLOW = { az1: { controller: UNRESPONSIVE } };
  const CONTROLLER = "the controller of zone az1 is not responding";

  test("that succeeds is repeated only after the controller has recovered", async () => {
    const { runRound } = watchZone();
    expect(await runRound(0, SLOW)).toEqual(missing(CONTROLLER, WRITE_TEST));
    expect(await runRound(9000, SLOW)).toEqual(missing(CONTROLLER));
    await runRound(9001);
    expect(await runRound(9002, SLOW)).toEqual(missing(CONTROLLER, WRITE_TEST));
  });

  test("that fails names the database, and is repeated every five seconds", async () => {
    const { runRound } = watchZone();
    expect(await runRound(1000, SLOW, { icSb: IMPAIRED })).toEqual(missing("IC-SB cannot write", WRITE_TEST));
    expect(await runRound(5999, SLOW)).toEqual(missing("IC-SB cannot write"));
    expect(await runRound(6000, SLOW)).toEqual(missing(CONTROLLER, WRITE_TEST));
  });

  test("does not follow an increment", async () => {
    expect(await watchZone().runRound(0, {}, SLOW)).toEqual(missing(CONTROLLER, INCREMENT));
  });
});

describe("a zone that runs from cron", () => {
  const JOB = {
    intervalSeconds: 60,
    lastRun: "2026-12-18T00:00:00.000Z",
    ageSeconds: 30,
    resolutionSeconds: 0,
  };
  const cron = (state: "on-time" | "overdue" | "unknown") => ({
    az1: { ...FROM_CRON, cronJob: { ...JOB, state } },
  });
  const text = expect.stringMatching(
    /^zone az1: sync runs from cron .*; no changes are pending; ovn-northd responded$/,
  );
  const withdraw: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Route", "az1");
  const addStaleDatapath: FixtureMutation = (fixture) =>
    fixture.add("ic.sb", "Datapath_Binding", { _uuid: "old", transit_switch: "old", tunnel_key: 16711690 });
  const ONE_CHANGE = missing("zone az1 runs sync from cron, and has 1 pending change");

  test.each<[string, DeploymentState, LivenessScript, object]>([
    ["no pending change", buildState(), cron("on-time"), reached(text)],
    [
      "a job of unknown age",
      buildState(),
      cron("unknown"),
      { ...reached(text), warning: "the controller of zone az1 runs only from cron" },
    ],
    [
      "an overdue job",
      buildState(),
      cron("overdue"),
      missing(`the sync from cron in zone az1 is overdue: its last recorded success was at ${JOB.lastRun}`),
    ],
    ["a route to advertise", buildState([withdraw]), cron("on-time"), ONE_CHANGE],
    ["a change that needs the IC-SB lock", buildState([addStaleDatapath]), cron("on-time"), ONE_CHANGE],
    [
      "such a change, a route to advertise and restricted access",
      buildState([(fixture) => fixture.enableRbac("az1"), addStaleDatapath, withdraw]),
      cron("on-time"),
      ONE_CHANGE,
    ],
    [
      "unreadable databases",
      buildState([], { az1: "unreachable" }),
      cron("on-time"),
      unknown(expect.stringMatching(/^cannot check zone az1 for pending changes: .*connection refused/)),
    ],
  ])("is judged with %s", async (_, state, liveness, expected) => {
    expect(await watchZone({ state }).runRound(0, liveness)).toEqual(expected);
  });

  test("is incremented again after an overdue job has run", async () => {
    const { runRound } = watchZone();
    await runRound(0, cron("on-time"));
    await runRound(1000, cron("overdue"));
    expect(await runRound(2000, cron("on-time"))).toEqual(reached(text));
  });
});

describe("a peer", () => {
  const REGISTERED = "peer az2 is registered; its NB and SB were not checked";
  const RESPONDED = `${REGISTERED}; its controller responded`;
  const SILENT = { az2: { controller: UNRESPONSIVE } };
  const SILENCE = "the controller of zone az2 is not responding";
  const UNTESTED = "the controller of zone az2 was not tested";

  test.each<[string, LivenessScript, object]>([
    ["a controller that responds", {}, reached(RESPONDED)],
    ["a silent controller", SILENT, missing(SILENCE, INCREMENT)],
    [
      "a controller that has never responded",
      { az2: { controller: UNKNOWN } },
      { ...reached(REGISTERED), warning: UNTESTED },
    ],
    [
      "a controller that responded earlier",
      { az2: { controller: { ...UNKNOWN, cause: "unresponsive" } } },
      unknown(UNTESTED, INCREMENT),
    ],
    ["no registration", { az2: null }, missing("zone az2 is not registered")],
    ["a failed IC-SB", { icSb: IMPAIRED }, missing("IC-SB cannot write")],
  ])("is judged with %s", async (_, liveness, expected) => {
    expect(await watchZone({ zone: "az2" }).runRound(0, liveness)).toEqual(expected);
  });

  test("is incremented again only after a change of its controller or an outage", async () => {
    const { runRound } = watchZone({ zone: "az2" });
    const OVN: LivenessScript = { az2: { activeController: "ovn" } };
    await runRound(0);
    expect(await runRound(10_000)).toEqual(reached(RESPONDED, READ));
    expect(await runRound(20_000, OVN)).toEqual(reached(RESPONDED));
    await runRound(30_000, { icSb: IMPAIRED });
    expect(await runRound(40_000, OVN)).toEqual(reached(RESPONDED));
  });

  test("keeps its fault until the backoff ends or its controller responds", async () => {
    const { runRound } = watchZone({ zone: "az2" });
    await runRound(0, SILENT);
    expect(await runRound(999, { az2: { controller: UNKNOWN } })).toEqual(missing(SILENCE));
    expect(await runRound(1000, SILENT)).toEqual(missing(SILENCE, INCREMENT));
    expect(await runRound(1001)).toEqual(reached(RESPONDED, READ));
  });
});
