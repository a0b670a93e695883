/** Determines the owners and route tags of routers, and the pairs of routers that are meant to reach each other. */

import type { PathNetwork } from "#analysis/paths/paths";
import { findAssertedRouters } from "#analysis/reachability/index";
import { joinKey, listRouterPorts, memoizeByIdentity } from "#core/model/index";
import { listStoredAssertions, splitEnd } from "#core/model/transit/assertions";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import { CREATOR_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { divideRoutingDomains } from "#deployment/domains/routing-domains";
import { findTagTenants } from "#deployment/domains/tag-tenants";
import {
  isHub,
  listAttachedRouters,
  listNearestTransits,
  listTransits,
} from "#deployment/domains/tenant-transits";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** Lists the manifests that have attached a router. The list is empty for a router of a zone that was not read. */
export function listRouterOwners(deployment: DeploymentState, id: RouterMember): string[] {
  return listAttachedRouters(deployment, id).flatMap(({ view, router }) =>
    listRouterPorts(view, router)
      .filter((port) => isOnTransitSwitch(view, port))
      .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
      .flatMap((port) => CREATOR_KEY.get(port) ?? []),
  );
}

/** Lists the tags of a router on the switches whose tenants are defined by tags. */
export function listRouterTags(deployment: DeploymentState, id: RouterMember): string[] {
  const uuids = [id.uuid, ...listAttachedRouters(deployment, id).map(({ router }) => router._uuid)];
  return listNearestTransits(deployment, id)
    .flatMap((name) =>
      uuids.flatMap((uuid) => findTagTenants(deployment, name)?.portsByRouter.get(uuid) ?? []),
    )
    .flatMap(({ zone, tag }) => (zone === id.zone ? (tag ?? []) : []));
}

/**
 * Returns a function that finds the part of a routing domain that a router or switch reaches without crossing
 * a hub. A hub is a transit switch or transit router that is marked as shared.
 */
export const divideAtHubs = memoizeByIdentity((deployment: DeploymentState) =>
  divideRoutingDomains(deployment, (name) => isHub(deployment, name)),
);

/**
 * Checks whether two routers are meant to reach each other. That is true in either of these cases:
 * - One router is a shared service: its manifest owns a shared transit switch that the other router uses.
 * - A `reachable` assertion names both routers.
 *
 * @param getNetworks lists the networks of the routers. An assertion can select a router of a peer only by a prefix.
 */
export function isIntendedPair(
  deployment: DeploymentState,
  [a, b]: readonly [RouterMember, RouterMember],
  getNetworks: () => readonly PathNetwork[] = () => [],
): boolean {
  const isEnd = (end: RouterMember, { zone, uuid, prefix }: AssertedRouter) =>
    zone === end.zone &&
    (deployment.loadedZones.has(zone)
      ? uuid === end.uuid
      : getNetworks().some((network) => network.zone === zone && isWithin(prefix, network.prefix)));
  const isIntended = (from: RouterMember, to: RouterMember) =>
    servesHub(deployment, from, to) ||
    [from, to]
      .flatMap(({ zone, uuid }) => getRequiredPaths(deployment).get(joinKey(zone, uuid)) ?? [])
      .some((path) => isEnd(from, path.from) && isEnd(to, path.to));
  return isIntended(a, b) || isIntended(b, a);
}

function servesHub(deployment: DeploymentState, service: RouterMember, tenant: RouterMember): boolean {
  const owners = listRouterOwners(deployment, service);
  return listTransits(divideAtHubs(deployment)(tenant)).some((name) => {
    const owner = CREATOR_KEY.get(deployment.ic.icNbIndexes.transitSwitchByName.get(name));
    return isHub(deployment, name) && owner !== undefined && owners.includes(owner);
  });
}

/** An end of an assertion. `uuid` is undefined unless the name selects one router of a zone that was read. */
interface AssertedRouter {
  readonly zone: string;
  readonly uuid: string | undefined;
  readonly prefix: string | undefined;
}

/** The ends of all `reachable` assertions, by the zone and UUID of each end. */
const getRequiredPaths = memoizeByIdentity((deployment: DeploymentState) => {
  const locate = (end: string, prefix: string | undefined): AssertedRouter => {
    const [router, other] = findAssertedRouters(deployment, end);
    return { zone: splitEnd(end).zone, uuid: other === undefined ? router?._uuid : undefined, prefix };
  };
  const paths = [...deployment.ic.icNb.Transit_Switch]
    .flatMap(({ external_ids }) => listStoredAssertions(external_ids))
    .flatMap(({ assertions }) => assertions.filter(({ expect }) => expect === "reachable"))
    .map((assertion) => ({
      from: locate(assertion.from, assertion.from_prefix),
      to: locate(assertion.to, assertion.to_prefix),
    }));
  return groupByKeys(paths, ({ from, to }) => [from, to].map(({ zone, uuid = "" }) => joinKey(zone, uuid)));
});

function isWithin(inner: string | undefined, outer: string): boolean {
  const [prefix, network] = [parsePrefix(inner ?? ""), parsePrefix(outer)];
  return prefix !== null && network !== null && network.length > 0 && prefixContains(network, prefix);
}
