/** Prefix rules that apply to both advertising and learning. */
import type { PrefixFilter, RouteReason, RouterAndPort, ZoneView } from "#core/model/index";
import {
  createPrefixFilter,
  getZoneFilter,
  isStrict,
  memoizeByIdentity,
  memoizePerPass,
  routerPortRef,
  routerRef,
  zoneOptionRef,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { isDefaultRoute, isLinkLocal, isLoopback, isMulticast } from "#core/net/prefix";
import { prefixListMatches } from "#core/net/prefix-list";
import type { RouterOption, ZoneOption } from "#core/schema/keys/index";
import {
  ADVERTISE_DEFAULT_OPTION,
  BLACKLIST_OPTION,
  DENY_ADVERTISE_OPTION,
  DENY_LEARN_OPTION,
  DENYLIST_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
  LEARN_DEFAULT_OPTION,
} from "#core/schema/keys/index";
import type { NBGlobal } from "#core/schema/nb";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";
import { DISCARD_WARNINGS, warnInvalidFilterEntries } from "../shared/rejection.ts";
import type { RejectionRule } from "../shared/rules.ts";

type RouteDirection = "adv" | "learn";

/** The options that filter the routes of each direction. */
const FILTER_OPTIONS = {
  adv: {
    allow: FILTER_ADVERTISE_OPTION,
    deny: DENY_ADVERTISE_OPTION,
    defaultRoute: ADVERTISE_DEFAULT_OPTION,
  },
  learn: { allow: FILTER_LEARN_OPTION, deny: DENY_LEARN_OPTION, defaultRoute: LEARN_DEFAULT_OPTION },
} as const;

/** The input of the prefix rules. */
export interface PrefixRuleContext {
  readonly view: ZoneView;
  readonly plan: WarningSink;
  readonly port: RouterAndPort;
  /** The parsed prefix, or null if the prefix is invalid. A separate rule reports invalid prefixes. */
  readonly prefix: Prefix | null;
}

/** Creates the prefix rules for a direction, in evaluation order. */
function createPrefixRules(direction: RouteDirection): readonly RejectionRule<PrefixRuleContext>[] {
  const option = FILTER_OPTIONS[direction].defaultRoute;
  const checkDenied = (context: PrefixRuleContext) => checkDenyLists(context, direction);
  return [
    {
      name: "default-route",
      check: ({ view, prefix }) =>
        prefix !== null && isDefaultRoute(prefix) && !option.get(view)
          ? { reason: "default-route-not-allowed", decidedBy: zoneOptionRef(view, option) }
          : null,
    },
    createPrefixRule("link-local-prefix", isLinkLocal),
    // These rules apply only to learning, because strict mode validates only data that comes from other
    // zones.
    ...(direction === "learn"
      ? [dropWhenStrict("loopback-prefix", isLoopback), dropWhenStrict("multicast-prefix", isMulticast)]
      : []),
    { name: "deny-list", check: (context) => checkDenied(context)[0] ?? null, checkAll: checkDenied },
    { name: "allow-list", check: (context) => checkAllowLists(context, direction) },
  ];
}

/** The rules that depend only on the prefix and the port. */
export const PREFIX_RULES = { adv: createPrefixRules("adv"), learn: createPrefixRules("learn") };

/** Checks whether a port's filters accept a prefix, whether or not the zone has enabled that direction. */
export function passesPrefixRules(
  direction: RouteDirection,
  input: Omit<PrefixRuleContext, "plan">,
): boolean {
  return PREFIX_RULES[direction].every(({ check }) => check({ ...input, plan: DISCARD_WARNINGS }) === null);
}

/** Like `passesPrefixRules`, but lists every rejection. */
export function listPrefixRejections(
  direction: RouteDirection,
  input: Omit<PrefixRuleContext, "plan">,
): RouteRejection[] {
  const context = { ...input, plan: DISCARD_WARNINGS };
  return PREFIX_RULES[direction].flatMap(
    ({ check, checkAll }) => checkAll?.(context) ?? check(context) ?? [],
  );
}

function createPrefixRule(
  reason: RouteReason,
  matches: (prefix: Prefix) => boolean,
): RejectionRule<PrefixRuleContext> {
  return { name: reason, check: ({ prefix }) => (prefix !== null && matches(prefix) ? { reason } : null) };
}

function dropWhenStrict(
  reason: RouteReason,
  matches: (prefix: Prefix) => boolean,
): RejectionRule<PrefixRuleContext> {
  const { name, check: drop } = createPrefixRule(reason, matches);
  return { name, check: (context) => (isStrict(context.view) ? drop(context) : null) };
}

const NO_REJECTIONS: readonly RouteRejection[] = [];

/** Returns a rejection for each deny list that matches the prefix. */
function checkDenyLists(
  { view, plan, port, prefix }: PrefixRuleContext,
  direction: RouteDirection,
): readonly RouteRejection[] {
  const { deny, malformed } = getPortFilters(view, port, direction);
  if (prefix === null) return NO_REJECTIONS;
  for (const list of malformed) warnInvalidFilterEntries(plan, list);
  if (deny.length === 0) return NO_REJECTIONS;
  return deny
    .filter(({ list }) => prefixListMatches(list, prefix))
    .map((denying) => ({ reason: "deny-list", decidedBy: toOptionRef(denying) }));
}

function checkAllowLists(
  { view, port, prefix }: PrefixRuleContext,
  direction: RouteDirection,
): RouteRejection | null {
  const { allow } = getPortFilters(view, port, direction);
  const [first] = allow;
  if (prefix === null || first === undefined) return null;
  if (allow.some(({ list }) => prefixListMatches(list, prefix))) return null;
  return { reason: "allow-list", decidedBy: toOptionRef(first) };
}

/** The configured filters of a port for one direction. */
interface PortFilters {
  readonly deny: readonly PrefixFilter[];
  readonly allow: readonly PrefixFilter[];
  /** The lists of both kinds that have an invalid entry. */
  readonly malformed: readonly PrefixFilter[];
}

const getPortFilters = memoizePerPass(
  (view: ZoneView, port: RouterAndPort, direction: RouteDirection): PortFilters => {
    const own = (key: RouterOption): PrefixFilter[] => [
      createPrefixFilter(view, routerPortRef(port.routerPort), key.name, key.getText(port.routerPort)),
      createPrefixFilter(view, routerRef(port.router), key.name, key.getText(port.router)),
    ];
    const deny = [...own(FILTER_OPTIONS[direction].deny), ...getZoneDenyLists(view, direction)].filter(
      ({ list }) => list.exists,
    );
    const allow = own(FILTER_OPTIONS[direction].allow).filter(({ list }) => list.exists);
    return { deny, allow, malformed: [...deny, ...allow].filter(({ list }) => list.invalid.length > 0) };
  },
);

/**
 * Returns the zone's deny lists. One list applies only to learned routes and is an extension to OVN. There is
 * no equivalent list for advertised routes, because a zone controls its own routes.
 */
function getZoneDenyLists(view: ZoneView, direction: RouteDirection): PrefixFilter[] {
  if (direction === "adv") return [getSharedDenyList(view)];
  return [getSharedDenyList(view), getZoneFilter(view, DENY_LEARN_OPTION)];
}

function getSharedDenyList(view: ZoneView): PrefixFilter {
  return getZoneFilter(view, getDenyListOption(view));
}

/** Returns the zone's deny list option. The option was renamed in OVN 24.09. */
export function getDenyListOption(zone: Pick<NBGlobal, "options">): ZoneOption<string | undefined> {
  const current = DENYLIST_OPTION.get(zone);
  return current === undefined || current === "" ? BLACKLIST_OPTION : DENYLIST_OPTION;
}

/** Cached, because a filter on a large switch rejects most routes. */
const toOptionRef = memoizeByIdentity(({ subject, option, value }: PrefixFilter) => ({
  ...subject,
  option,
  value,
}));
