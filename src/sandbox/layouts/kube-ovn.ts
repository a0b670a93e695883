/**
 * A kube-ovn cluster with three nodes, two of which are gateways. A policy reroutes each pod's traffic to the
 * pod's node. That node acts as the uplink. Traffic follows a learned route only after kube-ovn adds an allow
 * policy.
 */
import { addChassis, addVmPort, connectRouter } from "./commands.ts";
import type { PlatformLayout, ZoneLayout } from "./layout.ts";

const ROUTER = "ovn-cluster";
const TRANSIT_SWITCH = "ts";
const NODES = [1, 2, 3];

function describeZone(name: string, n: number): ZoneLayout {
  const pods = `10.${15 + n}.0`;
  const subnet = `${pods}.0/16`;
  const mac = (suffix: string) => `02:00:00:0${n}:${suffix}`;
  const describeNode = (i: number) => ({
    chassis: `node${n}${i}`,
    underlay: `192.0.2.${n}${i}`,
    group: `ovn.default.node${n}${i}`,
    join: { name: `node-node${n}${i}`, mac: mac(`01:0${i}`), address: `100.64.0.${i + 1}` },
    pod: { name: `pod${n}${i}.default`, mac: mac(`02:0${i}`), address: `${pods}.1${i}` },
  });
  const nodes = NODES.map(describeNode);
  const first = describeNode(1);
  // Two gateways can fail over only while a pod runs on a third node.
  const gateways = [describeNode(2).chassis, describeNode(3).chassis] as const;
  const addSubnet = (logicalSwitch: string, routerMac: string, network: string) => [
    `ls-add ${logicalSwitch}`,
    ...connectRouter(ROUTER, logicalSwitch, {
      routerPort: `${ROUTER}-${logicalSwitch}`,
      switchPort: `${logicalSwitch}-${ROUTER}`,
      mac: routerMac,
      networks: [network],
    }),
  ];
  const transit = {
    routerPort: `${name}-${TRANSIT_SWITCH}`,
    switchPort: `${TRANSIT_SWITCH}-${name}`,
    networks: [`169.254.100.${100 - 7 * n}/24`],
  };
  const denylist = ["100.64.0.0/16", ...nodes.map(({ underlay }) => underlay)].join(",");
  return {
    router: ROUTER,
    subnets: [subnet],
    vm: {
      name: first.pod.name,
      mac: first.pod.mac,
      routerMac: mac("00:02"),
      addresses: [first.pod.address],
      chassis: first.chassis,
    },
    uplink: {
      name: first.join.name,
      mac: first.join.mac,
      routerMac: mac("00:01"),
      source: first.pod.address,
      floatingIp: null,
      neighbor: null,
    },
    gateways,
    sbCommands: nodes.flatMap(({ chassis, underlay }) =>
      addChassis(chassis, underlay, gateways.includes(chassis)),
    ),
    nbCommands: [
      `set NB_Global . options:ic-route-blacklist="${denylist}"`,
      `lr-add ${ROUTER}`,
      `set Logical_Router ${ROUTER} options:dynamic_neigh_routers=true external_ids:vendor=kube-ovn`,
      ...addSubnet("join", mac("00:01"), "100.64.0.1/16"),
      ...addSubnet("ovn-default", mac("00:02"), `${pods}.1/16`),
      `lr-route-add ${ROUTER} 0.0.0.0/0 100.64.0.1`,
      `lr-policy-add ${ROUTER} 31000 'ip4.dst == ${subnet}' allow`,
      `lr-policy-add ${ROUTER} 31000 'ip4.dst == 100.64.0.0/16' allow`,
      `lb-add cluster-tcp-loadbalancer 10.96.0.10:53 ${first.pod.address}:53 tcp`,
      "ls-lb-add ovn-default cluster-tcp-loadbalancer",
      ...nodes.flatMap(({ underlay, group, join, pod }) => [
        ...addVmPort("join", join.name, [join.mac, join.address]),
        ...addVmPort("ovn-default", pod.name, [pod.mac, pod.address]),
        `pg-add ${group} ${pod.name}`,
        `acl-add ${group} to-lport 3000 'ip4.src == ${join.address} && ip4.dst == $${group}_ip4' allow-related`,
        `lr-policy-add ${ROUTER} 30000 'ip4.dst == ${underlay}' reroute ${join.address}`,
        `lr-policy-add ${ROUTER} 29000 'ip4.src == $${group}_ip4' reroute ${join.address}`,
      ]),
    ],
    attachment: {
      ...transit,
      gateway: gateways[0],
      icNbCommands: [],
      nbCommands: [
        ...connectRouter(ROUTER, TRANSIT_SWITCH, { ...transit, mac: mac("03:01") }),
        ...gateways.map(
          (chassis, i) => `lrp-set-gateway-chassis ${transit.routerPort} ${chassis} ${100 - i}`,
        ),
      ],
    },
  };
}

/** The layout of kube-ovn with automatic route exchange. */
export const KUBE_OVN_LAYOUT: PlatformLayout = {
  transitSwitch: TRANSIT_SWITCH,
  icNbCommands: [
    `ts-add ${TRANSIT_SWITCH}`,
    `set Transit_Switch ${TRANSIT_SWITCH} external_ids:vendor=kube-ovn external_ids:subnet=169.254.100.0/24`,
  ],
  describeZone,
  followLearnedRoute(prefix, effect) {
    const policy = `${ROUTER} 29500 'ip${prefix.includes(":") ? 6 : 4}.dst == ${prefix}'`;
    return [
      effect === "added"
        ? `--may-exist lr-policy-add ${policy} allow`
        : `--if-exists lr-policy-del ${policy}`,
    ];
  },
};
