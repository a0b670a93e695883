/** Matches sets of paths whose networks are grouped differently. */

import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { PathNetwork, PathSet } from "./paths.ts";
import { countPaths, getNetworkKey } from "./paths.ts";

/** A part of a divided set, and the indexed set that contains it, if there is one. */
export interface MatchedPaths<T> extends PathSet {
  readonly match: T | undefined;
}

/** An index of sets of paths. */
export class PathDivider<T extends PathSet> {
  readonly #index = new Map<string, T[]>();

  constructor(sets: readonly T[]) {
    for (const set of sets) this.add(set);
  }

  add(set: T): void {
    for (const key of listOwnerPairs(set)) getOrCreate(this.#index, key, () => []).push(set);
  }

  /** Returns an index of the converted sets. */
  map(convert: (set: T) => T): PathDivider<T> {
    return new PathDivider([...new Set([...this.#index.values()].flat())].map(convert));
  }

  /** Returns the paths of a set that no indexed set contains. */
  subtract(set: PathSet): PathSet[] {
    return this.divide(set).filter(({ match }) => match === undefined);
  }

  /** Divides a set into its intersections with the indexed sets, and the paths that none of them contains. */
  divide(set: PathSet): MatchedPaths<T>[] {
    const matched: MatchedPaths<T>[] = [];
    let rest = [{ sources: set.sources, destinations: set.destinations }];
    for (const match of new Set(listOwnerPairs(set).flatMap((key) => this.#index.get(key) ?? [])))
      rest = rest.flatMap((part) => {
        const [sources, otherSources] = partition(part.sources, match.sources);
        if (sources.length === 0) return part;
        const [destinations, otherDestinations] = partition(part.destinations, match.destinations);
        if (destinations.length === 0) return part;
        matched.push({ sources, destinations, match });
        return [
          { sources, destinations: otherDestinations },
          { sources: otherSources, destinations: part.destinations },
        ].filter((part) => countPaths(part) > 0);
      });
    return [...matched, ...rest.map((part) => ({ ...part, match: undefined }))];
  }
}

function getOwnerKey({ zone, router, switch: name }: PathNetwork): string {
  return joinKey(zone, router ?? "", name ?? "");
}

function listOwnerPairs({ sources, destinations }: PathSet): string[] {
  const from = sources.slice(0, 1).map(getOwnerKey).join();
  return Array.from(new Set(destinations.map(getOwnerKey)), (to) => joinKey(from, to));
}

/** Returns the networks that are among `others`, and those that are not. */
function partition(networks: readonly PathNetwork[], others: readonly PathNetwork[]) {
  const keys = new Set(others.map(getNetworkKey));
  const parts = groupByKeys(networks, (network) => [keys.has(getNetworkKey(network))]);
  return [parts.get(true) ?? [], parts.get(false) ?? []] as const;
}
