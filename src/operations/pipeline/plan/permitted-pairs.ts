/** Finds the routers that a change permits to exchange routes, even if they have no networks or advertise none yet. */

import { uniqueNameOrUuid } from "#analysis/fixes/fixes";
import type { RouterPair } from "#analysis/reachability/index";
import { memoizeByIdentity } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { PRIVATE_NETWORKS } from "#core/net/prefix";
import { DENY_LEARN_OPTION, ROUTE_TAG_OPTION } from "#core/schema/keys/index";
import { getDenyListOption } from "#core/sync/reconcilers/index";
import { learnsFrom, listOfferedPrefixes, permitsPrefixes } from "#deployment/domains/route-admission";
import { learnsTag } from "#deployment/domains/route-tags";
import { divideAtHubs, isHub } from "#deployment/domains/shared-transits";
import { hasOwnerOfTransit, listRouterOwners } from "#deployment/domains/tenant-intent";
import { findTenant, findTransitTenants } from "#deployment/domains/tenants";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

type RoutePort = NonNullable<ReturnType<typeof resolvePort>>;

/** Lists the pairs in which the filters and tag rules start to let `from` learn routes of `to` on a transit switch. */
export function listPermittedPairs(before: DeploymentState, after: DeploymentState, transit: string) {
  // Skip a new port unless the switch is marked as shared. On any other switch, `findLinkedTenants` checks
  // the new port regardless of its filters.
  const ports = listPorts(before, after, transit).filter(({ old }) => old || isHub(after, transit));
  const changed = ports.filter(({ old, now }) => old?.filters !== now.filters);
  return ports.flatMap((a) =>
    (changed.includes(a) ? ports : changed).flatMap((b): RouterPair | [] => {
      const own = listOfferedPrefixes(b.now);
      const isOpened = (prefixes: readonly Prefix[]) =>
        permitsPrefixes(a.now, b.now, prefixes) && !permitsPrefixes(a.old, b.old, [...own, ...prefixes]);
      // Test the prefixes of `to`, and also the private address ranges, which stand for networks that it may
      // get later. An allow list that accepts only a part of such a range is assumed to select a service.
      if (a === b || ![own, PRIVATE_NETWORKS].some(isOpened)) return [];
      return createPair(a.now, b.now, a.old && b.old ? "filter" : "other");
    }),
  );
}

/**
 * Finds the ports of a transit switch that lack a filter:
 * - A new or changed port that learns from two routers which filters keep apart in both directions. This also finds
 *   the tenants of a hub that is not marked as shared.
 * - A new port that learns from another manifest's router whose prefix filter rejects the port's routes.
 *
 * @returns for each port, its pairs with those of the routers from which it did not learn before
 */
export function findOpenPorts(before: DeploymentState, after: DeploymentState, transit: string) {
  const ports = listPorts(before, after, transit);
  // The filters of a peer are not visible, so its routers are not known to be kept apart.
  const readable = ports.flatMap(({ now }) => (now.local ? now : []));
  const isService = ({ id }: RoutePort) => hasOwnerOfTransit(after, id, transit);
  const findPart = divideAtHubs(after, transit);
  const areLinked = (a: RoutePort, b: RoutePort) => findPart(a.id) === findPart(b.id);
  const listSeparated = memoizeByIdentity((a: RoutePort) =>
    readable.filter((b) => a !== b && !learnsFrom(a, b) && !learnsFrom(b, a) && !areLinked(a, b)),
  );
  return ports.flatMap(({ name, old, now }) => {
    if (old?.filters === now.filters || isService(now)) return [];
    const sources = new Set(
      readable.filter((port) => port !== now && learnsFrom(now, port) && !isService(port)),
    );
    const isKeptApart = (port: RoutePort) =>
      (old === undefined && rejectsPrefixes(port, now) && hasOtherOwner(after, port, now)) ||
      listSeparated(port).some((other) => sources.has(other));
    const pairs = [...sources]
      .filter((port) => !learnsFrom(old, port) && isKeptApart(port))
      .filter((port) => !areLinked(now, port))
      .map((port) => createPair(now, port, old ? "filter" : "other"));
    return pairs.length === 0 ? [] : { zone: now.id.zone, name, transit, pairs };
  });
}

/** Tag rules do not count, because a new port may allow the tag of a tenant before that tenant allows its tag. */
function rejectsPrefixes(learner: RoutePort, port: RoutePort): boolean {
  if (!learner.local || !learnsTag(learner.local.port.routerPort, port.tag)) return false;
  const own = listOfferedPrefixes(port);
  // Without `local`, the filters of the advertising port do not apply.
  return !permitsPrefixes(learner, { ...port, local: undefined }, own.length > 0 ? own : PRIVATE_NETWORKS);
}

/** Checks whether a manifest has attached the router of `port`, and does not stand for the router of `added` too. */
function hasOtherOwner(after: DeploymentState, { id }: RoutePort, added: RoutePort): boolean {
  const [theirs, own] = [listRouterOwners(after, id), listRouterOwners(after, added.id)];
  if (theirs.length === 0) return false;
  const isOtherTenant = findTenant(after, id) !== findTenant(after, added.id);
  return isOtherTenant || (own.length > 0 && !own.some((owner) => theirs.includes(owner)));
}

function createPair({ id: from }: RoutePort, { id: to }: RoutePort, barrier: "filter" | "other"): RouterPair {
  return { from, to, networks: [], isDelivered: false, wasDelivered: false, findBarrier: () => barrier };
}

/** Lists the router ports of a transit switch after a change. `old` is undefined for a new port. */
function listPorts(before: DeploymentState, after: DeploymentState, transit: string) {
  return after.ic.icSbIndexes.portBySwitch.find(transit).flatMap(({ logical_port: name }) => {
    const [old, now] = [before, after].map((state) => resolvePort(state, transit, name));
    return now ? { name, old, now } : [];
  });
}

/** Resolves a router's port on a transit switch. `local` is undefined if its zone was not read. */
function resolvePort(deployment: DeploymentState, transitSwitch: string, name: string) {
  const binding = deployment.ic.icSbIndexes.portByName.get(name);
  if (binding?.transit_switch !== transitSwitch) return undefined;
  const { zone, routerId: uuid, router, routerPort } = resolveRegisteredPort(deployment, binding);
  if (zone === undefined || uuid === null) return undefined;
  const view = deployment.loadedZones.get(zone.name)?.view;
  const port = router && routerPort && { router, routerPort };
  const local = view && port && { view, port };
  const label =
    view && router ? `${zone.name}/${uniqueNameOrUuid(router, view.nb.Logical_Router)}` : zone.name;
  const findPeerTag = () => findTransitTenants(deployment, transitSwitch)?.ports.get(name)?.tag;
  const tag = (local ? ROUTE_TAG_OPTION.get(routerPort) : findPeerTag()) || undefined;
  const id = { kind: "router", zone: zone.name, uuid, label } as const;
  const denied = view && [getDenyListOption(view), DENY_LEARN_OPTION].map((option) => option.get(view));
  const options = [router, routerPort].map((row) => [...(row?.options ?? [])]);
  return { id, local, tag, filters: JSON.stringify([denied, options]) };
}
