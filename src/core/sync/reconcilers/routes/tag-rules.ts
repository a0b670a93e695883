/** Filters learned routes by their tag (ovn-nb(5), Logical_Router_Port, `ic-route-learn-tag-rules`). */
import { memoizeByIdentity, routerPortRef } from "#core/model/index";
import type { ColumnKey } from "#core/schema/keys/index";
import { FILTER_TAG_OPTION, TAG_RULES_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";

interface TagRules {
  readonly action: "allow" | "block";
  /** Never empty. */
  readonly tags: ReadonlySet<string>;
}

/** Returns a port's tag rules, or null if the option is unset or invalid. As in OVN, tags are not trimmed. */
export function getTagRules(port: LogicalRouterPort): TagRules | null {
  const { action, tags } = splitTagRules(port);
  return (action === "allow" || action === "block") && tags.size > 0 ? { action, tags } : null;
}

const splitTagRules = memoizeByIdentity((port: LogicalRouterPort) => {
  const [, action, list = ""] = /^([^:]*):(.*)$/s.exec(TAG_RULES_OPTION.get(port) ?? "") ?? [];
  return { action, tags: new Set(list.split(",").filter((tag) => tag !== "")) };
});

/** Checks whether the rules accept a route. `tag` is undefined for an untagged route. */
export function acceptsTag({ action, tags }: TagRules, tag: string | undefined): boolean {
  const isListed = tag !== undefined && tags.has(tag);
  return action === "allow" ? isListed : !isListed;
}

/** Returns a rejection if a port does not learn routes with this tag. Warns about invalid rules. */
export function checkTag(
  plan: WarningSink,
  port: LogicalRouterPort,
  tag: string | undefined,
): RouteRejection | null {
  const rules = getTagRules(port);
  if (rules !== null) return acceptsTag(rules, tag) ? null : getRuleRejection(port);
  if (TAG_RULES_OPTION.has(port)) warnInvalidRules(plan, port);
  // As in OVN, an unset option counts as the empty string, so the port rejects routes whose tag is empty.
  if (tag !== (FILTER_TAG_OPTION.get(port) ?? "")) return null;
  return { reason: "tag", decidedBy: toOptionRef(port, FILTER_TAG_OPTION) };
}

/** Cached, because a port of a large switch rejects most routes. */
const getRuleRejection = memoizeByIdentity(
  (port: LogicalRouterPort): RouteRejection => ({
    reason: "tag",
    decidedBy: toOptionRef(port, TAG_RULES_OPTION),
  }),
);

function warnInvalidRules(plan: WarningSink, port: LogicalRouterPort): void {
  const decidedBy = toOptionRef(port, TAG_RULES_OPTION);
  const { table, name, option, value } = decidedBy;
  const text = `${table} ${name}: option ${option}: ignoring "${value}": expected allow:TAG,... or block:TAG,...`;
  plan.warn({ reason: "invalid-option", text, subject: routerPortRef(port), decidedBy });
}

function toOptionRef(port: LogicalRouterPort, option: ColumnKey<LogicalRouterPort>) {
  return { ...routerPortRef(port), option: option.name, value: option.getText(port) ?? "" };
}
