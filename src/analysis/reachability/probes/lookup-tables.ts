/** Describes how each table of the forwarding pipeline divides addresses and services. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { TracePacket } from "#analysis/routing/packet";
import { getMinSourceLength } from "#analysis/routing/route-lookup";
import type { Lookup, NatRule } from "#analysis/trace/index";
import {
  affectsBackendTraffic,
  classifyHostPorts,
  indexLoadBalancers,
  listNatRules,
} from "#analysis/trace/index";
import type { ZoneView } from "#core/model/index";
import {
  isAggregateRoute,
  isLearnedRoute,
  listDynamicRoutes,
  listOwnStaticRoutes,
  listRouterPorts,
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
} from "#core/model/index";
import { matchesDestination, matchesSource } from "#core/model/tables/enumerations";
import { listUnknownColumns } from "#core/model/tables/unknown-columns";
import { listPortAddresses } from "#core/model/workloads/switch-ports";
import { formatAddress, parseRoutePrefix } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import { parseVipPort } from "#core/net/vips";
import { ROUTE_TAG_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute, LogicalSwitch } from "#core/schema/nb";
import { findAllowedPrefixes } from "#deployment/ports/port-security";
import type { DomainState } from "../ends/domains.ts";
import { describePort } from "../ends/port-traits.ts";
import { decodeService, divideServices, getConnectionEnds } from "../packets/encoding.ts";
import type { PacketField } from "../packets/packet-space.ts";
import { buildAddressTable, Partition } from "../packets/partition.ts";

/** A field of a packet, and the classes into which a table divides it. */
export type FieldPartition = readonly [field: PacketField, partition: Partition];

const PROTOCOLS = partitionServices([]);

/** Puts each protocol, and each of the given ports, in a class of its own. */
export function partitionServices(ports: readonly number[]): Partition {
  const entries = divideServices(ports).map(({ first, last }) => ({
    first,
    last,
    label: first === last ? first : decodeService(first)?.protocol,
  }));
  return new Partition<unknown>(entries, null);
}

/** Lists the classes on which a lookup depends. Lists of rules depend on several fields at once; see `RuleClasses`. */
export function listPartitions(
  { table, zone: { view }, packet }: Lookup,
  domain: DomainState,
): FieldPartition[] {
  const { family } = packet.source;
  const [source, destination] = packet.isReply
    ? (["server", "client"] as const)
    : (["client", "server"] as const);
  switch (table.kind) {
    case "routes": {
      const { router, routeTable } = table;
      const byDestination: FieldPartition = [destination, getRouteClasses(view, family, router)];
      if (listSourceRoutes(view, router).length === 0) return [byDestination];
      const minLength = getMinSourceLength(view, router, packet.destination, routeTable);
      return [byDestination, [source, getSourceRouteClasses(view, router, String(minLength))(family)]];
    }
    case "advertisements":
      return [[destination, getAdvertisementClasses(domain)(family)]];
    case "nexthop":
      return [[destination, buildAddressTable([[formatAddress(packet.destination), "next hop"]])(family)]];
    case "network":
      return [[table.field, buildAddressTable([[table.prefix, "network"]])(family)]];
    case "nat": {
      const classes = getNatClasses(listNatRules(view, table.router, table.port))(family);
      return [
        [source, classes],
        [destination, classes],
      ];
    }
    case "load-balancers":
      return listLoadBalancerPartitions(indexLoadBalancers(view, table.owner), packet);
    case "hosts": {
      const field = table.side === "source" ? source : destination;
      const router = view.nbIndexes.routerByPort.get(table.gateway._uuid);
      const tables = [
        getHostClasses(view, table.ls),
        ...(router ? [getNetworkPortClasses(view, router)] : []),
      ];
      return tables.map((classes) => [field, classes(family)]);
    }
    case "protocol":
      return [["service", PROTOCOLS]];
    case "rules":
    case "chassis":
    case "crossing":
      return [];
  }
}

/** Keeps only the partition, because the descriptions of a mesh's routes take more memory than the routes. */
const getRouteClasses = memoizePerPass((view: ZoneView, family: 4 | 6, router: LogicalRouter) => {
  const rules = [
    ...listStaticRoutes(view, router)
      .filter(({ policy }) => matchesDestination(policy))
      .map(describeRoute),
    ...listDynamicRoutes(view, router).map(
      (route) => [route.ip_prefix, `${route.nexthop} ${route.logical_port}`] as const,
    ),
    ...listRouterPorts(view, router).flatMap((port) =>
      port.networks.map((network) => [network, describePort(view, port)] as const),
    ),
  ];
  // The length of a route decides whether a src-ip route takes precedence.
  return buildAddressTable(listSourceRoutes(view, router).length > 0 ? rules.map(addLength) : rules)(family);
});

const listSourceRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listStaticRoutes(view, router).filter(({ policy }) => matchesSource(policy)),
);

const getSourceRouteClasses = memoizePerPass((view: ZoneView, router: LogicalRouter, minLength: string) =>
  buildAddressTable(
    listSourceRoutes(view, router)
      .filter((route) => (parseRoutePrefix(route.ip_prefix)?.length ?? 0) >= Number(minLength))
      .map(describeRoute),
  ),
);

type DescribedRule = readonly [prefix: string, description: string];

function describeRoute(route: LogicalRouterStaticRoute): DescribedRule {
  const { route_table: table, nexthop, output_port: port, bfd, options } = route;
  // A router can have 100,000 routes, for which JSON is too slow.
  let description = `${table} ${nexthop} ${port} ${bfd} ${isLearnedRoute(route) ? "learned" : isAggregateRoute(route)}`;
  for (const [key, value] of options) description += ` ${key}=${value}`;
  if (listUnknownColumns("nb", "Logical_Router_Static_Route", route).length > 0)
    description += ` ${route._uuid}`;
  return [route.ip_prefix, description];
}

function addLength([prefix, description]: DescribedRule): DescribedRule {
  return [prefix, `${description} /${parseRoutePrefix(prefix)?.length}`];
}

/**
 * Divides addresses by the route filters and the routes that cover them. These decide the verdict for a
 * missing route, which differs between a filtered route and a route that is missing by mistake.
 */
const getAdvertisementClasses = memoizeByIdentity((state: DomainState) => {
  const { deployment, domain } = state;
  const routers = [...state.routers, ...state.lostAttachments];
  const owners = new Set(
    routers.flatMap(({ view, router }) => [view, router, ...listRouterPorts(view, router)]),
  );
  const settings = [...owners].flatMap(({ options }) =>
    [...options].filter(([key]) => key.startsWith("ic-route-")),
  );
  const filters = settings.flatMap(([, value], i) =>
    parsePrefixList(value).prefixes.map((prefix) => [prefix, `filter ${i}`] as const),
  );
  const sources = routers.flatMap(({ view, router }) => [
    ...listOwnStaticRoutes(view, router).map(describeRoute),
    ...listRouterPorts(view, router).flatMap(({ networks }) =>
      networks.map((network) => [network, "connected"] as const),
    ),
  ]);
  const advertised = domain.transitSwitches
    .flatMap((name) => deployment.ic.icSbIndexes.routeBySwitch.find(name))
    .map((route): DescribedRule => {
      const { transit_switch: transit, nexthop, route_table: table, origin } = route;
      return [route.ip_prefix, `${transit} ${nexthop} ${table} ${origin} ${ROUTE_TAG_KEY.get(route)}`];
    });
  const routes = [...sources, ...advertised];
  const dependsOnLength = filters.length > 0 || settings.some(([, value]) => /^\d+$/.test(value));
  return buildAddressTable([...filters, ...(dependsOnLength ? routes.map(addLength) : routes)]);
});

const getNatClasses = memoizeByIdentity((rules: readonly NatRule[]) =>
  buildAddressTable(
    rules.flatMap(({ nat, logical }) => [
      [logical, nat._uuid],
      [nat.external_ip, `${nat._uuid} external`],
    ]),
  ),
);

/**
 * Divides addresses by the router port that leads to them. `describePort` omits the ACLs for specific ports,
 * so a result that depends on these ACLs holds for only one switch.
 */
const getNetworkPortClasses = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  buildAddressTable(
    [...getEdgeNetworks(view, router).values()].map(({ prefix, port }) => [prefix, port._uuid]),
  ),
);

const getHostClasses = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  buildAddressTable(
    classifyHostPorts(view, ls).flatMap(({ port, key }) => [
      ...listPortAddresses(port).map((address) => [address, `${port.type} ${key}`] as const),
      ...(findAllowedPrefixes(port) ?? []).map((prefix) => [prefix, `allowed ${key}`] as const),
    ]),
  ),
);

type LoadBalancerIndex = ReturnType<typeof indexLoadBalancers>;

function listLoadBalancerPartitions(index: LoadBalancerIndex, packet: TracePacket): FieldPartition[] {
  const { client, server } = getConnectionEnds(packet);
  const { affected, classes } = getLoadBalancerClasses(index);
  const ports = (affected.get(formatAddress(server)) ?? []).flatMap(({ text }) => parseVipPort(text) ?? []);
  const partitions: FieldPartition[] = [
    ["client", classes(client.family)],
    ["server", classes(server.family)],
  ];
  return ports.length === 0 ? partitions : [...partitions, ["service", partitionServices(ports)]];
}

/**
 * Gives a class of its own to each VIP, and to each backend for which `affectsBackendTraffic` holds. Other
 * backends need none, because they differ from the rest of their network only in connections that were sent
 * to a VIP.
 */
const getLoadBalancerClasses = memoizeByIdentity(({ vips, backends }: LoadBalancerIndex) => {
  const special = [...backends].filter(([, own]) =>
    own.some(({ loadBalancer }) => affectsBackendTraffic(loadBalancer)),
  );
  const affected = new Map([...special, ...vips]);
  return { affected, classes: buildAddressTable([...affected.keys()].map((address) => [address, address])) };
});
