/**
 * Detects changes that connect tenants to each other. Such a connection is called a join.
 *
 * A hub is a transit switch or transit router that is marked as shared. Any other one is private. A change
 * can join tenants in these ways:
 * - Packets start to be routed between routers of different tenants.
 * - The route filters start to let a router learn the routes of another tenant.
 * - The private switches of different tenants become linked, for example by a router that is on both.
 * - A port starts to learn every route tag on a switch whose tenants are defined by tags.
 * - A port starts to learn from two routers that filters keep apart, or a new port from a tenant that rejects it.
 *
 * The last three count even if no packet or route is affected, because the tenants may have no networks yet, or
 * may be in zones that were not read.
 *
 * A change must not authorize itself. Routers that had different tenants before it need a waiver, whatever tags, owners
 * and filters it gives them. Only a hub's service and a `reachable` assertion count as intent (`isDeclaredPair`).
 */

import type { RefusalSubjects } from "#analysis/doctor/index";
import { formatIdentity } from "#analysis/doctor/index";
import type { RouterPair } from "#analysis/reachability/index";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Hint, Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import { listAttachedRouters, listNearestTransits } from "#deployment/domains/local-parts";
import { learnsTag, listAllowedTags } from "#deployment/domains/route-tags";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import {
  divideRoutingDomains,
  findRoutingDomain,
  hasTransit,
  listRoutingDomains,
  listTransits,
} from "#deployment/domains/routing-domains";
import { divideAtHubs, isHub } from "#deployment/domains/shared-transits";
import { isDeclaredPair, listRouterOwners, toRouter } from "#deployment/domains/tenant-intent";
import type { TenantPort, TransitTenants } from "#deployment/domains/tenants";
import { findTenant, findTransitTenants, listTenantShares } from "#deployment/domains/tenants";
import { findConnectedRouterPort, findZoneByUuid } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import { findOpenPorts, listPermittedPairs } from "./permitted-pairs.ts";
import { JOIN_DOMAINS_WAIVER } from "./waivers.ts";

/**
 * One side of a join, as it is before the change. This is a routing domain, or one tenant's part of a domain
 * that has a shared transit switch.
 */
export interface JoinedDomain {
  readonly transitSwitches: readonly string[];
  readonly transitRouters: readonly string[];
  /** The zones that have a router, a switch or a transit port in the domain. */
  readonly zones: readonly string[];
}

/** A connection between tenants that a change creates. The change is refused without a waiver. */
export interface DomainJoin {
  /**
   * - `private-switches`: routers of different private transit switches reach each other, or are linked
   * - `filter`: a route filter kept apart two routers of different tenants, owners or route tags
   * - `tags`: a port learns every tag of a switch whose tenants are defined by tags
   * - `open-port`: a port learns from two routers that filters keep apart in both directions, or a new port learns
   *   from another manifest's router whose filter rejects it
   */
  readonly kind: "private-switches" | "filter" | "tags" | "open-port";
  /** At least two domains for `private-switches`, and otherwise none. */
  readonly domains: readonly JoinedDomain[];
  /** For example, `joins the routing domains of ts-a (az1, az2) and ts-b (az1, az2)`. */
  readonly text: string;
  /** The entry of `ChangeOptions.allow` that accepts only this join, such as `join-domains:ts-a/ts-b`. */
  readonly waiver: string;
}

/** A join, with the routers or transits that it connects. */
export interface LocatedJoin extends DomainJoin {
  readonly subjects: Required<Pick<RefusalSubjects, "members">>;
}

/**
 * A join that is found from the configuration alone: a new link, or a port that learns every tag. `causes`
 * checks whether this join explains a newly connected pair of routers. Such a pair needs no waiver of its
 * own.
 */
interface ConfiguredJoin {
  readonly join: LocatedJoin;
  readonly causes: (pair: RouterPair) => boolean;
}

/**
 * Lists the joins of a change. New links and ports that learn every tag come first.
 *
 * @param routed the pairs of routers whose requests are routed after the change
 * @param recovering the zones that the change only reconnects to the IC databases
 */
export function findDomainJoins(
  before: DeploymentState,
  after: DeploymentState,
  routed: readonly RouterPair[],
  recovering: readonly string[],
): LocatedJoin[] {
  const isOpened = ({ from, to, wasDelivered }: RouterPair) =>
    !wasDelivered && ![from, to].some(({ zone }) => recovering.includes(zone));
  const opened = routed.filter(isOpened);
  // If a pair of routers has been traced, use that result instead of judging the pair by its filters. Only a
  // trace recognizes a repair, or a path that existed before the change.
  const getKey = ({ from, to }: RouterPair) => joinKey(from.zone, from.uuid, to.zone, to.uuid);
  const routedByKey = new Map(routed.map((pair) => [getKey(pair), pair]));
  // Without memoization, a port's filters would be parsed again for every other port of its switch.
  const searchSwitches = <T>(find: (before: DeploymentState, after: DeploymentState, name: string) => T[]) =>
    withMemoization(before, () =>
      withMemoization(after, () =>
        [...after.ic.icNb.Transit_Switch].flatMap(({ name }) => find(before, after, name)),
      ),
    );
  const permitted = searchSwitches(listPermittedPairs).filter(
    (pair) => isOpened(pair) && !routedByKey.has(getKey(pair)),
  );
  const isIntended = (pair: RouterPair) => isDeclaredPair(after, [pair.from, pair.to], () => pair.networks);
  const links = findLinkedTenants(before, after, routed)
    .map((domains) => describeLink(before, domains))
    .filter(({ causes }) => !opened.some(causes) || !opened.filter(causes).every(isIntended));
  const configured = [...links, ...findOpenTagPorts(before, after, recovering)];
  const joinedKeys = new Set<string>();
  const isExplained = (pair: RouterPair) => configured.some(({ causes }) => causes(pair));
  const unexplained = [...opened, ...permitted].filter((pair) => !isExplained(pair));
  const traced = unexplained.flatMap((pair) => {
    const join = findSeparateSwitches(before, after, pair) ?? findSeparateLabels(before, after, pair);
    if (join === null || isIntended(pair)) return [];
    const barrier = pair.findBarrier();
    if (barrier === "fault" || (barrier === "other" && join.kind !== "private-switches")) return [];
    joinedKeys.add(getKey(pair));
    return join;
  });
  // A pair that another join covers needs no second waiver.
  const needsWaiver = (pair: RouterPair) =>
    isOpened(pair) &&
    !joinedKeys.has(getKey(pair)) &&
    !isExplained(pair) &&
    !isIntended(pair) &&
    pair.findBarrier() !== "fault";
  const openRouters = new Set<string>();
  const openPorts = searchSwitches(findOpenPorts).flatMap((port) => {
    const pairs = port.pairs.map((pair) => routedByKey.get(getKey(pair)) ?? pair).filter(needsWaiver);
    for (const { from } of pairs) openRouters.add(from.uuid);
    return pairs.length === 0 ? [] : describeOpenPort({ ...port, pairs });
  });
  const remaining = unexplained.flatMap((pair) => {
    const join = openRouters.has(pair.from.uuid) ? null : findSeparateTenants(before, after, pair);
    return join !== null && needsWaiver(pair) ? join : [];
  });
  const joins = [configured.map(({ join }) => join), traced, openPorts, remaining].flatMap((own) =>
    own.toSorted((a, b) => compareNatural(a.text, b.text)),
  );
  return [...groupByKeys(joins, ({ waiver }) => [waiver]).values()].flatMap((same) => {
    const members = same.flatMap(({ subjects }) => subjects.members);
    return same.slice(-1).map((join) => ({ ...join, subjects: { members } }));
  });
}

const ALTERNATIVES: Readonly<Record<DomainJoin["kind"], Hint>> = {
  "private-switches": {
    parts: [
      "to keep tenants apart, attach each to a shared switch, and select the services with ",
      { option: "learn" },
      " or ic-route-filter-learn",
    ],
  },
  filter: "keep the filter, or declare the path in an assertion that expects reachable",
  tags: {
    parts: [
      "to keep tenants apart, select the port's own tag with ",
      { option: "learnTags" },
      " or ic-route-learn-tag-rules",
    ],
  },
  "open-port": {
    parts: [
      "to keep tenants apart, select the services with ",
      { option: "learn" },
      " or ic-route-filter-learn",
    ],
  },
};

/** Converts a join to a reason for a refusal. */
export function describeJoin({ kind, text, waiver }: DomainJoin): Problem {
  return { zone: null, text: `the change ${text}`, waiver, hints: [ALTERNATIVES[kind]] };
}

/**
 * Finds the groups of tenants that a change links other than through a hub, even if they have no networks.
 * Only tenants that span several zones count. Moving a router from one tenant to another also counts as
 * linking the two, although the router's old link is removed.
 */
function findLinkedTenants(before: DeploymentState, after: DeploymentState, routed: readonly RouterPair[]) {
  const isShared = (name: string) => isHub(after, name);
  const [findOld, findNew] = [divideRoutingDomains(before, isShared), getLinkedParts(after)];
  const reached = routed
    .filter(({ wasDelivered }) => wasDelivered)
    .map(({ from, to }) => [from, to].map(findOld));
  const areSeparate = (a: RoutingDomain, b: RoutingDomain) =>
    a !== b && !reached.some((pair) => pair.includes(a) && pair.includes(b));
  const spansZones = ({ zones }: JoinedDomain) => zones.length > 1;
  const members = listRoutingDomains(after).filter(hasTransit).flatMap(listMembers);
  return [...groupByKeys(members, (member) => [findNew(member) ?? member]).values()].flatMap((own) => {
    const parts = [...new Set(own.flatMap((member) => findOld(member) ?? []))];
    if (parts.length < 2) return [];
    const describePart = (part: RoutingDomain) => describeTenant(before, part, (name) => !isShared(name));
    const tenants = parts.filter((part) => spansZones(describePart(part)));
    if (tenants.some((a) => tenants.some((b) => areSeparate(a, b)))) return [tenants.map(describePart)];
    const origins = new Set(own.flatMap((member) => findRoutingDomain(before, member) ?? []));
    const domains = [...origins]
      .map((origin) => describeTenant(before, origin, () => true))
      .filter(spansZones);
    return domains.length > 1 ? [domains] : [];
  });
}

function describeLink(before: DeploymentState, domains: readonly JoinedDomain[]): ConfiguredJoin {
  const findIndex = (router: RouterMember) => {
    const own = listNearestTransits(before, router);
    return domains.findIndex((domain) => listTransits(domain).some((name) => own.includes(name)));
  };
  return {
    join: describeDomains(domains),
    causes: ({ from, to }) => {
      const [a, b] = [findIndex(from), findIndex(to)];
      return a !== b && a >= 0 && b >= 0;
    },
  };
}

/** Finds the ports that start to learn the routes of all other tenants on a switch whose tenants are defined by tags. */
function findOpenTagPorts(
  before: DeploymentState,
  after: DeploymentState,
  recovering: readonly string[],
): ConfiguredJoin[] {
  return [...after.ic.icNb.Transit_Switch].flatMap(({ name: transit }) => {
    // Fall back to the earlier tenants. Tags define tenants only while a port has a rule that allows specific
    // tags, and the change may remove the last such rule.
    const tenants = [after, before]
      .map((state) => findTransitTenants(state, transit))
      .find((own) => own?.hasTagRules);
    if (!tenants) return [];
    return [...tenants.ports.values()].flatMap((port): ConfiguredJoin[] => {
      const { zone, name, router } = port;
      const tags = recovering.includes(zone) ? [] : listOpenedTags(before, after, tenants, port);
      if (tags.length === 0) return [];
      const named = tags.length > 1 ? `${tags.length} other tenants` : `tenant ${tags[0]}`;
      const text = `lets port ${name} in ${zone} learn the routes of ${named} on ${transit}`;
      const waiver = formatIdentity(JOIN_DOMAINS_WAIVER, [zone, `port=${name}`]);
      const causes = ({ from, to }: RouterPair) =>
        listAttachedRouters(after, from).some(
          (attached) => attached.zone === zone && attached.router._uuid === router,
        ) && listNearestTransits(after, to).includes(transit);
      const subjects = { members: [toRouter(port)] };
      return [{ join: { kind: "tags", domains: [], text, waiver, subjects }, causes }];
    });
  });
}

/**
 * Lists the tags of other tenants that a port starts to learn. The list is empty if the port's rule allows
 * only some of those tenants. For example, if the other tenants are red and blue, `allow:red` lists nothing,
 * but `allow:red,blue` can list both.
 */
function listOpenedTags(
  before: DeploymentState,
  after: DeploymentState,
  { ports }: TransitTenants,
  port: TenantPort,
): string[] {
  const [old, now] = [before, after].map(({ loadedZones }) => {
    const view = loadedZones.get(port.zone)?.view;
    const isWithdrawn = WITHDRAWN_KEY.has(view?.nbIndexes.switchPortByName.get(port.name));
    return view === undefined || isWithdrawn ? undefined : findConnectedRouterPort(view, port.name);
  });
  if (now === undefined || now === old) return [];
  const portsByTenant = groupByKeys(ports.values(), ({ tag }) => [tag]);
  const others = [...portsByTenant.keys()].flatMap((tag) => (tag === null || tag === port.tag ? [] : tag));
  const learned = others.filter((tag) => learnsTag(now, tag));
  // If the switch had only one tenant before, such as a shared service, a rule that names this tenant allows
  // all other tenants. Accept that rule, because it cannot be more selective.
  const hasChoice = listTenantShares(before, port.transit).filter(({ tag }) => tag !== null).length > 1;
  if (listAllowedTags(now) !== null && (learned.length < others.length || !hasChoice)) return [];
  const isIntended = (other: TenantPort) => isDeclaredPair(after, [toRouter(port), toRouter(other)]);
  return learned
    .filter((tag) => old === undefined || !learnsTag(old, tag))
    .filter((tag) => !portsByTenant.get(tag)?.some(isIntended));
}

function describeOpenPort({
  zone,
  name,
  transit,
  pairs,
}: ReturnType<typeof findOpenPorts>[number]): LocatedJoin {
  const labels = [...new Set(pairs.map(({ to }) => to.label))].sort(compareNatural);
  const routers = summarizeNames("router", labels).join();
  return {
    kind: "open-port",
    domains: [],
    text: `lets port ${name} in ${zone} learn the routes of ${routers}, which filters keep apart from other tenants on ${transit}`,
    waiver: formatIdentity(JOIN_DOMAINS_WAIVER, [zone, `port=${name}`]),
    subjects: { members: pairs.map(({ from }) => from) },
  };
}

const getLinkedParts = memoizeByIdentity((deployment: DeploymentState) => divideAtHubs(deployment));

/** Lists the tags of the tenant's ports through which a router is attached. */
function listPortTags(deployment: DeploymentState, id: RouterMember): string[] {
  const uuids = [id.uuid, ...listAttachedRouters(deployment, id).map(({ router }) => router._uuid)];
  const ports = findTenant(deployment, id)?.ports ?? [];
  return ports.flatMap(({ router = "", tag }) => (uuids.includes(router) ? (tag ?? []) : []));
}

/** Returns a join if both routers have private switches, and none in common. */
function findSeparateSwitches(
  before: DeploymentState,
  after: DeploymentState,
  pair: RouterPair,
): LocatedJoin | null {
  // If the change puts both routers into the same tenant, compare the switches that they had before. A router
  // that had no private switch then simply becomes a part of that tenant, which is not a join.
  const state = getLinkedParts(after)(pair.from) === getLinkedParts(after)(pair.to) ? before : after;
  return comparePrivateSwitches(state, after, pair, (name) => !isHub(after, name));
}

function comparePrivateSwitches(
  state: DeploymentState,
  after: DeploymentState,
  { from, to }: RouterPair,
  isPrivate: (transit: string) => boolean,
): LocatedJoin | null {
  const listPrivate = (router: RouterMember) => listNearestTransits(state, router).filter(isPrivate);
  const sides = [listPrivate(from), listPrivate(to)] as const;
  const domain = findRoutingDomain(after, from);
  if (domain === null || !areDisjoint(...sides)) return null;
  const transits = { ...domain, routers: [], switches: [] };
  return describeDomains(sides.map((own) => describeTenant(state, transits, (name) => own.includes(name))));
}

/**
 * Returns a join if the routers had different tenants before the change, and either a filter or their private switches
 * kept them apart. A router that had no transit can become a part of any tenant.
 */
function findSeparateTenants(
  before: DeploymentState,
  after: DeploymentState,
  pair: RouterPair,
): LocatedJoin | null {
  const [own, other] = [findTenant(before, pair.from), findTenant(before, pair.to)];
  if (own === null || other === null || own === other) return null;
  if (own.domain === other.domain && pair.findBarrier() === "filter") return describeFilteredPair(pair, "");
  // The change may have marked one of the switches as shared, or detached a router from its switch.
  return comparePrivateSwitches(before, after, pair, (name) => !isHub(before, name));
}

/** Returns a join if the routers have different tags or owners. A change can replace either, so both states count. */
function findSeparateLabels(
  before: DeploymentState,
  after: DeploymentState,
  pair: RouterPair,
): LocatedJoin | null {
  const [a, b] = sortRouters(pair);
  const findDifferent = (list: typeof listRouterOwners) =>
    [before, after]
      .map((state) => [list(state, a), list(state, b)] as const)
      .find((sides) => areDisjoint(...sides))
      ?.map((names) => [...new Set(names)].sort(compareNatural).join("+"));
  // Identify the join by the tags, so that one waiver covers all routers of the two tenants.
  const tags = findDifferent(listPortTags)?.sort(compareNatural);
  if (tags !== undefined)
    return createFilterJoin(
      pair,
      `joins the tenants with route tags ${tags.join(" and ")}`,
      tags.map((tag) => `tag=${tag}`),
    );
  const owners = findDifferent(listRouterOwners);
  return owners === undefined ? null : describeFilteredPair(pair, ` (owners ${owners.join(" and ")})`);
}

function describeFilteredPair(pair: RouterPair, suffix: string): LocatedJoin {
  const labels = sortRouters(pair).map(({ label }) => label);
  return createFilterJoin(
    pair,
    `joins ${labels.join(" and ")}, which a filter kept apart${suffix}`,
    labels.flatMap((label) => label.split("/")),
  );
}

function createFilterJoin({ from, to }: RouterPair, text: string, key: readonly string[]): LocatedJoin {
  const waiver = formatIdentity(JOIN_DOMAINS_WAIVER, key);
  return { kind: "filter", domains: [], text, waiver, subjects: { members: [from, to] } };
}

function sortRouters({ from, to }: RouterPair) {
  return compareNatural(from.label, to.label) < 0 ? ([from, to] as const) : ([to, from] as const);
}

/**
 * Checks whether two lists have no common item. Returns false if either is empty: a router without tags, for
 * example, is not known to belong to a different tenant.
 */
export function areDisjoint(a: readonly string[], b: readonly string[]): boolean {
  return a.length > 0 && b.length > 0 && !a.some((item) => b.includes(item));
}

function describeDomains(tenants: readonly JoinedDomain[]): LocatedJoin {
  const domains = tenants.toSorted((a, b) => compareNatural(formatDomain(a), formatDomain(b)));
  return {
    kind: "private-switches",
    domains,
    text: `joins the routing domains of ${domains.map(formatDomain).join(" and ")}`,
    waiver: formatIdentity(
      JOIN_DOMAINS_WAIVER,
      domains.map((domain) => listTransits(domain).join("+")),
    ),
    subjects: { members: domains.flatMap((domain) => listMembers({ ...domain, routers: [] })) },
  };
}

function listMembers({
  routers,
  transitSwitches,
  transitRouters,
}: Pick<RoutingDomain, "routers" | "transitSwitches" | "transitRouters">): RoutingDomainMember[] {
  return [
    ...transitSwitches.map((name) => ({ kind: "transit-switch", name }) as const),
    ...transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
    ...routers.map(({ zone, uuid }) => ({ kind: "router", zone, uuid }) as const),
  ];
}

function describeTenant(
  deployment: DeploymentState,
  domain: RoutingDomain,
  isOwn: (transit: string) => boolean,
): JoinedDomain {
  const { routers, switches } = domain;
  const transitSwitches = domain.transitSwitches.filter(isOwn);
  const transitRouters = domain.transitRouters.filter(isOwn);
  // A VM can be directly on a transit switch.
  const ports = [...transitSwitches, ...transitRouters].flatMap((name) =>
    deployment.ic.icSbIndexes.portBySwitch.find(name),
  );
  const zones = new Set([
    ...[...routers, ...switches].map(({ zone }) => zone),
    ...ports.flatMap((port) => findZoneByUuid(deployment, port.availability_zone)?.name ?? []),
  ]);
  return { transitSwitches, transitRouters, zones: [...zones].sort(compareNatural) };
}

function formatDomain(domain: JoinedDomain): string {
  return `${listTransits(domain).join(", ")} (${domain.zones.join(", ")})`;
}
