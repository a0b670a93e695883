/** Tests the difference in reachability between two states. */
import { expect, test } from "vitest";
import { compareReachability, predictReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis, assign, bind, publish } from "#test/unit/deployment/gateway-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addAcl, addPolicy, addRoutedNetworks, formatPaths, setRoutes } from "./fixtures.ts";

/** Also checks that a plan reports the same differences as `snapshot diff`. */
function compare(before: DeploymentFixture, after: DeploymentFixture): string[] {
  const states = [new DeploymentState(before.dumps), new DeploymentState(after.dumps)] as const;
  const changes = compareReachability(...states);
  expect(predictReachability(...states).changes).toEqual(changes);
  return changes
    .map((change) => `${formatPaths(change)} ${change.effect}: ${change.before} to ${change.after}`)
    .sort();
}

const both = (text: string) => [`10.0.1.0/24 > 10.0.2.0/24 ${text}`, `10.0.2.0/24 > 10.0.1.0/24 ${text}`];
const dropHost = (address: string) =>
  addPolicy(createDeploymentWithVms(), { match: `ip4.dst == ${address}`, action: "drop" });

test("equal states have no difference, even if a path is broken", () => {
  const broken = setRoutes(createDeploymentWithVms(), "drop");
  expect(compare(createDeploymentWithVms(), createDeploymentWithVms())).toEqual([]);
  expect(compare(broken, broken)).toEqual([]);
});

test("a deleted route loses both directions, and its return gains them", () => {
  const broken = setRoutes(createDeploymentWithVms(), "drop");
  expect(compare(createDeploymentWithVms(), broken)).toEqual(both("lost: reachable to broken"));
  expect(compare(broken, createDeploymentWithVms())).toEqual(both("gained: broken to reachable"));
});

test("a path is lost if another host or port is blocked than before", () => {
  expect(compare(dropHost("10.0.2.7"), dropHost("10.0.2.8"))).toEqual(both("lost: blocked to blocked"));
  const dropPort = (port: number) => addAcl(createDeploymentWithVms(), `tcp.dst == ${port}`);
  expect(compare(dropPort(22), dropPort(23))).toEqual(["10.0.1.0/24 > 10.0.2.0/24 lost: blocked to blocked"]);
});

test("only the withdrawn networks of a class are lost", () => {
  const withNetworks = (...prefixes: string[]) => addRoutedNetworks(createDeploymentWithVms(), prefixes);
  expect(compare(withNetworks("172.16.1.0/24", "172.16.2.0/24"), withNetworks("172.16.1.0/24"))).toEqual([
    "10.0.1.0/24 > 172.16.2.0/24 lost: reachable to null",
  ]);
});

test("a router whose switch port names another router port has broken paths", () => {
  const detached = createDeploymentWithVms().set("az2.nb", "Logical_Switch_Port", "ts1-az2", {
    options: { "router-port": "other" },
  });
  expect(compare(createDeploymentWithVms(), detached)).toEqual(both("lost: reachable to broken"));
});

test("a setting that is not simulated makes the effect unknown", () => {
  const jump = addPolicy(createDeploymentWithVms(), { match: "ip4", action: "jump" });
  expect(compare(createDeploymentWithVms(), jump)).toEqual(both("unknown: reachable to unknown"));
});

test.each([
  ["recreated", labelToUuid("nb", "Logical_Router", "lr2"), labelToUuid("nb", "Logical_Router", "new")],
  ["renamed", '"name":"lr2"', '"name":"new"'],
])("a router that was %s has the same paths", (_, old, now) => {
  const { dumps } = createDeploymentWithVms();
  const text = JSON.stringify(dumps);
  expect(text).toContain(old);
  const changed = new DeploymentState(JSON.parse(text.replaceAll(old, now)));
  expect(compareReachability(new DeploymentState(dumps), changed)).toEqual([]);
});

test("the paths of a zone that becomes unreadable are listed once, as unknown", () => {
  const { dumps } = createDeploymentWithVms();
  const nb = {
    database: "nb",
    remote: "unix:nb.sock",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  const zones = dumps.zones.map((zone, i) => (i === 1 ? { ...zone, nb } : zone));
  const changes = compareReachability(new DeploymentState(dumps), new DeploymentState({ ...dumps, zones }));
  expect(changes.map((change) => `${formatPaths(change)} ${change.effect}`)).toEqual([
    "10.0.1.0/24 > 10.0.2.0/24 unknown",
    "10.0.2.0/24 > 10.0.1.0/24 unknown",
  ]);
});

test("replacing ECMP routes of which one fails may move flows to it, so the effect is unknown", () => {
  const createDeployment = (prefix: string) =>
    setRoutes(
      createDeploymentWithVms(),
      "drop",
      { ip_prefix: prefix, nexthop: "169.254.100.2" },
      { ip_prefix: prefix, nexthop: "169.254.100.77" },
    );
  expect(compare(createDeployment("10.0.2.0/24"), createDeployment("10.0.2.0/24"))).toEqual([]);
  expect(compare(createDeployment("10.0.2.0/24"), createDeployment("10.0.0.0/8"))).toContain(
    "10.0.1.0/24 > 10.0.2.0/24 unknown: partly-broken to partly-broken",
  );
});

test("a partly broken path whose port moves to another gateway is not lost", () => {
  const createDeployment = () =>
    setRoutes(
      createDeploymentWithVms(),
      "drop",
      { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" },
      { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.77" },
    );
  const moved = createDeployment()
    .drop("az1.nb", "Gateway_Chassis", "lr1-gw")
    .set("az2.sb", "Port_Binding", "ts1-az1", { chassis: "gw3" });
  for (const mutate of [addChassis("gw3", "registered"), assign("gw3"), bind("gw3"), publish]) mutate(moved);
  expect(compare(createDeployment(), moved)).toEqual(both("moved: partly-broken to partly-broken"));
});

test("a plan lists an unknown path if its next hop changes, and omits it otherwise", () => {
  const createDeployment = (nexthop: string) =>
    addPolicy(setRoutes(createDeploymentWithVms(), "drop", { ip_prefix: "10.0.2.0/24", nexthop }), {
      match: "ip4",
      action: "allow",
      bfd_sessions: ["bfd"],
    }).add("az1.nb", "BFD", { _uuid: "bfd", logical_port: "lr1-ts1", dst_ip: nexthop });
  const [before, after] = [createDeployment("169.254.100.2"), createDeployment("169.254.100.77")];
  expect(compare(before, after)).toEqual(both("unknown: unknown to unknown"));
  const state = new DeploymentState(before.dumps);
  expect(predictReachability(state, state).changes).toEqual([]);
});
