/** Decides what has become of the network, VIP or VM at one end of a path. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  isDrained,
  joinKey,
  listLoadBalancers,
  listOwnRoutesTo,
  listRouterPorts,
  loadBalancerRef,
  memoizeByIdentity,
  memoizePerPass,
  routerPortRef,
  staticRouteRef,
} from "#core/model/index";
import { isOnRouterLink } from "#core/model/routing/next-hops";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { prefixContains } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { listLinkedRouters, listNearestTransits } from "#deployment/domains/local-parts";
import { listPeerNetworks } from "#deployment/domains/peer-networks";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import { listRunningVms } from "#deployment/ports/running-vms";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { findView, isLoaded } from "#deployment/state/deployment-state";
import { findLostUplink } from "../ends/lost-uplinks.ts";
import { findInterface } from "../ends/network-lookup.ts";
import type { NetworkState } from "../ends/networks.ts";
import { groupServiceAddresses } from "../ends/networks.ts";
import { listHostAddresses } from "../ends/stranded-hosts.ts";

/** A row whose removal has disconnected an end that still exists. */
export interface Removal {
  /** null for a row of IC-NB. */
  readonly zone: string | null;
  readonly row: RowRef;
}

/**
 * The state of a path's source or destination after a change. A damaged end is still `present`. An example is
 * a network whose router port was deleted while the matching switch port remains.
 */
export type EndState = "present" | "retired" | "unknown" | Removal;

/** The router of an end in the later state. `router` is undefined if it was deleted. */
interface LaterOwner {
  readonly view: ZoneView;
  readonly router: LogicalRouter | undefined;
}

/**
 * @param end the end in the earlier state
 * @param hasLostOnlyVips whether all lost requests are for ports that the address no longer accepts
 */
export function assessEnd(after: DeploymentState, end: NetworkState, hasLostOnlyVips: boolean): EndState {
  const zone = after.zones.get(end.zone);
  if (zone === undefined || (zone.kind === "unread" && zone.row === undefined))
    return hasSameIcSb(end.domain.deployment, after) && !isRenamed(after, end) ? "retired" : "unknown";
  if (zone.kind === "ignored" && zone.reason === "decommissioned") return "retired";
  // IC-SB does not show why a peer has withdrawn a route.
  if (zone.kind === "peer")
    return getPeerNetworks(after).has(joinKey(zone.name, end.key)) ? "present" : "unknown";
  if (!isLoaded(zone)) return "unknown";
  const { view } = zone;
  const { host, owner } = end;
  if (isDrained(view)) return "retired";
  if (host !== undefined) {
    const ls = findCounterpart(view.nb.Logical_Switch, host.ls);
    // A VM that was shut down is not an end of paths either.
    return ls && getRunningVms(view, ls).has(joinKey(host.port.name, end.key)) ? "present" : "retired";
  }
  if (owner === null) return "unknown";
  const later = { view, router: findCounterpart(view.nb.Logical_Router, owner.router) };
  const state =
    end.kind === "service"
      ? assessService(end, owner, later, hasLostOnlyVips)
      : assessNetwork(after, end, owner, later);
  return state === "present" ? (findRemovedLink(after, end, owner, view) ?? state) : state;
}

/**
 * Checks whether two states have a zone's row in IC-SB in common. If not, IC-SB may be unread or replaced, so
 * a missing zone does not show that the zone was removed.
 */
function hasSameIcSb(before: DeploymentState, after: DeploymentState): boolean {
  return [...before.ic.icSb.Availability_Zone].some(({ _uuid }) =>
    after.ic.icSb.Availability_Zone.get(_uuid),
  );
}

/** Paths are matched by the names of their zones, so those of a renamed zone cannot be compared. */
function isRenamed({ zones }: DeploymentState, { domain, zone }: NetworkState): boolean {
  const listUuids = (state: ZoneState | undefined) =>
    [state?.row, findView(state)?.nb.NB_Global.first()].flatMap((row) => row?._uuid ?? []);
  const known = domain.deployment.zones;
  const uuids = listUuids(known.get(zone));
  return [...zones.values()].some(
    (other) => !known.has(other.name) && listUuids(other).some((uuid) => uuids.includes(uuid)),
  );
}

/** Finds the removed interface through which a router reached the attached router of its zone. */
function findRemovedLink(
  after: DeploymentState,
  end: NetworkState,
  owner: ZoneRouter,
  view: ZoneView,
): Removal | undefined {
  const { zone } = owner;
  const member = { kind: "router", zone, uuid: owner.router._uuid } as const;
  if (listNearestTransits(after, member).length > 0) return undefined;
  for (const { uuid } of listLinkedRouters(end.domain.deployment, member)) {
    const later = { view, router: view.nb.Logical_Router.get(uuid) };
    const ports = owner.view.nb.Logical_Router_Port.follow(
      owner.view.nb.Logical_Router.get(uuid)?.ports ?? [],
    );
    const link = ports.find(
      (port) => isOnRouterLink(owner.view, port) && isInterfaceRemoved(owner.view, port, later),
    );
    if (link !== undefined) return { zone, row: routerPortRef(link) };
  }
  return undefined;
}

function assessNetwork(
  after: DeploymentState,
  end: NetworkState,
  owner: ZoneRouter,
  later: LaterOwner,
): EndState {
  const { zone, key, kind } = end;
  const { view, router } = later;
  const { port, ls: earlierSwitch } = findInterface(end);
  const ls = earlierSwitch && findCounterpart(view.nb.Logical_Switch, earlierSwitch);
  if (earlierSwitch !== undefined && ls === undefined) return "retired";
  if (router !== undefined && getEdgeNetworks(view, router).has(key)) return "present";
  // Without its localnet port, a switch with several routers only links them, and no longer has an edge network.
  if (findLostUplink(end, view) !== undefined && kind === "external") return "present";
  const hasVm = ls && listSwitchPorts(view, ls).some((vm) => isVmOfNetwork(vm, end));
  if (port !== undefined && isInterfaceRemoved(owner.view, port, later))
    return hasVm ? { zone, row: routerPortRef(port) } : "retired";
  if (kind !== "routed") return hasVm ? "present" : "retired";
  const [route] = listOwnRoutesTo(owner.view, owner.router, key);
  if (route === undefined) return "present";
  if (router === undefined || listOwnRoutesTo(view, router, key).length === 0)
    return { zone, row: staticRouteRef(route) };
  return hasMoved(after, end) ? "retired" : "present";
}

/** Checks whether another router of the domain, or a peer, has taken over a routed network. */
function hasMoved(after: DeploymentState, { domain, key }: NetworkState): boolean {
  const isNewInPeer = (zone: string) =>
    getPeerNetworks(after).has(joinKey(zone, key)) &&
    !getPeerNetworks(domain.deployment).has(joinKey(zone, key));
  const isNewOnRouter = (other: ZoneRouter) => {
    const view = after.loadedZones.get(other.zone)?.view;
    const router = view && findCounterpart(view.nb.Logical_Router, other.router);
    return (
      router && getEdgeNetworks(view, router).has(key) && !getEdgeNetworks(other.view, other.router).has(key)
    );
  };
  return domain.domain.unreadZones.some(isNewInPeer) || domain.routers.some(isNewOnRouter);
}

/**
 * Checks whether a port is a VM that still uses a network. A VM that was renumbered has left the network. A
 * VM without an address in NB counts, because it may use an external DHCP server.
 */
function isVmOfNetwork(port: LogicalSwitchPort, { kind, prefix }: NetworkState): boolean {
  if (port.type !== "") return false;
  const addresses = listHostAddresses([port]);
  return (
    kind === "routed" ||
    addresses.length === 0 ||
    addresses.some((address) => prefixContains(prefix, address))
  );
}

/**
 * Checks whether both halves of a router interface were removed. The router port must be gone, and must not
 * have left a dangling switch port or peer router port behind.
 */
function isInterfaceRemoved(
  before: ZoneView,
  port: LogicalRouterPort,
  { view, router }: LaterOwner,
): boolean {
  if (router && listRouterPorts(view, router).some(({ name }) => name === port.name)) return false;
  if (view.nbIndexes.routerPortByName.get(port.peer)?.peer === port.name) return false;
  return before.nbIndexes.switchPortByRouterPort
    .find(port.name)
    .flatMap(({ name }) => view.nbIndexes.switchPortByName.get(name) ?? [])
    .every((link) => findPeerRouterPort(view, link) !== undefined);
}

function assessService(
  { zone, key }: NetworkState,
  owner: ZoneRouter,
  { view, router }: LaterOwner,
  hasLostOnlyVips: boolean,
): EndState {
  const remaining = router ? listActiveServices(view, router, key) : [];
  const missing = listActiveServices(owner.view, owner.router, key).filter(
    ({ text, protocol }) => !remaining.some((vip) => vip.text === text && vip.protocol === protocol),
  );
  if (missing.length === 0 || (remaining.length > 0 && !hasLostOnlyVips)) return "present";
  const detached = listDetachedLoadBalancers(owner, { view, router }).find(({ vips }) =>
    missing.some(({ text }) => vips.has(text)),
  );
  return detached ? { zone, row: loadBalancerRef(detached) } : "retired";
}

/**
 * Lists the VIPs and NAT rules that accept requests for an address. This omits a VIP with an empty list of backends,
 * and an SNAT rule, which has no protocol and only translates replies.
 */
function listActiveServices(view: ZoneView, router: LogicalRouter, key: string) {
  return (getServices(view, router).get(key) ?? []).filter(({ protocol, isIdle }) => protocol && !isIdle);
}

/** Lists the load balancers that still exist, but that the router no longer has. */
function listDetachedLoadBalancers(owner: ZoneRouter, { view, router }: LaterOwner) {
  const attached = new Set(router ? listLoadBalancers(view, router) : []);
  return listLoadBalancers(owner.view, owner.router)
    .flatMap(({ _uuid }) => view.nb.Load_Balancer.get(_uuid) ?? [])
    .filter((loadBalancer) => !attached.has(loadBalancer));
}

/** Lists the addresses of the VMs on the switch of a network. */
export function listNetworkHosts(network: NetworkState): readonly Address[] {
  const { owner, prefix } = network;
  const { ls } = findInterface(network);
  return owner && ls ? listSwitchHosts(owner.view, ls).filter((vm) => prefixContains(prefix, vm)) : [];
}

/** Finds a switch or router in another state, even if it was renamed or recreated. */
function findCounterpart<R extends LogicalSwitch | LogicalRouter>(
  table: { get(uuid: string): R | undefined; index(column: "name"): { find(name: string): readonly R[] } },
  { _uuid, name }: R,
): R | undefined {
  const namesakes = name === "" ? [] : table.index("name").find(name);
  return table.get(_uuid) ?? (namesakes.length === 1 ? namesakes[0] : undefined);
}

const listSwitchHosts = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listHostAddresses(listSwitchPorts(view, ls)),
);

const getRunningVms = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch) =>
    new Set(listRunningVms(view, ls).map(({ port, key }) => joinKey(port.name, key))),
);

const getServices = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  groupServiceAddresses({ view, router }),
);

const getPeerNetworks = memoizeByIdentity(
  (deployment: DeploymentState) =>
    new Set(
      listRoutingDomains(deployment)
        .flatMap((domain) => listPeerNetworks(deployment, domain))
        .map(({ zone, key }) => joinKey(zone, key)),
    ),
);
