/** Tests that the plan of a zone's removal or adoption is the same whether or not its two states share their traces. */
import { expect, onTestFinished, test, vi } from "vitest";
import type { PathGroup } from "#analysis/paths/paths";
import { listEndZones } from "#analysis/paths/paths";
import type { ComparedStates, PathPrediction } from "#analysis/reachability/index";
import { analyzeReachability, predictReachability, predictZoneChange } from "#analysis/reachability/index";
import { TrafficClassifier } from "#analysis/reachability/probes/traffic-classes";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeRequest } from "#operations/pipeline/index";
import { planChange } from "#operations/pipeline/index";
import { describeAdoption } from "#operations/pipeline/plan/retired-zones";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import { buildZoneRemoval } from "#operations/zone/lifecycle";
import { adoptZoneRow } from "#operations/zone/zone-edits";
import { describeGroups, describePrediction } from "#test/harness/analysis/every-pair";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  buildPlannedDeployment,
  createRandomPlan,
  TENANT_FAULTS,
} from "#test/harness/analysis/random-tenants";
import { createRandom } from "#test/harness/random";
import { down, record } from "#test/unit/analysis/doctor/cases/tunnels";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";

async function drainAz2(deployment: DeploymentState): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(deployment);
  await simulation.apply<"nb">({ database: "nb", zone: "az2", fill: (txn) => setZoneDrained(txn) });
  await simulation.converge();
  return simulation.getState();
}

const addStaticRoute: FixtureMutation = (fixture) =>
  fixture
    .drop("az1.nb", "Logical_Router_Static_Route")
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "static",
      ip_prefix: "10.0.2.0/24",
      nexthop: "169.254.100.2",
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["static"] });

const addSnat: FixtureMutation = (fixture) =>
  fixture
    .add("az2.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "169.254.100.2",
      logical_ip: "10.0.2.0/24",
    })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["snat"] });

test.each<[string, FixtureMutation, { isTraced: boolean; effects: string[] }]>([
  ["no traffic", () => {}, { isTraced: false, effects: [] }],
  ["a static route into it", addStaticRoute, { isTraced: true, effects: ["lost"] }],
  ["SNAT to its transit address", addSnat, { isTraced: true, effects: ["lost"] }],
])("plans the removal of a drained zone with %s", async (_, mutate, expected) => {
  const fixture = createDeploymentWithVms();
  mutate(fixture);
  const deployment = await drainAz2(new DeploymentState(fixture.dumps));
  analyzeReachability(deployment);
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  const { paths } = await planChange(deployment, buildZoneRemoval("az2"));
  const effects = [...new Set(paths.map(({ effect }) => effect))];
  expect({ isTraced: classify.mock.calls.length > 0, effects }).toEqual(expected);
});

const renameRow = (from: string, to: string): DatabaseEdit<"icSb"> => ({
  database: "icSb",
  zone: null,
  fill: (txn) => adoptZoneRow(txn, from, to),
});
const ADOPTION: ChangeRequest = { edits: [renameRow("former", "az2")], retiredZones: ["former"] };

async function simulate(deployment: DeploymentState, { edits, retiredZones }: ChangeRequest) {
  const simulation = new SimulatedDeployment(deployment, retiredZones);
  for (const edit of edits) await simulation.apply(edit);
  await simulation.converge();
  return simulation.getState();
}

/** Before an adoption, a route of the zone is missing because the zone is not registered, and afterwards by intent. */
function omitReason(group: PathGroup): PathGroup {
  const isStopped =
    ["broken", "not-connected", "blocked"].includes(group.verdict) && listEndZones(group).includes("az2");
  return isStopped ? { ...group, verdict: "blocked", causes: [] } : group;
}

/** No plan reports a blocked path of a removed zone. A trace of both states counts it against its source's transits. */
function omitTransits(group: PathGroup): PathGroup {
  return group.verdict === "blocked" && listEndZones(group).includes("az2")
    ? { ...group, transits: [] }
    : group;
}

async function renameAz2(deployment: DeploymentState): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(deployment);
  await simulation.apply(renameRow("az2", "former"));
  return simulation.getState();
}

test("the adoption of a drained zone traces each pair in one state", async () => {
  const deployment = await renameAz2(await drainAz2(new DeploymentState(createDeploymentWithVms().dumps)));
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  expect(await planChange(deployment, ADOPTION)).toMatchObject({ paths: [], errors: [] });
  expect(classify.mock.calls.map(([from]) => from.states.length)).toEqual([1, 1]);
});

test("a change is an adoption only if each retired zone is adopted", async () => {
  const before = await renameAz2(new DeploymentState(createDeploymentWithVms().dumps));
  const states = [before, await simulate(before, ADOPTION)] as const;
  expect(describeAdoption(states, ["former"])?.zones).toEqual(["former", "az2"]);
  expect(describeAdoption(states, ["former", "az9"])).toBeNull();
});

test("a changed domain is traced in both states, although the zone is idle in one", async () => {
  const connected = new DeploymentState(createDeploymentWithVms().dumps);
  const drained = await drainAz2(connected);
  const change = { zones: ["az2"], index: 1, isChanged: () => true } as const;
  expect(describePrediction(predictZoneChange(connected.withRows({}), drained.withRows({}), change))).toEqual(
    describePrediction(predictReachability(connected, drained)),
  );
});

test.each([
  { zone: "az3", isTraced: false },
  { zone: "az2", isTraced: true },
])("a path from az1 to az2 that is broken in az1, if $zone is adopted", ({ zone, isTraced }) => {
  const fixture = createDeploymentWithVms();
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false });
  const [before, after] = [new DeploymentState(fixture.dumps), new DeploymentState(fixture.dumps)];
  expect(analyzeReachability(after).groups.map(({ verdict }) => verdict)).toEqual(["broken", "broken"]);
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  predictZoneChange(before, after, { zones: [zone], index: 1, isChanged: () => false });
  expect(classify.mock.calls.length > 0).toBe(isTraced);
  expect(analyzeReachability(after).groups.map(({ verdict }) => verdict)).toEqual(["broken", "broken"]);
});

test("a path whose fault belongs to no single zone is traced in both states", () => {
  const fixture = createDeploymentWithVms();
  record("gw1", [down("gw2")])(fixture);
  const [before, after] = [new DeploymentState(fixture.dumps), new DeploymentState(fixture.dumps)];
  const broken = { causes: [{ verdict: "broken", cause: "tunnel-down", zone: null }] };
  expect(analyzeReachability(after).groups).toMatchObject([broken, broken]);
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  predictZoneChange(before, after, { zones: ["az3"], index: 1, isChanged: () => false });
  expect(classify).toHaveBeenCalled();
});

const dropRequests =
  (match: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az2.nb", "Logical_Router_Policy", { _uuid: "drop", priority: 10, match, action: "drop" })
      .set("az2.nb", "Logical_Router", "lr2", { policies: ["drop"] });

test.each([
  { match: "ip4", isTraced: false },
  { match: "ip4 && reg0 == 1", isTraced: true },
])("plans the removal of a zone whose policy drops $match", async ({ match, isTraced }) => {
  const fixture = createDeploymentWithVms();
  dropRequests(match)(fixture);
  const before = new DeploymentState(fixture.dumps);
  const after = await simulate(before, buildZoneRemoval("az2"));
  analyzeReachability(before);
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  predictZoneChange(before, after, { zones: ["az2"], index: 0, isChanged: () => false });
  expect(classify.mock.calls.length > 0).toBe(isTraced);
});

test.each([1, 2, 3, 5])(
  "predicts a removal and an adoption like a trace of both states (seed %i)",
  async (seed) => {
    const plan = createRandomPlan(createRandom(seed));
    const fault = TENANT_FAULTS[seed % TENANT_FAULTS.length];
    const tenants = plan.tenants.map((tenant, i) => (i === 0 && fault ? { ...tenant, fault } : tenant));
    const drained = await drainAz2(await buildPlannedDeployment({ ...plan, tenants }));
    const renamed = await renameAz2(drained);
    const changes = [
      [drained, await simulate(drained, buildZoneRemoval("az2"))],
      [await simulate(renamed, { edits: [] }), await simulate(renamed, ADOPTION)],
    ] as const;
    for (const index of [0, 1] as const) {
      const describe = (predict: (...states: ComparedStates) => PathPrediction) => {
        const states = [changes[index][0].withRows({}), changes[index][1].withRows({})] as const;
        // A pair has no effect on a plan if it is routed in both states, or if a fault stops it in both.
        const { routed, ...prediction } = predict(...states);
        return {
          ...describePrediction({
            ...prediction,
            routed: routed.filter(
              ({ wasDelivered, isDelivered, findBarrier }) =>
                !wasDelivered && (isDelivered || findBarrier() !== "fault"),
            ),
          }),
          paths: states.map((state, i) =>
            describeGroups(
              analyzeReachability(state)
                .groups.map((group) => (i < index ? omitReason(group) : group))
                .map((group) => (index === 0 ? omitTransits(group) : group)),
            ),
          ),
        };
      };
      const change = { zones: ["az2", "former"], index, isChanged: () => false };
      expect(describe((...states) => predictZoneChange(...states, change))).toEqual(
        describe(predictReachability),
      );
    }
  },
);
