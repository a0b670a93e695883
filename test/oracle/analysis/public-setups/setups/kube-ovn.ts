/**
 * Two kube-ovn clusters with automatic routing and ECMP: each of two transit switches prefers another node. One
 * subnet is excluded from interconnection. The guide does not show the policies, which follow the sandbox's layout.
 *
 * Source: https://github.com/kubeovn/docs/blob/master/docs/advance/with-ovn-ic.en.md
 */

import { bfdToleranceCommand } from "#test/harness/packets/topology";
import type { PublicSetup, SetupZone } from "../setup.ts";
import { assertBothDirections, combineZones, createVm, inZone, linkCommands, vmCommands } from "../setup.ts";

/** Describes a cluster of two nodes. kube-ovn adds an allow policy for each prefix in `learned`. */
export function describeCluster(
  n: number,
  transitSwitches: readonly string[],
  learned: readonly string[],
): SetupZone {
  const [zone, router, pods] = [`az${n}`, "ovn-cluster", `10.${15 + n}.0`];
  const join = { zone, router, switch: "join", networks: ["100.64.0.1/16"] };
  const subnet = { zone, router, switch: "ovn-default", networks: [`${pods}.1/16`] };
  const hosts = [1, 2].map((i) => createVm(`pod${n}${i}`, subnet, i, `${pods}.1${i}`));
  const localPrefixes = ["100.64.0.0/16", `10.19${n}.0.0/16`];
  const allow = (priority: number) => (prefix: string) =>
    `lr-policy-add ${router} ${priority} 'ip4.dst == ${prefix}' allow`;
  return {
    commands: [
      bfdToleranceCommand(n),
      ...[join, subnet, { zone, router, switch: "private", networks: [`10.19${n}.0.1/16`] }].flatMap(
        linkCommands,
      ),
      ...hosts.flatMap(vmCommands),
      ...[1, 2].flatMap((i) => [
        ...vmCommands(createVm(`node${n}${i}`, join, i, `100.64.0.${i + 1}`)),
        `${zone} pg-add ovn.default.node${i} pod${n}${i}`,
        `${zone} lr-policy-add ${router} 30000 'ip4.dst == 172.18.${n}.${i}' reroute 100.64.0.${i + 1}`,
        `${zone} lr-policy-add ${router} 29000 'ip4.src == $ovn.default.node${i}_ip4' reroute 100.64.0.${i + 1}`,
      ]),
      ...inZone(zone, [
        `set NB_Global . options:ic-route-blacklist="${localPrefixes.join()}"`,
        `set Logical_Router ${router} external_ids:vendor=kube-ovn options:dynamic_neigh_routers=true`,
        `lr-route-add ${router} 0.0.0.0/0 100.64.0.1`,
        ...[`${pods}.0/16`, ...localPrefixes].map(allow(31000)),
        ...learned.map(allow(29500)),
        `lb-add services 10.96.0.10:53 ${pods}.11:53 udp`,
        "ls-lb-add ovn-default services",
      ]),
    ],
    hosts,
    transitLinks: transitSwitches.map((name, k) => ({
      zone,
      router,
      switch: name,
      networks: [`169.254.${100 + k}.${30 * n + k}/24`],
      gateways: [`${zone}-gw${1 + k}`, `${zone}-gw${2 - k}`],
    })),
  };
}

export const KUBE_OVN: PublicSetup = {
  name: "kube-ovn's guide",
  ...combineZones([1, 2].map((n) => describeCluster(n, ["ts", "ts1"], [`10.${18 - n}.0.0/16`]))),
  satisfiedAssertions: [
    ...assertBothDirections({
      from: "az1/ovn-cluster",
      to: "az2/ovn-cluster",
      from_prefix: "10.16.0.0/16",
      to_prefix: "10.17.0.0/16",
      expect: "reachable",
    }),
  ],
  violatedAssertions: [
    ...assertBothDirections({ from: "az1/ovn-cluster", to: "az2/ovn-cluster", expect: "reachable" }),
    ...assertBothDirections({ from: "az1/ovn-cluster", to: "az2/ovn-cluster", expect: "unreachable" }),
  ],
  // A policy sends the traffic for the excluded subnet to the pod's node, which can forward it.
  unknownAssertions: [
    { from: "az1/ovn-cluster", to: "az2/ovn-cluster", to_prefix: "10.192.0.0/16", expect: "unreachable" },
  ],
};
