import type { DeploymentComparison } from "../events/index.ts";
import type {
  RuleChain,
  Topology,
  TopologyChangeKind,
  TopologyPort,
  TransitDatapath,
  TransitRoute,
} from "./model.ts";

/**
 * Merges two topologies and marks the added, changed and removed elements.
 *
 * @param comparison the result of `compareDeployments` for the same two states
 */
export function overlayTopologies(
  before: Topology,
  now: Topology,
  comparison: DeploymentComparison,
): Topology {
  const shift = now.ruleChains.length;
  return {
    ...now,
    zones: mergeElements(before.zones, now.zones, ({ name }) => name, zoneSignature),
    transits: mergeTransits(before.transits, now.transits),
    routes: mergeElements(
      before.routes.map((route) => shiftRuleChainIndexes(route, shift)),
      now.routes,
      ({ zone, router, transitSwitch, prefix, origin, port }) =>
        JSON.stringify([zone, router, transitSwitch, prefix, origin, port]),
      routeSignature,
    ),
    ruleChains: [...now.ruleChains, ...before.ruleChains] satisfies RuleChain[],
    changes: { since: before.timestamp, ...comparison },
  };
}

interface HasChange {
  readonly change?: TopologyChangeKind;
}

/** Returns the current elements, followed by the removed elements. */
function mergeElements<T extends HasChange>(
  before: readonly T[],
  now: readonly T[],
  keyOf: (element: T) => string,
  getSignature: (element: T) => unknown,
): T[] {
  const old = new Map(before.map((element) => [keyOf(element), element]));
  const current = now.map((element): T => {
    const key = keyOf(element);
    const former = old.get(key);
    old.delete(key);
    if (former === undefined) return { ...element, change: "added" };
    const isSame = JSON.stringify(getSignature(former)) === JSON.stringify(getSignature(element));
    return isSame ? element : { ...element, change: "changed" };
  });
  // Clear the problem list of each removed element, because the problem indexes are valid only in the earlier
  // topology.
  return [...current, ...[...old.values()].map((element): T => markRemoved(element))];
}

function markRemoved<T extends HasChange>(element: T): T {
  const without = "problems" in element ? { ...element, problems: [] } : element;
  return { ...without, change: "removed" };
}

function mergeTransits(
  before: readonly TransitDatapath[],
  now: readonly TransitDatapath[],
): TransitDatapath[] {
  const keyOf = ({ kind, name }: TransitDatapath) => `${kind} ${name}`;
  const old = new Map(before.map((transit) => [keyOf(transit), transit]));
  return mergeElements(before, now, keyOf, ({ key }) => key).map((transit) => {
    const { ports } = old.get(keyOf(transit)) ?? { ports: [] };
    const current = transit.change === "removed" ? [] : transit.ports;
    return { ...transit, ports: mergeElements(ports, current, ({ name }) => name, portSignature) };
  });
}

const zoneSignature = ({ gateways }: Topology["zones"][number]) =>
  gateways.map(({ name, hostname, tunnels }) => [name, hostname, tunnels]);
const portSignature = ({ zone, router, addresses, gateway }: TopologyPort) => [
  zone,
  router,
  addresses,
  gateway,
];
const routeSignature = ({ state, outcomes }: TransitRoute) => [
  state,
  outcomes.map((outcome) => [outcome.state, outcome.ports]),
];

/**
 * Adjusts a route's indexes into `Topology.ruleChains`. The route comes from the earlier topology. In the
 * merged topology, the earlier rule chains come after the current rule chains, so their indexes change.
 */
function shiftRuleChainIndexes(route: TransitRoute, shift: number): TransitRoute {
  return {
    ...route,
    ruleChain: route.ruleChain === null ? null : route.ruleChain + shift,
    outcomes: route.outcomes.map((outcome) => ({ ...outcome, ruleChain: outcome.ruleChain + shift })),
  };
}
