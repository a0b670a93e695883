/** The states of the links in a diagram. */

import type { TopologySource } from "#analysis/topology/model";
import { isPortBound } from "#analysis/topology/port-gateways";
import { getShownVerdict } from "./paths.ts";
import type { AttachedPort, TopologyIndex } from "./topology-index.ts";
import { isSameRouter } from "./topology-index.ts";

/**
 * The states of a link between a router and a transit switch. `unbound` means that the port has no gateway.
 * `reachable`, `broken`, `blocked` and `unknown` show the verdicts of the paths to the selected network.
 */
export const LINK_STATES = ["default", "unbound", "reachable", "broken", "blocked", "unknown"] as const;

export interface LinkStatus {
  readonly state: (typeof LINK_STATES)[number];
  /**
   * Whether working traffic passes this link toward the router. Similarly, `toTransit` indicates traffic toward
   * the transit switch.
   */
  readonly toRouter: boolean;
  readonly toTransit: boolean;
}

/** Creates a function that returns the status of a link for the paths from the given sources. */
export function createLinkStatusLookup(
  index: TopologyIndex,
  sources: readonly TopologySource[],
): (attached: AttachedPort) => LinkStatus {
  const sending = new Set(sources.flatMap(({ sendingPorts }) => sendingPorts));
  const receiving = new Set(sources.flatMap(({ receivingPorts }) => receivingPorts));
  const hasBrokenPath = sources.some(({ verdict }) => verdict === "broken");
  const getIdleState = ({ port }: AttachedPort): LinkStatus["state"] => {
    if (!isPortBound(port)) return "unbound";
    const own = sources.filter((source) => isSameRouter(source, port));
    const verdicts = new Set(own.map(getShownVerdict));
    // The fault of a broken path can be at the destination's port, at which no path starts.
    const isAtFault = hasBrokenPath && index.getFindings(port).some(({ paths }) => paths !== undefined);
    if (isAtFault || verdicts.has("broken") || verdicts.has("partly-broken")) return "broken";
    if (verdicts.has("unknown") || index.zones.get(port.zone)?.loaded !== true) return "unknown";
    const isOpen = [...verdicts].some((verdict) => verdict !== "blocked" && verdict !== "not-connected");
    return verdicts.size === 0 || isOpen ? "default" : "blocked";
  };
  return (attached) => {
    const [toRouter, toTransit] = [receiving.has(attached.port.name), sending.has(attached.port.name)];
    return { state: toRouter || toTransit ? "reachable" : getIdleState(attached), toRouter, toTransit };
  };
}
