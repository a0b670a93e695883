/** Reads the route tags of router ports. Tags separate routes, not packets. */
import { ROUTE_TAG_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { checkTag, DISCARD_WARNINGS, getTagRules } from "#core/sync/reconcilers/index";

/** Lists the tags of a port's `allow:` rule. Returns null if it has no such rule, or was not read. */
export function listAllowedTags(port: LogicalRouterPort | undefined): string[] | null {
  const rules = port && getTagRules(port);
  return rules?.action === "allow" ? [...rules.tags] : null;
}

/**
 * Checks whether the tag options of a port accept the routes with a tag.
 *
 * @param tag undefined for untagged routes
 */
export function learnsTag(port: LogicalRouterPort, tag: string | undefined): boolean {
  return checkTag(DISCARD_WARNINGS, port, tag) === null;
}

/**
 * Returns the tag that identifies a port's tenant: its own tag, or else the only tag that it allows. A port that also
 * allows other tags, as a peering or a service does, neither belongs to them nor merges them.
 */
export function findTenantTag(port: LogicalRouterPort): string | null {
  const [only = null, ...others] = listAllowedTags(port) ?? [];
  return ROUTE_TAG_OPTION.get(port) || (others.length === 0 ? only : null);
}
