import { assert, expect, test } from "vitest";
import {
  findPreferredGateway,
  listUsableStandbys,
  predictFailover,
  rankDrainedGateway,
  resolvePortGateways,
  suggestGateways,
} from "#core/model/gateways/gateways";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addChassis,
  assign,
  assignGroup,
  bind,
  drain,
  pinRouter,
  publish,
  unbindInAz2,
} from "./gateway-mutations.ts";

/** Builds az1 with the gateways gw1, gw3 and gw4 and the hypervisor hv5. gw2 is in az2, and gw9 does not exist. */
function resolve(mutations: readonly FixtureMutation[]) {
  const fixture = new DeploymentFixture();
  const chassis = [
    addChassis("gw3", "registered"),
    addChassis("gw4", "registered"),
    addChassis("hv5", "hypervisor"),
  ];
  for (const mutate of [...chassis, ...mutations]) mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const view = deployment.loadedZones.get("az1")?.view;
  const port = view?.nbIndexes.routerPortByName.get("lr1-ts1");
  assert(view != null && port !== undefined);
  return { deployment, view, gateways: resolvePortGateways(view, port) };
}

/** Gives az1's transit port an HA chassis group, highest priority first. */
const assignMembers =
  (...names: string[]): FixtureMutation =>
  (fixture) =>
    fixture
      .add(
        "az1.nb",
        "HA_Chassis",
        ...names.map((name, i) => ({ _uuid: name, chassis_name: name, priority: 9 - i })),
      )
      .add("az1.nb", "HA_Chassis_Group", { name: "group1", ha_chassis: names })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "group1" });

const claimPinnedPort: FixtureMutation = (fixture) =>
  fixture
    .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
    .set("az1.sb", "Port_Binding", "lr1-ts1", { chassis: "gw1" });

test.each<[string, FixtureMutation[], string | null, string | undefined, string[], string | undefined]>([
  // input, active, preferred, usable standbys, obstacle
  ["no assignment", [], "gw1", undefined, [], undefined],
  ["three gateways", [assign("gw1", "gw4", "gw3")], "gw1", "gw1", ["gw4", "gw3"], undefined],
  ["a failover", [assign("gw1", "gw4", "gw3"), bind("gw4")], "gw4", "gw1", ["gw1", "gw3"], undefined],
  ["no claim", [assign("gw1", "gw3"), bind(null)], null, "gw1", ["gw1", "gw3"], undefined],
  ["a group with equal priorities", [assignGroup], "gw1", "gw3", ["gw3"], undefined],
  ["a group and Gateway_Chassis rows", [assign("gw4"), assignMembers("gw1")], "gw1", "gw1", [], undefined],
  [
    "a first member that no longer exists",
    [assignMembers("gw9", "gw1", "gw3")],
    "gw1",
    "gw1",
    ["gw3"],
    undefined,
  ],
  ["a first member in another zone", [assignMembers("gw2", "gw1")], "gw1", "gw1", [], "gw2"],
  ["a drained standby", [assign("gw1", "gw3", "gw4"), drain("gw3")], "gw1", "gw1", ["gw4"], undefined],
  ["only a drained standby", [assign("gw1", "gw3"), drain("gw3")], "gw1", "gw1", [], "gw3"],
  ["a hypervisor before the standby", [assign("gw1", "hv5", "gw3")], "gw1", "gw1", ["gw3"], "hv5"],
  ["a hypervisor after the standby", [assign("gw1", "gw3", "hv5")], "gw1", "gw1", ["gw3"], undefined],
  [
    "an unregistered standby",
    [addChassis("gw6", "unregistered"), assign("gw1", "gw6")],
    "gw1",
    "gw1",
    [],
    "gw6",
  ],
  ["a pinned router", [assign("gw3", "gw4"), pinRouter, claimPinnedPort], "gw1", undefined, [], undefined],
])("resolves the gateways of a port with %s", (_, mutations, active, preferred, standbys, obstacle) => {
  const { gateways } = resolve(mutations);
  const failover = predictFailover(gateways);
  expect({
    active: gateways.active,
    preferred: findPreferredGateway(gateways)?.chassis,
    standbys: listUsableStandbys(gateways).map(({ chassis }) => chassis),
    next: failover.standby?.chassis,
    obstacle: failover.obstacle?.chassis,
  }).toEqual({ active, preferred, standbys, next: standbys[0], obstacle });
});

test("the active gateway is the standby of another gateway that is to be drained", () => {
  expect(predictFailover(resolve([assign("gw1", "gw3")]).gateways, "gw3").standby?.chassis).toBe("gw1");
});

test.each<[string[], string]>([
  [["gw3", "gw4", "gw1"], "last"],
  [["gw3", "gw1", "gw4"], "middle"],
  [["gw1", "gw3", "gw4"], "first"],
  [["gw9", "gw1", "gw3"], "first"],
  [["gw2", "gw1", "gw3"], "first"],
  [["gw3", "gw1", "gw9"], "last"],
  [["gw1"], "last"],
  [["gw3"], "last"],
])("drained gateway gw1 in the group %j ranks %s", (members, rank) => {
  expect(rankDrainedGateway(resolve([assignMembers(...members), drain("gw1")]).gateways, "gw1")).toBe(rank);
});

test.each([
  ["gw1", "last"],
  ["gw3", "first"],
])("drained gateway %s in a group with equal priorities ranks %s", (name, rank) => {
  expect(rankDrainedGateway(resolve([assignGroup, drain(name)]).gateways, name)).toBe(rank);
});

test.each<[string, string, FixtureMutation[]]>([
  ["the standby has taken over", "drained", [assign("gw3", "gw1"), bind("gw3"), publish, unbindInAz2]],
  [
    "az2 still binds a port that IC-SB lacks",
    "still-used",
    [assign("gw3", "gw1"), bind("gw3"), (fixture) => fixture.drop("ic.sb", "Port_Binding")],
  ],
  ["only a member that no longer exists ranks higher", "reverted", [assignMembers("gw9", "gw1", "gw3")]],
  ["the router is pinned", "still-active", [assign("gw1", "gw3"), pinRouter, claimPinnedPort]],
])("if %s, the drain state is %s", (_, state, mutations) => {
  const { deployment } = resolve([drain("gw1"), ...mutations]);
  const zone = deployment.loadedZones.get("az1");
  expect(zone && listGatewayDrains(deployment, zone)).toMatchObject([{ name: "gw1", state }]);
});

test.each<[string, FixtureMutation[], string[]]>([
  ["no assigned port", [], ["gw1", "gw3", "gw4"]],
  ["a port that prefers gw1", [assign("gw1", "gw3")], ["gw3", "gw4", "gw1"]],
  ["an HA chassis group that prefers gw1", [assignMembers("gw1", "gw3")], ["gw3", "gw4", "gw1"]],
  ["a group whose first member no longer exists", [assignMembers("gw9", "gw3")], ["gw1", "gw4", "gw3"]],
  [
    "Gateway_Chassis rows that a group overrides",
    [assign("gw1"), assignMembers("gw3")],
    ["gw1", "gw4", "gw3"],
  ],
  ["a drained gateway", [assign("gw3"), drain("gw1")], ["gw4", "gw3", "gw1"]],
])("suggests the least used gateway first in a zone with %s", (_, mutations, names) => {
  expect(suggestGateways(resolve(mutations).view)).toEqual(
    names.map((chassis, i) => ({ chassis, priority: 20 - i })),
  );
});
