/** Finds the pairs of routers that reach each other before or after a change. */

import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { PathRouter } from "./end-groups.ts";
import type { PathCrossing } from "./paths.ts";
import type { ProbedPair } from "./probed-paths.ts";

export interface RouterPair {
  readonly routers: readonly [PathRouter, PathRouter];
  /** `connected` if any traffic worked before the change, or else `broken` if a fault stopped any. */
  readonly before: "connected" | "broken" | "separate";
  /** The crossings of the traffic that works after the change. */
  readonly crossings: readonly PathCrossing[];
}

/** Lists the pairs between which any traffic works in the second of two states, in either direction. */
export function listConnectedRouters(probed: readonly ProbedPair[]): RouterPair[] {
  const routed = probed.flatMap(({ from, to, paths }) => {
    const [a, b] = [from, to].sort((x, y) => compareNatural(x.zone, y.zone)).map(({ router }) => router);
    return a && b ? { routers: [a, b] as const, paths } : [];
  });
  const byPair = groupByKeys(routed, ({ routers: [a, b] }) => [joinKey(a.zone, a.uuid, b.zone, b.uuid)]);
  return [...byPair.values()].flatMap((own): RouterPair[] => {
    const listResults = (state: number) =>
      own.flatMap(({ paths }) => paths).flatMap(({ results }) => results[state] ?? []);
    const [old, working] = [listResults(0), listResults(1).filter(({ works }) => works)];
    if (own[0] === undefined || working.length === 0) return [];
    const hadFault = old.some(({ causes }) => causes.some(({ verdict }) => verdict === "broken"));
    const before = old.some(({ works }) => works) ? "connected" : hadFault ? "broken" : "separate";
    const crossings = working.flatMap((result) => [...result.crossings.values()]);
    return [{ routers: own[0].routers, before, crossings }];
  });
}
