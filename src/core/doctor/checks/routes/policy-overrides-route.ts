import type { Fix } from "#core/diagnostics/fixes";
import { nbctlFix, uniqueNameOrUuid } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import type { ParsedPolicy } from "#core/explain/index";
import { describePolicyAction, findOverridingPolicy, parseRouterPolicies } from "#core/explain/index";
import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, networkKey, routerRef } from "#core/model/index";
import { parseRoutePrefix } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";

/** A routing policy, together with the learned networks whose routes are overridden by the policy. */
interface PolicyOverride {
  readonly rule: ParsedPolicy;
  readonly networks: Set<string>;
}

/** No fix is suggested if a policy overrides more than this number of networks. */
const MAX_NETWORKS_PER_FIX = 20;

/** Highest policy priority, per ovn-nb(5). */
const MAX_POLICY_PRIORITY = 32767;

export const policyOverridesRoute: ZoneCheck = {
  code: "IC0616",
  name: "policy-overrides-route",
  severity: "warning",
  title: "a router policy overrides a learned route",
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router) {
      const rules = parseRouterPolicies(view, router);
      if (rules.length === 0) continue;
      for (const { rule, networks: taken } of listPolicyOverrides(view, router, rules)) {
        const { policy, isNarrow } = rule;
        const [first = "", ...others] = taken;
        const { _uuid: uuid, priority, match } = policy;
        const which = isNarrow ? "matching packets" : "packets";
        const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more network")})`;
        yield {
          zone,
          text:
            `router ${router.name} learned ${first}${more}, ` +
            `but the policy with priority ${priority} (${match}) ${describePolicyAction(policy)}, so ${which} never use the learned route`,
          rows: [
            { database: "nb", table: "Logical_Router_Policy", uuid, name: `${priority} ${match}` },
            routerRef(router),
          ],
          fix: allowPolicyFixes(zone, view, router, priority, [first, ...others]),
        };
      }
    }
  },
};

function listPolicyOverrides(
  view: ZoneView,
  router: LogicalRouter,
  rules: readonly ParsedPolicy[],
): Iterable<PolicyOverride> {
  const taken = new Map<ParsedPolicy, PolicyOverride>();
  for (const uuid of router.static_routes) {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    const prefix = route === undefined || !isLearnedRoute(route) ? null : parseRoutePrefix(route.ip_prefix);
    if (route === undefined || prefix === null) continue;
    const rule = findOverridingPolicy(rules, prefix, route.nexthop);
    if (rule === undefined) continue;
    const known = taken.get(rule) ?? { rule, networks: new Set() };
    taken.set(rule, known);
    known.networks.add(networkKey(route.ip_prefix));
  }
  return taken.values();
}

/** Adds higher-priority `allow` policies for the learned networks. */
function allowPolicyFixes(
  zone: string,
  view: ZoneView,
  router: LogicalRouter,
  priority: number | bigint,
  networks: readonly string[],
): Fix[] {
  if (networks.length > MAX_NETWORKS_PER_FIX || Number(priority) >= MAX_POLICY_PRIORITY) return [];
  // The order of overlapping policies with the same priority is undefined.
  const policies = router.policies.flatMap((uuid) => view.nb.Logical_Router_Policy.get(uuid) ?? []);
  if (policies.some((one) => Number(one.priority) === Number(priority) + 1 && one.action !== "allow"))
    return [];
  const before = String(Number(priority) + 1);
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return ([4, 6] as const).flatMap((family): Fix[] => {
    const own = networks.filter((network) => network.includes(":") === (family === 6));
    const [first = ""] = own;
    if (own.length === 0) return [];
    const match = `ip${family}.dst == ${own.length === 1 ? first : `{${own.join(", ")}}`}`;
    const command = nbctlFix(zone, ["lr-policy-add", record, before, match, "allow"]);
    return [{ ...command, condition: "the learned route should be used" }];
  });
}
