/** Tests which networks of a switch with several router ports have hosts. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { listTrafficSources } from "#analysis/routing/traffic-sources";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

/** Connects a second router to ls2, which keeps only the given VMs. */
function createSharedSwitch(...vms: string[]): DeploymentFixture {
  const fixture = createDeploymentWithVms();
  if (vms.length === 0) fixture.drop("az2.nb", "Logical_Switch_Port", "vm2");
  return fixture
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "back",
      ip_prefix: "10.0.0.0/16",
      nexthop: "10.0.2.1",
    })
    .add("az2.nb", "Logical_Router_Port", {
      name: "edge-ls2",
      mac: "aa:aa:aa:aa:09:02",
      networks: ["10.0.2.2/24"],
    })
    .add("az2.nb", "Logical_Router", { name: "edge", ports: ["edge-ls2"], static_routes: ["back"] })
    .add("az2.nb", "Logical_Switch_Port", {
      name: "ls2-edge",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "edge-ls2" },
    })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "ls2-edge", ...vms] });
}

function listVerdicts({ dumps }: DeploymentFixture): string[] {
  return analyzeReachability(new DeploymentState(dumps)).groups.map(({ verdict }) => verdict);
}

test("a join switch has no paths", () => {
  expect(listVerdicts(createSharedSwitch())).toEqual([]);
});

test("a network with a VM and two routers is reachable through either router", () => {
  expect(listVerdicts(createSharedSwitch("vm2"))).toEqual(Array(4).fill("reachable"));
});

test("a network without a VM has paths, even if its router has two ports on the switch", () => {
  const fixture = createSharedSwitch()
    .set("az2.nb", "Logical_Router", "edge", { ports: [] })
    .set("az2.nb", "Logical_Router_Port", "edge-ls2", { networks: ["fd00:2::1/64"] })
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "edge-ls2"] });
  expect(listVerdicts(fixture)).toEqual(["reachable", "reachable"]);
});

test("policies are not checked for a host on a join switch", () => {
  const countSources = ({ dumps }: DeploymentFixture) => {
    const view = new DeploymentState(dumps).loadedZones.get("az2")?.view;
    return (
      view && [...view.nb.Logical_Router].flatMap((router) => listTrafficSources(view, router, [])).length
    );
  };
  expect([createSharedSwitch(), createSharedSwitch("vm2")].map(countSources)).toEqual([0, 2]);
});
