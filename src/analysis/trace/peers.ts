/**
 * Starts the trace of a packet that a peer sends. The peer is assumed to use the routes and ports in IC-SB, and to
 * mirror the static routes that lead to it.
 */

import type { ZoneView } from "#core/model/index";
import { joinKey, memoizeByIdentity, networkKey, routerRef, switchRef } from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import {
  formatAddress,
  formatSupernet,
  isLinkLocalNexthop,
  parseAddress,
  parsePrefix,
  prefixContains,
  toHostPrefix,
} from "#core/net/prefix";
import type { PortBinding, Route } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY, TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { PeerNetwork } from "#deployment/domains/peer-networks";
import {
  findPortByAddress,
  listPeerNetworks,
  listStaticTransitRoutes,
} from "#deployment/domains/peer-networks";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { listRowDomains } from "#deployment/domains/row-domains";
import { isForeignRoute, listRowTenantDomains, listRowTenantPorts } from "#deployment/domains/tenant-domains";
import { findRouteTenant, findTransitTenants, listTenantPorts } from "#deployment/domains/tenants";
import { listUnpublishedChanges } from "#deployment/gateways/port-copies";
import { listPortFaults } from "#deployment/ports/port-faults";
import { findConnectedRouter, findPortOwner } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView, isLoaded } from "#deployment/state/deployment-state";
import { explainRoute } from "../explain/index.ts";
import { leadsToRouter, lookupRoutes } from "../routing/route-lookup.ts";
import type { TraceEndpoint } from "./endpoints/endpoints.ts";
import { leaveSwitchPort } from "./stages/switch-pipeline.ts";
import { checkTunnelKeys } from "./stages/zone-crossing.ts";
import { recordChassisSettings } from "./state/chassis-dependencies.ts";
import { recordLookup } from "./state/lookups.ts";
import type { NextStage, TraceState } from "./state/trace-state.ts";
import { addFaults, addObstacle, addSteps, endTrace, enterZone, updateTrace } from "./state/trace-state.ts";
import { getPortMac } from "./state/zone-segments.ts";

/** The transit ports from which a peer can send a packet. */
export type PeerOrigin = Pick<PeerNetwork, "zone" | "ports">;

/**
 * Locates an endpoint that has only an address in the networks of the peers, by longest prefix match. The
 * tenant of `other`, the opposite end of the trace, is searched first, and then its whole routing domain.
 * Without a match, the endpoint is returned unchanged.
 */
export function locateInPeer(
  deployment: DeploymentState,
  endpoint: TraceEndpoint,
  other: TraceEndpoint,
): TraceEndpoint {
  const [address] = endpoint.addresses;
  if (endpoint.at !== null || other.at === null || address === undefined) return endpoint;
  const locate = (domains: readonly RoutingDomain[]) => {
    const networks = groupByKeys(
      domains.flatMap((domain) => listPeerNetworks(deployment, domain)),
      ({ key, zone }) => {
        // A default route locates the address only if the endpoint names the route's zone.
        const { namedZone } = endpoint;
        const isCandidate = namedZone === undefined ? !key.endsWith("/0") : namedZone === zone;
        return isCandidate ? [key] : [];
      },
    );
    return findLongestMatch(address, (key) => networks.get(key) ?? [])[0];
  };
  const { row } = other.at;
  const peer = locate(listRowTenantDomains(deployment, row)) ?? locate(listRowDomains(deployment, row));
  return peer === undefined ? endpoint : { at: null, addresses: [address], peer };
}

/** @param trace a state in the zone to which the packet is addressed */
export function startFromPeer(
  deployment: DeploymentState,
  trace: TraceState,
  origin: PeerOrigin,
): NextStage[] {
  const { view } = trace.zone;
  const onRouters = origin.ports.flatMap(({ logical_port: name }): NextStage[] => {
    const port = view.nbIndexes.routerPortByName.get(name);
    const router = TRANSIT_ROUTER_OPTION.has(port) ? view.nbIndexes.routerByPort.get(port?._uuid) : undefined;
    if (port === undefined || router === undefined) return [];
    const step = { zone: origin.zone, row: routerRef(router), from: name, port: name, to: trace.zone.name };
    return [{ to: "router", trace: addSteps(trace, { kind: "transit", ...step }), port }];
  });
  if (onRouters.length > 0) return onRouters;
  recordLookup(trace, { kind: "advertisements" });
  const siblings = origin.ports.flatMap((port) => listSiblingPorts(deployment, port));
  for (const select of [selectByUsableAdvertisement, selectByAdvertisement, selectByStaticRoute])
    for (const senders of [origin.ports, siblings]) {
      const stages = senders.flatMap((sender) =>
        select(deployment, trace, sender).flatMap((port) =>
          receive(deployment, trace, origin.zone, sender, port),
        ),
      );
      if (stages.length > 0) return stages;
    }
  return endTrace(reportUnadvertised(deployment, trace, origin));
}

/** Lists the ports of the same router on all transit switches. */
function listSiblingPorts({ ic }: DeploymentState, port: PortBinding): PortBinding[] {
  const router = PORT_ROUTER_KEY.get(port);
  return router === undefined ? [] : (groupPortsByRouter(ic).get(router) ?? []);
}

const groupPortsByRouter = memoizeByIdentity(({ icSb }: ZoneView) =>
  groupByKeys([...icSb.Port_Binding], (port) => [PORT_ROUTER_KEY.get(port)]),
);

/** The routes of the readable zones, by transit switch and prefix. */
const groupOwnRoutes = memoizeByIdentity(({ ic, loadedZones }: DeploymentState) =>
  groupByKeys(
    [...loadedZones.values()].flatMap(({ row }) => (row ? ic.icSbIndexes.routeByZone.find(row._uuid) : [])),
    (route: Route) => [joinKey(route.transit_switch, networkKey(route.ip_prefix))],
  ),
);

function findLongestMatch<T>(address: Address, find: (key: string) => readonly T[]): readonly T[] {
  for (let length = address.words.length * 32; length >= 0; length--) {
    const found = find(formatSupernet(address, length));
    if (found.length > 0) return found;
  }
  return [];
}

/**
 * Like `selectByAdvertisement`, but considers only the routes whose next hop the peer can reach. A peer
 * cannot use a route whose next hop is outside the networks of its port, so it takes another transit switch.
 */
function selectByUsableAdvertisement(
  deployment: DeploymentState,
  trace: TraceState,
  sender: PortBinding,
): string[] {
  const networks = sender.address.split(" ").flatMap((text) => parsePrefix(text) ?? []);
  return selectByAdvertisement(deployment, trace, sender, (route) => {
    const nexthop = parseAddress(route.nexthop);
    if (nexthop === null) return false;
    return isLinkLocalNexthop(nexthop) || networks.some((network) => prefixContains(network, nexthop));
  });
}

function selectByAdvertisement(
  deployment: DeploymentState,
  trace: TraceState,
  { transit_switch: transit, logical_port: sender }: PortBinding,
  isUsable: (route: Route) => boolean = () => true,
): string[] {
  const { packet, zone } = trace;
  const findPort = (address: string, owner: string | undefined) =>
    findPortByAddress(deployment, transit, address, owner)?.logical_port;
  const onLink = findPort(formatAddress(packet.destination), zone.row?._uuid);
  if (onLink !== undefined) return [onLink];
  // The peer's filters are not visible. On a shared transit, they are assumed to mirror the readable ones.
  const tenants = findTransitTenants(deployment, transit);
  const from = tenants?.ports.get(sender);
  const listTenantPortNames = (route: Route) => {
    const share = findRouteTenant(deployment, route);
    const ports = share === null ? [] : listTenantPorts(deployment, share);
    return [findPort(route.nexthop, route.availability_zone) ?? "", ...ports.map(({ name }) => name)];
  };
  const isLearned = (route: Route) =>
    from?.router === undefined ||
    !isForeignRoute(deployment, from.router, route) ||
    listTenantPortNames(route).some((name) => isIntendedPort(trace, name));
  const routes = findLongestMatch(
    packet.destination,
    (key) => groupOwnRoutes(deployment).get(joinKey(transit, key))?.filter(isLearned) ?? [],
  );
  const offers = routes.filter(isUsable).flatMap((route) => {
    const port = findPort(route.nexthop, route.availability_zone);
    return port === undefined ? [] : { port, tenant: findRouteTenant(deployment, route)?.tenantName };
  });
  const intended =
    tenants !== null && offers.length > 1
      ? offers.find(({ port }) => isIntendedPort(trace, port))
      : undefined;
  const accepted = offers.filter(({ tenant }) => intended === undefined || tenant === intended.tenant);
  return [...new Set(accepted.map(({ port }) => port))];
}

/**
 * Checks whether a peer is expected to send the packet to the transit port `name`. For a reply, that is the
 * port through which the request left. For a request, it is a port whose router leads to the trace's target.
 */
function isIntendedPort({ zone: { view }, target, packet, requestSteps }: TraceState, name: string): boolean {
  const crossing = requestSteps.findLast((step) => step.kind === "transit");
  if (crossing !== undefined) return crossing.from === name;
  const router = findConnectedRouter(view, name);
  if (router === undefined || target === null) return false;
  return leadsToRouter(view, router, target.router, toHostPrefix(packet.destination));
}

/**
 * Selects the transit port to which a peer with static routes sends a packet. A reply returns through the
 * port of its request. A request goes to the router that has the best route for it.
 */
function selectByStaticRoute(_: DeploymentState, trace: TraceState, sender: PortBinding): string[] {
  const { zone, packet, requestSteps } = trace;
  const crossing = requestSteps.findLast((step) => step.kind === "transit");
  if (crossing !== undefined) {
    const isLearned = requestSteps.findLast((step) => step.kind === "router")?.route?.kind === "learned";
    return isLearned ? [] : [crossing.from];
  }
  const { view } = zone;
  const candidates = view.icSbIndexes.portBySwitch
    .find(sender.transit_switch)
    .flatMap(({ logical_port: name }) => {
      const router = findConnectedRouter(view, name);
      if (!router || !listStaticTransitRoutes(view, router).some(([, port]) => port._uuid === sender._uuid))
        return [];
      recordLookup(trace, { kind: "routes", router, routeTable: "" });
      const [best] = lookupRoutes(view, router, packet, "");
      return best?.port && isOnTransitSwitch(view, best.port)
        ? []
        : { name, length: parsePrefix(best?.route?.network ?? "")?.length ?? 0 };
    });
  return candidates
    .sort((left, right) => right.length - left.length)
    .slice(0, 1)
    .map(({ name }) => name);
}

/** Passes a packet from a peer's port to the port `name` of a readable zone. */
function receive(
  deployment: DeploymentState,
  before: TraceState,
  peer: string,
  sender: PortBinding,
  name: string,
): NextStage[] {
  const zone = findPortOwner(deployment, name);
  const port = findView(zone)?.nbIndexes.switchPortByName.get(name);
  if (!isLoaded(zone) || port === undefined) return [];
  const { view } = zone;
  const ls = findPortSwitch(view, port);
  if (ls === undefined) return [];
  const chassis = view.sbIndexes.chassisByName.get(view.icSbIndexes.portByName.get(name)?.gateway) ?? null;
  const step = { zone: peer, row: switchRef(ls), from: sender.logical_port, port: name, to: zone.name };
  const arrived = addSteps(updateTrace(before, { zone, chassis, binding: undefined }), {
    kind: "transit",
    ...step,
  });
  recordLookup(arrived, { kind: "crossing", port: `${step.from} ${name}`, chassis });
  recordChassisSettings(arrived, "peer");
  const fault = listPortFaults(deployment, zone, port).at(-1) ?? listUnpublishedChanges(zone, name)[0];
  const checked = fault === undefined ? checkTunnelKeys(arrived, null, name) : addFaults(arrived, fault);
  const remote = view.nbIndexes.switchPortByName.get(step.from);
  const entered = enterZone(checked, step.from, remote && getPortMac(view, remote), getPortMac(view, port));
  return leaveSwitchPort(entered, ls, port, before.packet.destination, remote);
}

function reportUnadvertised(
  deployment: DeploymentState,
  trace: TraceState,
  { zone, ports }: PeerOrigin,
): TraceState {
  const address = formatAddress(trace.packet.destination);
  const from = { zone: trace.zone.name, router: null };
  // On a shared transit, another tenant of the zone can have the same address.
  const owner = trace.addressee ?? (trace.target && routerRef(trace.target.router));
  const explanation = explainRoute(deployment, {
    text: address,
    from,
    to: null,
    over: ports[0]?.transit_switch ?? "",
    owner: owner !== null && listRowTenantPorts(deployment, owner).length > 0 ? owner : null,
  });
  const text = `no route to ${explanation.prefix ?? address} is advertised, so peer ${zone} needs a static route`;
  return addObstacle(trace, { cause: "not-advertised", text, explanation, certain: false });
}
