/** Routes on transit switches, with the ports that they come and go by. */

import type { LearnResult, RuleResult } from "../explain/index.ts";
import {
  findNextFailedRule,
  getRouteState,
  listFailedRules,
  listRoutePropagations,
  withMemoization,
} from "../explain/index.ts";
import { addressKey, joinKey } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { LearnOutcome, RuleChain, TopologyPort, TransitDatapath, TransitRoute } from "./model.ts";

export interface TopologyRoutes {
  readonly routes: readonly TransitRoute[];
  readonly ladders: readonly RuleChain[];
}

export function buildTransitRoutes(fleet: FleetState, transits: readonly TransitDatapath[]): TopologyRoutes {
  const ladders = new RuleChainTable();
  const ports = new PortFinder(transits);
  const routes = withMemoization(fleet, () => {
    const found: TransitRoute[] = [];
    for (const { advertisement, transitSwitch, route, learnResults: arrivals } of listRoutePropagations(
      fleet,
    )) {
      const { prefix, origin, zone, router, ladder } = advertisement;
      found.push({
        prefix,
        origin,
        zone,
        router: router ?? route?.external_ids.get("lr-id") ?? null,
        transitSwitch,
        port: ports.findNexthopPort(transitSwitch, zone, router, route?.nexthop),
        state: getRouteState(advertisement),
        ladder: fleet.zones.get(zone)?.view == null ? null : ladders.intern(ladder),
        outcomes: groupLearnOutcomes(arrivals, ladders, (learnResult) =>
          ports.findLearningPort(transitSwitch, learnResult),
        ),
      });
    }
    return found;
  });
  return { routes, ladders: ladders.all };
}

/** What can be said of several routers is said once. */
function groupLearnOutcomes(
  arrivals: readonly LearnResult[],
  ladders: RuleChainTable,
  portOf: (learnResult: LearnResult) => string | undefined,
): LearnOutcome[] {
  const outcomes = new Map<string, LearnOutcome & { readonly ports: string[] }>();
  for (const learnResult of arrivals) {
    const port = portOf(learnResult);
    if (port === undefined) continue;
    const [state, ladder] = [getRouteState(learnResult), ladders.intern(learnResult.ladder)];
    const key = `${state} ${ladder}`;
    const known = outcomes.get(key);
    if (known === undefined) outcomes.set(key, { state, ladder, ports: [port] });
    else known.ports.push(port);
  }
  return [...outcomes.values()];
}

/** Ladders, each once. */
class RuleChainTable {
  readonly all: RuleChain[] = [];
  readonly #indexes = new Map<string, number>();

  intern(rungs: readonly RuleResult[]): number {
    const key = JSON.stringify(rungs);
    const known = this.#indexes.get(key);
    if (known !== undefined) return known;
    const index = this.all.length;
    const [first] = listFailedRules(rungs);
    const next = first === undefined ? undefined : findNextFailedRule(rungs, first)?.rule;
    this.all.push({ rungs, ...(next === undefined ? {} : { next }) });
    this.#indexes.set(key, index);
    return index;
  }
}

/** Finds ports by what routes know of them. */
class PortFinder {
  readonly #byAddress = new Map<string, string>();
  readonly #byRouter = new Map<string, string>();
  readonly #byRouterPort = new Map<string, string>();

  constructor(transits: readonly TransitDatapath[]) {
    for (const { kind, name, ports } of transits)
      if (kind === "switch") for (const port of ports) this.#add(name, port);
  }

  #add(transitSwitch: string, { name, zone, router, routerPort, addresses }: TopologyPort): void {
    for (const address of addresses) {
      const [host = ""] = address.split("/");
      this.#byAddress.set(joinKey(transitSwitch, addressKey(host)), name);
    }
    const ofRouter = joinKey(transitSwitch, zone, router ?? "");
    if (!this.#byRouter.has(ofRouter)) this.#byRouter.set(ofRouter, name);
    this.#byRouterPort.set(joinKey(transitSwitch, zone, routerPort ?? ""), name);
  }

  /** The port that has the nexthop, or else any of the router's. */
  findNexthopPort(
    transitSwitch: string,
    zone: string,
    router: string | null,
    nexthop: string | undefined,
  ): string | null {
    const byAddress = this.#byAddress.get(joinKey(transitSwitch, addressKey(nexthop ?? "")));
    return byAddress ?? this.#byRouter.get(joinKey(transitSwitch, zone, router ?? "")) ?? null;
  }

  findLearningPort(transitSwitch: string, { zone, port }: LearnResult): string | undefined {
    return this.#byRouterPort.get(joinKey(transitSwitch, zone, port ?? ""));
  }
}
