/**
 * Router policies (ovn-nb(5), Logical_Router_Policy). Policies are applied after the route lookup and can
 * override its result.
 */
import type { ZoneView } from "../model/index.ts";
import type { Prefix } from "../net/prefix.ts";
import { parsePrefix, prefixContains } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPolicy } from "../schema/nb.ts";

/** The packets that a policy matches. */
interface PolicyScope {
  /** Destination prefixes; null for any destination. */
  readonly to: readonly Prefix[] | null;
  readonly family: 4 | 6 | null;
  /** Whether the match has conditions other than the destination and the address family. */
  readonly isNarrow: boolean;
}

/** A policy whose match expression was parsed successfully. */
export interface ParsedPolicy extends PolicyScope {
  readonly policy: LogicalRouterPolicy;
}

/**
 * Parses a router's policies and returns them with the highest priority first. Skips policies that are in a
 * chain or have an unsupported match expression.
 */
export function parseRouterPolicies(view: ZoneView, router: LogicalRouter): ParsedPolicy[] {
  return router.policies
    .flatMap((uuid) => view.nb.Logical_Router_Policy.get(uuid) ?? [])
    .filter(({ chain }) => chain === null || chain === "")
    .sort((a, b) => Number(b.priority) - Number(a.priority))
    .flatMap((policy) => {
      const scope = parsePolicyScope(view, policy.match);
      return scope === null ? [] : [{ policy, ...scope }];
    });
}

/** Finds the policy that drops traffic for `prefix` or reroutes it away from `nexthop`. */
export function findOverridingPolicy(
  rules: readonly ParsedPolicy[],
  prefix: Prefix,
  nexthop: string,
): ParsedPolicy | undefined {
  const rule = rules.find((one) => covers(one, prefix) && !(one.policy.action === "allow" && one.isNarrow));
  return rule !== undefined && divertsTraffic(rule.policy, nexthop) ? rule : undefined;
}

/** Describes a drop or reroute action. */
export function describePolicyAction({ action, nexthop, nexthops }: LogicalRouterPolicy): string {
  const targets = [...nexthops, ...(nexthop === null ? [] : [nexthop])].join(", ");
  return action === "drop" ? "drops" : `reroutes to ${targets}`;
}

function covers({ to, family }: PolicyScope, prefix: Prefix): boolean {
  if (family !== null && family !== prefix.family) return false;
  return to === null || to.some((one) => prefixContains(one, prefix));
}

function divertsTraffic({ action, nexthop, nexthops }: LogicalRouterPolicy, routeNexthop: string): boolean {
  return (
    action === "drop" ||
    (action === "reroute" && nexthop !== routeNexthop && !nexthops.includes(routeNexthop))
  );
}

/** Parses a match expression (ovn-sb(5), Logical_Flow). Returns null unless it is a simple conjunction. */
function parsePolicyScope(view: ZoneView, match: string): PolicyScope | null {
  let scope: PolicyScope = { to: null, family: null, isNarrow: false };
  for (const text of match.split("&&")) {
    const condition = text.trim().replace(/^\((.*)\)$/s, "$1");
    const [, version, field, value = ""] =
      /^ip([46])(?:\.(src|dst)\s*==\s*([^|!&=<>]+))?$/s.exec(condition) ?? [];
    if (version !== undefined) {
      scope = { ...scope, family: version === "4" ? 4 : 6 };
      if (field === "src") scope = { ...scope, isNarrow: true };
      if (field !== "dst") continue;
      const to = parseNetworks(view, value.trim());
      if (to === null || scope.to !== null) return null;
      scope = { ...scope, to };
    } else if (/^[\w.[\]]+(\s*==\s*[^|!&=<>]+)?$/s.test(condition)) {
      if (condition !== "1") scope = { ...scope, isNarrow: true };
    } else return null;
  }
  return scope;
}

/** Parses a prefix, a set of prefixes in braces, or an address set. */
function parseNetworks(view: ZoneView, value: string): Prefix[] | null {
  const set = value.startsWith("$") ? view.nbIndexes.addressSetByName.get(value.slice(1)) : undefined;
  const texts = set?.addresses ?? value.replace(/^\{(.*)\}$/s, "$1").split(",");
  const prefixes = texts.flatMap((text) => parsePrefix(text.trim()) ?? []);
  return prefixes.length === texts.length ? prefixes : null;
}
