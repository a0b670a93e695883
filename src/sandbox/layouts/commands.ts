/** The ctl commands that the layouts share. */
import type { ZoneVariation } from "./layout.ts";

/**
 * The features that ovn-controller announces. If a chassis lacks these features, ovn-northd generates
 * different flows. A simulated chassis is as new as any ovn-northd, which ignores the features of later releases.
 */
const CHASSIS_FEATURES = [
  "ct-no-masked-label",
  "ovn-ct-lb-related",
  "mac-binding-timestamp",
  "port-up-notif",
  "fdb-timestamp",
  "ct-next-zone",
  "ct-label-flush",
  "ct-state-save",
];

/** Registers a chassis, as ovn-controller would. */
export function addChassis(name: string, address: string, isGateway: boolean): string[] {
  const features = CHASSIS_FEATURES.map((feature) => `other_config:${feature}=true`).join(" ");
  return [
    `chassis-add ${name} geneve ${address}`,
    `set Chassis ${name} hostname=${name}.example other_config:is-interconn=${isGateway} ${features}`,
  ];
}

/** A router port and its peer on a switch. */
export interface RouterLink {
  readonly routerPort: string;
  readonly switchPort: string;
  readonly mac: string;
  readonly networks: readonly string[];
}

export function connectRouter(router: string, logicalSwitch: string, link: RouterLink): string[] {
  const { routerPort, switchPort, mac, networks } = link;
  return [
    `lrp-add ${router} ${routerPort} ${mac} ${networks.join(" ")}`,
    `lsp-add ${logicalSwitch} ${switchPort}`,
    `set Logical_Switch_Port ${switchPort} type=router addresses=router options:router-port=${routerPort}`,
  ];
}

/** Adds the port of a VM. `addresses` starts with the MAC address. */
export function addVmPort(logicalSwitch: string, port: string, addresses: readonly string[]): string[] {
  return [`lsp-add ${logicalSwitch} ${port}`, `lsp-set-addresses ${port} '${addresses.join(" ")}'`];
}

/** Adds a switch that is connected to a physical network. */
export function addProviderSwitch(name: string, port: string, network: string): string[] {
  return [
    `ls-add ${name}`,
    `lsp-add ${name} ${port}`,
    `set Logical_Switch_Port ${port} type=localnet addresses=unknown options:network_name=${network}`,
  ];
}

/** Assigns an HA chassis group to a router port. The first chassis has the highest priority. */
export function addChassisGroup(name: string, routerPort: string, chassis: readonly string[]): string[] {
  const getId = (member: string) => `@${name}-${member}`;
  return [
    ...chassis.map(
      (chassisName, i) =>
        `--id=${getId(chassisName)} create HA_Chassis chassis_name=${chassisName} priority=${100 - i}`,
    ),
    `--id=@${name} create HA_Chassis_Group name=${name} ha_chassis=${chassis.map(getId).join(",")}`,
    `set Logical_Router_Port ${routerPort} ha_chassis_group=@${name}`,
  ];
}

export function planNatUplink(
  n: number,
  router: string,
  subnet: string,
  vm: string,
  variation: ZoneVariation,
) {
  const uplink = variation.sharedUplink ? "198.51.100" : `198.19.${n}`;
  const address = `${uplink}.${n}0`;
  const nexthop = `${uplink}.1`;
  const snat = variation.offLinkSnat ? `203.0.113.${n}0` : address;
  const floatingIp = variation.floatingIp ? snat.replace(/0$/, "5") : null;
  return {
    network: `${address}/24`,
    nexthop,
    source: floatingIp ?? snat,
    floatingIp,
    natCommands: [
      `lr-nat-add ${router} snat ${snat} ${subnet}`,
      ...(floatingIp === null ? [] : [`lr-nat-add ${router} dnat_and_snat ${floatingIp} ${vm}`]),
    ],
  };
}

/** The MAC address of the physical router on the uplink. */
export const UPLINK_ROUTER_MAC = "02:00:00:00:99:99";

/** The router options that Incus and Neutron set. */
export const NEIGHBOR_OPTIONS =
  "options:always_learn_from_arp_request=false options:dynamic_neigh_routers=true";
