/** Tests replies that return to a network through another chassis than its requests have left through. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { buildHubFixture } from "./hub-fixture.ts";

/**
 * The network of r2-1 has VMs on gw2 and on a hypervisor. Its replies return through a port of r2-2 on the chassis
 * `edge`, which uses only VXLAN.
 */
function buildDeployment(hypervisor: string, encapsulations: readonly string[]): DeploymentState {
  const toAz1 = [{ ip_prefix: "10.1.1.0/24", nexthop: "169.254.1.1" }];
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.1.1/24"], static_routes: [{ ip_prefix: "10.1.2.0/24", nexthop: "169.254.2.2" }] }],
    2: [
      { networks: ["10.1.2.1/24"], static_routes: toAz1 },
      { networks: [], static_routes: toAz1 },
    ],
  });
  const addEncaps = (chassis: string, ip: string, types: readonly string[]) =>
    types.map((type) => {
      fixture.add("az2.sb", "Encap", { _uuid: `${chassis}-${type}`, type, ip, chassis_name: chassis });
      return `${chassis}-${type}`;
    });
  fixture
    .set("az2.sb", "Chassis", "gw2", { encaps: ["gw2", ...addEncaps("gw2", "10.255.0.2", ["vxlan"])] })
    .add("az2.sb", "Chassis", { name: "edge", encaps: addEncaps("edge", "10.255.0.8", ["vxlan"]) })
    .add("az2.sb", "Chassis", {
      name: hypervisor,
      encaps: addEncaps(hypervisor, "10.255.0.9", encapsulations),
    })
    .add(
      "az2.sb",
      "Port_Binding",
      { logical_port: "vm", datapath: "r2-1-s0", tunnel_key: 2, chassis: hypervisor },
      { logical_port: "cr-back", type: "chassisredirect", datapath: "r2-2", tunnel_key: 3, chassis: "edge" },
    )
    .add("az2.nb", "Gateway_Chassis", { name: "back", chassis_name: "edge", priority: 1 })
    .add("az2.nb", "Logical_Router_Port", {
      name: "back",
      mac: "02:00:00:00:00:12",
      networks: ["10.1.2.2/24"],
      gateway_chassis: ["back"],
    })
    .add(
      "az2.nb",
      "Logical_Switch_Port",
      { name: "vm", addresses: ["02:00:00:00:00:11 10.1.2.11"] },
      { name: "to-back", type: "router", addresses: ["router"], options: { "router-port": "back" } },
    )
    .set("az2.nb", "Logical_Router", "r2-2", { ports: ["r2-2-ts1", "back"] })
    .set("az2.nb", "Logical_Switch", "r2-1-s0", { ports: ["r2-1-s0", "r2-1-s0-host", "vm", "to-back"] });
  return new DeploymentState(fixture.dumps);
}

// The chassis of a network are traced in the order of their names.
test.for([
  { hypervisor: "a", encapsulations: ["geneve"], verdict: "partly-broken" },
  { hypervisor: "z", encapsulations: ["geneve"], verdict: "partly-broken" },
  { hypervisor: "z", encapsulations: ["geneve", "vxlan"], verdict: "reachable" },
])(
  "the requests of a network with a VM on hypervisor $hypervisor with $encapsulations are $verdict",
  ({ hypervisor, encapsulations, verdict }) => {
    const deployment = buildDeployment(hypervisor, encapsulations);
    const groups = analyzeReachability(deployment).groups.filter(
      ({ sources, destinations }) => sources[0]?.router === "r2-1" && destinations[0]?.zone === "az1",
    );
    expect(groups.map((group) => group.verdict)).toEqual([verdict]);
    expectPathsOfEveryPair(deployment);
  },
);
