/**
 * Lists the paths that cannot be traced because a configured zone was not read, so that they stay in the counts. The
 * networks of such a zone are inferred like those of a peer. The traced paths already include those from a zone that
 * was read to the advertised networks.
 */

import { joinKey } from "#core/model/index";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import { parseNetwork } from "#core/net/prefix";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { listRemoteNetworks } from "#deployment/domains/peer-networks";
import { listTransits } from "#deployment/domains/routing-domains";
import { preferPrivate } from "#deployment/domains/shared-transits";
import { arePartners } from "#deployment/domains/tenant-intent";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import type { PathGroup, PathNetwork } from "../paths/paths.ts";
import type { DomainState } from "./ends/domains.ts";
import type { EndGroup } from "./ends/end-groups.ts";
import { listEndGroups } from "./ends/end-groups.ts";
import { groupLinkedTenants } from "./ends/linked-tenants.ts";
import { isRoutable, isSource } from "./ends/networks.ts";
import { getDomainGroups, listPathTransits } from "./probed-paths.ts";
import { describeUnreadZone } from "./probes/causes.ts";

/** Networks of one router and address family. */
interface RouterEnd {
  /** An `advertised` or `routed` end is in an unread zone. Only the static routes of other zones show the latter. */
  readonly kind: "read" | "peer" | "advertised" | "routed";
  readonly zone: string;
  /** The UUID of the router, if it is known. */
  readonly router: string | undefined;
  readonly family: 4 | 6;
  readonly isSource: boolean;
  readonly networks: readonly PathNetwork[];
  readonly transits: readonly string[];
  readonly tenant: Tenant | undefined;
}

/** The kinds of destinations to which no path is traced, by the kind of the source. */
const UNTRACED: Readonly<Record<RouterEnd["kind"], readonly RouterEnd["kind"][]>> = {
  read: ["routed"],
  peer: ["advertised", "routed"],
  advertised: ["read", "peer", "advertised", "routed"],
  routed: ["read", "peer", "advertised", "routed"],
};

/** Returns groups with the verdict `unknown`. It yields between the routing domains. */
export function* listUnreadPaths(deployment: DeploymentState): Steps<PathGroup[]> {
  if (![...deployment.zones.values()].some(isUnread)) return [];
  const groups: PathGroup[][] = [];
  for (const { domains } of getDomainGroups(deployment)) {
    if (
      !domains.some(({ domain }) => domain.unreadZones.some((zone) => isUnread(deployment.zones.get(zone))))
    )
      continue;
    const traced = groupByKeys(listEndGroups(domains), ({ ends }) => [ends[0]?.tenantGroup]);
    for (const [i, states] of groupLinkedTenants(domains).entries()) {
      const known = traced.get(i) ?? [];
      const ends = [...known.flatMap(toRouterEnd), ...states.flatMap((state) => inferEnds(state, known))];
      for (const own of groupByKeys(ends, ({ family }) => [family]).values())
        groups.push(pairEnds(deployment, own));
    }
    yield;
  }
  return groups.flat();
}

function isUnread(zone: ZoneState | undefined): boolean {
  return zone?.kind === "unread";
}

/** Omits the networks of unread zones, because their groups do not distinguish routers. */
function toRouterEnd(group: EndGroup): RouterEnd | [] {
  const { zone, router, family, networks, states } = group;
  const [state] = states;
  if (state === undefined || (state.owner === null && state.peer === undefined)) return [];
  return {
    kind: state.peer === undefined ? "read" : "peer",
    zone,
    router: router?.uuid,
    family,
    isSource: isSource(state),
    networks,
    transits: listPathTransits(group, group),
    tenant:
      state.peer?.tenant?.tenant ?? (router && findTenant(state.domain.deployment, router)) ?? undefined,
  };
}

/** @param known the ends of the traced paths */
function inferEnds({ deployment, domain }: DomainState, known: readonly EndGroup[]): RouterEnd[] {
  const all = known.flatMap(({ networks }) => networks);
  const traced = new Set(all.map(({ zone, prefix }) => joinKey(zone, prefix)));
  const local = new Set(all.flatMap(({ router, prefix }) => (router === null ? [] : prefix)));
  const networks = listRemoteNetworks(deployment, domain, isUnread).flatMap((network) => {
    const { zone, key, origin, ports } = network;
    const prefix = parseNetwork(key);
    // A zone can advertise its route back to a network of another zone.
    if (prefix === null || !isRoutable({ prefix }) || (!isConnectedOrigin(origin) && local.has(key)))
      return [];
    const kind = origin !== null || traced.has(joinKey(zone, key)) ? "advertised" : "routed";
    const router = PORT_ROUTER_KEY.get(ports[0]);
    const end = { kind, zone, router, family: prefix.family, isSource: prefix.length > 0 } as const;
    return { ...network, end };
  });
  const byEnd = groupByKeys(networks, ({ end, tenant }) => [JSON.stringify([end, tenant?.tenantName])]);
  return [...byEnd.values()].flatMap((own) => {
    const [first] = own;
    if (first === undefined) return [];
    const transits = [...new Set(own.flatMap(({ ports }) => ports.map((port) => port.transit_switch)))];
    return {
      ...first.end,
      networks: own.map(({ zone, key }) => ({ zone, router: null, prefix: key })),
      transits: transits.length > 0 ? transits : listTransits(domain),
      tenant: first.tenant?.tenant,
    };
  });
}

/** Pairs the ends of one group of tenants and one address family. */
function pairEnds(deployment: DeploymentState, ends: readonly RouterEnd[]): PathGroup[] {
  const byKind = groupByKeys(ends, ({ kind }) => [kind]);
  const sources = ends.filter((end) => end.isSource);
  return sources.flatMap((from) => {
    const destinations = UNTRACED[from.kind]
      .flatMap((kind) => byKind.get(kind) ?? [])
      .filter((to) => to.zone !== from.zone || meetInZone(from, to));
    // The tenants of a hub that the source is not meant to reach share a group, as they do when they are blocked.
    const groups = groupByKeys<RouterEnd, RouterEnd | string>(destinations, (to) => [
      from.tenant && to.tenant && !arePartners(deployment, from.tenant, to.tenant) ? to.zone : to,
    ]);
    return [...groups.values()].flatMap((own) => buildGroup(deployment, from, own));
  });
}

/** Checks whether two ends of one zone belong to different routers that meet on a transit. */
function meetInZone(from: RouterEnd, to: RouterEnd): boolean {
  if (from.router === undefined || to.router === undefined || from.router === to.router) return false;
  return from.transits.some((name) => to.transits.includes(name));
}

function buildGroup(deployment: DeploymentState, from: RouterEnd, own: readonly RouterEnd[]): PathGroup | [] {
  const [to] = own;
  if (to === undefined) return [];
  const common = from.transits.filter((name) => to.transits.includes(name));
  return {
    transits: common.length > 0 ? preferPrivate(deployment, common) : [...from.transits, ...to.transits],
    sources: from.networks,
    destinations: own.flatMap(({ networks }) => networks),
    verdict: "unknown",
    causes: [describeUnreadZone(isUnread(deployment.zones.get(from.zone)) ? from.zone : to.zone)],
    crossings: [],
    isInferred: true,
  };
}
