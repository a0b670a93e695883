/** IC0616: routers' policies that decide in the place of learned routes. */

import type { Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import { nbctlFix, uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import type { ParsedPolicy } from "../explain/index.ts";
import { describePolicyAction, findOverridingPolicy, parseRouterPolicies } from "../explain/index.ts";
import type { ZoneView } from "../model/index.ts";
import { isLearnedRoute, networkKey, routerRef } from "../model/index.ts";
import { parseRoutePrefix } from "../net/prefix.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";

/** What one policy takes from learned routes. */
interface PolicyOverride {
  readonly rule: ParsedPolicy;
  readonly networks: Set<string>;
}

/** Learned networks that there is a command for. */
const MAX_NETWORKS_PER_FIX = 20;
/** No policy comes before one that has it (ovn-nb(5)). */
const MAX_POLICY_PRIORITY = 32767;

export function* findOverridingPolicies({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const rules = parseRouterPolicies(view, router);
    if (rules.length === 0) continue;
    for (const { rule, networks: taken } of listPolicyOverrides(view, router, rules)) {
      const { policy, isNarrow } = rule;
      const [first = "", ...others] = taken;
      const { _uuid: uuid, priority, match } = policy;
      const which = isNarrow ? "packets that match it" : "packets";
      const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more network")})`;
      yield {
        zone,
        text:
          `router ${router.name} has learned ${first}${more}, ` +
          `and its policy ${priority} (${match}) ${describePolicyAction(policy)}: ${which} never take the learned way`,
        rows: [
          { database: "nb", table: "Logical_Router_Policy", uuid, name: `${priority} ${match}` },
          routerRef(router),
        ],
        fix: allowPolicyFixes(zone, view, router, priority, [first, ...others]),
      };
    }
  }
}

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

/** Has what was learned pass before the policy is asked. */
function allowPolicyFixes(
  zone: string,
  view: ZoneView,
  router: LogicalRouter,
  priority: number | bigint,
  networks: readonly string[],
): Fix[] {
  if (networks.length > MAX_NETWORKS_PER_FIX || Number(priority) >= MAX_POLICY_PRIORITY) return [];
  const before = String(Number(priority) + 1);
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return ([4, 6] as const).flatMap((family): Fix[] => {
    const own = networks.filter((network) => network.includes(":") === (family === 6));
    const [first = ""] = own;
    if (own.length === 0) return [];
    const match = `ip${family}.dst == ${own.length === 1 ? first : `{${own.join(", ")}}`}`;
    const command = nbctlFix(zone, ["lr-policy-add", record, before, match, "allow"]);
    return [{ ...command, when: "the learned way is wanted" }];
  });
}
