/** Tests tracing with the configuration that platforms add: default routes, policies and Neutron names. */
import { expect, test } from "vitest";
import { findTraceEndpoints } from "#analysis/trace/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { addPolicies } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";

/** Gives lr1 a default route via a node on ls1. Unless `isLearned` is set, az1 filters out az2's route. */
function createDeploymentWithUplink(isLearned = false): DeploymentFixture {
  const fixture = createDeploymentWithVms()
    .add("az1.nb", "Logical_Switch_Port", { name: "node", addresses: ["aa:aa:aa:aa:01:fe 10.0.1.254"] })
    .set("az1.nb", "Logical_Switch", "ls1", { ports: ["ls1-lr1", "vm1", "node"] })
    .add("az1.sb", "Port_Binding", { logical_port: "node", datapath: "ls1", tunnel_key: 2, chassis: "gw1" })
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "default",
      ip_prefix: "0.0.0.0/0",
      nexthop: "10.0.1.254",
    })
    .set("az1.nb", "Logical_Router", "lr1", {
      static_routes: ["default", ...(isLearned ? ["10.0.2.1/24"] : [])],
    });
  if (isLearned) return fixture;
  return fixture
    .drop("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24")
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": "10.0.2.0/24" } });
}

const addPolicy = (fixture: DeploymentFixture, row: Row) =>
  addPolicies(1, { _uuid: "p", priority: 1, ...row })(fixture);

const REROUTE = { match: "ip4.src == 10.0.1.10", action: "reroute", nexthops: ["10.0.1.254"] };

test.each([
  ["request", "vm1", "vm2", "forward"],
  ["reply", "vm2", "vm1", "return"],
] as const)("explains the missing route when the %s follows a default route", (_, from, to, direction) => {
  const found = runTrace(createDeploymentWithUplink().dumps, from, to);
  expect(found.verdict).toBe("unreachable");
  expect(found[direction].paths[0]?.obstacles[0]).toMatchObject({
    text: "router lr1 has no route to 10.0.2.0/24 of zone az2, so route 0.0.0.0/0 sends the packet to 10.0.1.254",
    explanation: { prefix: "10.0.2.0/24", verdict: "rejected" },
  });
});

test.each([
  ["the missing route", false, "unreachable no-route+leaves-ovn?"],
  ["the policy if the route is learned", true, "unreachable policy-diverts+leaves-ovn?"],
])("with a reroute policy, reports %s", (_, isLearned, expected) => {
  const { dumps } = addPolicy(createDeploymentWithUplink(isLearned), REROUTE);
  expect(summarizeVerdict(runTrace(dumps).forward)).toBe(expected);
});

test("reports the missing route when the packet follows a source route with a prefix of the same length", () => {
  const route = { ip_prefix: "10.0.1.0/24", policy: "src-ip" };
  const { dumps } = createDeploymentWithUplink().set(
    "az1.nb",
    "Logical_Router_Static_Route",
    "default",
    route,
  );
  expect(summarizeVerdict(runTrace(dumps).forward)).toBe("unreachable no-route+leaves-ovn?");
});

test("reports no missing route for an external address", () => {
  const { forward } = runTrace(createDeploymentWithUplink().dumps, "vm1", "198.51.100.1");
  expect(summarizeVerdict(forward)).toBe("external leaves-ovn?");
});

test("a missing route to a VM on a physical network makes the verdict unknown", () => {
  const { dumps } = createDeploymentWithUplink()
    .add("az2.nb", "Logical_Switch_Port", { name: "physical", type: "localnet" })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "physical"] });
  expect(summarizeVerdict(runTrace(dumps).forward)).toBe("unknown no-route?+leaves-ovn?");
});

test.each([
  ["lr1-ls1", "reachable -"],
  ["lr1-ts1", "unreachable policy"],
])("with a drop policy for inport %s, a router's reply to another zone is %s", (port, expected) => {
  const { dumps } = addPolicy(createDeploymentWithVms(), { match: `inport == "${port}"`, action: "drop" });
  expect(summarizeVerdict(runTrace(dumps, "vm2", "10.0.1.1").return)).toBe(expected);
});

test("a Neutron name matches every port with that name, unless a port has the name in NB", () => {
  const named = (name: string) => ({ external_ids: { "neutron:port_name": name } });
  const { dumps } = createDeploymentWithVms()
    .set("az1.nb", "Logical_Switch_Port", "vm1", named("web"))
    .set("az2.nb", "Logical_Switch_Port", "vm2", named("web"))
    .set("az1.nb", "Logical_Switch_Port", "ls1-lr1", named("vm1"));
  const find = (text: string) =>
    findTraceEndpoints(new DeploymentState(dumps), text).map(({ at }) => at?.row.name);
  expect(["web", "az2/web", "vm1"].map(find)).toEqual([["vm1", "vm2"], ["vm2"], ["vm1"]]);
});

test.each(["icNb", "icSb"] as const)(
  "without %s, traces both zones but does not explain a route",
  (database) => {
    const unreachable = { [database]: buildUnreachable(database) };
    expect(runTrace({ ...createDeploymentWithVms().dumps, ...unreachable }).verdict).toBe("reachable");
    const { forward } = runTrace({ ...createDeploymentWithUplink().dumps, ...unreachable });
    expect(forward.paths[0]?.obstacles[0]).toMatchObject({
      cause: "no-route",
      explanation: { verdict: "unknown" },
    });
  },
);

test("without IC-SB, a remote port of an unconfigured zone makes the verdict unknown", () => {
  const { zones, icNb } = createDeploymentWithVms().dumps;
  const dumps = { icNb, icSb: buildUnreachable("icSb"), zones: zones.slice(0, 1) };
  expect(summarizeVerdict(runTrace(dumps, "vm1", "10.0.2.10").forward)).toBe("unknown zone-unavailable?");
});
