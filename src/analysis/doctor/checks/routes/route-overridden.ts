import type { DoctorCheck } from "#analysis/doctor/model/check";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { nbctlFix, uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import type { ExcusableFinding } from "#analysis/fixes/simulated-change";
import type { Diversion } from "#analysis/routing/diversions";
import { describeDiversion, findDiversions } from "#analysis/routing/diversions";
import { isKubeOvnGatewayPolicy } from "#analysis/routing/kube-ovn-policies";
import type { PolicyRule } from "#analysis/routing/router-decision";
import { listPolicies } from "#analysis/routing/router-decision";
import type { TransitRoute } from "#analysis/routing/transit-routes";
import { listTransitRoutes } from "#analysis/routing/transit-routes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { groupByKeys, isLearnedRoute, routerRef } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Fix } from "#core/util/problem";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const routeOverridden: DoctorCheck = defineCheck({
  code: "IC0616",
  name: "route-overridden",
  subject: "tenant",
  severity: "warning",
  title: "a router policy or src-ip route overrides a route to another zone",
  requires: [],
  inChange: { excuse: (finding) => (isAwaitingKubeOvn(finding) ? "ignore" : null) },
  *findIn(zone) {
    for (const router of zone.view.nb.Logical_Router) {
      const diversions = findDiversions(zone.view, router, listTransitRoutes(zone.view, router));
      const similar = groupByKeys(diversions, (diversion) => [
        [
          diversion.effect,
          diversion.policy?.action,
          diversion.policy?.priority,
          lacksKubeOvnPolicy(router, diversion),
        ].join(),
      ]);
      for (const [first, ...others] of similar.values())
        if (first !== undefined) yield describeSimilar(zone, router, first, others);
    }
  },
});

const KUBE_OVN_KEY = "kube-ovn";

/** Checks whether a finding ends when kube-ovn adds its allow policy, a few seconds after a route is learned. */
function isAwaitingKubeOvn({ id }: ExcusableFinding): boolean {
  return id.startsWith(`${routeOverridden.code}:${KUBE_OVN_KEY}/`);
}

function describeSimilar(
  zone: LoadedZone,
  router: LogicalRouter,
  first: Diversion,
  others: readonly Diversion[],
): Finding {
  const routes = [first, ...others].flatMap((diversion) => diversion.routes);
  const networks = (list: readonly TransitRoute[]) => list.map(({ prefix }) => formatPrefix(prefix));
  // biome-ignore lint/complexity/useMathMinMax: the operands are strings
  const example = networks(first.routes).reduce((a, b) => (a < b ? a : b));
  const causes = first.policy === null ? ["src-ip route", "src-ip routes"] : ["policy", "policies"];
  const more = [
    formatMore(others.length, causes[0], causes[1]),
    formatMore(new Set(networks(routes)).size - 1, "network", "networks"),
  ].flat();
  const rows = [first.row, ...others.map(({ row }) => row), routerRef(router)];
  const isLost = first.effect === "lost";
  const kind = lacksKubeOvnPolicy(router, first) ? KUBE_OVN_KEY : first.effect;
  return {
    zone: zone.name,
    text:
      `router ${router.name} has a route to ${example} in another zone, but ` +
      `${describeDiversion(first, "that network")}${more.length === 0 ? "" : ` (and ${more.join(", ")})`}`,
    rows,
    key: [kind, rows],
    isShared: true,
    faults: [first, ...others].flatMap(({ row }) => [
      createFaultId("policy-diverts", zone.name, row.uuid),
      createFaultId("no-neighbor", zone.name, row.uuid),
    ]),
    fix: isLost ? suggestExemptions(zone, router, first, routes) : [],
  };
}

function formatMore(count: number, singular = "", plural = ""): string[] {
  return count === 0 ? [] : [formatCountedNoun(count, `more ${singular}`, `more ${plural}`)];
}

function lacksKubeOvnPolicy(router: LogicalRouter, { policy, effect, routes }: Diversion): boolean {
  if (effect !== "lost" || policy === null) return false;
  return isKubeOvnGatewayPolicy(router, policy) && routes.every(({ route }) => isLearnedRoute(route));
}

/** The maximum number of routes in one fix. If more routes are affected, no fix is suggested. */
const MAX_ROUTES_PER_FIX = 20;

/** Highest policy priority, per ovn-nb(5). */
const MAX_POLICY_PRIORITY = 32767;

/**
 * Suggests policies that restore the flow of traffic to the other zones. A new policy takes precedence over
 * all lower-priority policies, so nothing is suggested if a lower-priority policy drops packets.
 */
function suggestExemptions(
  { name: zone, view }: LoadedZone,
  router: LogicalRouter,
  { policy, nexthops }: Diversion,
  routes: readonly TransitRoute[],
): Fix[] {
  const byNetwork = new Map(routes.map((route) => [formatPrefix(route.prefix), route]));
  const priority = Number(policy?.priority ?? 0) + 1;
  const isConflicting = ({ priority: other, verdict }: PolicyRule) =>
    Number(other) <= priority && verdict !== "allow" && (verdict !== "reroute" || Number(other) === priority);
  const policies = listPolicies(view, router);
  // A src-ip route is overridden with a new reroute policy, but any existing policy could take precedence
  // over the new policy.
  const conflicts = policy === null ? policies.length > 0 : policies.some(isConflicting);
  if (nexthops.length === 0 || conflicts) return [];
  if (byNetwork.size > MAX_ROUTES_PER_FIX || priority > MAX_POLICY_PRIORITY) return [];
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return [...byNetwork]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([network, { prefix, route }]) => ({
      ...nbctlFix(zone, [
        nbCommand("lr-policy-add", [
          record,
          String(priority),
          `ip${prefix.family}.dst == ${network}`,
          ...(policy === null ? ["reroute", route.nexthop] : ["allow"]),
        ]),
      ]),
      condition: `this traffic is allowed to bypass ${nexthops.join(", ")}`,
    }));
}
