/** The gateways of a router port: the active one, the standbys, and the one that would take over. */

import { DRAIN_PRIORITY_KEY, SAVED_PRIORITY_KEY } from "../../schema/keys/index.ts";
import type { GatewayChassis, HAChassis, LogicalRouterPort } from "../../schema/nb.ts";
import type { Chassis } from "../../schema/sb.ts";
import { isLocalChassis } from "../transit/transit-ports.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import {
  describeUnusableGateway,
  findBoundChassis,
  findRedirectChassis,
  getPinnedChassis,
  isGatewayRouter,
  listGatewayChassis,
  NOT_REGISTERED,
} from "./chassis.ts";
import { hasGatewayDrainRecord } from "./gateway-drain.ts";
import type { GatewayPriority } from "./gateway-ports.ts";

/** The highest priority that the NB schema allows for a gateway. */
export const MAX_GATEWAY_PRIORITY = 32767;
/** The priority to suggest for a port's first gateway. OVN's default of 0 leaves no lower priority for a standby. */
export const FIRST_GATEWAY_PRIORITY = 20;

/** A chassis that NB assigns to a router port. */
export interface GatewayCandidate extends GatewayPriority {
  readonly row: GatewayChassis | HAChassis;
  /**
   * Whether the chassis can claim the port. The value is false for a chassis that no longer exists or belongs
   * to another zone, so the priority of such a chassis has no effect.
   */
  readonly canClaim: boolean;
  /** Whether `gateway drain` has taken the chassis out of service. */
  readonly isDrained: boolean;
  /** Why other zones cannot send traffic to the chassis; null if they can. See `describeUnusableGateway`. */
  readonly problem: string | null;
}

/** The gateways of a router port. */
export interface PortGateways {
  /** The `options:chassis` of the port's router; null for a distributed router. */
  readonly pinnedTo: string | null;
  /** The chassis that has claimed the port in SB, or null. It does not always have the highest priority. */
  readonly active: string | null;
  /**
   * The assigned chassis in order of preference. The list is empty if the router is pinned, because ovn-northd
   * then ignores the assignments.
   */
  readonly candidates: readonly GatewayCandidate[];
  /**
   * Whether a VM behind the port runs on a chassis that is not a candidate, drained or unresponsive. Null if the
   * port's HA chassis group in SB is missing or was not read.
   */
  readonly hasVmElsewhere: boolean | null;
  /** The chassis that are known not to respond. A failover cannot rely on a BFD session with them. */
  readonly unresponsive: readonly string[];
}

/** The outcome if a port loses a gateway. The port needs a `standby` that is not isolated, and no `obstacle`. */
export interface FailoverPrediction {
  /** The first candidate that other zones can use and that is not drained. */
  readonly standby: GatewayCandidate | undefined;
  /**
   * An unusable candidate that would claim the port before `standby`. If there is no standby, this is the first
   * candidate that was rejected.
   */
  readonly obstacle: GatewayCandidate | undefined;
  /** Whether `standby` would release the port, because it has no BFD session left for it. Null if that is unknown. */
  readonly isIsolated: boolean | null;
}

/**
 * Orders gateways by preference, highest priority first. If priorities are equal, ovn-controller prefers the
 * chassis whose name sorts last.
 */
export function compareGateways(a: GatewayPriority, b: GatewayPriority): number {
  return b.priority - a.priority || (a.chassis < b.chassis ? 1 : -1);
}

function outranks(a: GatewayPriority, b: GatewayPriority): boolean {
  return compareGateways(a, b) < 0;
}

/** Returns the saved priority of a row, unless another client has set the priority since the drain. */
export function findSavedPriority(row: Pick<HAChassis, "priority" | "external_ids">): number | undefined {
  const saved = SAVED_PRIORITY_KEY.get(row) ?? "";
  const isValid = /^\d+$/.test(saved) && Number(saved) <= MAX_GATEWAY_PRIORITY;
  return isValid && DRAIN_PRIORITY_KEY.get(row) === String(row.priority) ? Number(saved) : undefined;
}

/** Returns the priority that a row would have if no gateway were drained. */
export function getConfiguredPriority(row: Pick<HAChassis, "priority" | "external_ids">): number {
  return findSavedPriority(row) ?? row.priority;
}

/** Checks whether a gateway, once undrained, should take over a port from the port's active gateway. */
export function outranksActive(own: GatewayCandidate, { active, candidates }: PortGateways): boolean {
  if (active === own.chassis) return false;
  const current = candidates.find(({ chassis }) => chassis === active);
  if (current === undefined || current.isDrained) return true;
  return outranks(withConfiguredPriority(own), withConfiguredPriority(current));
}

/** Lists the chassis in the order of preference that they would have if no gateway were drained. */
export function listConfiguredOrder(candidates: readonly GatewayCandidate[]): string[] {
  return candidates
    .map(withConfiguredPriority)
    .sort(compareGateways)
    .map(({ chassis }) => chassis);
}

function withConfiguredPriority({ chassis, row }: GatewayCandidate): GatewayPriority {
  return { chassis, priority: getConfiguredPriority(row) };
}

/**
 * Returns the chassis that NB assigns to a router port, in order of preference. ovn-northd ignores the
 * Gateway_Chassis rows of a port that has an HA chassis group.
 */
export function listAssignedGateways(view: ZoneView, port: LogicalRouterPort): GatewayCandidate[] {
  const { nb } = view;
  const group = nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  const rows: (GatewayChassis | HAChassis)[] =
    group === undefined
      ? nb.Gateway_Chassis.follow(port.gateway_chassis)
      : nb.HA_Chassis.follow(group.ha_chassis);
  return rows
    .map((row) => ({
      chassis: row.chassis_name,
      priority: row.priority,
      row,
      canClaim: isLocalChassis(view, row.chassis_name),
      isDrained: hasGatewayDrainRecord(view, row.chassis_name),
      problem: describeUnusableGateway(view, row.chassis_name),
    }))
    .sort(compareGateways);
}

/**
 * Returns the chassis that has claimed a router port in SB, or undefined if no chassis has. The chassis of a
 * gateway router claims the port itself instead of a chassisredirect port. The port can keep that chassis after
 * `options:chassis` is removed.
 */
export function findActiveGateway(view: ZoneView, { _uuid, name }: LogicalRouterPort): Chassis | undefined {
  const router = view.nbIndexes.routerByPort.get(_uuid);
  return (
    findRedirectChassis(view, name) ??
    (router && isGatewayRouter(router) ? findBoundChassis(view, name) : undefined)
  );
}

/**
 * Resolves the gateways of a router port from the zone's NB, SB and IC-SB.
 *
 * @param unresponsive the chassis that are known not to respond; default: none
 * @example const { standby } = predictFailover(resolvePortGateways(view, port));
 */
export function resolvePortGateways(
  view: ZoneView,
  port: LogicalRouterPort,
  unresponsive: readonly string[] = [],
): PortGateways {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  const pinnedTo = router === undefined ? null : getPinnedChassis(router);
  const candidates = pinnedTo === null ? listAssignedGateways(view, port) : [];
  // ovn-northd names the group of Gateway_Chassis rows after their port.
  const groupName = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group)?.name ?? port.name;
  const group = candidates.length > 1 ? view.sb.HA_Chassis_Group.index("name").get(groupName) : undefined;
  const isElsewhere = (name = "") =>
    isLocalChassis(view, name) &&
    !hasGatewayDrainRecord(view, name) &&
    !unresponsive.includes(name) &&
    candidates.every(({ chassis }) => chassis !== name);
  return {
    pinnedTo,
    active: findActiveGateway(view, port)?.name ?? null,
    candidates,
    hasVmElsewhere: group?.ref_chassis.some((uuid) => isElsewhere(view.sb.Chassis.get(uuid)?.name)) ?? null,
    unresponsive,
  };
}

/** Returns the candidate that claims a port while all chassis are up, or undefined if none can claim it. */
export function findPreferredGateway({ candidates }: PortGateways): GatewayCandidate | undefined {
  return candidates.find(({ canClaim }) => canClaim);
}

/**
 * Returns the undrained gateways that OVN prefers to the active gateway. Such a gateway should have
 * claimed the port, so either OVN cannot reach it or the port is about to move. The list is empty if the
 * active gateway is drained, because a move is then expected. IC-SB has no effect on OVN's choice, so the
 * result is the same if IC-SB was not read.
 */
export function listBypassedGateways(gateways: PortGateways): GatewayCandidate[] {
  const active = gateways.candidates.find(({ chassis }) => chassis === gateways.active);
  if (active === undefined || active.isDrained) return [];
  return listOtherGateways(gateways).filter(
    (other) =>
      (other.problem === null || other.problem === NOT_REGISTERED) &&
      !other.isDrained &&
      outranks(other, active),
  );
}

/** Omits the gateways that OVN cannot reach, because they cannot take over. */
export function omitBypassed(gateways: PortGateways): PortGateways {
  const bypassed = listBypassedGateways(gateways);
  return {
    ...gateways,
    candidates: gateways.candidates.filter((candidate) => !bypassed.includes(candidate)),
  };
}

/**
 * Returns a port's candidates other than `gateway` in order of preference, including unusable ones.
 *
 * @param gateway default: the active gateway
 */
export function listOtherGateways(
  { active, candidates }: PortGateways,
  gateway: string | null = active,
): GatewayCandidate[] {
  return candidates.filter(({ chassis }) => chassis !== gateway);
}

/**
 * Returns the usable standbys of a port in order of preference. A drained gateway is not usable, because it can
 * be stopped at any time.
 *
 * @param gateway the gateway to be replaced; default: the active gateway
 */
export function listUsableStandbys(gateways: PortGateways, gateway?: string): GatewayCandidate[] {
  return listOtherGateways(gateways, gateway).filter(
    ({ problem, isDrained }) => problem === null && !isDrained,
  );
}

/**
 * Determines whether a port survives the loss of a gateway. The local chassis with the next highest priority
 * claims the port, even if that chassis is not an interconnection gateway.
 *
 * The last working gateway holds the port only while it has a BFD session with a chassis in the group's `ref_chassis`.
 * The sessions of other groups do not count (observed in 23.03.1 and 26.09.0).
 *
 * @param gateway default: the active gateway
 */
export function predictFailover(gateways: PortGateways, gateway?: string): FailoverPrediction {
  const others = listOtherGateways(gateways, gateway);
  const [standby] = listUsableStandbys(gateways, gateway);
  if (standby === undefined) return { standby, obstacle: others[0], isIsolated: false };
  const obstacle = others.find(
    (other) => other.canClaim && other.problem !== null && outranks(other, standby),
  );
  const hasThirdGateway = others.some(
    (other) =>
      other !== standby &&
      other.canClaim &&
      !other.isDrained &&
      !gateways.unresponsive.includes(other.chassis),
  );
  const hasSession = hasThirdGateway || gateways.hasVmElsewhere;
  return { standby, obstacle, isIsolated: hasSession === null ? null : !hasSession };
}

/**
 * Ranks a drained gateway among the port's gateways that are in service. A drain makes the gateway `last`, but
 * a client that resets the priorities can undo that. For example, if the others have the priorities 10 and 20,
 * then 5 is `last`, 15 is `middle` and 25 is `first`.
 *
 * The result is also `last` if no gateway is in service, because no change of priorities could move the port.
 */
export function rankDrainedGateway(
  { candidates }: PortGateways,
  gateway: string,
): "first" | "middle" | "last" {
  const own = candidates.find(({ chassis }) => chassis === gateway);
  const inService = candidates.filter(({ canClaim, isDrained }) => canClaim && !isDrained);
  const outranked = inService.filter((other) => own !== undefined && outranks(own, other));
  if (outranked.length === 0) return "last";
  return outranked.length === inService.length ? "first" : "middle";
}

/** The NB tables that `suggestGateways` reads in full. */
export const GATEWAY_LOAD_TABLES = [
  "Logical_Router",
  "Logical_Router_Port",
  "Gateway_Chassis",
  "HA_Chassis_Group",
  "HA_Chassis",
] as const;

/**
 * Returns the zone's interconnection gateways with priorities for a new port. The gateway that is preferred by
 * the fewest ports comes first, and drained gateways come last.
 *
 * @param view undefined for a zone that was not read, for which nothing is suggested
 * @param ignoredPorts the names of the router ports that give up their gateways. Default: none.
 */
export function suggestGateways(
  view: ZoneView | undefined,
  ignoredPorts?: ReadonlySet<string>,
): GatewayPriority[] {
  if (view === undefined) return [];
  const load = new Map<string, number>();
  for (const port of view.nb.Logical_Router_Port) {
    if (ignoredPorts?.has(port.name)) continue;
    const preferred = findPreferredGateway(resolvePortGateways(view, port));
    if (preferred !== undefined) load.set(preferred.chassis, (load.get(preferred.chassis) ?? 0) + 1);
  }
  // A drained gateway has no active ports, so it would otherwise come first.
  const getLoad = (name: string) =>
    hasGatewayDrainRecord(view, name) ? Number.MAX_SAFE_INTEGER : (load.get(name) ?? 0);
  return listGatewayChassis(view)
    .map(({ name }) => name)
    .sort((a, b) => getLoad(a) - getLoad(b))
    .map((chassis, i) => ({ chassis, priority: Math.max(1, FIRST_GATEWAY_PRIORITY - i) }));
}
