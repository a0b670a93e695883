/** Filters learned routes by their tag (ovn-nb(5), Logical_Router_Port, `ic-route-learn-tag-rules`). */
import { memoizeByIdentity, routerPortRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";

/** The router port option whose value is `allow:TAG,...` or `block:TAG,...`. */
export const TAG_RULES_OPTION = "ic-route-learn-tag-rules";

/** The deprecated router port option that blocks one tag. Valid tag rules override it. */
export const FILTER_TAG_OPTION = "ic-route-filter-tag";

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

const splitTagRules = memoizeByIdentity(({ options }: LogicalRouterPort) => {
  const [, action, list = ""] = /^([^:]*):(.*)$/s.exec(options.get(TAG_RULES_OPTION) ?? "") ?? [];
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
  if (rules !== null)
    return acceptsTag(rules, tag) ? null : { reason: "tag", decidedBy: toOptionRef(port, TAG_RULES_OPTION) };
  if (port.options.has(TAG_RULES_OPTION)) warnInvalidRules(plan, port);
  // As in OVN, an unset option counts as the empty string, so the port rejects routes whose tag is empty.
  if (tag !== (port.options.get(FILTER_TAG_OPTION) ?? "")) return null;
  return { reason: "tag", decidedBy: toOptionRef(port, FILTER_TAG_OPTION) };
}

function warnInvalidRules(plan: WarningSink, port: LogicalRouterPort): void {
  const decidedBy = toOptionRef(port, TAG_RULES_OPTION);
  const { table, name, option, value } = decidedBy;
  const text = `${table} ${name}: option ${option}: ignoring "${value}": expected allow:TAG,... or block:TAG,...`;
  plan.warn({ reason: "invalid-option", text, subject: routerPortRef(port), decidedBy });
}

function toOptionRef(port: LogicalRouterPort, option: string) {
  return { ...routerPortRef(port), option, value: port.options.get(option) ?? "" };
}
