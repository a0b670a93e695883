/** An earlier state of a shard, which the monitor compares with the current rows as `doctor --baseline` does. */

import type { ChangedRow } from "#analysis/doctor/baseline/changed-rows";
import type { LossCause, PathLoss } from "#analysis/doctor/baseline/comparison";
import { compareWithBaseline } from "#analysis/doctor/baseline/comparison";
import type { ValueChange } from "#analysis/doctor/baseline/value-changes";
import { omitInconsistentZones } from "#analysis/doctor/run/inconsistent-zones";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup, PathSet } from "#analysis/paths/paths";
import { isLocalPath } from "#analysis/paths/paths";
import { deliversAny } from "#analysis/paths/total-loss";
import type { ListedPaths } from "#analysis/reachability/index";
import { listWorkingPaths } from "#analysis/reachability/index";
import type { Steps } from "#core/util/steps";
import { selectAttached } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { EvaluationInput } from "../shards/evaluation-unit.ts";
import { EvaluationUnit } from "../shards/evaluation-unit.ts";
import type { SavedState } from "../shards/saved-state.ts";
import { listSeeds } from "../shards/shard.ts";
import type { ZoneIdentity, ZoneRenames } from "./zone-renames.ts";
import { applyPendingRenames, findRenames, identifyZones, renamePaths } from "./zone-renames.ts";

/** The comparison of a baseline with the current rows. */
export interface BaselineResult {
  readonly losses: readonly PathLoss[];
  /** The paths whose lost traffic an assertion forbids. */
  readonly isolated: readonly PathSet[];
}

/** The reversal of a change that has opened a loss. */
export interface Undo {
  /** The results of `identifyChange`. */
  readonly changes: ReadonlySet<string>;
  /** The paths that worked just after the change. A path that started to work later is lost by the undo. */
  readonly paths: PathDivider<PathGroup>;
}

/**
 * Compares a saved state with the current rows. The baseline selects these rows itself instead of using those
 * of its shard, because a router or switch leaves the shard when it is disconnected.
 */
export class KeptBaseline extends EvaluationUnit<BaselineResult> {
  override seeds: DomainSelector | null;
  /** When the next state was evaluated, on the clock of `performance.now`. */
  readonly endedAt = performance.now();
  /** The paths that worked in the saved state. */
  working: readonly ListedPaths[];
  #saved: SavedState;
  #zones: readonly ZoneIdentity[];
  readonly #transits: ReadonlySet<string>;
  #nextPaths = new PathDivider<PathGroup>([]);
  /** If a database was unreadable, the paths that worked without it. The state is no baseline for other paths. */
  #knownPaths: PathDivider<PathGroup> | null;
  /** For a restored baseline, the only local paths whose loss it reports. */
  #recordedPaths: PathDivider<PathSet> | null = null;
  #undos: readonly Undo[];

  /**
   * @param groups the paths of the saved state
   * @param undos the reversals of the losses that the saved state had
   * @param duration an estimate for the first comparison
   */
  constructor(saved: SavedState, groups: readonly PathGroup[], undos: readonly Undo[], duration: number) {
    super();
    const state = saved.restore().withOptionalIc();
    this.seeds = selectSeeds(state);
    this.#zones = identifyZones(state);
    this.#saved = saved;
    this.working = listWorkingPaths(groups);
    this.#transits = new Set(groups.flatMap(({ transits }) => transits));
    const isPartial = listUnavailableDatabases(state).length > 0;
    this.#knownPaths = isPartial ? new PathDivider(groups.filter(isKnownToWork)) : null;
    this.#undos = undos;
    this.duration = duration;
  }

  /** The rows with which the paths worked. */
  get saved(): SavedState {
    return this.#saved;
  }

  /**
   * Reports only the local losses that an earlier process has recorded. Its release may not have watched local paths,
   * and an upgrade must not raise an alert for a past change.
   */
  restrictLocalLosses(recorded: readonly PathSet[]): void {
    this.#recordedPaths = new PathDivider(recorded);
  }

  /** Gives the saved zones their current names, and returns the names that have changed. */
  followRenames(current: readonly ZoneIdentity[]): ZoneRenames {
    const renames = findRenames(this.#zones, current);
    if (renames.size === 0) return renames;
    const rename = <T extends PathSet>(paths: PathDivider<T>) =>
      paths.map((group) => renamePaths(group, renames));
    this.#saved = this.#saved.renameZones(renames);
    const state = this.#saved.restore().withOptionalIc();
    this.seeds = selectSeeds(state);
    this.#zones = identifyZones(state);
    this.working = this.working.map((paths) => renamePaths(paths, renames));
    this.#nextPaths = rename(this.#nextPaths);
    this.#knownPaths &&= rename(this.#knownPaths);
    this.#recordedPaths &&= rename(this.#recordedPaths);
    this.#undos = this.#undos.map((undo) => ({ ...undo, paths: rename(undo.paths) }));
    // The result has the old names.
    this.result = null;
    this.markSharedChange();
    return renames;
  }

  protected override *analyze(input: EvaluationInput): Steps<BaselineResult> {
    const current = applyPendingRenames(this.#zones, input);
    const { losses, isolated } = yield* compareWithBaseline(
      omitIgnoredOptions(this.#saved.restore().withOptionalIc()),
      omitIgnoredOptions(omitInconsistentZones(current.withOptionalIc())),
    );
    return {
      isolated,
      losses: losses
        .flatMap((loss) => selectPaths(loss, this.#knownPaths))
        .flatMap((loss) => selectPaths(loss, isLocalPath(loss) ? this.#recordedPaths : null))
        .flatMap((loss) => this.#omitUndone(loss)),
    };
  }

  /** Records the paths of a state that the change after the saved state has produced. */
  addNextPaths(groups: readonly PathGroup[]): void {
    for (const group of groups)
      if (deliversAny(group) && group.transits.some((name) => this.#transits.has(name)))
        this.#nextPaths.add(group);
  }

  /** Describes the reversal of the change that has caused some losses since the saved state. */
  describeUndo(losses: readonly PathLoss[]): Undo {
    const reverse = ({ changed }: LossCause) =>
      changed?.values?.flatMap((value) =>
        identifyChange(changed, { ...value, from: value.to, to: value.from }),
      ) ?? [];
    return {
      changes: new Set(losses.flatMap(({ causes }) => causes.flatMap(reverse))),
      paths: this.#nextPaths,
    };
  }

  /** Omits the paths that an undo has closed. If they also worked before the change, an older baseline shows them. */
  #omitUndone(loss: PathLoss): PathLoss[] {
    const { causes } = loss;
    const undo = this.#undos.find(
      (candidate) => causes.length > 0 && causes.every((own) => isUndo(candidate, own)),
    );
    return (
      undo?.paths.subtract(loss).map(({ sources, destinations }) => ({ ...loss, sources, destinations })) ?? [
        loss,
      ]
    );
  }
}

/** Restricts a loss to some paths; null selects all. */
function selectPaths<T extends PathSet>(loss: PathLoss, selected: PathDivider<T> | null): PathLoss[] {
  return (
    selected?.divide(loss).flatMap(({ match, ...paths }) => (match ? { ...loss, ...paths } : [])) ?? [loss]
  );
}

function selectSeeds(state: DeploymentState): DomainSelector | null {
  return state.scope && { ...selectAttached(state), switches: listSeeds(state).switches.toSorted() };
}

function isUndo({ changes }: Undo, { changed }: LossCause): boolean {
  if (!changed?.values?.length || changed.alternatives) return false;
  return changed.values.every((value) => identifyChange(changed, value).some((id) => changes.has(id)));
}

/** Returns two identities, because an edit can change a row's natural key, and a recreated row has another UUID. */
function identifyChange({ key: rowKey, row }: ChangedRow, { column, key, from, to }: ValueChange): string[] {
  return [rowKey, row?.uuid ?? rowKey].map((subject) => JSON.stringify([subject, column, key, from, to]));
}

function isKnownToWork(group: PathGroup): boolean {
  return deliversAny(group) && !group.causes.some(({ cause }) => cause === "zone-unavailable");
}
