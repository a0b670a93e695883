/**
 * A cloud with one transit switch per tenant. All tenants use the same addresses. Tenant 7 in the second zone:
 *
 *     t7-az2-vm1, 10.2.0.11 -- net-t7 -- vpc-t7 (169.254.100.2) -- ts-t7
 *
 * The rows are written with `create`, because `lsp-add` and `lrp-add` search all existing ports.
 */
import { addChassis } from "./commands.ts";

/** A zone that hosts tenants. */
export interface TenantZone {
  readonly name: string;
  /** The number in the zone's addresses, from 1 to `MAX_LAYOUT_ZONES`. */
  readonly n: number;
}

/** The rows of one tenant in one zone. The transit ports have the names that `attach` would choose. */
export interface TenantLayout {
  readonly transitSwitch: string;
  readonly router: string;
  readonly routerPort: string;
  readonly switchPort: string;
  /** The prefix that the other zones learn. */
  readonly subnet: string;
  readonly vms: readonly { readonly name: string; readonly address: string }[];
  /** The active gateway, then the standby. Odd tenants prefer the zone's first gateway. */
  readonly gateways: readonly string[];
  /** The NB commands. The transit switch must already exist in the zone's NB. */
  readonly nbCommands: readonly string[];
  /** The SB ports that ovn-controller would claim, each with its chassis. */
  readonly bindings: readonly { readonly port: string; readonly chassis: string }[];
}

const getTransitSwitchName = (tenant: number) => `ts-t${tenant}`;
const getHypervisorName = (zone: TenantZone) => `${zone.name}-hv`;
const listGatewayNames = (zone: TenantZone) => [`${zone.name}-gw1`, `${zone.name}-gw2`];
const formatMac = (zone: TenantZone, host: number) =>
  `0a:00:00:00:0${zone.n}:${host.toString(16).padStart(2, "0")}`;

/** Returns the IC-NB commands that create the transit switch of a tenant. Tenants are numbered from 1. */
export function addTenantSwitch(tenant: number): string[] {
  return [`create Transit_Switch name=${getTransitSwitchName(tenant)} other_config:subnet=169.254.100.0/24`];
}

/** Returns the SB commands that register a zone's two gateways and its hypervisor. */
export function addTenantChassis(zone: TenantZone): string[] {
  return [
    ...listGatewayNames(zone).flatMap((name, i) => addChassis(name, `192.0.2.${zone.n}${i + 1}`, true)),
    ...addChassis(getHypervisorName(zone), `192.0.2.${zone.n}9`, false),
  ];
}

/** Describes a tenant in one zone, with up to 240 VMs. */
export function describeTenant(tenant: number, zone: TenantZone, vmCount = 1): TenantLayout {
  const transitSwitch = getTransitSwitchName(tenant);
  const [router, network] = [`vpc-t${tenant}`, `net-t${tenant}`];
  const [routerPort, switchPort] = [
    `lrp-${router}-${transitSwitch}`,
    `lsp-${transitSwitch}-${zone.name}-${router}`,
  ];
  const [networkRouterPort, networkSwitchPort] = [`lrp-${router}-${network}`, `lsp-${network}-${router}`];
  const gateways = tenant % 2 === 1 ? listGatewayNames(zone) : listGatewayNames(zone).toReversed();
  const gatewayRows = gateways.map((chassis) => `${routerPort}-${chassis}`);
  const vms = Array.from({ length: vmCount }, (_, i) => ({
    name: `t${tenant}-${zone.name}-vm${i + 1}`,
    address: `10.${zone.n}.0.${11 + i}`,
  }));
  const create = (table: string, name: string, columns: string) =>
    `--id=@${name} create ${table} name=${name} ${columns}`;
  const refer = (names: readonly string[]) => names.map((name) => `@${name}`).join(",");
  const createPeer = (name: string, peer: string) =>
    create("Logical_Switch_Port", name, `type=router addresses=router options:router-port=${peer}`);
  return {
    transitSwitch,
    router,
    routerPort,
    switchPort,
    subnet: `10.${zone.n}.0.0/24`,
    vms,
    gateways,
    nbCommands: [
      ...vms.map(({ name, address }, i) =>
        create("Logical_Switch_Port", name, `'addresses="${formatMac(zone, 11 + i)} ${address}"'`),
      ),
      createPeer(networkSwitchPort, networkRouterPort),
      `create Logical_Switch name=${network} ports=${refer([networkSwitchPort, ...vms.map(({ name }) => name)])}`,
      create(
        "Logical_Router_Port",
        networkRouterPort,
        `mac="${formatMac(zone, 1)}" networks=10.${zone.n}.0.1/24`,
      ),
      ...gateways.map((chassis, i) =>
        create("Gateway_Chassis", `${routerPort}-${chassis}`, `chassis_name=${chassis} priority=${2 - i}`),
      ),
      create(
        "Logical_Router_Port",
        routerPort,
        `mac="${formatMac(zone, 2)}" networks=169.254.100.${zone.n}/24 gateway_chassis=${refer(gatewayRows)}`,
      ),
      `create Logical_Router name=${router} ports=${refer([networkRouterPort, routerPort])}`,
      createPeer(switchPort, routerPort),
      `add Logical_Switch ${transitSwitch} ports @${switchPort}`,
    ],
    bindings: [
      ...gateways.slice(0, 1).map((chassis) => ({ port: `cr-${routerPort}`, chassis })),
      ...vms.map(({ name }) => ({ port: name, chassis: getHypervisorName(zone) })),
    ],
  };
}
