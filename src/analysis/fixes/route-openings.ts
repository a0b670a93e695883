/**
 * Decides whether a change to a route option may be suggested. The decision depends on all routes that the change
 * admits, because an entry for one router can also match the prefix of a third tenant.
 */

import type { ZoneView } from "#core/model/index";
import { joinKey, listAttachedTransitSwitches, memoizeByIdentity, networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { formatSupernet, parsePrefix, prefixContains, prefixesOverlap } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import {
  ADVERTISE_DEFAULT_OPTION,
  BLACKLIST_OPTION,
  DENY_ADVERTISE_OPTION,
  DENY_LEARN_OPTION,
  DENYLIST_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
  FILTER_TAG_OPTION,
  LEARN_DEFAULT_OPTION,
  ROUTE_TAG_KEY,
  TAG_RULES_OPTION,
} from "#core/schema/keys/index";
import type { RouteRejection } from "#core/sync/reconcilers/index";
import {
  checkTag,
  DISCARD_WARNINGS,
  listAdvertisablePrefixes,
  listPrefixRejections,
} from "#core/sync/reconcilers/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { listLinkedRouters } from "#deployment/domains/local-parts";
import type { FilteredPort } from "#deployment/domains/route-admission";
import { listOfferedPrefixes } from "#deployment/domains/route-admission";
import { learnsTag } from "#deployment/domains/route-tags";
import type { SharedPort } from "#deployment/domains/shared-transits";
import { listTransitSwitchPorts } from "#deployment/domains/shared-transits";
import {
  arePartners,
  isMeantToReach,
  listAssertionsBetween,
  toRouter,
} from "#deployment/domains/tenant-intent";
import { groupRoutesByPort, toFilteredPort } from "#deployment/domains/tenant-routes";
import { findTransitTenants, hasTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { ZONE_OPTION_CONDITION } from "./fixes.ts";

/** A new value for an option of NB_Global, a router or a router port. */
export interface OptionChange {
  readonly zone: string;
  readonly table: string;
  readonly uuid: string;
  /** The name of the option, or `enabled` for that column. */
  readonly key: string;
  /** null to remove the option. */
  readonly value: string | null;
}

/** The reason why a change must not be suggested, or else the condition under which it may. Empty if it is safe. */
export interface OpeningVerdict {
  readonly refusal?: "opens-tenant" | "violates-assertion";
  readonly condition?: string;
}

/** A router's port on a transit switch. */
interface Member extends SharedPort {
  readonly filters: FilteredPort;
}

interface Offer {
  readonly advertiser: Member;
  readonly prefix: Prefix;
  readonly tag: string | undefined;
}

/** A route that a port learns only after a change. */
interface Opening extends Offer {
  readonly learner: Member;
}

const namesOf = (...options: readonly { readonly name: string }[]) => options.map(({ name }) => name);
const ALLOW_LISTS = namesOf(FILTER_ADVERTISE_OPTION, FILTER_LEARN_OPTION);
const TWO_WAY_LISTS = namesOf(DENYLIST_OPTION, BLACKLIST_OPTION);
/** The options that `listRejections` evaluates. Any other option is assumed to admit all routes that these accept. */
const FILTERS = new Set([
  ...ALLOW_LISTS,
  ...TWO_WAY_LISTS,
  ...namesOf(DENY_ADVERTISE_OPTION, DENY_LEARN_OPTION, FILTER_TAG_OPTION, TAG_RULES_OPTION),
  ...namesOf(ADVERTISE_DEFAULT_OPTION, LEARN_DEFAULT_OPTION),
]);

const getCache = memoizeByIdentity((_: DeploymentState) => ({
  verdicts: new Map<string, OpeningVerdict>(),
  switches: new Map<string, SwitchOffers>(),
}));

/** Assesses a change that makes routers advertise or learn more routes. The result is cached. */
export function assessOpening(deployment: DeploymentState, change: OptionChange): OpeningVerdict {
  const { zone, table, uuid, key, value } = change;
  return getOrCreate(getCache(deployment).verdicts, joinKey(zone, uuid, key, value ?? ""), () => {
    const isFilter = FILTERS.has(key);
    // The zone can have tenants that were not read.
    let condition =
      isFilter && table === "NB_Global" && hasTenants(deployment) ? ZONE_OPTION_CONDITION : undefined;
    for (const opening of listOpenings(deployment, change)) {
      const refusal = findRefusal(deployment, opening);
      if (refusal === undefined) condition ??= isFilter ? findCondition(deployment, opening) : undefined;
      else if (isFilter && opening.learner.filters.local !== undefined) return { refusal };
      // No filter is widened here, or the learner's filters were not read and may still reject the route.
      else return { condition: "the filters of all other tenants reject the routes that they must not use" };
    }
    return condition === undefined ? {} : { condition };
  });
}

function* listOpenings(deployment: DeploymentState, change: OptionChange): Generator<Opening> {
  const view = deployment.loadedZones.get(change.zone)?.view;
  if (view === undefined) return;
  const { zone, table, uuid, key, value } = change;
  const isChanged = (port: Member) =>
    port.zone === zone && (table === "NB_Global" || port.router === uuid || port.routerPort?._uuid === uuid);
  const advertises = key.includes("-adv") || TWO_WAY_LISTS.includes(key) || key === "enabled";
  const learns = !key.includes("-adv");
  const entries = parsePrefixList(value ?? "");
  const isLifted = ({ reason, decidedBy }: RouteRejection, { prefix, tag }: Offer) => {
    if (decidedBy?.uuid !== uuid || decidedBy.option !== key) return false;
    if (reason === "tag") return acceptsTagAfter(view, change, tag);
    if (reason === "deny-list") return !prefixListMatches(entries, prefix);
    return reason !== "allow-list" || prefixListMatches(entries, prefix);
  };
  for (const name of listChangedSwitches(view, change)) {
    const { members, offers, listWithin } = getSwitchOffers(deployment, name);
    const changed = members.filter(isChanged);
    const candidates = ALLOW_LISTS.includes(key)
      ? listAddedEntries(view, change).flatMap(listWithin)
      : offers;
    for (const offer of candidates) {
      const { advertiser } = offer;
      const learners = advertises && isChanged(advertiser) ? members : learns ? changed : [];
      for (const learner of learners) {
        if (learner.zone === advertiser.zone && learner.router === advertiser.router) continue;
        const rejections = listRejections(learner, offer);
        const isNew = rejections.length > 0 || !FILTERS.has(key);
        if (isNew && rejections.every((rejection) => isLifted(rejection, offer))) yield { ...offer, learner };
      }
    }
  }
}

function listChangedSwitches(view: ZoneView, { table, uuid }: OptionChange): Set<string> {
  const routers =
    table === "NB_Global"
      ? Array.from(view.nb.Logical_Router, ({ _uuid }) => _uuid)
      : [(view.nb.Logical_Router.get(uuid) ?? view.nbIndexes.routerByPort.get(uuid))?._uuid ?? []].flat();
  return new Set(routers.flatMap((router) => listAttachedTransitSwitches(view, router)));
}

function listAddedEntries({ nb }: ZoneView, { uuid, key, value }: OptionChange): Prefix[] {
  const row = nb.Logical_Router_Port.get(uuid) ?? nb.Logical_Router.get(uuid);
  const current = parsePrefixList(row?.options.get(key));
  return parsePrefixList(value ?? "").prefixes.filter((entry) => !prefixListMatches(current, entry));
}

function acceptsTagAfter({ nb }: ZoneView, { uuid, key, value }: OptionChange, tag: string | undefined) {
  const port = nb.Logical_Router_Port.get(uuid);
  const others = [...(port?.options ?? [])].filter(([name]) => name !== key);
  const options = new Map(value === null ? others : [...others, [key, value]]);
  return port === undefined || learnsTag({ ...port, options }, tag);
}

/** Lists the filters at both ends that reject a route. Those of a zone that was not read are assumed to accept it. */
function listRejections(
  { filters: { local } }: Member,
  { advertiser, prefix, tag }: Offer,
): RouteRejection[] {
  const source = advertiser.filters.local;
  return [
    ...(source ? listPrefixRejections("adv", { ...source, prefix }) : []),
    ...(local ? listPrefixRejections("learn", { ...local, prefix }) : []),
    ...[(local && checkTag(DISCARD_WARNINGS, local.port.routerPort, tag)) ?? []].flat(),
  ];
}

function findRefusal(deployment: DeploymentState, opening: Opening): OpeningVerdict["refusal"] {
  if (isAssertedUnreachable(deployment, opening)) return "violates-assertion";
  return maySend(deployment, opening.learner, opening.advertiser) ? undefined : "opens-tenant";
}

function maySend(deployment: DeploymentState, from: Member, to: Member): boolean {
  if (from.routerPort !== undefined && to.routerPort !== undefined)
    return isMeantToReach(deployment, toRouter(from), toRouter(to));
  // The router of a port that was not read can be unknown.
  const [own, other] = [from, to].map((port) => findPortTenant(deployment, port));
  return own === undefined || other === undefined || arePartners(deployment, own, other);
}

/** Returns undefined on a private switch, all of whose ports have one tenant. */
function findPortTenant(deployment: DeploymentState, { transit, name }: Member) {
  return findTransitTenants(deployment, transit)?.ports.get(name)?.tenant;
}

/**
 * Checks whether an `unreachable` assertion covers some of the requests that would use a route. An ACL may stop them
 * anyway, but the filter may also be all that does.
 */
function isAssertedUnreachable(deployment: DeploymentState, { learner, advertiser, prefix }: Opening) {
  const listRouters = (port: Member) => {
    const linked = port.routerPort === undefined ? [] : listLinkedRouters(deployment, toRouter(port));
    return [toRouter(port), ...linked.map(({ zone, uuid }) => toRouter({ zone, router: uuid }))];
  };
  const getNetworks = () =>
    [learner, advertiser].flatMap((port) =>
      getSwitchOffers(deployment, port.transit)
        .listOwn(port)
        .map((offer) => ({ zone: port.zone, prefix: formatSupernet(offer.prefix, offer.prefix.length) })),
    );
  const targets = listRouters(advertiser);
  return listRouters(learner)
    .flatMap((from) => targets.flatMap((to) => listAssertionsBetween(deployment, from, to, getNetworks)))
    .some(({ expect, to_prefix }) => {
      const covered = parsePrefix(to_prefix ?? "");
      return expect === "unreachable" && (covered === null || prefixesOverlap(covered, prefix));
    });
}

/** Returns the condition for a route between routers that are meant to reach each other, if it needs one. */
function findCondition(deployment: DeploymentState, opening: Opening): string | undefined {
  const { learner, advertiser, prefix } = opening;
  const { listWithin, isClosed } = getSwitchOffers(deployment, learner.transit);
  const [from, to] = [describeRouter(learner), describeRouter(advertiser)];
  // A covering route, such as a default route, leads on to the networks that its advertiser has learned.
  const leadsOn = (offer: Offer) =>
    offer.prefix.length > prefix.length &&
    offer.advertiser !== advertiser &&
    offer.advertiser !== learner &&
    listRejections(advertiser, offer).length === 0 &&
    (findRefusal(deployment, { ...offer, learner }) !== undefined || isClosed(learner, offer.advertiser));
  if (listWithin(prefix).some(leadsOn)) return `${to} does not forward packets between tenants`;
  if (findPortTenant(deployment, learner) !== findPortTenant(deployment, advertiser))
    return `${to} is meant to share these routes with another tenant`;
  // Hubs are often not marked as shared.
  return isClosed(learner, advertiser)
    ? `${from} is meant to reach ${to}, all of whose routes are filtered`
    : undefined;
}

function describeRouter({ zone, name, filters }: Member): string {
  return filters.local ? `${zone}/${filters.local.port.router.name}` : `port ${name} of ${zone}`;
}

/** The routes that the ports of a transit switch advertise, or would advertise without their filters. */
interface SwitchOffers {
  readonly members: readonly Member[];
  readonly offers: readonly Offer[];
  listOwn(advertiser: Member): readonly Offer[];
  listWithin(network: Prefix): readonly Offer[];
  /** Checks whether the filters reject all existing networks of `advertiser`. */
  isClosed(learner: Member, advertiser: Member): boolean;
}

function getSwitchOffers(deployment: DeploymentState, name: string): SwitchOffers {
  return getOrCreate(getCache(deployment).switches, name, () => {
    const members = listTransitSwitchPorts(deployment, name).map((port) => ({
      ...port,
      filters: toFilteredPort(deployment, port),
    }));
    const routesByPort = groupRoutesByPort(deployment, name);
    const listOwn = memoizeByIdentity((advertiser: Member): Offer[] => {
      const { filters } = advertiser;
      if (filters.local !== undefined)
        return listOfferedPrefixes(filters).map((prefix) => ({ advertiser, prefix, tag: filters.tag }));
      return (routesByPort.get(advertiser.name) ?? []).flatMap((route) => {
        const prefix = parsePrefix(route.ip_prefix);
        return prefix === null ? [] : { advertiser, prefix, tag: ROUTE_TAG_KEY.get(route) };
      });
    });
    const offers = members.flatMap(listOwn);
    const byLength = new Map<number, ReadonlyMap<string, readonly Offer[]>>();
    const listWithin = (network: Prefix) => {
      const { length } = network;
      const groups = getOrCreate(byLength, length, () =>
        groupByKeys(offers, ({ prefix }) => (prefix.length < length ? [] : [formatSupernet(prefix, length)])),
      );
      return (groups.get(formatSupernet(network, length)) ?? []).filter(({ prefix }) =>
        prefixContains(network, prefix),
      );
    };
    const getExisting = memoizeByIdentity((advertiser: Member) => ({
      networks: omitFutureNetworks(listOwn(advertiser), advertiser.filters),
      isClosedAt: new Map<Member, boolean>(),
    }));
    const isClosed = (learner: Member, advertiser: Member) => {
      const { networks, isClosedAt } = getExisting(advertiser);
      return getOrCreate(isClosedAt, learner, () =>
        networks.every((offer) => listRejections(learner, offer).length > 0),
      );
    };
    return { members, offers, listOwn, listWithin, isClosed };
  });
}

/** Omits the entries of `ic-route-filter-adv` that name no network of the router. */
function omitFutureNetworks(offers: readonly Offer[], { local }: FilteredPort): readonly Offer[] {
  if (local === undefined) return offers;
  const networks = new Set(Array.from(listAdvertisablePrefixes(local.view, local.port.router), networkKey));
  return offers.filter(({ prefix }) => networks.has(formatSupernet(prefix, prefix.length)));
}
