// Tests the grade of the paths that are lost with a localnet port or a transit switch.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { Follower, TIMEOUT_MS } from "../monitoring/follower.ts";
import { LEARNED_ROUTE } from "./fixtures.ts";
import { Layout } from "./layout.ts";

type Change = (layout: Layout) => unknown;

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

function build(...changes: Change[]): DeploymentState {
  const layout = new Layout().uplink("az2/lr2", "public", "192.0.2.11/24");
  setZoneOptions(2, { "ic-route-blacklist": "192.0.2.0/24" })(layout.fixture);
  for (const change of changes) change(layout);
  return new DeploymentState(layout.fixture.dumps);
}

const reach = (prefix: string) => (layout: Layout) => layout.route("az1/lr1", prefix, "169.254.100.2");
const reachUplink = reach("192.0.2.0/24");
const deleteLocalnet: Change = ({ fixture }) =>
  fixture
    .unlink("az2.nb", ["Logical_Switch", "public", "ports"], "public-ln")
    .drop("az2.nb", "Logical_Switch_Port", "public-ln");

test.each<[string, number, Change]>([
  ["the provider network", 1, reachUplink],
  [
    "a network behind a physical router",
    1,
    (layout) => reach("203.0.113.0/24")(layout).route("az2/lr2", "203.0.113.0/24", "192.0.2.1"),
  ],
  [
    "a provider network with two routers",
    1,
    (layout) => reachUplink(layout).connect("az2/other", "public", "192.0.2.12/24"),
  ],
  ["an uplink that no other zone uses", 0, () => {}],
  [
    "a provider network whose VMs are still reached",
    0,
    (layout) =>
      reachUplink(layout).port("az2/public", { name: "vm9", addresses: ["aa:aa:aa:aa:09:09 192.0.2.9"] }),
  ],
])("the deleted localnet port of %s closes %i paths", (_, closed, setUp) => {
  const [baseline, now] = [build(setUp), build(setUp, deleteLocalnet)];
  const { losses, findings } = diagnoseDeployment(now, { baseline });
  expect(losses).toEqual({ closed, removed: 0, unknown: 0, narrowed: 0, retired: 0 });
  const ids = closed === 0 ? [] : [expect.stringContaining("public-ln")];
  expect(findings.filter(({ code }) => code === "IC0655").map(({ id }) => id)).toEqual(ids);
  expect(computeStatus(now).paths?.broken).toBe(0);
  expect(computeStatus(now, { baseline: now }).losses?.closed).toBe(0);
  expect(new Follower(baseline).change(now).advance(TIMEOUT_MS).losses).toHaveLength(ids.length);
});

test("a localnet port that is replaced by another one closes no path", () => {
  const add: Change = (layout) =>
    layout.port("az2/public", { name: "new", type: "localnet", addresses: ["unknown"] });
  const { losses } = computeStatus(build(reachUplink, deleteLocalnet, add), { baseline: build(reachUplink) });
  expect(losses?.closed).toBe(0);
});

test.each([
  ["deleted", { removed: 2, closed: 0 }],
  ["kept", { removed: 0, closed: 2 }],
])("the paths that lose their switch ports with a transit switch that is %s", (state, expected) => {
  const disconnect: Change = ({ fixture }) => {
    if (state === "deleted") fixture.drop("ic.nb", "Transit_Switch");
    fixture.drop("ic.sb", "Port_Binding").drop("ic.sb", "Route");
    for (const nb of ["az1.nb", "az2.nb"] as const)
      fixture
        .drop(nb, "Logical_Switch_Port", "ts1-az1", "ts1-az2")
        .set(nb, "Logical_Switch", "ts1", { ports: [] })
        .drop(nb, "Logical_Router_Static_Route", LEARNED_ROUTE, "10.0.1.1/24")
        .set(nb, "Logical_Router", `lr${nb[2]}`, { static_routes: [] });
  };
  expect(computeStatus(build(disconnect), { baseline: build() }).losses).toMatchObject(expected);
});
