/**
 * Routers' policies (ovn-nb(5), Logical_Router_Policy), which are asked after all routes, and decide in their
 * place.
 */
import type { ZoneView } from "../model/index.ts";
import type { Prefix } from "../net/prefix.ts";
import { parsePrefix, prefixContains } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPolicy } from "../schema/nb.ts";

/** Which packets a policy is about. */
interface PolicyScope {
  /** null: whatever their destination. */
  readonly to: readonly Prefix[] | null;
  readonly family: 4 | 6 | null;
  /** Whether they must have something besides. */
  readonly isNarrow: boolean;
}

/** A policy that can be understood. */
export interface ParsedPolicy extends PolicyScope {
  readonly policy: LogicalRouterPolicy;
}

/** Those that can be understood, the first to be asked first; what is behind another one's jump is not. */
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

/** The policy that sends packets for a network another way than a route to it does, if there is one. */
export function findOverridingPolicy(
  rules: readonly ParsedPolicy[],
  prefix: Prefix,
  nexthop: string,
): ParsedPolicy | undefined {
  const rule = rules.find((one) => covers(one, prefix) && !(one.policy.action === "allow" && one.isNarrow));
  return rule !== undefined && divertsTraffic(rule.policy, nexthop) ? rule : undefined;
}

/** Where it sends packets, for people. */
export function describePolicyAction({ action, nexthop, nexthops }: LogicalRouterPolicy): string {
  const targets = [...nexthops, ...(nexthop === null ? [] : [nexthop])].join(", ");
  return action === "drop" ? "drops" : `sends to ${targets}`;
}

function covers({ to, family }: PolicyScope, prefix: Prefix): boolean {
  if (family !== null && family !== prefix.family) return false;
  return to === null || to.some((one) => prefixContains(one, prefix));
}

/** Whether packets go another way than the route's. */
function divertsTraffic({ action, nexthop, nexthops }: LogicalRouterPolicy, routeNexthop: string): boolean {
  return (
    action === "drop" ||
    (action === "reroute" && nexthop !== routeNexthop && !nexthops.includes(routeNexthop))
  );
}

/**
 * Reads a match (ovn-sb(5), Logical_Flow) of the kind that is written for policies: conditions that must all
 * hold. null for any other, of which nothing is said.
 */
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

/** A prefix, several in braces, or an address set. */
function parseNetworks(view: ZoneView, value: string): Prefix[] | null {
  const set = value.startsWith("$") ? view.nbIndexes.addressSetByName.get(value.slice(1)) : undefined;
  const texts = set?.addresses ?? value.replace(/^\{(.*)\}$/s, "$1").split(",");
  const prefixes = texts.flatMap((text) => parsePrefix(text.trim()) ?? []);
  return prefixes.length === texts.length ? prefixes : null;
}
