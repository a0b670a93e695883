/**
 * A dual-stack Incus OVN network. The router has the same name in every zone. It has a gateway port to the
 * uplink, and policies that prevent address spoofing. Incus records transit addresses in the transit switch's
 * external IDs.
 */
import {
  addChassis,
  addChassisGroup,
  addProviderSwitch,
  addVmPort,
  connectRouter,
  NEIGHBOR_OPTIONS,
  planNatUplink,
  UPLINK_ROUTER_MAC,
} from "./commands.ts";
import type { PlatformLayout, ZoneLayout, ZoneVariation } from "./layout.ts";

const NETWORK = "incus-net2";
const ROUTER = `${NETWORK}-lr`;
const TRANSIT_SWITCH = "ts-incus-region-default-net";
const GATEWAY_MTU = "options:gateway_mtu=1442";

function describeZone(name: string, n: number, variation: ZoneVariation = {}): ZoneLayout {
  // All ports of an Incus router have the same MAC address.
  const mac = `10:66:6a:00:0${n}:02`;
  const [ipv4, ipv6] = [`10.${n}.2.`, `fd42:${n}:2::`];
  const subnets = [`${ipv4}0/24`, `${ipv6}/64`] as const;
  const gateways = [`member${n}1`, `member${n}2`] as const;
  const vm = {
    name: `${NETWORK}-instance-${n}-eth0`,
    mac: `10:66:6a:01:0${n}:02`,
    routerMac: mac,
    addresses: [`${ipv4}2`, `${ipv6}2`] as const,
    // Two gateways can fail over only while an instance runs on a third member.
    chassis: `member${n}3`,
  };
  const { network, nexthop, natCommands, ...nat } = planNatUplink(
    n,
    ROUTER,
    subnets[0],
    vm.addresses[0],
    variation,
  );
  const [internalPort, externalPort] = [`${ROUTER}-lrp-int`, `${ROUTER}-lrp-ext`];
  const providerPort = `${NETWORK}-ls-ext-lsp-provider`;
  const connect = (side: "int" | "ext", networks: readonly string[]) =>
    connectRouter(ROUTER, `${NETWORK}-ls-${side}`, {
      routerPort: `${ROUTER}-lrp-${side}`,
      switchPort: `${NETWORK}-ls-${side}-lsp-router`,
      mac,
      networks,
    });
  const allowSources = (family: "ip4" | "ip6", subnet: string) => [
    `create Address_Set name=incus_net2_routes_${family} addresses="${subnet}"`,
    `lr-policy-add ${ROUTER} 600 '(inport == "${internalPort}" && ${family} && ${family}.src == $incus_net2_routes_${family})' allow`,
  ];
  const allocation = [`169.254.7.${16 + n}`, `fd42:a:b:7::${n}`];
  const transit = {
    routerPort: TRANSIT_SWITCH,
    switchPort: `${TRANSIT_SWITCH}-${name}`,
    networks: [`${allocation[0]}/28`, `${allocation[1]}/64`],
  };
  return {
    router: ROUTER,
    subnets,
    vm,
    uplink: {
      name: providerPort,
      mac: UPLINK_ROUTER_MAC,
      routerMac: mac,
      neighbor: { routerPort: externalPort, address: nexthop },
      ...nat,
    },
    gateways,
    sbCommands: [...gateways, vm.chassis].flatMap((chassis, i) =>
      addChassis(chassis, `192.0.2.${n}${i + 1}`, chassis !== vm.chassis),
    ),
    nbCommands: [
      `lr-add ${ROUTER}`,
      `set Logical_Router ${ROUTER} ${NEIGHBOR_OPTIONS}`,
      ...addProviderSwitch(`${NETWORK}-ls-ext`, providerPort, "UPLINK"),
      ...connect("ext", [network]),
      ...addChassisGroup(NETWORK, externalPort, gateways),
      `set Logical_Router_Port ${externalPort} ${GATEWAY_MTU}`,
      `lr-route-add ${ROUTER} 0.0.0.0/0 ${nexthop} ${externalPort}`,
      ...natCommands,
      `ls-add ${NETWORK}-ls-int`,
      ...connect("int", [`${ipv4}1/24`, `${ipv6}1/64`]),
      ...addVmPort(`${NETWORK}-ls-int`, vm.name, [vm.mac, ...vm.addresses]),
      ...allowSources("ip4", subnets[0]),
      ...allowSources("ip6", subnets[1]),
      `lr-policy-add ${ROUTER} 500 '(inport == "${internalPort}")' drop`,
    ],
    attachment: {
      ...transit,
      gateway: gateways[1],
      icNbCommands: [
        `set Transit_Switch ${TRANSIT_SWITCH} external_ids:incus-allocation-${name}="${allocation.join(",")}"`,
      ],
      nbCommands: [
        ...connectRouter(ROUTER, TRANSIT_SWITCH, { ...transit, mac }),
        ...addChassisGroup(TRANSIT_SWITCH, transit.routerPort, gateways.toReversed()),
        `set Logical_Router_Port ${transit.routerPort} ${GATEWAY_MTU}`,
      ],
    },
  };
}

/** The layout of Incus 7.0 with a network integration. */
export const INCUS_LAYOUT: PlatformLayout = {
  transitSwitch: TRANSIT_SWITCH,
  icNbCommands: [
    `ts-add ${TRANSIT_SWITCH}`,
    ...["managed=true", "subnet-ipv4=169.254.7.16/28", 'subnet-ipv6="fd42:a:b:7::/64"'].map(
      (pair) => `set Transit_Switch ${TRANSIT_SWITCH} external_ids:incus-${pair}`,
    ),
  ],
  describeZone,
};
