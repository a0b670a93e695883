/**
 * Custom kube-ovn VPCs that reach the other cluster through peer ports of the default VPC. Each VPC has static
 * routes to selected networks only; vpc-u deliberately has none to the other cluster's pods or VPC. The source's
 * private subnets are omitted.
 *
 * Source: https://github.com/FabioColona/kube-ovn-multitenancy-thesis/tree/dadab4faf7831ecbab86352abc2029c94b01cd73/04-kube-ovn-ic
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import {
  assertBothDirections,
  combineZones,
  createVm,
  inZone,
  linkCommands,
  listMeshFlows,
  vmCommands,
} from "../setup.ts";
import { describeCluster } from "./kube-ovn.ts";

/** `net` is the first three octets of the VPC's subnet, and `k` numbers its peering. */
function describeVpc(
  zone: string,
  router: string,
  k: number,
  net: string,
  routes: readonly string[],
): SetupZone {
  const subnet = { zone, router, switch: `${router}-subnet`, networks: [`${net}.1/24`] };
  const pod = createVm(`${router}-pod`, subnet, 2, `${net}.10`);
  const peering = inZone(zone, [
    `set Logical_Router ${router} external_ids:vendor=kube-ovn`,
    `lrp-add ${router} from-${router} 02:00:00:00:0${k}:01 169.254.${k}.1/30 peer=to-${router}`,
    `lrp-add ovn-cluster to-${router} 02:00:00:00:0${k}:02 169.254.${k}.2/30 peer=from-${router}`,
    `lr-route-add ovn-cluster ${net}.0/24 169.254.${k}.1`,
    `lr-policy-add ovn-cluster 29600 'ip4.dst == ${net}.0/24' allow`,
    ...routes.map((prefix) => `lr-route-add ${router} ${prefix} 169.254.${k}.2`),
  ]);
  return {
    commands: [...linkCommands(subnet), ...vmCommands(pod), ...peering],
    hosts: [pod],
    transitLinks: [],
  };
}

const PODS = ["10.16.0.0/16", "10.17.0.0/16"] as const;

const zones = combineZones([
  describeCluster(1, ["ts"], [PODS[1], "10.60.0.0/24"]),
  describeCluster(2, ["ts"], [PODS[0], "10.90.0.0/24", "10.91.0.0/24"]),
  describeVpc("az1", "vpc-t", 0, "10.90.0", [...PODS, "10.60.0.0/24"]),
  describeVpc("az1", "vpc-u", 1, "10.91.0", []),
  describeVpc("az2", "vpc-b", 2, "10.60.0", [...PODS, "10.90.0.0/24"]),
]);

export const PEERED_VPCS: PublicSetup = {
  name: "peered kube-ovn VPCs",
  ...zones,
  flows: listMeshFlows(zones.hosts.filter(({ name }) => name !== "vpc-u-pod")),
  satisfiedAssertions: [
    ...assertBothDirections({ from: "az1/vpc-t", to: "az2/vpc-b", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/vpc-u", to: "az2/vpc-b", expect: "unreachable" }),
    ...assertBothDirections({ from: "az1/vpc-u", to: "az1/vpc-t", expect: "unreachable" }),
  ],
  violatedAssertions: assertBothDirections({ from: "az1/vpc-t", to: "az2/vpc-b", expect: "unreachable" }),
};
