/** Decides from the filters and tag rules alone whether one router may learn the routes of another. */
import type { RouterAndPort, ZoneView } from "#core/model/index";
import { listOwnStaticRoutes, listRouterPorts, memoizeByIdentity, prefixKey } from "#core/model/index";
import { selectOutputPort } from "#core/model/routing/next-hops";
import type { Prefix } from "#core/net/prefix";
import { PRIVATE_NETWORKS } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import { FILTER_ADVERTISE_OPTION } from "#core/schema/keys/index";
import { listAdvertisablePrefixes, passesPrefixRules } from "#core/sync/reconcilers/index";
import { learnsTag } from "./route-tags.ts";

/** A router's port on a transit switch, as a learner and as an advertiser of routes. */
export interface FilteredPort {
  /** Undefined if the zone was not read. */
  readonly local: { readonly view: ZoneView; readonly port: RouterAndPort } | undefined;
  /** The tag of the port's routes. */
  readonly tag: string | undefined;
}

/**
 * Lists the prefixes that a port's router can advertise through it. Also lists the entries of `ic-route-filter-adv` on
 * the router and the port, because they can name networks that do not exist yet.
 */
export const listOfferedPrefixes = memoizeByIdentity(({ local }: FilteredPort): readonly Prefix[] => {
  if (local === undefined) return [];
  const {
    view,
    port: { router, routerPort },
  } = local;
  const ports = listRouterPorts(view, router);
  // Such a route leads to another router's network.
  const outbound = new Set(
    [...listOwnStaticRoutes(view, router)]
      .filter((route) => selectOutputPort(ports, route) === routerPort)
      .map(({ ip_prefix }) => prefixKey(ip_prefix)),
  );
  const own = [...listAdvertisablePrefixes(view, router)].filter((prefix) => !outbound.has(prefix));
  const allowed = [router, routerPort].map((row) => FILTER_ADVERTISE_OPTION.get(row) ?? "");
  return parsePrefixList([...own, ...allowed].join()).prefixes;
});

/** Checks whether `from` may learn one of the prefixes from `to`. The filters of a peer are not visible. */
export function permitsPrefixes(
  from: FilteredPort | undefined,
  to: FilteredPort | undefined,
  prefixes: readonly Prefix[],
): boolean {
  const learner = from?.local;
  if (!learner || !to || !learnsTag(learner.port.routerPort, to.tag)) return false;
  return prefixes.some(
    (prefix) =>
      passesPrefixRules("learn", { ...learner, prefix }) &&
      (!to.local || passesPrefixRules("adv", { ...to.local, prefix })),
  );
}

/** Checks whether `from` may learn a prefix of `to`. The private ranges stand for the networks of an empty router. */
export function learnsFrom(from: FilteredPort | undefined, to: FilteredPort): boolean {
  const own = listOfferedPrefixes(to);
  return permitsPrefixes(from, to, own.length > 0 ? own : PRIVATE_NETWORKS);
}
