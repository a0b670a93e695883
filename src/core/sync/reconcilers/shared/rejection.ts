/** Rejections, and warnings about invalid options. */
import type { DecidingRow, PrefixFilter, ReasonCode, RouteReason, ZoneView } from "#core/model/index";
import { describeRouteTag, nbGlobalRef } from "#core/model/index";
import type { ZoneOption } from "#core/schema/keys/index";
import type { Plan } from "#core/sync/plan/index";

/** The reason why an object was rejected, together with the row and option that caused the rejection. */
export interface Rejection<R extends ReasonCode = ReasonCode> {
  readonly reason: R;
  readonly decidedBy?: DecidingRow;
}

export type RouteRejection = Rejection<RouteReason>;

/**
 * The maximum length of an option value in a message that explains a deletion. The limit is needed because a
 * prefix list may have thousands of entries.
 */
const MAX_VALUE_LENGTH = 80;

/**
 * Formats a rejection as the reason for a deletion. The text contains the reason code, followed by the row
 * and option that caused the rejection.
 * @example "rejected: deny-list (Logical_Router lr1 options:ic-route-deny-learn=10.0.0.0/8)"
 */
export function describeRejection({ reason, decidedBy }: Rejection): string {
  if (decidedBy === undefined) return `rejected: ${reason}`;
  const { table, name, option, value = "" } = decidedBy;
  const row = table === "NB_Global" ? table : `${table} ${name}`;
  if (option === undefined) return `rejected: ${reason} (${row})`;
  const shown = value.length > MAX_VALUE_LENGTH ? `${value.slice(0, MAX_VALUE_LENGTH)}…` : value;
  return `rejected: ${reason} (${row} options:${option}${value === "" ? " is not set" : `=${shown}`}${describeRouteTag(decidedBy)})`;
}

/** A receiver of warnings, usually a plan. */
export type WarningSink = Pick<Plan, "warn">;

/** Discards warnings. Use this if only the result of a rule is needed. */
export const DISCARD_WARNINGS: WarningSink = { warn: () => {} };

/**
 * The maximum number of invalid entries to report for one option. The limit is needed because a list can have
 * thousands of invalid entries and is checked for every route.
 */
export const MAX_REPORTED_ENTRIES = 3;

export function warnInvalidFilterEntries(plan: WarningSink, { subject, option, list }: PrefixFilter): void {
  for (const entry of list.invalid.slice(0, MAX_REPORTED_ENTRIES)) {
    const text = `${subject.table} ${subject.name}: option ${option}: ignoring invalid prefix "${entry}"`;
    plan.warn({
      reason: "invalid-filter-entry",
      text,
      subject,
      decidedBy: { ...subject, option, value: entry },
    });
  }
}

export function warnInvalidNumber(view: ZoneView, plan: WarningSink, key: ZoneOption<number | null>): void {
  const value = key.getText(view);
  if (value === undefined || key.get(view) !== null) return;
  const option = key.name;
  const subject = nbGlobalRef(view);
  const text = `NB_Global: option ${option}: ignoring "${value}": expected a non-negative integer`;
  plan.warn({ reason: "invalid-option", text, subject, decidedBy: { ...subject, option, value } });
}
