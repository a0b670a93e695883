import { defineCheck } from "#analysis/doctor/model/check";
import { changeNexthopFix, showRowFix } from "#analysis/fixes/fixes";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import type { PathGroup } from "#analysis/paths/paths";
import { isBroken } from "#analysis/paths/paths";
import { listTracedPaths } from "#analysis/reachability/index";
import { listPolicies, resolveRerouteNexthops } from "#analysis/routing/router-decision";
import { omitRouteCopies } from "#analysis/routing/row-copies";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  findTransitSwitchOfPort,
  groupByKeys,
  joinKey,
  listOwnStaticRoutes,
  memoizeByIdentity,
  staticRouteRef,
} from "#core/model/index";
import { findOutputPort } from "#core/model/routing/next-hops";
import { matchesSource } from "#core/model/tables/enumerations";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, parseNetwork, parseNexthop, prefixContains, prefixesOverlap } from "#core/net/prefix";
import { listUnsupportedSettings } from "#core/schema/forwarding-settings";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { findPolicyDestination } from "#deployment/domains/peer-networks";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { mayBePeerAddress, resolveNeighbor } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** One next hop of a static route or a reroute policy. */
interface ForwardingRule {
  readonly row: RowRef;
  readonly port: LogicalRouterPort | null | undefined;
  readonly nexthop: string;
  /** undefined for a policy that matches more than a destination. */
  readonly prefix: string | undefined;
  /** The ends of paths that `prefix` selects. */
  readonly side: "sources" | "destinations";
}

/** Checks manually configured routes and policies, and reports one finding per next hop. */
export const nexthopUnreachable = defineCheck({
  code: "IC0620",
  leadsTo: "IC0610",
  name: "nexthop-unreachable",
  subject: "interconnection",
  severity: "error",
  title: "the next hop of a static route or a policy does not exist on the transit switch",
  inChange: {
    needsPaths: true,
    // A write command only warns about a missing next hop that breaks no path. Otherwise, neither of two zones
    // with static routes to each other could attach first.
    excuse: ({ paths }) => (paths === undefined ? "warn" : null),
    find: findLostNexthops,
  },
  *findIn({ name: zone, view }, _planned, deployment) {
    for (const router of view.nb.Logical_Router) {
      const missing = listForwardingRules(view, router).flatMap((rule) => {
        const found = findSwitchMissingNexthop(deployment, view, rule.port, rule.nexthop);
        return found === null ? [] : { ...rule, ...found };
      });
      const lost = groupByKeys(missing, ({ nexthop, transitSwitch }) => [`${nexthop} on ${transitSwitch}`]);
      for (const [where, rules] of lost) {
        const [first, ...others] = rules;
        if (first === undefined) continue;
        const traffic = first.prefix ?? `the traffic of policy ${first.row.name}`;
        const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more network")})`;
        const rows = rules.map(({ row }) => row);
        const mayLose = !rules.every((rule) => allPathsWork(deployment, zone, router, rule));
        const doubt = first.isCertain ? "" : ", unless it is a NAT address or a VIP of a peer";
        yield {
          zone,
          severity: mayLose && first.isCertain ? "error" : "warning",
          ...(mayLose && { degrades: "failure-foreseeable" }),
          text: `router ${router.name} routes ${traffic}${more} via ${where}, but no port on the switch has that address${doubt}`,
          rows,
          key: [rows, `via=${first.nexthop}`],
          faults: rows.map(({ uuid }) => createFaultId("no-neighbor", zone, uuid)),
          fix: rows.map((row) =>
            row.table === "Logical_Router_Policy" ? showRowFix(zone, row) : changeNexthopFix(zone, row.uuid),
          ),
        };
      }
    }
  },
});

/** Finds the static routes and policies that remain after a change, but lose a next hop that they had. */
function* findLostNexthops({ after, forwarding, diff }: SimulatedChange): Generator<ChangeFinding> {
  const effective = new Set([...forwarding.values()].map(({ uuid }) => uuid));
  const lost = [...diff.removed.values()].flatMap((entry) => {
    const { kind, zone, name, uuid = "" } = entry;
    if (kind !== "policy" && (kind !== "static-route" || effective.has(uuid))) return [];
    const table = kind === "policy" ? "Logical_Router_Policy" : "Logical_Router_Static_Route";
    const remains = after.loadedZones.get(zone)?.view.nb[table].get(uuid) !== undefined;
    return remains ? { ...entry, row: { database: "nb", table, uuid, name } as const } : [];
  });
  const getKey = ({ zone, router, transitSwitch, kind, nexthopPort }: ForwardingEntry) =>
    [zone, router, transitSwitch, nexthopPort, kind].join("/");
  for (const rules of groupByKeys(lost, (entry) => [getKey(entry)]).values()) {
    if (rules[0] === undefined) continue;
    const { kind, zone, router, name, transitSwitch } = rules[0];
    const [singular, plural] = kind === "policy" ? ["policy", "policies"] : ["static route", "static routes"];
    const count = `${formatCountedNoun(rules.length, singular, plural)} (${name}${rules.length > 1 ? ", ..." : ""})`;
    yield {
      zone,
      severity: "error",
      text: `router ${router} has ${count} whose next hop on ${transitSwitch} would become unreachable`,
      rows: rules.map(({ row }) => row),
      hints: [`delete or change the ${plural} first`],
    };
  }
}

function listForwardingRules(view: ZoneView, router: LogicalRouter): ForwardingRule[] {
  const routes = omitRouteCopies(listOwnStaticRoutes(view, router)).map(
    (route): ForwardingRule => ({
      row: staticRouteRef(route),
      port: findOutputPort(view, router, route),
      nexthop: route.nexthop,
      prefix: route.ip_prefix,
      side: matchesSource(route.policy) ? "sources" : "destinations",
    }),
  );
  // BFD can keep a policy from using its next hop on the transit switch.
  const policies = listPolicies(view, router)
    .filter(
      (policy) =>
        policy.verdict === "reroute" && listUnsupportedSettings(policy.row.table, policy).length === 0,
    )
    .flatMap((policy) =>
      resolveRerouteNexthops(view, router, policy).map(
        ({ port, nexthop }): ForwardingRule => ({
          row: policy.row,
          port,
          nexthop: formatAddress(nexthop),
          prefix: findPolicyDestination(policy),
          side: "destinations",
        }),
      ),
    );
  return [...routes, ...policies];
}

/**
 * Checks whether all paths of a rule's prefix are known to work. A missing next hop can also remove paths from the
 * analysis, because the networks of a peer that advertises nothing are known only from the routes to its port.
 */
function allPathsWork(
  deployment: DeploymentState,
  zone: string,
  router: LogicalRouter,
  { prefix: text, side }: ForwardingRule,
): boolean {
  const domain = findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid });
  if (domain === null) return false;
  const byRouter = groupPathsBySource(deployment);
  // A router without networks of its own forwards the traffic of the zone's other routers.
  const outgoing =
    byRouter.get(joinKey(zone, router.name)) ??
    domain.routers.flatMap(
      (router) => (router.zone === zone && byRouter.get(joinKey(zone, router.name ?? ""))) || [],
    );
  const prefix = text === undefined ? null : parseNetwork(text);
  const hasEnd = (group: PathGroup, matches: (network: Prefix, prefix: Prefix) => boolean) =>
    group[side].some((end) => {
      const network = parseNetwork(end.prefix);
      return prefix !== null && network !== null && matches(network, prefix);
    });
  const paths = outgoing.filter(
    (group) => group.verdict !== "not-connected" && (prefix === null || hasEnd(group, prefixesOverlap)),
  );
  // A rule that affects no path is harmless only if the router has other paths. If it has none, the router
  // that had the next hop has probably been detached. A broken path counts too, because it shows that the
  // other router is still there.
  const isConnected = (group: PathGroup) => isWorking(group) || isBroken(group.verdict);
  if (paths.length === 0) return domain.unreadZones.length === 0 && outgoing.some(isConnected);
  if (!paths.every(isWorking)) return false;
  // Part of the prefix can be in a zone that was not read, unless a known network covers all of it.
  if (side === "destinations" && paths.some((group) => hasEnd(group, prefixContains))) return true;
  const reached = new Set(outgoing.filter(isWorking).map(({ destinations }) => destinations[0]?.zone));
  return domain.unreadZones.every((unread) => reached.has(unread));
}

function isWorking({ verdict }: PathGroup): boolean {
  return verdict === "reachable" || verdict === "peer";
}

/** Groups the paths by the zone and router at which they start. */
const groupPathsBySource = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys(listTracedPaths(deployment), ({ sources: [first] }) =>
    first?.router ? [joinKey(first.zone, first.router)] : [],
  ),
);

/**
 * Returns the name of the transit switch behind an output port if no port on that switch has the next hop. Otherwise
 * returns null. The result is not certain if a peer can have the address.
 */
function findSwitchMissingNexthop(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalRouterPort | null | undefined,
  nexthop: string,
): { readonly transitSwitch: string; readonly isCertain: boolean } | null {
  const address = parseNexthop(nexthop);
  if (!port || address === null) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    if (resolveNeighbor(deployment, view, ls, address, port).state !== "absent") return null;
    return { transitSwitch, isCertain: !mayBePeerAddress(deployment, view, ls, address) };
  }
  return null;
}
