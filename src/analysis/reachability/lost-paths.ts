/**
 * Decides whether a path that worked, and no longer delivers, is a loss or was removed on purpose. The decision needs
 * only the current rows and the references in an `EarlierPaths`, so the caller does not have to keep the earlier rows.
 */

import type { RowRef, ZoneView } from "#core/model/index";
import {
  isDrained,
  isLearnedRoute,
  joinKey,
  memoizeByIdentity,
  routerPortRef,
  STATIC_ROUTES_BY_NETWORK,
  switchPortRef,
} from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { parseNetwork } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { listPeerNetworks } from "#deployment/domains/peer-networks";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { findView, isLoaded } from "#deployment/state/deployment-state";
import { getEdgeNetworks } from "../trace/network-endpoints.ts";
import { listVmAddresses } from "./hosts.ts";
import { groupServiceAddresses } from "./networks.ts";
import type { PathCrossing, PathNetwork, PathSet } from "./paths.ts";
import { countPaths, listEnds } from "./paths.ts";
import { hasHostsWithoutGateway } from "./stranded-hosts.ts";

/** The ports that connect a zone to a transit switch or transit router. */
export interface UsedAttachment {
  readonly zone: string;
  readonly transit: string;
  /** The port on the transit switch or transit router, followed by the port that it is connected to. */
  readonly ports: readonly RowRef[];
}

/** Paths that delivered traffic in an earlier state. */
export interface EarlierPaths extends PathSet {
  readonly attachments: readonly UsedAttachment[];
}

/** The result of `assessLoss`. A path that is in neither list was removed on purpose. */
export interface LossAssessment {
  readonly lost: readonly PathSet[];
  /** The paths that have an end in a zone whose rows do not show whether the network still exists. */
  readonly unknown: readonly PathSet[];
}

/** Lists the attachments that some crossings use. `deployment` is the state in which the paths work. */
export function listUsedAttachments(
  deployment: DeploymentState,
  crossings: readonly PathCrossing[],
): UsedAttachment[] {
  // Both ends of a transit router's crossing name the port of the receiving zone.
  const ends = crossings.flatMap(({ from, to, transit }) =>
    (from.port === to.port ? [to] : [from, to]).map((end) => ({ ...end, transit })),
  );
  const distinct = new Map(ends.map((end) => [joinKey(end.zone, end.port), end]));
  return [...distinct.values()].flatMap(({ zone, port, transit }) => {
    const view = findView(deployment.zones.get(zone));
    if (view === undefined) return [];
    const ports = [port, ...listConnectedPorts(view, port)].flatMap((name) => findPort(view, name) ?? []);
    return ports.length === 0 ? [] : { zone, transit, ports };
  });
}

function listConnectedPorts(view: ZoneView, name: string): string[] {
  const { switchPortByName, routerPortByName, switchPortByRouterPort } = view.nbIndexes;
  const switchPort = switchPortByName.get(name);
  const ports = switchPort
    ? [findPeerRouterPort(view, switchPort)]
    : [routerPortByName.get(routerPortByName.get(name)?.peer), ...switchPortByRouterPort.find(name)];
  return ports.flatMap((port) => port?.name ?? []);
}

/**
 * Divides paths that no longer deliver traffic, or that have disappeared. A path is lost unless, at either end, the
 * network was removed, the zone was drained or decommissioned, or all ports of the attachments were removed.
 *
 * @param deployment the current state, which must not omit the routers at the ends of the paths
 */
export function assessLoss(deployment: DeploymentState, paths: EarlierPaths): LossAssessment {
  const divide = (networks: readonly PathNetwork[]) => {
    const states = networks.map((network) => assessEnd(deployment, network, paths.attachments));
    const select = (...wanted: EndState[]) =>
      networks.filter((_, i) => wanted.includes(states[i] ?? "unknown"));
    return { present: select("present", "cut"), cut: select("cut"), unknown: select("unknown") };
  };
  const [from, to] = [divide(paths.sources), divide(paths.destinations)];
  const [lost, unknown] = [[{ sources: from.present, destinations: to.present }], [] as PathSet[]];
  // A damaged attachment stops the traffic whatever has happened in a peer.
  (from.cut.length > 0 ? lost : unknown).push({ sources: from.present, destinations: to.unknown });
  (to.cut.length > 0 ? lost : unknown).push({ sources: from.unknown, destinations: to.present });
  unknown.push({ sources: from.unknown, destinations: to.unknown });
  const hasPaths = (set: PathSet) => countPaths(set) > 0;
  return { lost: lost.filter(hasPaths), unknown: unknown.filter(hasPaths) };
}

/** `cut` is a network that is present, but each of whose attachments has lost a port. */
type EndState = "present" | "cut" | "removed" | "unknown";

function assessEnd(
  deployment: DeploymentState,
  network: PathNetwork,
  attachments: readonly UsedAttachment[],
): EndState {
  const zone = deployment.zones.get(network.zone);
  if (zone === undefined) return deployment.isAvailable("icSb") ? "removed" : "unknown";
  if (zone.kind === "ignored" && zone.reason === "decommissioned") return "removed";
  // IC-SB does not show why a peer has withdrawn a route.
  if (zone.kind === "peer")
    return getPeerNetworks(deployment).has(joinKey(zone.name, network.prefix)) ? "present" : "unknown";
  if (!isLoaded(zone)) return "unknown";
  const { view } = zone;
  if (isDrained(view)) return "removed";
  if (!hasNetwork(view, network) && !isStranded(deployment, view, network)) return "removed";
  const own = attachments.filter((one) => one.zone === zone.name);
  if (own.length === 0) return "present";
  const exists = ({ name }: RowRef) => findPort(view, name) !== undefined;
  if (!own.some(({ ports }) => ports.some(exists))) return "removed";
  return own.some(({ ports }) => ports.every(exists)) ? "present" : "cut";
}

/** Finds the switch port or the router port with a name. */
export function findPort({ nbIndexes }: ZoneView, name: string): RowRef | undefined {
  const switchPort = nbIndexes.switchPortByName.get(name);
  const routerPort = nbIndexes.routerPortByName.get(name);
  return switchPort ? switchPortRef(switchPort) : routerPort && routerPortRef(routerPort);
}

const getPeerNetworks = memoizeByIdentity(
  (deployment: DeploymentState) =>
    new Set(
      listRoutingDomains(deployment)
        .flatMap((domain) => listPeerNetworks(deployment, domain))
        .map(({ zone, key }) => joinKey(zone, key)),
    ),
);

function hasNetwork(view: ZoneView, network: PathNetwork): boolean {
  if (network.switch !== undefined) return hasVmAddress(view, network.switch, network.prefix);
  return listEndRouters(view, network).some(
    (router) =>
      getEdgeNetworks(view, router).has(network.prefix) ||
      groupServiceAddresses({ view, router }).get(network.prefix)?.some(acceptsRequests),
  );
}

/** An SNAT rule only translates replies to its address. */
function acceptsRequests({ protocol }: { readonly protocol: string | null }): boolean {
  return protocol !== null;
}

/** Checks whether a network that its router no longer leads to has kept its VMs or its static route. */
function isStranded(deployment: DeploymentState, view: ZoneView, network: PathNetwork): boolean {
  const prefix = parseNetwork(network.prefix);
  if (prefix === null || network.switch !== undefined) return false;
  // A default route contains the VMs of all networks.
  if (prefix.length > 0 && hasHostsWithoutGateway(view, prefix)) return true;
  const hasRoute = listEndRouters(view, network)
    .flatMap((router) => STATIC_ROUTES_BY_NETWORK.find(view, router, network.prefix))
    .some((route) => !isLearnedRoute(route));
  // The route also remains if the network has moved to another router.
  const isInZone = (zone: ZoneState) =>
    isLoaded(zone)
      ? hasNetwork(zone.view, { ...network, router: null })
      : getPeerNetworks(deployment).has(joinKey(zone.name, network.prefix));
  return hasRoute && ![...deployment.zones.values()].some(isInZone);
}

/** Lists the known routers at both ends of a set of paths. */
export function listPathRouters({ loadedZones }: DeploymentState, paths: PathSet) {
  return listEnds(paths).flatMap((end) => {
    const view = loadedZones.get(end.zone)?.view;
    if (view === undefined || end.router === null) return [];
    return listEndRouters(view, end).map((router) => ({ zone: end.zone, view, router }));
  });
}

/** Lists the routers that a network can belong to. A network that was seen only as a route can belong to any. */
function listEndRouters({ nb }: ZoneView, { router }: PathNetwork): readonly LogicalRouter[] {
  return router === null ? [...nb.Logical_Router] : nb.Logical_Router.index("name").find(router);
}

/** A VM that was shut down is not an end of paths, so it counts as removed. */
function hasVmAddress(view: ZoneView, switchName: string, prefix: string): boolean {
  return view.nb.Logical_Switch.index("name")
    .find(switchName)
    .some((ls) => listVmAddresses({ zone: "", view, ls }).some(({ key }) => key === prefix));
}
