/**
 * An OpenStack project with a router, an external gateway and a VM in a security group. Neutron does not
 * manage interconnection, so this layout attaches the router as an operator would by hand.
 */
import {
  addChassis,
  addProviderSwitch,
  addVmPort,
  connectRouter,
  NEIGHBOR_OPTIONS,
  planNatUplink,
  UPLINK_ROUTER_MAC,
} from "./commands.ts";
import type { PlatformLayout, ZoneLayout, ZoneVariation } from "./layout.ts";

const TRANSIT_SWITCH = "ts1";

/** The ACLs of the default security group, with an additional rule that allows ICMP from any address. */
const SECURITY_GROUP_ACLS = [
  "neutron_pg_drop to-lport 1001 'outport == @neutron_pg_drop && ip' drop",
  "neutron_pg_drop from-lport 1001 'inport == @neutron_pg_drop && ip' drop",
  "pg_default from-lport 1002 'inport == @pg_default && ip4' allow-related",
  "pg_default to-lport 1002 'outport == @pg_default && ip4 && ip4.src == $pg_default_ip4' allow-related",
  "pg_default to-lport 1002 'outport == @pg_default && ip4 && ip4.src == 0.0.0.0/0 && icmp4' allow-related",
];

function describeZone(name: string, n: number, variation: ZoneVariation = {}): ZoneLayout {
  const uuid = (id: number) => `0000000${n}-0000-4000-8000-00000000000${id}`;
  const mac = (suffix: string) => `fa:16:3e:00:0${n}:${suffix}`;
  const [router, tenantSwitch, publicSwitch] = [
    `neutron-${uuid(1)}`,
    `neutron-${uuid(2)}`,
    `neutron-${uuid(3)}`,
  ];
  const [tenantPort, externalPort, providerPort] = [uuid(4), uuid(5), `provnet-${uuid(6)}`];
  const [gateway, compute] = [`network${n}`, `compute${n}`];
  const subnet = `192.168.${n}0.0/24`;
  const address = `192.168.${n}0.10`;
  const vm = { name: uuid(7), mac: mac("10"), routerMac: mac("01"), addresses: [address], chassis: compute };
  const { network, nexthop, natCommands, ...nat } = planNatUplink(n, router, subnet, address, variation);
  const connect = (logicalSwitch: string, port: string, routerMac: string, cidr: string) =>
    connectRouter(router, logicalSwitch, {
      routerPort: `lrp-${port}`,
      switchPort: port,
      mac: routerMac,
      networks: [cidr],
    });
  const scheduleGateway = (port: string) =>
    variation.pinnedRouter ? [] : [`lrp-set-gateway-chassis ${port} ${gateway} 1`];
  const transit = {
    routerPort: `lrp-${name}-${TRANSIT_SWITCH}`,
    switchPort: `lsp-${TRANSIT_SWITCH}-${name}`,
    networks: [`169.254.100.${n}/24`],
  };
  return {
    router,
    subnets: [subnet],
    vm,
    uplink: {
      name: providerPort,
      mac: UPLINK_ROUTER_MAC,
      routerMac: mac("03"),
      neighbor: { routerPort: `lrp-${externalPort}`, address: nexthop },
      ...nat,
    },
    gateways: [gateway],
    sbCommands: [
      ...addChassis(gateway, `192.0.2.${n}1`, true),
      ...addChassis(compute, `192.0.2.${n}2`, false),
    ],
    nbCommands: [
      `lr-add ${router}`,
      `set Logical_Router ${router} external_ids:"neutron:router_name"=router${n} ${NEIGHBOR_OPTIONS}`,
      ...(variation.pinnedRouter ? [`set Logical_Router ${router} options:chassis=${gateway}`] : []),
      `ls-add ${tenantSwitch}`,
      ...connect(tenantSwitch, tenantPort, vm.routerMac, `192.168.${n}0.1/24`),
      ...addVmPort(tenantSwitch, vm.name, [vm.mac, address]),
      `lsp-set-port-security ${vm.name} '${vm.mac} ${address}'`,
      `set Logical_Switch_Port ${vm.name} external_ids:"neutron:port_name"=vm${n}`,
      `pg-add neutron_pg_drop ${vm.name}`,
      `pg-add pg_default ${vm.name}`,
      ...SECURITY_GROUP_ACLS.map((acl) => `acl-add ${acl}`),
      ...addProviderSwitch(publicSwitch, providerPort, "physnet1"),
      ...connect(publicSwitch, externalPort, mac("03"), network),
      ...scheduleGateway(`lrp-${externalPort}`),
      `lr-route-add ${router} 0.0.0.0/0 ${nexthop}`,
      ...natCommands,
    ],
    attachment: {
      ...transit,
      gateway,
      icNbCommands: [],
      nbCommands: [
        ...connectRouter(router, TRANSIT_SWITCH, { ...transit, mac: `02:00:00:00:0${n}:01` }),
        ...scheduleGateway(transit.routerPort),
      ],
    },
  };
}

/** The layout of Neutron 21, which uses Gateway_Chassis rows and one SNAT rule per subnet. */
export const NEUTRON_LAYOUT: PlatformLayout = {
  transitSwitch: TRANSIT_SWITCH,
  icNbCommands: [
    `ts-add ${TRANSIT_SWITCH}`,
    `set Transit_Switch ${TRANSIT_SWITCH} other_config:subnet=169.254.100.0/24`,
  ],
  describeZone,
};
