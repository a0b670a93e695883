/** Decides for one branch of a request whether it arrives at or behind the router that it must not reach. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { reversePacket } from "#analysis/routing/packet";
import type { TraceObstacle, TraceState } from "#analysis/trace/index";
import { findOutdatedFlows } from "#analysis/trace/index";
import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import type { FaultKind } from "#core/model/diagnostics/faults";
import { memoizeByIdentity } from "#core/model/index";
import { findAttachedSwitch, isExternalPort } from "#core/model/routing/next-hops";
import { translatesOnlySource } from "#core/model/tables/enumerations";
import type { Address } from "#core/net/prefix";
import { formatAddress, parseNetwork, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { DomainRouter } from "../ends/domains.ts";
import type { AssertionOutcome } from "./assertion-outcome.ts";
import { createUnknownOutcome, SATISFIED, UNDECIDED } from "./assertion-outcome.ts";
import type { AddressBlock, RouterLocation } from "./router-addresses.ts";
import { listInnerRoutes } from "./router-addresses.ts";

/**
 * How a physical network can deliver a packet to an address.
 *
 * - `open`: the address is on a physical network, or no SNAT rule hides it from an uplink.
 * - `hidden`: the router has an uplink, but a physical network needs an unusual route to use it.
 * - `none`: the router has no uplink.
 */
export type Exposure = "open" | "hidden" | "none";

/** The destination of an `unreachable` assertion, as it applies to the final destination of one packet. */
export interface ForbiddenTarget {
  /** null in a peer. */
  readonly owner: DomainRouter | null;
  /**
   * The UUIDs of the switches of the destination's connected networks. Any router on such a switch can
   * deliver a packet.
   */
  readonly switches: ReadonlySet<string>;
  /**
   * Whether the assertion forbids delivery to the packet's final destination. For a request to a NAT address
   * or VIP that only leads to the forbidden hosts, it is false unless the request was translated to a
   * forbidden host and port.
   */
  readonly isCovered: boolean;
  readonly exposure: Exposure;
}

/** @param branch the final state of the branch */
export function judgeArrival(
  deployment: DeploymentState,
  branch: TraceState,
  target: ForbiddenTarget,
): AssertionOutcome {
  const { obstacles, deliveredTo } = branch;
  if (obstacles[0]?.cause === "not-advertised") return UNDECIDED;
  const outdated = findOutdatedFlows(deployment, branch);
  if (outdated !== undefined) return createUnknownOutcome(outdated);
  const decisive = obstacles.find(({ certain, cause }) => certain || isInCategory(cause, "misdirection"));
  if (decisive !== undefined) return decisive.certain ? SATISFIED : createUnknownOutcome(decisive);
  const exit = obstacles.find(({ cause }) => isInCategory(cause, "exit"));
  const doubts = obstacles.filter(({ cause }) => cause !== "leaves-ovn");
  if (target.isCovered && hasArrived(branch, target)) {
    if (doubts[0] !== undefined) return createUnknownOutcome(doubts[0]);
    // A peer may filter the packet before it sends it.
    if (isPeer(deployment.zones.get(branch.steps[0]?.zone))) return UNDECIDED;
    return { state: "violated", reason: "requests are delivered" };
  }
  const isUnfinished = deliveredTo === null && exit === undefined;
  // In a finished branch, only an unsupported setting could send the packet elsewhere. The other uncertain
  // obstacles can only drop it, because each policy that may apply has a branch of its own.
  const detour = isUnfinished ? doubts[0] : doubts.find(({ cause }) => cause === "unsupported");
  if (detour !== undefined) return createUnknownOutcome(detour);
  if (deliveredTo?.database === "icSb") return UNDECIDED;
  const reentry = findReentry(deployment, branch, exit, target.exposure);
  return reentry === undefined ? SATISFIED : createUnknownOutcome(reentry);
}

/**
 * Records extra lookups if the outcome of a branch holds for one address only, so that other addresses do not
 * share the trace. The trace itself records no lookup when a router compares a packet with its own addresses,
 * or when a switch resolves an address to a port.
 *
 * @param isAlias whether the request is for a NAT address or a VIP, each of which can belong to another
 * router
 */
export function recordAddressLookups(branch: TraceState, isAlias: boolean): void {
  const { lookups, zone, packet, obstacles, deliveredTo } = branch;
  const hasObstacle = (kind: FaultKind) => obstacles.some(({ cause }) => cause === kind);
  const hop = findLastHop(branch);
  const isForRouter = deliveredTo?.table === "Logical_Router" || hasObstacle("no-service");
  const isForOneHost =
    hop?.isOnLink === true &&
    (isAlias || isExternalPort(zone.view, hop.port)) &&
    (deliveredTo?.table === "Logical_Switch_Port" || hasObstacle("no-neighbor"));
  if (isForRouter || isForOneHost) lookups.push({ table: { kind: "nexthop" }, zone, packet });
  if (hasObstacle("duplicate-address"))
    lookups.push({ table: { kind: "nexthop" }, zone, packet: reversePacket(packet) });
}

function hasArrived(branch: TraceState, { owner, switches }: ForbiddenTarget): boolean {
  if (branch.steps.some(({ row }) => row.uuid === owner?.router._uuid)) return true;
  const hop = findLastHop(branch);
  const ls = hop?.isOnLink ? findAttachedSwitch(branch.zone.view, hop.port) : undefined;
  return ls !== undefined && switches.has(ls._uuid);
}

function findLastHop({ steps, zone, packet }: TraceState) {
  const step = steps.findLast((candidate) => candidate.kind === "router");
  const port = step?.zone === zone.name ? zone.view.nbIndexes.routerPortByName.get(step.port) : undefined;
  return step && port && { step, port, isOnLink: step.nexthop === formatAddress(packet.destination) };
}

/** Returns the obstacle at which a packet leaves OVN, if a device outside can pass it on to the target. */
function findReentry(
  { loadedZones }: DeploymentState,
  branch: TraceState,
  exit: TraceObstacle | undefined,
  exposure: Exposure,
): TraceObstacle | undefined {
  const hop = findLastHop(branch);
  if (exit === undefined || hop === undefined) return exit;
  const { view } = branch.zone;
  const { step, port, isOnLink } = hop;
  const isToVm = view.nb.Logical_Switch_Port.get(exit.row?.uuid)?.type === "";
  // A VM that is a next hop can have further ports on any network.
  if (isToVm || !isExternalPort(view, port)) return isOnLink ? undefined : exit;
  const isToOtherZone = [...loadedZones.values()].some(
    (zone) => zone.view !== view && zone.view.nbIndexes.routerPortByAddress.has(step.nexthop),
  );
  const isDeliberate = step.route?.network.endsWith("/0") !== true;
  return isToOtherZone || exposure === "open" || (exposure === "hidden" && isDeliberate) ? exit : undefined;
}

/** Returns a function that finds the exposure of the addresses of an end. */
export function createExposureTest(end: RouterLocation): (block: AddressBlock) => Exposure {
  const uplinked = end.owner === null ? [] : listUplinkRouters(end, end.owner);
  return ({ network: { owner, prefix }, port }) => {
    // The uplinks of a peer are not visible.
    if (owner === null || (port !== undefined && isExternalPort(owner.view, port))) return "open";
    const entrances = [owner, ...uplinked].filter((candidate) => hasUplink(candidate, prefix));
    if (entrances.length === 0) return "none";
    const hidesNetwork = ({ view, router }: DomainRouter) =>
      view.nb.NAT.follow(router.nat)
        .flatMap(({ type, logical_ip }) => (translatesOnlySource(type) && parseNetwork(logical_ip)) || [])
        .some((logical) => logical.length <= prefix.length && prefixContains(logical, prefix));
    return entrances.every(hidesNetwork) ? "hidden" : "open";
  };
}

/** Lists a router and the routers to which its default routes lead. */
function listUplinkRouters({ domain }: RouterLocation, owner: DomainRouter): DomainRouter[] {
  const reached = new Set([owner]);
  // The loop also visits the routers that it adds.
  for (const router of reached)
    for (const { prefix, routers } of listInnerRoutes(domain, router))
      for (const next of prefix.length === 0 ? routers : []) reached.add(next);
  return [...reached];
}

/** Checks whether a router is on a physical network of the family of an address. */
export function hasUplink(owner: DomainRouter, { family }: Address): boolean {
  return getUplinkFamilies(owner).has(family);
}

const getUplinkFamilies = memoizeByIdentity(
  ({ view, router }: DomainRouter) =>
    new Set(
      [...getEdgeNetworks(view, router).values()]
        .filter(({ port }) => isExternalPort(view, port))
        .map(({ prefix }) => prefix.family),
    ),
);
