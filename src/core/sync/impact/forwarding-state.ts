/**
 * Summarizes the databases as the routes, rules and bindings that a change can add or remove. A plan lists the
 * difference between the summaries before and after the change, and verification waits until this difference
 * appears in the live databases. `path-effects.ts` determines the effect on traffic.
 */

import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, joinKey, listNatPorts, listRouterPorts, networkKey } from "#core/model/index";
import type { NexthopColumns } from "#core/model/routing/next-hops";
import {
  findAdvertisingPort,
  findAttachedSwitch,
  findConfiguredPort,
  findTransitRouterOfLink,
  resolveNexthop,
  selectOutputPort,
} from "#core/model/routing/next-hops";
import { listPolicyHops } from "#core/model/routing/policies";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { hostKeys } from "#core/net/port-addresses";
import { parseNexthop } from "#core/net/prefix";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";

/**
 * The kind of an entry:
 * - `learned-route`, `static-route`, `policy`: a router sends traffic to a port on a transit switch
 * - `connected-route`: a zone's copy of a transit router has a network
 * - `advertisement`: IC-SB has a route
 * - `nat`: a NAT rule applies at a router port
 * - `gateway`: a transit port is bound to a gateway
 * - `port`, `zone`: IC-SB has a transit port or a zone
 * - `switch`, `remote-port`: a zone's NB has a transit switch, or a port of another zone
 */
export type ForwardingKind =
  | "learned-route"
  | "connected-route"
  | "static-route"
  | "policy"
  | "advertisement"
  | "nat"
  | "gateway"
  | "port"
  | "zone"
  | "switch"
  | "remote-port";

/** One route, rule or binding that influences forwarding. */
export interface ForwardingEntry {
  readonly kind: ForwardingKind;
  readonly zone: string;
  /** The prefix of a route, the match of a policy, the description of a NAT rule, or the name of a row. */
  readonly name: string;
  readonly router?: string;
  /** The name of the transit switch or transit router. */
  readonly transitSwitch?: string | undefined;
  /** The router port of a NAT rule, or the gateway of a port. */
  readonly location?: string;
  /** The UUID of the static route, policy or NAT rule. */
  readonly uuid?: string;
  /** The IC-SB port whose address is the next hop of the route or policy. */
  readonly nexthopPort?: string | undefined;
  /** The next hop of a route. It is the last part of the entry's key. */
  readonly nexthop?: string;
  readonly routeTable?: string;
}

/** A map of forwarding entries. The keys do not depend on zone names or on controller-generated UUIDs. */
export type ForwardingState = ReadonlyMap<string, ForwardingEntry>;

/** The entries that exist in only one of two states, indexed by entry key. */
export interface ForwardingDiff {
  readonly added: ForwardingState;
  readonly removed: ForwardingState;
}

type AddEntry = (entry: ForwardingEntry, ...identity: readonly string[]) => void;

/** Returns the key of an entry. `identity` distinguishes entries of the same name, such as a port's gateway. */
export function getEntryKey(entry: ForwardingEntry, ...identity: readonly string[]): string {
  return joinKey(entry.kind, entry.name, entry.transitSwitch ?? "", ...identity, entry.nexthop ?? "");
}

/** Lists the entries of the IC databases and of one zone. */
export function summarizeZoneForwarding(view: ZoneView): ForwardingState {
  return summarizeViews(view, [{ name: view.identity.name, id: 0, view }]);
}

/** @param zones each `id` identifies a zone even if the zone is renamed */
export function summarizeViews(
  ic: ZoneView,
  zones: readonly { readonly name: string; readonly id: number; readonly view: ZoneView }[],
): ForwardingState {
  const { icSb } = ic;
  const entries = new Map<string, ForwardingEntry>();
  const add: AddEntry = (entry, ...identity) => entries.set(getEntryKey(entry, ...identity), entry);
  const getZoneName = (uuid: string) => icSb.Availability_Zone.get(uuid)?.name ?? "";

  for (const { name } of icSb.Availability_Zone) add({ kind: "zone", zone: name, name });
  for (const binding of [...icSb.Port_Binding].sort((a, b) => (a.logical_port < b.logical_port ? -1 : 1))) {
    const { logical_port: name, transit_switch: transitSwitch, address, gateway } = binding;
    const port = { zone: getZoneName(binding.availability_zone), name, transitSwitch };
    const addresses = hostKeys([address]).sort();
    // OVN 26.03 leaves the binding of a deleted transit router port in IC-SB, where it has no effect.
    if (!isRouterPortType(binding.type)) add({ kind: "port", ...port }, ...addresses);
    if (gateway !== "") add({ kind: "gateway", ...port, location: gateway }, gateway);
  }
  for (const route of icSb.Route) {
    const { transit_switch: transitSwitch, nexthop, route_table: routeTable } = route;
    const [zone, name] = [getZoneName(route.availability_zone), networkKey(route.ip_prefix)];
    const path = {
      transitSwitch,
      nexthop,
      nexthopPort: findAdvertisingPort(ic, route)?.logical_port,
      routeTable,
    };
    add({ kind: "advertisement", zone, name, ...path }, routeTable);
  }
  for (const { name: zone, id, view } of zones) {
    const addInZone: AddEntry = (entry, ...identity) => add(entry, String(id), ...identity);
    addTransitSwitches(zone, view, addInZone);
    for (const router of view.nb.Logical_Router) addRouter(zone, view, router, addInZone);
  }
  return entries;
}

function addTransitSwitches(zone: string, { nb }: ZoneView, add: AddEntry): void {
  for (const ls of nb.Logical_Switch) {
    const transitSwitch = TRANSIT_SWITCH_KEY.get(ls);
    if (transitSwitch === undefined) continue;
    add({ kind: "switch", zone, name: transitSwitch });
    for (const { name, type, addresses } of nb.Logical_Switch_Port.follow(ls.ports))
      if (type === "remote")
        add({ kind: "remote-port", zone, name, transitSwitch }, ...hostKeys(addresses).sort());
  }
}

function addRouter(zone: string, view: ZoneView, router: LogicalRouter, add: AddEntry) {
  if (router.enabled === false) return;
  const location = { zone, router: router.name };
  const ports = listRouterPorts(view, router).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  for (const rule of view.nb.NAT.follow(router.nat)) {
    const name = `${rule.type} ${rule.external_ip} for ${rule.logical_ip}`;
    for (const port of listNatPorts(router, ports, rule)) {
      const transitSwitch = findTransitSwitchOfRouterPort(view, port);
      const entry = { ...location, name, transitSwitch, location: port.name, uuid: rule._uuid };
      add({ kind: "nat", ...entry }, router._uuid, port.name);
    }
  }

  const links = ports.flatMap((port) => {
    const transitSwitch = findTransitRouterOfLink(view, port) ?? findTransitSwitchOfRouterPort(view, port);
    return transitSwitch === undefined || port.enabled === false ? [] : { port, transitSwitch };
  });
  if (TRANSIT_ROUTER_OPTION.has(router))
    for (const { port, transitSwitch } of links)
      for (const network of port.networks)
        add({ kind: "connected-route", ...location, name: networkKey(network), transitSwitch }, port.name);
  if (links.length === 0) return;
  const findPath = createPathFinder(
    view,
    links.map(({ port }) => port),
  );
  for (const route of view.nb.Logical_Router_Static_Route.follow(router.static_routes)) {
    const path = findPath(route);
    if (path === null) continue;
    const kind = isLearnedRoute(route) ? "learned-route" : "static-route";
    // The controller updates the next hop of a learned route, but a static route keeps its next hop.
    const nexthop = kind === "learned-route" ? route.nexthop : "";
    const entry = {
      ...location,
      name: networkKey(route.ip_prefix),
      transitSwitch: path.transitSwitch,
    };
    add(
      { kind, ...entry, uuid: route._uuid, nexthopPort: path.peer, nexthop, routeTable: route.route_table },
      router._uuid,
      route.route_table,
      route.policy ?? "",
      path.peer,
    );
  }
  for (const policy of view.nb.Logical_Router_Policy.follow(router.policies)) {
    for (const hop of listPolicyHops(view, policy)) {
      const path = findPath(hop);
      if (path === null) continue;
      const entry = {
        ...location,
        name: policy.match,
        transitSwitch: path.transitSwitch,
        uuid: policy._uuid,
        nexthopPort: path.peer,
      };
      add({ kind: "policy", ...entry }, policy._uuid, path.peer);
    }
  }
}

/** The link over which a router reaches a next hop. */
interface TransitPath {
  readonly transitSwitch: string;
  /** The remote port on a transit switch, or the router's own port on a point-to-point link. */
  readonly peer: string;
}

/**
 * Returns a function that resolves a next hop, or returns null if none of `ports` leads to it. The results are
 * cached, because a router can have 100,000 routes that share a few next hops.
 */
function createPathFinder(view: ZoneView, ports: readonly LogicalRouterPort[]) {
  const paths = new Map<string, TransitPath | null>();
  const resolve = (route: NexthopColumns): TransitPath | null => {
    const port = selectOutputPort(ports, route);
    if (port === undefined) return null;
    const address = parseNexthop(route.nexthop);
    const hop = resolveNexthop(view, port, address);
    if (hop.kind === "transit-router") return { transitSwitch: hop.transit, peer: port.name };
    if (hop.kind === "transit-switch") return { transitSwitch: hop.transit, peer: hop.binding.logical_port };
    // The zone's copy of a port still carries traffic after IC-SB has lost the port.
    const ls = findAttachedSwitch(view, port);
    const copy = ls && address && findConfiguredPort(view, ls, address);
    return hop.kind === "absent" && copy?.type === "remote"
      ? { transitSwitch: hop.transit, peer: copy.name }
      : null;
  };
  return (route: NexthopColumns): TransitPath | null => {
    const key = joinKey(route.nexthop, route.output_port ?? "");
    if (!paths.has(key)) paths.set(key, resolve(route));
    return paths.get(key) ?? null;
  };
}

/** Returns the entries that were added and removed between two states. */
export function diffForwarding(before: ForwardingState, after: ForwardingState): ForwardingDiff {
  const subtract = (a: ForwardingState, b: ForwardingState) => new Map([...a].filter(([key]) => !b.has(key)));
  return { added: subtract(after, before), removed: subtract(before, after) };
}
