/** Paths that are known to have worked, without the rows with which they worked. */

import type { ChangedRow } from "#analysis/doctor/baseline/changed-rows";
import type { LossGrade } from "#analysis/paths/paths";
import type { ListedPaths } from "#analysis/reachability/index";
import type { ZoneIdentity, ZoneRenames } from "./zone-renames.ts";
import { findRenames, renamePaths } from "./zone-renames.ts";

/** A cause of a loss, by the result of `getCauseKey`. The changed row keeps the identity of its finding. */
export interface RecordedCause {
  readonly key: string;
  readonly changed?: Pick<ChangedRow, "zone" | "key" | "text" | "row"> | undefined;
}

/** An entry of a `PathList`. */
export interface RecordedPaths extends ListedPaths {
  readonly lost?: { readonly grade: LossGrade; readonly causes: readonly RecordedCause[] } | undefined;
}

/** Paths, and the identities by which their zones are found after a rename. */
export interface PathList {
  readonly zones: readonly ZoneIdentity[];
  readonly paths: readonly RecordedPaths[];
}

/** Gives the zones of a list their current names, and returns the names that have changed. */
export function renameList(list: PathList, current: readonly ZoneIdentity[]): [PathList, ZoneRenames] {
  const renames = findRenames(list.zones, current);
  if (renames.size === 0) return [list, renames];
  const zones = list.zones.map((zone) => ({ ...zone, name: renames.get(zone.name) ?? zone.name }));
  return [{ zones, paths: list.paths.map((paths) => renamePaths(paths, renames)) }, renames];
}
