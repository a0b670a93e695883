import { getAdvertisedNetworks, getZoneName } from "#analysis/doctor/facts/routes/advertised-networks";
import type { ActiveAggregate, AggregatePeer } from "#analysis/doctor/facts/routes/aggregates";
import {
  createSubnetLookup,
  isDiscarded,
  listActiveAggregates,
  listPeers,
} from "#analysis/doctor/facts/routes/aggregates";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { leadsToAggregator } from "#analysis/routing/aggregate-paths";
import type { ForwardingChoice } from "#analysis/routing/route-lookup";
import { lookupCoveringRoutes } from "#analysis/routing/route-lookup";
import { listPolicies } from "#analysis/routing/router-decision";
import { listAddressComparisons } from "#analysis/routing/traffic-sources";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import {
  isAggregateRoute,
  listLoadBalancers,
  memoizeByIdentity,
  routerRef,
  toRowRef,
} from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix, parsePrefix, prefixContains, prefixesOverlap } from "#core/net/prefix";
import { selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import { parseVip } from "#core/net/vips";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getRowDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";

type Router = Omit<AggregatePeer, "results">;

/**
 * Reports the less specific routes that no longer apply to the unused addresses in an aggregate. The routes
 * can be on the advertising router or on a router that learned the aggregate.
 */
export const aggregateHidesRoute = defineCheck({
  code: "IC0634",
  name: "aggregate-hides-route",
  subject: "tenant",
  severity: "warning",
  title: "an aggregate drops traffic that a less specific route would forward",
  find: (deployment) =>
    withMemoization(deployment, () => {
      const listSubnets = createSubnetLookup(deployment);
      return listActiveAggregates(deployment).flatMap((active) => {
        const { zone, view, port, aggregate, route } = active;
        if (!isDiscarded(active, aggregate)) return [];
        const routed = listSubnets(view, port.router, aggregate);
        const learners = listPeers(deployment, route).filter(({ results }) =>
          results.some(({ state }) => state === "learned"),
        );
        const unused = findUnusedPrefix(aggregate, routed);
        if (unused === null) return [];
        return [{ zone, view, router: port.router }, ...learners].flatMap((router) => {
          const own = router.router === port.router ? [] : listSubnets(router.view, router.router, aggregate);
          const dropped = own.length === 0 ? unused : findUnusedPrefix(aggregate, [...routed, ...own]);
          return dropped === null ? [] : reportHiddenRoute(deployment, active, router, dropped, routed);
        });
      });
    }),
});

/** Returns the first subnet of `network` that overlaps none of `subnets`, or null if they cover all of it. */
function findUnusedPrefix(network: Prefix, subnets: readonly Prefix[]): Prefix | null {
  const inside = subnets.filter((subnet) => prefixesOverlap(network, subnet));
  if (inside.length === 0) return network;
  if (inside.some(({ length }) => length <= network.length)) return null;
  const { family, words, length } = network;
  const upper = words.map((word, i) =>
    i === length >> 5 ? (word | (0x80000000 >>> (length & 31))) >>> 0 : word,
  );
  return (
    findUnusedPrefix({ family, words, length: length + 1 }, inside) ??
    findUnusedPrefix({ family, words: upper, length: length + 1 }, inside)
  );
}

function reportHiddenRoute(
  deployment: DeploymentState,
  active: ActiveAggregate,
  { zone, view, router }: Router,
  unused: Prefix,
  routed: readonly Prefix[],
): Finding[] {
  const { aggregate, route, port } = active;
  const domain = getRowDomainRows(deployment, routerRef(router));
  const parent = { ...aggregate, length: aggregate.length - 1 };
  const hidden = lookupCoveringRoutes(view, router, parent, route.route_table).find(
    (choice) =>
      choice.port !== null &&
      !isLearnedAggregate(domain, choice) &&
      !leadsToAggregator(deployment, view, choice, parent, route),
  );
  if (hidden?.route == null) return [];
  const { kind, network, row } = hidden.route;
  const isDefault = network.endsWith("/0");
  // The default route of a learning router matters only if the dropped addresses are in use.
  const isLearnerDefault = isDefault && router !== port.router;
  const rerouted = router === port.router ? findDiscardedPolicyTraffic(active, routed) : undefined;
  const known =
    rerouted?.destination ??
    findDiscardedAddress(domain, active, { zone, view, router }) ??
    (!isLearnerDefault && isOnTransitSwitch(view, hidden.port)
      ? findDiscardedNetwork(deployment, domain, active)
      : undefined);
  if (isLearnerDefault && known === undefined) return [];
  const path = rerouted?.policy ?? (isDefault ? "default route" : `${kind} route ${network}`);
  const what = known ?? `unused addresses such as ${formatPrefix(unused)}`;
  return [
    {
      zone: active.zone,
      text:
        `aggregate ${aggregate.text} of router ${port.router.name} drops traffic to ${what}, which router ` +
        `${zone}/${router.name} would otherwise reach by its ${path}`,
      rows: [toRowRef(aggregate.decidedBy), ...(zone === active.zone ? [row] : [])],
      key: [routerRef(port.router), aggregate.text, network],
      fix: [],
    },
  ];
}

/** Checks whether a route is another router's aggregate. The check `aggregate-overlaps` reports that case. */
function isLearnedAggregate(domain: DomainRows, { route }: ForwardingChoice): boolean {
  return route?.kind === "learned" && [...domain.listRoutes(route.network)].some(isAggregateRoute);
}

/**
 * Finds a reroute policy on the aggregating router whose traffic is dropped by the discard route before the
 * policy applies.
 */
function findDiscardedPolicyTraffic({ view, port, aggregate }: ActiveAggregate, routed: readonly Prefix[]) {
  for (const { verdict, match, priority } of listPolicies(view, port.router)) {
    if (verdict !== "reroute" && verdict !== "redirect") continue;
    const destinations = listAddressComparisons(view, match, "dst")
      .flatMap(({ isEquality, prefixes }) => (isEquality ? prefixes : []))
      .filter((prefix) => prefix.length > 0 && prefixesOverlap(prefix, aggregate));
    for (const prefix of destinations) {
      const dropped = findUnusedPrefix(prefix.length > aggregate.length ? prefix : aggregate, routed);
      if (dropped !== null)
        return { destination: formatPrefix(dropped), policy: `policy ${priority} (${match})` };
    }
  }
  return undefined;
}

/** Describes a NAT address or VIP for which a router's only route is the aggregate's discard route. */
function findDiscardedAddress(
  domain: DomainRows,
  active: ActiveAggregate,
  { view, router }: Router,
): string | undefined {
  const { aggregate, port, route } = active;
  const addresses = selectWithin(listTranslatedAddresses(domain), aggregate);
  const translated = new Set(
    addresses
      .filter(({ owner, onAllPorts }) => onAllPorts && (owner === router || owner === port.router))
      .map(({ network }) => formatAddress(network)),
  );
  const found = addresses.find(
    ({ network }) =>
      !translated.has(formatAddress(network)) &&
      isDiscarded(active, network) &&
      lookupCoveringRoutes(view, router, network, route.route_table).some(
        (choice) => choice.route?.network === aggregate.text,
      ),
  );
  return found && `${found.kind} ${formatAddress(found.network)} of router ${found.zone}/${found.owner.name}`;
}

/**
 * Lists the NAT addresses and VIPs of a domain's routers. `onAllPorts` is true if the router translates the address
 * before the route lookup, regardless of the ingress port.
 */
const listTranslatedAddresses = memoizeByIdentity((domain: DomainRows) =>
  sortByNetwork(
    domain.listRouters().flatMap(({ zone, view, router: owner }) => {
      const describe = (kind: string, network: Prefix | null, onAllPorts: boolean) =>
        network === null ? [] : { kind, network, zone, owner, onAllPorts };
      return [
        ...view.nb.NAT.follow(owner.nat).flatMap((nat) =>
          describe("NAT address", parsePrefix(nat.external_ip), isGatewayRouter(owner)),
        ),
        ...listLoadBalancers(view, owner)
          .flatMap(({ vips }) => [...vips.keys()])
          .flatMap((key) => describe("VIP", parseVip(key), true)),
      ];
    }),
  ),
);

/** Describes a network that another zone advertises and that the aggregate's discard route drops. */
function findDiscardedNetwork(
  deployment: DeploymentState,
  domain: DomainRows,
  active: ActiveAggregate,
): string | undefined {
  const { aggregate, view } = active;
  for (const [network, { prefix, routes }] of getAdvertisedNetworks(domain)) {
    if (prefix.length <= aggregate.length || !prefixContains(aggregate, prefix)) continue;
    const other = [...routes.values()].find((route) => !view.isOwnRow(route));
    if (other !== undefined && isDiscarded(active, prefix))
      return `${network} of zone ${getZoneName(deployment, other)}`;
  }
  return undefined;
}
