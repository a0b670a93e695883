/** Finds the pairs of routers between which requests pass after a change, and what stopped them before. */

import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { listAttachedRouters } from "#deployment/domains/local-parts";
import type { PathNetwork } from "../paths/paths.ts";
import { lookupCoveringRoutes } from "../routing/route-lookup.ts";
import { explainMissingRoute } from "../trace/index.ts";
import type { EndGroup, PathRouter } from "./ends/end-groups.ts";
import type { LocatedNetwork } from "./ends/networks.ts";
import { hasRouteFault } from "./probes/causes.ts";
import { findNetworkFilter } from "./probes/filtered-paths.ts";
import type { ProbedPair } from "./probes/pair-results.ts";
import type { ProbeResult } from "./probes/probes.ts";
import type { Probe } from "./probes/traffic-classes.ts";

/** The requests from one router to another that are routed after a change. They need no reply. */
export interface RouterPair {
  readonly from: PathRouter;
  readonly to: PathRouter;
  /** The networks of both routers. */
  readonly networks: readonly PathNetwork[];
  /** False if a fault drops the requests, or may drop them. Its repair would deliver them. */
  readonly isDelivered: boolean;
  /** Whether any request was delivered before the change. */
  readonly wasDelivered: boolean;
  /** Returns the reason why no request was delivered before. It explains routes, and is therefore evaluated on demand. */
  readonly findBarrier: () => "fault" | "filter" | "other";
}

/** A class of requests, with its result before and after the change. */
interface ComparedRequests {
  readonly old: ProbeResult | null | undefined;
  readonly now: ProbeResult | null | undefined;
  readonly probes: readonly Probe[];
}

/** Lists the pairs whose requests are routed in the second of two states. Each direction is a pair of its own. */
export function listRoutedPairs(probed: readonly ProbedPair[]): RouterPair[] {
  const listKeys = ({ router: a }: EndGroup, { router: b }: EndGroup) =>
    a && b ? [joinKey(a.zone, a.uuid, b.zone, b.uuid)] : [];
  const byPair = groupByKeys(probed, ({ from, to }) => listKeys(from, to));
  // Stopped requests matter only if other requests between the same routers were traced.
  for (const pair of probed)
    for (const to of pair.otherDestinations ?? [])
      for (const key of listKeys(pair.from, to)) byPair.get(key)?.push({ ...pair, to });
  return [...byPair.values()].flatMap((own): RouterPair[] => {
    const from = own[0]?.from.router;
    const to = own[0]?.to.router;
    // The filters of a peer are not visible. Only a reply shows that the configured zones expect its requests.
    const startsAtPeer = own.some((pair) => pair.from.states.some((state) => state?.peer));
    const getDelivery = (result: ComparedRequests["now"]) =>
      startsAtPeer && !result?.works ? undefined : result?.delivery;
    const isDelivered = (result: ComparedRequests["now"]) => getDelivery(result) === "delivered";
    const isRouted = (result: ComparedRequests["now"]) =>
      isDelivered(result) || getDelivery(result) === "obstructed";
    const all = own
      .flatMap(({ classes }) => classes)
      .map(({ result: [old, now], probes }) => ({ old, now, probes }));
    const routed = all.filter(({ now }) => isRouted(now));
    if (!from || !to || routed.length === 0) return [];
    const hadFault = ({ old, probes }: ComparedRequests) =>
      // A change that repairs a fault can also remove a filter that the fault has hidden.
      (old?.delivery === "interrupted" &&
        probes.some((probe) => !isFiltered(probe, 0) || isFiltered(probe, 1))) ||
      isRouted(old) ||
      (startsAtPeer && old?.causes.some(({ verdict }) => verdict === "broken")) ||
      probes.some(usesRepairedRoute);
    return [
      {
        from,
        to,
        get networks() {
          return own.flatMap((pair) => [...pair.from.networks, ...pair.to.networks]);
        },
        isDelivered: routed.some(({ now }) => isDelivered(now)),
        wasDelivered: all.some(({ old }) => isDelivered(old)),
        findBarrier: () => {
          if (routed.some(hadFault)) return "fault";
          return all.some(wasFiltered) ? "filter" : "other";
        },
      },
    ];
  });
}

/**
 * Checks whether a route filter stopped the requests in the earlier state. A trace does not name the filter
 * if a default route takes the request to an uplink, so the routes are explained too.
 */
function wasFiltered({ old, probes }: ComparedRequests): boolean {
  if (old?.causes.some(({ verdict, cause }) => verdict === "blocked" && cause === "no-route")) return true;
  return probes.some((probe) => isFiltered(probe, 0));
}

/** Checks whether a filter rejects the route to the destination in one of the states. */
function isFiltered({ from, to }: Probe, state: number): boolean {
  const target = to.states[state];
  if (target === undefined) return false;
  return listLearners(from.states[state]).some(
    ({ zone, router }) => findNetworkFilter(zone, router.name, target) !== null,
  );
}

/** Checks whether a request follows a less specific route, such as a hub's default route, that a fault had withdrawn. */
function usesRepairedRoute({ from, to }: Probe): boolean {
  const before = from.states[0]?.domain.deployment;
  const target = to.states[1];
  if (before === undefined || target === undefined) return false;
  return listLearners(from.states[1]).some(({ zone, view, router }) => {
    const route = lookupCoveringRoutes(view, router, target.prefix, "")[0]?.route;
    if (route?.kind !== "learned" || route.network === target.key) return false;
    const { prefix, paths } = explainMissingRoute(before, zone, router.name, route.network);
    return prefix === route.network && hasRouteFault(paths);
  });
}

function listLearners(network: LocatedNetwork | undefined) {
  if (!network?.owner) return [];
  const { domain, zone, owner } = network;
  return listAttachedRouters(domain.deployment, { kind: "router", zone, uuid: owner.router._uuid });
}
