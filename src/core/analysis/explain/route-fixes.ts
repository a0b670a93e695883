/** Suggests a fix for a rejected route, provided that the fix requires changing only one column. */

import type { DecidingRow, ReasonCode, ZoneView } from "#core/model/index";
import { isDrained } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import type { Rejection } from "#core/sync/reconcilers/index";
import { FILTER_TAG_OPTION, getTagRules, TAG_RULES_OPTION } from "#core/sync/reconcilers/index";
import { quoteCtlValue, undrainFix, uniqueNameOrUuid } from "../fixes/fixes.ts";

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
}

type ColumnChange = Pick<RouteFix, "column" | "key" | "value">;

const optionChange = (key: string, value: string | null): ColumnChange => ({ column: "options", key, value });

type OptionDecision = DecidingRow & { readonly option: string };

/** The route that a rule rejected. */
export interface RejectedRoute {
  readonly prefix: string;
  /** The number of routes that the advertising zone has in IC-SB. */
  readonly routes?: number;
  /** The route's `ic-route-tag`, if it has one. */
  readonly tag?: string | undefined;
}

/** The option change that resolves each rejection reason. */
const FIXES_BY_REASON: Readonly<
  Record<
    string,
    (decision: OptionDecision, prefix: Prefix, route: RejectedRoute, view: ZoneView) => ColumnChange | null
  >
> = {
  "advertising-off": enableOption,
  "learning-off": enableOption,
  "default-route-not-allowed": enableOption,
  "load-balancer-not-allowed": enableOption,
  "overlaps-connected-network": disableOption,
  "nexthop-zone-mismatch": disableOption,
  tag: ({ uuid }, _, { tag }, view) => acceptTag(view, uuid, tag),
  "deny-list": ({ option: name, value }, prefix) => {
    const entries = splitEntries(value).filter((entry) => !prefixListMatches(parsePrefixList(entry), prefix));
    return optionChange(name, entries.length === 0 ? null : entries.join());
  },
  "allow-list": ({ option: name, value }, prefix) =>
    optionChange(name, [...splitEntries(value), formatPrefix(clearHostBits(prefix))].join()),
  "prefix-too-short": ({ option: name }, prefix) => optionChange(name, String(prefix.length)),
  // Set the route limit to the current number of routes plus one, because the current number may not include
  // the rejected route yet.
  "too-many-routes": ({ option: name }, _, { routes = 0 }) => optionChange(name, String(routes + 1)),
};

/** The rejection reasons whose deciding row has `enabled=false`. */
const DISABLED_ROW_REASONS: ReadonlySet<ReasonCode> = new Set([
  "router-disabled",
  "transit-port-disabled",
  "output-port-disabled",
]);

function enableOption({ option: name }: OptionDecision): ColumnChange {
  return optionChange(name, "true");
}

/**
 * Returns the change that disables an option. A Boolean option is set to false instead of being removed,
 * because a removed option would inherit its value from the router or the zone.
 */
function disableOption({ option: name }: OptionDecision): ColumnChange {
  return optionChange(name, "false");
}

/** Returns the change that makes a router port accept a tag, or null if that would affect other tags too. */
function acceptTag({ nb }: ZoneView, portUuid: string, tag = ""): ColumnChange | null {
  const port = nb.Logical_Router_Port.get(portUuid);
  if (port === undefined || tag === "") return null;
  const rules = getTagRules(port);
  if (rules === null) return optionChange(FILTER_TAG_OPTION, null);
  if (tag.includes(",")) return null;
  const tags = rules.action === "allow" ? [...rules.tags, tag] : [...rules.tags].filter((one) => one !== tag);
  if (tags.length > 0) return optionChange(TAG_RULES_OPTION, `${rules.action}:${tags.join()}`);
  // Without the rules, the deprecated option would apply again.
  return port.options.has(FILTER_TAG_OPTION) ? null : optionChange(TAG_RULES_OPTION, null);
}

function splitEntries(value: string | undefined): string[] {
  return (value ?? "").split(",").filter((entry) => entry !== "");
}

export function suggestRouteFix(
  view: ZoneView,
  { reason, decidedBy }: Rejection,
  rejected: RejectedRoute,
): RouteFix | null {
  const prefix = parsePrefix(rejected.prefix);
  if (decidedBy === undefined || decidedBy.database !== "nb" || prefix === null) return null;
  const { table, uuid, option: name } = decidedBy;
  const change = DISABLED_ROW_REASONS.has(reason)
    ? { column: "enabled", key: null, value: "true" }
    : name === undefined
      ? null
      : (FIXES_BY_REASON[reason]?.({ ...decidedBy, option: name }, prefix, rejected, view) ?? null);
  if (change === null) return null;
  const isWithdrawn = reason === "advertising-off" && isDrained(view.options);
  const command = isWithdrawn ? undrainFix(decidedBy.name).argv : buildFixCommand(view, decidedBy, change);
  return { table, uuid, ...change, command };
}

function buildFixCommand(
  view: ZoneView,
  decision: DecidingRow,
  { column, key, value }: ColumnChange,
): readonly string[] {
  const { table } = decision;
  const row = formatRecordArg(view, decision);
  if (key !== null && value === null) return ["ovn-nbctl", "remove", table, row, column, key];
  const name = key === null ? column : `${column}:${key}`;
  return ["ovn-nbctl", "set", table, row, `${name}=${quoteCtlValue(value ?? "")}`];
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
