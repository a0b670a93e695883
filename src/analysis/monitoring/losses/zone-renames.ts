/** Paths are matched by the names of their zones, so the monitor applies a zone's new name to its earlier states. */

import type { PathNetwork, PathSet } from "#analysis/paths/paths";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { EvaluationInput } from "../shards/evaluation-unit.ts";
import { SavedState } from "../shards/saved-state.ts";

/** Maps the earlier name of each renamed zone to its current name. */
export type ZoneRenames = ReadonlyMap<string, string>;

/** A zone's name, and the UUIDs of the rows that a rename keeps. A UUID is undefined if its row was not read. */
export interface ZoneIdentity {
  readonly name: string;
  readonly nbGlobal?: string | undefined;
  readonly registration?: string | undefined;
}

/** Lists the identities of all zones, including the peers. */
export function identifyZones({ zones }: DeploymentState): ZoneIdentity[] {
  const findNbGlobal = (zone: ZoneState) => (isPeer(zone) ? [] : [...zone.rows.nb.table("NB_Global")])[0];
  return Array.from(zones.values(), (zone) => ({
    name: zone.name,
    nbGlobal: findNbGlobal(zone)?._uuid,
    registration: zone.row?._uuid,
  }));
}

/** Finds the zones that have another name now. NB decides, because the name in IC-SB only follows it. */
export function findRenames(earlier: readonly ZoneIdentity[], current: readonly ZoneIdentity[]): ZoneRenames {
  const renames = new Map<string, string>();
  for (const zone of earlier) {
    const [match] = (["nbGlobal", "registration"] as const).flatMap((row) => {
      const hasRow = (other: ZoneIdentity) => zone[row] !== undefined && other[row] === zone[row];
      // Zones whose databases were copied from one file have the same NB_Global UUID.
      const copies = earlier.filter((other) => other !== zone && hasRow(other)).map(({ name }) => name);
      const matches = current.filter((other) => hasRow(other) && !copies.includes(other.name));
      return matches.length === 1 ? matches : matches.filter(({ name }) => name === zone.name);
    });
    if (match === undefined || match.name === zone.name) continue;
    // Taking the name of another zone is a fault. In the middle of a rename, however, the two rows of one zone
    // appear as two zones.
    const isTaken = earlier.some(
      ({ name, nbGlobal, registration }) =>
        name === match.name && ((nbGlobal && zone.nbGlobal) || (registration && zone.registration)),
    );
    if (!isTaken) renames.set(zone.name, match.name);
  }
  return renames;
}

/** Adds to the current identities what only the earlier ones show, because a database cannot be read now. */
export function completeZones(
  earlier: readonly ZoneIdentity[],
  current: readonly ZoneIdentity[],
): ZoneIdentity[] {
  const renames = findRenames(earlier, current);
  const zones = new Map(earlier.map((zone) => [renames.get(zone.name) ?? zone.name, zone]));
  for (const { name, nbGlobal, registration } of current) {
    const known = zones.get(name);
    zones.set(name, {
      name,
      nbGlobal: nbGlobal ?? known?.nbGlobal,
      registration: registration ?? known?.registration,
    });
  }
  return [...zones.values()];
}

/**
 * Returns the selected domains, in which a zone in the middle of a rename has one name. A zone that also appears as a
 * peer has the same traffic, but its paths would not match the earlier ones.
 *
 * @param earlier the zones of a state to which the result of `findRenames` was applied
 */
export function applyPendingRenames(
  earlier: readonly ZoneIdentity[],
  { deployment, unscoped }: EvaluationInput,
): DeploymentState {
  const pending = findPendingRenames(earlier, identifyZones(unscoped));
  return pending.size === 0
    ? deployment
    : new SavedState(deployment, unscoped).renameZones(pending).restore();
}

/** Finds the peers that are a configured zone in the middle of a rename, and maps their names to that zone's. */
function findPendingRenames(earlier: readonly ZoneIdentity[], current: readonly ZoneIdentity[]): ZoneRenames {
  const unregistered = current.filter(({ nbGlobal, registration }) => nbGlobal && !registration);
  return new Map(
    unregistered.flatMap(({ name }) => {
      const row = earlier.find((zone) => zone.name === name)?.registration;
      const peer = current.find(({ nbGlobal, registration }) => row && registration === row && !nbGlobal);
      return peer ? [[peer.name, name] as const] : [];
    }),
  );
}

/** Returns a set of paths with the current names of its zones. */
export function renamePaths<T extends PathSet>(set: T, renames: ZoneRenames): T {
  const rename = (end: PathNetwork) => ({ ...end, zone: renames.get(end.zone) ?? end.zone });
  return { ...set, sources: set.sources.map(rename), destinations: set.destinations.map(rename) };
}
