/** The verdict and the fix of each reason for which a route is rejected. */

import type { DecidingRow, RouteReason, ZoneView } from "#core/model/index";
import { isDrained, networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import {
  ADVERTISE_OPTION,
  BLACKLIST_OPTION,
  DENYLIST_OPTION,
  FILTER_TAG_OPTION,
  TAG_RULES_OPTION,
} from "#core/schema/keys/index";
import type { RouteRejection } from "#core/sync/reconcilers/index";
import { getTagRules } from "#core/sync/reconcilers/index";
import { hasStaticTransitRoute } from "../routing/static-routing.ts";
import { undrainFix, uniqueNameOrUuid } from "./fixes.ts";
import { changeElement, formatNbctlArgv, setColumn, setKey } from "./nb-writes.ts";

/** A change to one value in the zone's NB. */
export interface RouteFix {
  readonly table: string;
  readonly uuid: string;
  readonly column: string;
  /** The key, if the column is a map. */
  readonly key: string | null;
  /** null to remove the key. */
  readonly value: string | null;
  /** The argv of a command that makes the change. */
  readonly command: readonly string[];
  /** The other routes that the change admits, such as `all routes with tag red`. Absent if it changes no rule. */
  readonly admits?: string;
  /** The intent that the operator must confirm, because the filter may separate tenants or belong to a manifest. */
  readonly condition?: string;
}

type ColumnChange = Pick<RouteFix, "column" | "key" | "value" | "admits">;

function optionChange(key: string | undefined, value: string | null, admits: string): ColumnChange | null {
  return key === undefined ? null : { column: "options", key, value, admits };
}

/** The route that a rule rejected. */
export interface RejectedRoute {
  readonly prefix: string;
  /** The number of routes that the advertising zone has in IC-SB. */
  readonly routes?: number;
  /** The route's `ic-route-tag`, if it has one. */
  readonly tag?: string | undefined;
}

interface FixContext extends DecidingRow {
  readonly view: ZoneView;
  readonly prefix: Prefix;
  readonly route: RejectedRoute;
}

interface RejectionHandling {
  /** The verdict of a path that lacks the route. Only `broken` is a fault. */
  readonly verdict: "blocked" | "not-connected" | "broken";
  /** Null if no change to a single column resolves the rejection. The next step is then `route explain`. */
  readonly fix: ((context: FixContext) => ColumnChange | null) | null;
  /** The program whose next update resolves the rejection. */
  readonly awaits?: "controller" | "northd";
}

export const ROUTE_REJECTIONS: Readonly<Record<RouteReason, RejectionHandling>> = {
  "deny-list": { verdict: "blocked", fix: removeFromDenyList },
  "allow-list": { verdict: "blocked", fix: addToAllowList },
  tag: { verdict: "blocked", fix: acceptTag },
  "too-many-routes": { verdict: "blocked", fix: raiseRouteLimit },
  // The rules report a drain as `advertising-off`, which supplies the fix.
  "zone-drained": { verdict: "blocked", fix: null },
  "prefix-too-short": { verdict: "blocked", fix: lowerMinPrefixLength },
  "overlaps-connected-network": {
    verdict: "blocked",
    fix: disableOption("all routes that overlap a connected network"),
  },

  "no-transit-port": { verdict: "not-connected", fix: null },
  "default-route-not-allowed": { verdict: "not-connected", fix: enableOption("all default routes") },
  "load-balancer-not-allowed": {
    verdict: "not-connected",
    fix: enableOption("the VIPs of all load balancers"),
  },
  "route-table-mismatch": { verdict: "not-connected", fix: null },
  "advertising-off": { verdict: "not-connected", fix: enableExchange },
  "no-ipv4-address-on-port": { verdict: "not-connected", fix: null },
  "no-ipv6-address-on-port": { verdict: "not-connected", fix: null },
  "no-nexthop": { verdict: "not-connected", fix: null },
  "learning-off": { verdict: "not-connected", fix: enableExchange },

  "zone-not-registered": { verdict: "broken", fix: null, awaits: "controller" },
  "port-without-router": { verdict: "broken", fix: null, awaits: "controller" },
  "port-not-in-southbound": { verdict: "broken", fix: null, awaits: "northd" },
  "port-not-registered": { verdict: "broken", fix: null, awaits: "controller" },
  "not-advertised-yet": { verdict: "broken", fix: null, awaits: "controller" },
  "no-source": { verdict: "broken", fix: null, awaits: "controller" },
  "not-learned-yet": { verdict: "broken", fix: null, awaits: "controller" },
  withdrawn: { verdict: "broken", fix: null, awaits: "controller" },
  "router-id-missing": { verdict: "broken", fix: null, awaits: "controller" },
  "no-address-on-port": { verdict: "broken", fix: null, awaits: "controller" },

  "transit-switch-missing": { verdict: "broken", fix: null },
  "port-withdrawn": { verdict: "broken", fix: null },
  "port-name-taken": { verdict: "broken", fix: null },
  "port-not-released": { verdict: "broken", fix: null },
  "port-type-not-exchanged": { verdict: "broken", fix: null },
  "no-free-tunnel-key": { verdict: "broken", fix: null },
  "no-router-port": { verdict: "broken", fix: null },
  "duplicate-transit-marker": { verdict: "broken", fix: null },
  "router-disabled": { verdict: "broken", fix: enableRow },
  "transit-port-disabled": { verdict: "broken", fix: enableRow },
  "transit-port-without-gateway": { verdict: "broken", fix: null },
  "link-local-prefix": { verdict: "broken", fix: null },
  "loopback-prefix": { verdict: "broken", fix: null },
  "multicast-prefix": { verdict: "broken", fix: null },
  "invalid-prefix": { verdict: "broken", fix: null },
  "invalid-nexthop": { verdict: "broken", fix: null },
  "option-unsupported": { verdict: "broken", fix: null },
  "transit-network": { verdict: "broken", fix: null },
  "source-policy": { verdict: "broken", fix: null },
  "link-local-nexthop": { verdict: "broken", fix: null },
  "bfd-down": { verdict: "broken", fix: null },
  "no-output-port": { verdict: "broken", fix: null },
  "output-port-disabled": { verdict: "broken", fix: enableRow },
  "duplicate-route": { verdict: "broken", fix: null },
  aggregated: { verdict: "broken", fix: null },
  "no-contributor": { verdict: "broken", fix: null },
  "schema-too-old": { verdict: "broken", fix: null },
  "learned-route-bfd-down": { verdict: "broken", fix: null },
  "own-route": { verdict: "broken", fix: null },
  "invalid-router-id": { verdict: "broken", fix: null },
  "aggregate-overridden": { verdict: "broken", fix: null },
  "own-aggregate-wins": { verdict: "broken", fix: null },
  "own-static-route-wins": { verdict: "broken", fix: null },
  "own-load-balancer-wins": { verdict: "broken", fix: null },
  "dynamic-route-wins": { verdict: "broken", fix: null },
  "nexthop-not-on-network": { verdict: "broken", fix: null },
  "nexthop-is-own-address": { verdict: "broken", fix: null },
  "nexthop-zone-mismatch": {
    verdict: "broken",
    fix: disableOption("all routes whose next hop belongs to another zone"),
  },
};

function removeFromDenyList({ option, value, prefix }: FixContext): ColumnChange | null {
  const removed = splitEntries(value).filter((entry) => prefixListMatches(parsePrefixList(entry), prefix));
  const kept = splitEntries(value).filter((entry) => !removed.includes(entry));
  const isTwoWay = option === DENYLIST_OPTION.name || option === BLACKLIST_OPTION.name;
  const networks = removed.map((entry) => networkKey(entry.trim())).join(", ");
  const admits = `all ${isTwoWay ? "advertised and learned " : ""}routes within ${networks}`;
  return optionChange(option, kept.length === 0 ? null : kept.join(), admits);
}

function addToAllowList({ option, value, prefix }: FixContext): ColumnChange | null {
  const network = formatPrefix(clearHostBits(prefix));
  return optionChange(option, [...splitEntries(value), network].join(), `all routes within ${network}`);
}

function lowerMinPrefixLength({ option, prefix: { family, length } }: FixContext): ColumnChange | null {
  return optionChange(option, String(length), `all IPv${family} prefixes of length ${length} or more`);
}

function raiseRouteLimit({ option, route: { routes = 0 } }: FixContext): ColumnChange | null {
  // The current number of routes may not include the rejected route yet.
  return optionChange(option, String(routes + 1), `up to ${routes + 1} routes from each zone`);
}

function enableRow(): ColumnChange {
  return { column: "enabled", key: null, value: "true" };
}

function enableOption(admits: string): RejectionHandling["fix"] {
  return ({ option }) => optionChange(option, "true", admits);
}

/**
 * Returns the change that enables route advertising or learning. Returns null for a zone that uses static
 * routes instead. As an exception, advertising is always enabled again in a drained zone.
 */
function enableExchange({ view, option }: FixContext): ColumnChange | null {
  const isRestored = option === ADVERTISE_OPTION.name && isDrained(view);
  if (!isRestored && hasStaticTransitRoute(view)) return null;
  return optionChange(option, "true", "all routes that no filter rejects");
}

/**
 * Returns the change that disables an option. A Boolean option is set to false instead of being removed,
 * because a removed option would inherit its value from the router or the zone.
 */
function disableOption(admits: string): RejectionHandling["fix"] {
  return ({ option }) => optionChange(option, "false", admits);
}

/** Returns the change that makes a router port accept a tag. Returns null if that would affect other tags too. */
function acceptTag({ view, uuid, route: { tag = "" } }: FixContext): ColumnChange | null {
  const port = view.nb.Logical_Router_Port.get(uuid);
  if (port === undefined || tag === "") return null;
  const rules = getTagRules(port);
  const admits = `all routes with tag ${tag}`;
  if (rules === null) return optionChange(FILTER_TAG_OPTION.name, null, admits);
  if (tag.includes(",")) return null;
  const tags =
    rules.action === "allow" ? [...rules.tags, tag] : [...rules.tags].filter((otherTag) => otherTag !== tag);
  if (tags.length > 0) return optionChange(TAG_RULES_OPTION.name, `${rules.action}:${tags.join()}`, admits);
  // Without the rules, the deprecated option would apply again.
  return FILTER_TAG_OPTION.has(port) ? null : optionChange(TAG_RULES_OPTION.name, null, admits);
}

function splitEntries(value: string | undefined): string[] {
  return (value ?? "").split(",").filter((entry) => entry !== "");
}

/** Returns the change that resolves a rejection. `adviseOnFilters` decides whether it may be shown. */
export function suggestRouteFix(
  view: ZoneView,
  { reason, decidedBy }: RouteRejection,
  rejected: RejectedRoute,
): RouteFix | null {
  const prefix = parsePrefix(rejected.prefix);
  if (decidedBy === undefined || decidedBy.database !== "nb" || prefix === null) return null;
  const { table, uuid } = decidedBy;
  const change = ROUTE_REJECTIONS[reason].fix?.({ ...decidedBy, view, prefix, route: rejected }) ?? null;
  if (change === null) return null;
  const isWithdrawn = reason === "advertising-off" && isDrained(view);
  const command = isWithdrawn ? undrainFix(decidedBy.name).argv : buildFixCommand(view, decidedBy, change);
  const admits = change.admits && `${change.admits}, ${describeScope(decidedBy)}`;
  return { table, uuid, ...change, command, ...(admits && { admits }) };
}

function describeScope({ table, name }: DecidingRow): string {
  if (table === "NB_Global") return "on every router of the zone";
  return table === "Logical_Router" ? `on every transit port of router ${name}` : `on port ${name}`;
}

function buildFixCommand(
  view: ZoneView,
  decision: DecidingRow,
  { column, key, value }: ColumnChange,
): readonly string[] {
  const { table } = decision;
  const row = formatRecordArg(view, decision);
  if (key === null) return formatNbctlArgv([setColumn(table, row, column, value ?? "")]);
  return formatNbctlArgv([
    value === null
      ? changeElement("remove", table, row, column, key)
      : setKey(table, row, column, key, value),
  ]);
}

/** Formats the record argument for ovn-nbctl: the name if it is unique, otherwise the UUID. */
function formatRecordArg({ nb }: ZoneView, { table, uuid: _uuid, name }: DecidingRow): string {
  if (table === "NB_Global") return ".";
  if (table === "Logical_Switch_Port") return name;
  return uniqueNameOrUuid(
    { _uuid, name },
    table === "Logical_Router" ? nb.Logical_Router : nb.Logical_Router_Port,
  );
}
