/** The description of a generated layout, and the parts that all kinds of layouts share. */
import { addChassisGroup } from "#sandbox/layouts/commands";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import type { Dice } from "../../analysis/assertions/tenants.ts";

/** The interconnection gateways of each zone. The second chassis of a zone with one gateway is a hypervisor. */
export type ZoneGateways = Readonly<Record<string, readonly string[]>>;

/** A port that a router has, or can get, on a transit switch. */
export interface TransitLink {
  readonly transit: string;
  /** The addresses in CIDR notation. */
  readonly networks: readonly string[];
  readonly isAttached: boolean;
}

/** A router that changes can attach and detach. */
export interface LayoutRouter {
  readonly zone: string;
  readonly name: string;
  /** The prefixes of the networks that have VMs. */
  readonly prefixes: readonly string[];
  readonly links: readonly TransitLink[];
  /** The VMs at or behind the router. */
  readonly vms: readonly PacketHost[];
  /** The host on the uplink, if the router has one. */
  readonly outside: PacketHost | null;
  readonly floatingIps: readonly string[];
  /** The addresses of the load balancers, which listen on `SERVICE_PORT`. */
  readonly vips: readonly string[];
}

/** The routers of one seed. Layouts share only the chassis, so that one deployment can hold many. */
export interface Layout {
  readonly kind: string;
  /** The names of all routers, including those behind `routers`. */
  readonly routerNames: readonly string[];
  readonly routers: readonly LayoutRouter[];
  readonly icCommands: readonly string[];
  /** The NB commands, in the syntax of `Lab.run`. */
  readonly commands: readonly string[];
}

/** The TCP port of all flows and load balancers. */
export const SERVICE_PORT = 80;

export function listHosts({ routers }: Layout): PacketHost[] {
  return routers.flatMap(({ vms, outside }) => [...vms, ...(outside ? [outside] : [])]);
}

export function listChassis(zone: string): string[] {
  return [`${zone}-gw1`, `${zone}-gw2`];
}

/** Returns one or all of `chassis`, in random order. */
function pickGateways(dice: Dice, chassis: readonly string[], singleChance: number): string[] {
  const ordered = dice.chance(0.5) ? [...chassis] : chassis.toReversed();
  return dice.chance(singleChance) ? ordered.slice(0, 1) : ordered;
}

/**
 * Returns the gateways of an uplink, and the chassis of its host if the uplink is tunnelled. The host is rarely on the
 * active gateway, because it needs no redirection there.
 */
export function pickUplinkChassis(
  dice: Dice,
  zone: string,
): { gateways: string[]; hostChassis: string | null } {
  const [active = "", other = ""] = pickGateways(dice, listChassis(zone), 0);
  const hostChassis = dice.chance(0.15) ? active : other;
  return {
    gateways: dice.chance(0.5) ? [active] : [active, other],
    hostChassis: dice.chance(0.5) ? hostChassis : null,
  };
}

/** Returns the gateways of a transit port. Most ports have a standby, because a drain requires one. */
export function pickTransitGateways(dice: Dice, chassis: readonly string[]): string[] {
  return pickGateways(dice, chassis, 0.04);
}

/** Assigns gateways to a router port, either directly or through an HA chassis group. */
export function assignGateways(dice: Dice, port: string, gateways: readonly string[]): string[] {
  return dice.chance(0.3)
    ? addChassisGroup(`${port}-group`, port, gateways)
    : gateways.map((chassis, i) => `lrp-set-gateway-chassis ${port} ${chassis} ${100 - i}`);
}

/** Adds a load balancer to a router, and sometimes to the switch of its backend. */
export function addLoadBalancer(
  dice: Dice,
  router: string,
  vip: string,
  backend: { readonly address: string; readonly switch: string },
): string[] {
  const withPort = (address: string) => `${address.includes(":") ? `[${address}]` : address}:${SERVICE_PORT}`;
  return [
    `lb-add ${router}-lb ${withPort(vip)} ${withPort(backend.address)} tcp`,
    `lr-lb-add ${router} ${router}-lb`,
    ...(dice.chance(0.5) ? [`ls-lb-add ${backend.switch} ${router}-lb`] : []),
  ];
}
