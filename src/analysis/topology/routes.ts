/** Builds the topology's routes, including the ports that advertise and learn each route. */

import { joinKey } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import { ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import { findRouteTenant, findTransitTenants } from "#deployment/domains/tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import type { LearnResult, RuleResult } from "../explain/index.ts";
import {
  findNextFailedRule,
  getRouteState,
  listFailedRules,
  listRoutePropagations,
} from "../explain/index.ts";
import type { LearnOutcome, RuleChain, TopologyPort, TransitDatapath, TransitRoute } from "./model.ts";
import { getRouterReference } from "./model.ts";

export interface TopologyRoutes {
  readonly routes: readonly TransitRoute[];
  readonly ruleChains: readonly RuleChain[];
}

/** @param isShown selects the ports that advertise or learn; the port is null for a router without one */
export function buildTransitRoutes(
  deployment: DeploymentState,
  transits: readonly TransitDatapath[],
  isShown: (transitSwitch: string, port: string | null) => boolean,
): TopologyRoutes {
  const ruleChains = new RuleChainTable();
  const ports = new PortFinder(transits);
  const selection = getTenantSelection(deployment);
  const routes = withMemoization(deployment, () => {
    const found: TransitRoute[] = [];
    for (const { advertisement, transitSwitch, route, learnResults } of listRoutePropagations(deployment)) {
      const { prefix, origin, zone, router, checks, isAggregate, suppressedBy } = advertisement;
      const { source } = advertisement;
      const routerId = source.table === "Logical_Router" ? source.uuid : ROUTE_ROUTER_KEY.get(route);
      const port =
        (route && findAdvertisingPort(deployment.ic, route)?.logical_port) ??
        ports.findRouterPort(transitSwitch, zone, router) ??
        (routerId === undefined ? null : ports.findRouterPort(transitSwitch, zone, routerId));
      const share =
        findTransitTenants(deployment, transitSwitch)?.ports.get(port ?? "") ??
        (route && findRouteTenant(deployment, route));
      if (!isShown(transitSwitch, port) || (share && selection?.excludesTenant(share))) continue;
      found.push({
        prefix,
        origin,
        zone,
        router: router ?? ROUTE_ROUTER_KEY.get(route) ?? null,
        transitSwitch,
        port,
        ...(share && { tenant: share.tenantName }),
        state: getRouteState(advertisement),
        ...(isAggregate === undefined ? {} : { isAggregate }),
        ...(suppressedBy === undefined ? {} : { suppressedBy }),
        ruleChain: deployment.loadedZones.has(zone) ? ruleChains.intern(checks) : null,
        outcomes: groupLearnOutcomes(learnResults, ruleChains, (learnResult) => {
          const learner = ports.findLearningPort(transitSwitch, learnResult);
          return learner !== undefined && isShown(transitSwitch, learner) ? learner : undefined;
        }),
      });
    }
    return found;
  });
  return { routes, ruleChains: ruleChains.all };
}

/** Groups the ports that have the same state and rule chain. */
function groupLearnOutcomes(
  learnResults: readonly LearnResult[],
  ruleChains: RuleChainTable,
  portOf: (learnResult: LearnResult) => string | undefined,
): LearnOutcome[] {
  const outcomes = new Map<string, LearnOutcome & { readonly ports: string[] }>();
  for (const learnResult of learnResults) {
    const port = portOf(learnResult);
    if (port === undefined) continue;
    const state = getRouteState(learnResult);
    const ruleChain = ruleChains.intern(learnResult.checks);
    const key = `${state} ${ruleChain}`;
    getOrCreate(outcomes, key, () => ({ state, ruleChain, ports: [] })).ports.push(port);
  }
  return [...outcomes.values()];
}

/** Deduplicated rule chains, referenced by index. */
class RuleChainTable {
  readonly all: RuleChain[] = [];
  readonly #indexes = new Map<string, number>();

  intern(checks: readonly RuleResult[]): number {
    return getOrCreate(this.#indexes, JSON.stringify(checks), () => {
      const [first] = listFailedRules(checks);
      const next = first === undefined ? undefined : findNextFailedRule(checks, first)?.rule;
      this.all.push({ checks, ...(next === undefined ? {} : { next }) });
      return this.all.length - 1;
    });
  }
}

/** Finds transit switch ports by router or router port. */
class PortFinder {
  readonly #byRouter = new Map<string, string>();
  readonly #byRouterPort = new Map<string, string>();

  constructor(transits: readonly TransitDatapath[]) {
    for (const { kind, name, ports } of transits)
      if (kind === "switch") for (const port of ports) this.#add(name, port);
  }

  #add(transitSwitch: string, port: TopologyPort): void {
    const { name, zone, routerPort } = port;
    const ofRouter = joinKey(transitSwitch, zone, getRouterReference(port) ?? "");
    if (!this.#byRouter.has(ofRouter)) this.#byRouter.set(ofRouter, name);
    this.#byRouterPort.set(joinKey(transitSwitch, zone, routerPort ?? ""), name);
  }

  /**
   * Finds any port of a router, for a route that is not advertised or whose next hop belongs to no port.
   *
   * @param router a result of `getRouterReference`
   */
  findRouterPort(transitSwitch: string, zone: string, router: string | null): string | null {
    return this.#byRouter.get(joinKey(transitSwitch, zone, router ?? "")) ?? null;
  }

  findLearningPort(transitSwitch: string, { zone, port }: LearnResult): string | undefined {
    return this.#byRouterPort.get(joinKey(transitSwitch, zone, port ?? ""));
  }
}
