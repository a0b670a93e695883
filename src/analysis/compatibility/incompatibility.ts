import type { DatabaseName } from "#core/model/index";
import type { RowDescription } from "#core/sync/plan/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import type { ReleaseMix, ZoneRelease } from "./release-mix.ts";

/** A conflict between the release of a zone and another zone, a schema or a feature that is in use. */
export interface ReleaseConflict {
  /**
   * - `confirmed`: rows show that traffic or changes are lost.
   * - `expected`: the inferred releases lose traffic or changes, but no row shows that.
   * - `possible`: the loss depends on a release that is unknown, or on a later upgrade.
   * - `none`: a feature is limited, and traffic is not affected.
   */
  readonly harm: "confirmed" | "expected" | "possible" | "none";
  /** The two sides of the conflict, and its effect. */
  readonly text: string;
  /** The fix in words. */
  readonly hint: string;
  /** The commands of the fix, if it has any. */
  readonly fix?: readonly Fix[];
  /** The keys of the things that need the incompatible feature. A change that adds a key makes the conflict worse. */
  readonly uses?: readonly string[];
}

/** A conflict, with its zone and the name of its entry in the compatibility table. */
export interface Incompatibility extends Required<ReleaseConflict> {
  readonly name: string;
  readonly zone: string;
}

/** The rows and the releases for which the compatibility table is evaluated. */
export interface CompatibilityContext {
  readonly deployment: DeploymentState;
  readonly mix: ReleaseMix;
  /** Lists the rows that a zone's controller has yet to write to a database. Default: none. */
  readonly listWrites?: (
    zone: ZoneState,
    database: DatabaseName,
  ) => readonly Omit<RowDescription, "database">[];
}

/** An entry of the compatibility table. It returns the conflict of one zone, or null if the zone has none. */
export type CompatibilityRule = (
  zone: ZoneState,
  release: ZoneRelease,
  context: CompatibilityContext,
) => ReleaseConflict | null;
