/** The chassis in a zone's SB, and the ports that they have claimed. */

import {
  IS_INTERCONN_KEY,
  IS_REMOTE_KEY,
  REQUESTED_CHASSIS_OPTION,
  ROUTER_CHASSIS_OPTION,
} from "../../schema/keys/index.ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import type { Chassis, PortBinding } from "../../schema/sb.ts";
import { getBoundChassisUuid } from "../tables/bound-chassis.ts";
import { isLocalChassis } from "../transit/transit-ports.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { formatRedirectPortName } from "./gateway-ports.ts";

/** The reason why other zones cannot use a chassis that is missing from the Gateway table. */
export const NOT_REGISTERED = "is not registered in IC-SB";

/**
 * Checks whether a chassis has tunnels to other zones (`external_ids:ovn-is-interconn`, ovn-controller(8)).
 */
export function isIcGateway(chassis: Chassis): boolean {
  return IS_INTERCONN_KEY.get(chassis);
}

/** Checks whether a chassis represents a remote gateway. `is-interconn` takes precedence over `is-remote`. */
export function isRemoteChassis(chassis: Pick<Chassis, "other_config">): boolean {
  return IS_REMOTE_KEY.get(chassis) && !IS_INTERCONN_KEY.get(chassis);
}

/** Returns a zone's own interconnection gateways, sorted by name. */
export function listGatewayChassis(view: ZoneView): Chassis[] {
  return [...view.sb.Chassis]
    .filter((chassis) => isIcGateway(chassis) && isLocalChassis(view, chassis.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns why a chassis is not an interconnection gateway in the zone's SB, or null if it is one. The text
 * follows the name of the chassis, as in "gw1 belongs to another zone".
 */
export function describeUnusableChassis(view: ZoneView, name: string): string | null {
  const chassis = view.sbIndexes.chassisByName.get(name);
  if (chassis === undefined) return "does not exist in the zone's SB";
  if (!isLocalChassis(view, name)) return "belongs to another zone";
  return isIcGateway(chassis) ? null : "is not an interconnection gateway";
}

/** Like `describeUnusableChassis`, but also requires that the zone has registered the chassis in IC-SB. */
export function describeUnusableGateway(view: ZoneView, name: string): string | null {
  const gateway = view.icSbIndexes.gatewayByName.get(name);
  const isRegistered = gateway !== undefined && view.isOwnRow(gateway);
  return describeUnusableChassis(view, name) ?? (isRegistered ? null : NOT_REGISTERED);
}

/** Returns the chassis to which a zone's SB binds the named logical port, or undefined if there is none. */
export function findBoundChassis(view: ZoneView, port: string): Chassis | undefined {
  return getBindingChassis(view, view.sbIndexes.portByName.get(port));
}

/** Returns the chassis to which `options:requested-chassis` pins the named switch port, or null. */
export function findRequestedChassis(view: ZoneView, name: string): string | null {
  const port = view.nbIndexes.switchPortByName.get(name);
  // The option can also name a chassis by its hostname, and list further chassis for a migration.
  const [main] = REQUESTED_CHASSIS_OPTION.get(port)?.split(",") ?? [];
  return main && port?.type !== "router" ? (findBoundChassis(view, name)?.name ?? main) : null;
}

/**
 * Returns the `chassisredirect` binding that ovn-northd creates for a distributed gateway port (ovn-sb(5),
 * Port_Binding table), or undefined if the named port has none.
 */
export function findRedirectBinding({ sbIndexes }: ZoneView, port: string): PortBinding | undefined {
  return sbIndexes.portByName.get(formatRedirectPortName(port));
}

/** Returns the chassis that has claimed a distributed gateway port, or undefined if no chassis has. */
export function findRedirectChassis(view: ZoneView, port: string): Chassis | undefined {
  return getBindingChassis(view, findRedirectBinding(view, port));
}

/**
 * Returns the name of the chassis on which a gateway router runs (`options:chassis`, ovn-nb(5)), or null for a
 * distributed router.
 */
export function getPinnedChassis(router: LogicalRouter): string | null {
  return ROUTER_CHASSIS_OPTION.get(router) ?? null;
}

/** Checks whether a router runs on one chassis. See `getPinnedChassis`. */
export function isGatewayRouter(router: LogicalRouter): boolean {
  return getPinnedChassis(router) !== null;
}

function getBindingChassis({ sb }: ZoneView, binding: PortBinding | undefined): Chassis | undefined {
  return sb.Chassis.follow(getBoundChassisUuid(binding));
}
