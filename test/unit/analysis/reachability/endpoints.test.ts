/** Tests that only an address that can send or receive is an end of paths. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { listUnpublishedChanges } from "#deployment/gateways/port-copies";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addLoadBalancers } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms, runTrace } from "../trace/fixtures.ts";
import { addRoutedNetworks, formatPaths, setRoutes } from "./fixtures.ts";

/** Lists the paths that start in az1. */
function listPaths({ dumps }: DeploymentFixture): string[] {
  return analyzeReachability(new DeploymentState(dumps))
    .groups.filter(({ sources }) => sources[0]?.zone === "az1")
    .map((group) => `${formatPaths(group).split(" > ")[1]} ${group.verdict}`)
    .sort();
}

const addLoadBalancer = (fixture: DeploymentFixture, vips: object, options = {}) =>
  addLoadBalancers(2, "lr2", { name: "lb", vips, options })(fixture);

const routeTo = (ip_prefix: string) =>
  setRoutes(createDeploymentWithVms(), "keep", { ip_prefix, nexthop: "169.254.100.2" });

test.each([
  ["with its own route", "10.96.0.1", () => routeTo("10.96.0.1/32")],
  ["in a network of VMs", "10.0.2.2", () => createDeploymentWithVms()],
  ["with a host route", "10.96.0.1", () => addRoutedNetworks(createDeploymentWithVms(), ["10.96.0.1/32"])],
])("a VIP without backends %s has no path", (_, vip, create) => {
  expect(listPaths(addLoadBalancer(create(), { [`${vip}:80`]: "" }))).toEqual(["10.0.2.0/24 reachable"]);
});

test("a VIP with backends for only one of its ports is reachable", () => {
  const vips = { "10.96.0.1:80": "", "10.96.0.1:443": "10.0.2.10:443" };
  expect(listPaths(addLoadBalancer(routeTo("10.96.0.1/32"), vips))).toContain("10.96.0.1/32 reachable");
});

test.each([
  ["10.96.0.1", "reachable"],
  ["169.254.100.9", "unknown"],
])("with neighbor_responder=none, a request to VIP %s is %s", (vip, expected) => {
  const { dumps } = addLoadBalancer(
    routeTo("10.96.0.1/32"),
    { [`${vip}:80`]: "10.0.2.10:80" },
    { neighbor_responder: "none" },
  );
  expect(runTrace(dumps, "vm1", vip, { protocol: "tcp", port: 80 }).verdict).toBe(expected);
});

test("a router port's host prefix has no path", () => {
  const fixture = createDeploymentWithVms().set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
    networks: ["10.0.2.1/24", "10.0.9.1/32"],
  });
  const { groups } = analyzeReachability(new DeploymentState(fixture.dumps));
  expect(groups.map(formatPaths).sort()).toEqual(["10.0.1.0/24 > 10.0.2.0/24", "10.0.2.0/24 > 10.0.1.0/24"]);
});

test.each([
  ["", []],
  ["gw1", ["gateway-mismatch"]],
])('a declared port with chassis "%s" and no gateway in IC-SB has the faults %j', (chassis, expected) => {
  const { dumps } = createDeploymentWithVms()
    .add("ic.nb", "Transit_Switch_Port", { name: "ts1-az1", type: "router", chassis })
    .set("ic.nb", "Transit_Switch", "ts1", { ports: ["ts1-az1"] })
    .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  expect(zone && listUnpublishedChanges(zone, "ts1-az1").map(({ cause }) => cause)).toEqual(expected);
});
