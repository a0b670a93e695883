/**
 * Explains why a packet for another zone, or for another router on a transit, is not sent to a transit switch. A router with a default route never
 * reports a missing route. It sends the packet to its uplink instead.
 */

import type { RouteExplanation } from "#analysis/explain/index";
import { explainRoute } from "#analysis/explain/index";
import { isSeparateTable, lookupCoveringRoutes, lookupRoutes } from "#analysis/routing/route-lookup";
import { hasTransitPort } from "#analysis/routing/transit-routes";
import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { DISCARD_NEXTHOP, describeIgnoredRoute, findOutputPort } from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { findPortSwitch, hasLocalnetPort } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import {
  formatAddress,
  isSameAddress,
  parsePrefix,
  parseRoutePrefix,
  prefixContains,
  toHostPrefix,
} from "#core/net/prefix";
import { ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { meetOnTransit } from "#deployment/domains/local-parts";
import { findDivertingOverlap } from "#deployment/domains/network-overlaps";
import type { RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { listRowMembers } from "#deployment/domains/row-domains";
import { listRowTenantPorts } from "#deployment/domains/tenant-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { TraceEndpoint } from "../endpoints/endpoints.ts";
import type { TraceObstacle, TraceStep } from "../state/steps.ts";
import type { TraceState } from "../state/trace-state.ts";
import { getPacketAtStep } from "./connections.ts";
import { findOverridingPolicy } from "./router-policies.ts";

export type RouterStep = Extract<TraceStep, { kind: "router" }>;

/**
 * Returns the problems found on a completed path. If a less specific route or a policy diverted a packet that
 * was addressed to another zone, the result also includes this diversion as a problem.
 */
export function addMissedRoute(
  deployment: DeploymentState,
  trace: TraceState,
  to: TraceEndpoint,
): TraceObstacle[] {
  const missed =
    trace.deliveredTo === null ? findMissedRoute(deployment, trace, to) : findReturnToPeer(trace, to);
  const obstacles = explainDeadEnds(deployment, trace);
  return missed === null ? obstacles : [missed, ...obstacles].sort((left, right) => left.after - right.after);
}

/** Returns the obstacles of a trace. A dead end names the overlap that causes it. */
function explainDeadEnds(deployment: DeploymentState, { steps, zone, obstacles }: TraceState) {
  return obstacles.map((obstacle): TraceObstacle => {
    const step = steps.findLast((candidate) => candidate.kind === "router");
    if (step?.zone !== zone.name || !isInCategory(obstacle.cause, "dead-end")) return obstacle;
    const found = findDivertingOverlap(deployment, zone.view, step, step.route?.kind === "connected");
    return found ? { ...obstacle, text: `${obstacle.text}; ${found.text}`, causedBy: [found.id] } : obstacle;
  });
}

/**
 * Reports a possible loop if a packet from a peer is addressed to a configured zone, but that zone routes it
 * back to a peer. The loop is not certain, because the peer's routing is not visible.
 */
function findReturnToPeer(
  { steps, packet, deliveredTo }: TraceState,
  to: TraceEndpoint,
): TraceObstacle | null {
  const [first] = steps;
  if (deliveredTo?.database !== "icSb" || first?.kind !== "transit") return null;
  const step = steps.findLast((candidate) => candidate.kind === "router");
  if (step === undefined || step.zone !== to.at?.zone) return null;
  if (!to.addresses.some((address) => isSameAddress(address, packet.destination))) return null;
  const text = `router ${step.row.name} sends the packet for ${formatAddress(packet.destination)} back to a peer, via ${step.nexthop}`;
  return {
    cause: "loop",
    zone: step.zone,
    after: steps.length,
    certain: false,
    text,
    row: step.route?.row ?? step.row,
  };
}

/** Returns a row of an endpoint whose tenant uses a shared transit, so that an explanation includes that tenant. */
function findSharingRow(deployment: DeploymentState, { at }: TraceEndpoint): RowRef | null {
  if (at === null) return null;
  const isSharing = () => listRowTenantPorts(deployment, at.row).length > 0;
  return getOrCreate(getSharingRowCache(deployment), at.row.uuid, isSharing) ? at.row : null;
}

/** Returns a row of the packet's recipient, which distinguishes it from other tenants that have the same address. */
export function findAddressee(deployment: DeploymentState, { addressee, target }: TraceState): RowRef | null {
  const row = addressee === null && target ? routerRef(target.router) : null;
  return row !== null && listRowTenantPorts(deployment, row).length > 0 ? row : addressee;
}

/** The results by row UUID. All tenants trace to a provider switch, and each lookup visits all of its routers. */
const getSharingRowCache = memoizeByIdentity((_: DeploymentState) => new Map<string, boolean>());

/** Checks whether a packet that has started in a router's zone needs a transit to reach a row of that zone. */
function isLocalPath(
  deployment: DeploymentState,
  { steps, zone: { name: zone, view } }: TraceState,
  router: LogicalRouter,
  row: RowRef,
): boolean {
  if (steps[0]?.zone !== zone) return false;
  const domain = findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid });
  const members = getOrCreate(getMemberCache(deployment), row.uuid, () => listRowMembers(deployment, row));
  const meets = (member: RoutingDomainMember) => {
    const other = member.kind === "router" ? view.nb.Logical_Router.get(member.uuid) : undefined;
    if (other === undefined || findRoutingDomain(deployment, member) !== domain) return false;
    return meetOnTransit(deployment, { zone, view, router }, { zone, view, router: other });
  };
  return members.length > 0 && members.every(meets);
}

const getMemberCache = memoizeByIdentity((_: DeploymentState) => new Map<string, RoutingDomainMember[]>());

function findMissedRoute(
  deployment: DeploymentState,
  trace: TraceState,
  to: TraceEndpoint,
): TraceObstacle | null {
  const { steps } = trace;
  const { name: zone, view } = trace.zone;
  const step = findDivertingStep(trace);
  const router = step && view.nb.Logical_Router.get(step.row.uuid);
  if (step === undefined || router === undefined) return null;
  const packet = getPacketAtStep(trace, step);
  const isAddressed = to.addresses.some((address) => isSameAddress(address, packet.destination));
  const target = isAddressed ? to.at : null;
  if (target?.zone === zone && !isLocalPath(deployment, trace, router, target.row)) return null;
  const destination = formatAddress(packet.destination);
  const addressee = trace.addressee ?? (isAddressed ? findSharingRow(deployment, to) : null);
  const explanation = explainMissingRoute(deployment, zone, router.name, destination, addressee);
  const { prefix, paths } = explanation;
  const owner = target?.zone ?? paths.find((path) => path.zone !== zone)?.zone;
  if (prefix === null || owner === undefined) return null;

  const table = ROUTE_TABLE_OPTION.get(view.nbIndexes.routerPortByName.get(step.from)) ?? "";
  const [best] = lookupRoutes(view, router, packet, table);
  const route = best?.route ?? step.route;
  if (route === null) return null;
  const index = steps.indexOf(step);
  // A peer's route into a connected network of this zone can be a diversion, with no host behind it.
  const certain =
    target === null
      ? isAddressed &&
        to.peer !== undefined &&
        (route.kind !== "connected" || isConnectedOrigin(to.peer.origin))
      : !isOnPhysicalNetwork(deployment, target, destination);
  const isExpected = !isForOtherTables(deployment, explanation, { view, router, table });
  const common = { zone, after: index + 1, certain, ...(isExpected && { explanation }) };
  const policy = findOverridingPolicy(view, steps, step);
  const usesAggregate = route.kind === "learned" && route.network === explanation.aggregate?.prefix;
  // The best route can be a src-ip route, whose prefix length is unrelated to the destination.
  const covering = lookupCoveringRoutes(view, router, toHostPrefix(packet.destination), table)[0]?.route
    ?.network;
  if (!usesAggregate && getPrefixLength(covering ?? "") < getPrefixLength(prefix)) {
    const rule = policy === undefined ? `route ${route.network}` : "a reroute policy";
    const where = table === "" ? "" : ` in route table ${table}`;
    const minLength = covering === undefined ? 0 : getPrefixLength(covering) + 1;
    const lack =
      findIgnoredRoute(view, router, packet.destination, table, minLength)?.text ??
      `router ${router.name} has no route to ${prefix} of zone ${owner}${where}`;
    const text = `${lack}, so ${rule} sends the packet to ${step.nexthop}`;
    return { ...common, cause: "no-route", text, row: step.row };
  }
  if (policy === undefined || best?.port == null || !isOnTransitSwitch(view, best.port)) return null;
  const text = `a policy on router ${router.name} overrides the route to ${prefix} of zone ${owner} and sends the packet to ${step.nexthop}: ${policy.name}`;
  return { ...common, cause: "policy-diverts", text, row: policy };
}

const listIgnoredRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listStaticRoutes(view, router)
    .filter((route) => matchesDestination(route.policy) && route.nexthop !== DISCARD_NEXTHOP)
    .filter((route) => findOutputPort(view, router, route) === undefined)
    .flatMap((route) => {
      const prefix = parseRoutePrefix(route.ip_prefix);
      return prefix === null ? [] : { route, prefix };
    })
    .sort((a, b) => b.prefix.length - a.prefix.length || compareNatural(a.route.nexthop, b.route.nexthop)),
);

/** Finds the most specific route to an address that NB has, but ovn-northd ignores. `text` gives the reason. */
export function findIgnoredRoute(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  table: string,
  minLength = 0,
): { readonly row: RowRef; readonly text: string } | undefined {
  const route = listIgnoredRoutes(view, router).find(
    ({ route, prefix }) =>
      route.route_table === table && prefix.length >= minLength && prefixContains(prefix, destination),
  )?.route;
  if (route === undefined) return undefined;
  return { row: staticRouteRef(route), text: describeIgnoredRoute(view, router, route) };
}

/** Checks whether the zones offer a route only for other named route tables, so that `table` is not meant to learn it. */
export function isForOtherTables(
  { loadedZones }: DeploymentState,
  { paths }: RouteExplanation,
  { view, router, table }: { view: ZoneView; router: LogicalRouter; table: string },
): boolean {
  const tables = paths.map(
    ({ zone, source }) =>
      (loadedZones.get(zone)?.view.nb.Logical_Router_Static_Route ?? view.icSb.Route).get(source.uuid)
        ?.route_table ?? "",
  );
  return tables.length > 0 && tables.every((other) => isSeparateTable(view, router, table, other));
}

/**
 * Finds the router that should have sent the packet to a transit switch. Only routers in the path's last zone
 * are considered. The result is the last router that has a transit port. If no router has a transit port, the
 * result is the last router on the path, unless its route ends nowhere. Returns undefined if the packet was sent to a transit switch, or if
 * a router dropped the packet because it had no route.
 */
function findDivertingStep({ steps, obstacles, zone: { view } }: TraceState): RouterStep | undefined {
  const routed = steps
    .slice(steps.findLastIndex(({ kind }) => kind === "transit") + 1)
    .filter((step) => step.kind === "router");
  const last = routed.at(-1);
  const port = view.nbIndexes.routerPortByName.get(last?.port);
  if (port === undefined || isOnTransitSwitch(view, port)) return undefined;
  if (obstacles.some(({ cause }) => cause === "no-route")) return undefined;
  const attached = routed.findLast(({ row }) => hasTransitPort(view, view.nb.Logical_Router.get(row.uuid)));
  // A router without a transit port learns no routes. Its default route may well lead to one that does.
  return attached ?? (obstacles.some(({ cause }) => isInCategory(cause, "dead-end")) ? undefined : last);
}

/** Whether an endpoint is on a switch with a localnet port, and may therefore be reachable through an uplink. */
export function isOnPhysicalNetwork(
  deployment: DeploymentState,
  { zone, row }: NonNullable<TraceEndpoint["at"]>,
  address: string,
): boolean {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return false;
  const routerPorts = view.nbIndexes.routerPortByAddress.find(address);
  const own = view.nb.Logical_Switch_Port.get(row.uuid);
  const ports = own
    ? [own]
    : routerPorts.flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name));
  return ports.flatMap((port) => findPortSwitch(view, port) ?? []).some((ls) => hasLocalnetPort(view, ls));
}

function getPrefixLength(network: string): number {
  return parsePrefix(network)?.length ?? 0;
}

/** Caches route explanations, because many packet paths can fail due to the same missing route. */
const explanationCache = memoizeByIdentity((_: DeploymentState) => new Map<string, RouteExplanation>());

/**
 * Explains why a router has not learned a route to an address.
 *
 * @param owner the port that has the address. It is the only evidence of a route in another routing domain.
 */
export function explainMissingRoute(
  deployment: DeploymentState,
  zone: string,
  router: string,
  text: string,
  owner: RowRef | null = null,
): RouteExplanation {
  const key = `${zone} ${router} ${text} ${owner?.uuid}`;
  const known =
    explanationCache(deployment).get(key) ??
    explainRoute(deployment, { text, from: null, to: { zone, router }, owner });
  explanationCache(deployment).set(key, known);
  return known;
}
