/** IC0616: routers' policies that decide in the place of learned routes. */
import type { View } from "../../model/index.ts";
import { isLearned, networkKey, routerSubject } from "../../model/index.ts";
import { parseRoutePrefix } from "../../net/prefix.ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import type { Ruled } from "../routes/index.ts";
import { describeAction, policyBefore, rulesOf } from "../routes/index.ts";
import { count } from "../status.ts";
import type { Finding, ReadZone, Remedy } from "./check.ts";
import { nameOrUuid, nbctl } from "./remedies.ts";

/** What one policy takes from learned routes. */
interface Taken {
  readonly rule: Ruled;
  readonly networks: Set<string>;
}

/** Learned networks that there is a command for. */
const MOST = 20;
/** No policy comes before one that has it (ovn-nb(5)). */
const FIRST = 32767;

export function* findPolicies({ name: zone, view }: ReadZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const rules = rulesOf(view, router);
    if (rules.length === 0) continue;
    for (const { rule, networks: taken } of takenBy(view, router, rules)) {
      const { policy, isNarrow } = rule;
      const [first = "", ...others] = taken;
      const { _uuid: uuid, priority, match } = policy;
      const which = isNarrow ? "packets that match it" : "packets";
      const more = others.length === 0 ? "" : ` (and ${count(others.length, "more network")})`;
      yield {
        zone,
        text:
          `router ${router.name} has learned ${first}${more}, ` +
          `and its policy ${priority} (${match}) ${describeAction(policy)}: ${which} never take the learned way`,
        rows: [
          { database: "nb", table: "Logical_Router_Policy", uuid, name: `${priority} ${match}` },
          routerSubject(router),
        ],
        remedy: allow(zone, view, router, priority, [first, ...others]),
      };
    }
  }
}

function takenBy(view: View, router: LogicalRouter, rules: readonly Ruled[]): Iterable<Taken> {
  const taken = new Map<Ruled, Taken>();
  for (const uuid of router.static_routes) {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    const prefix = route === undefined || !isLearned(route) ? null : parseRoutePrefix(route.ip_prefix);
    if (route === undefined || prefix === null) continue;
    const rule = policyBefore(rules, prefix, route.nexthop);
    if (rule === undefined) continue;
    const known = taken.get(rule) ?? { rule, networks: new Set() };
    taken.set(rule, known);
    known.networks.add(networkKey(route.ip_prefix));
  }
  return taken.values();
}

/** Has what was learned pass before the policy is asked. */
function allow(
  zone: string,
  view: View,
  router: LogicalRouter,
  priority: number | bigint,
  networks: readonly string[],
): Remedy[] {
  if (networks.length > MOST || Number(priority) >= FIRST) return [];
  const before = String(Number(priority) + 1);
  const record = nameOrUuid(router, view.nb.Logical_Router);
  return ([4, 6] as const).flatMap((family): Remedy[] => {
    const own = networks.filter((network) => network.includes(":") === (family === 6));
    const [first = ""] = own;
    if (own.length === 0) return [];
    const match = `ip${family}.dst == ${own.length === 1 ? first : `{${own.join(", ")}}`}`;
    const command = nbctl(zone, ["lr-policy-add", record, before, match, "allow"]);
    return [{ ...command, when: "the learned way is wanted" }];
  });
}
