/** An earlier state of a shard, which the monitor compares with the current rows as `doctor --baseline` does. */

import type { Steps } from "#core/util/steps";
import { selectAttached } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { ChangedRow } from "../doctor/framework/baseline/changed-rows.ts";
import type { BaselineComparison, LossCause, PathLoss } from "../doctor/framework/baseline/comparison.ts";
import { compareWithBaseline } from "../doctor/framework/baseline/comparison.ts";
import type { ValueChange } from "../doctor/framework/baseline/value-changes.ts";
import { omitInconsistentZones } from "../doctor/inconsistent-zones.ts";
import type { PathGroup } from "../paths/paths.ts";
import { deliversAny } from "../paths/total-loss.ts";
import type { EvaluationInput } from "./evaluation-unit.ts";
import { EvaluationUnit } from "./evaluation-unit.ts";
import { PathDivider } from "./path-divider.ts";
import type { SavedState } from "./saved-state.ts";
import { listSeeds } from "./shard.ts";

type Losses = Pick<BaselineComparison, "losses">;

/**
 * Compares a saved state with the current rows. The baseline selects these rows itself instead of using those
 * of its shard, because a router or switch leaves the shard when it is disconnected.
 */
export class KeptBaseline extends EvaluationUnit<Losses> {
  override seeds: DomainSelector | null;
  readonly #saved: SavedState;
  /** If a database was unreadable, the paths that worked without it. The state is no baseline for other paths. */
  readonly #knownPaths: PathDivider<PathGroup> | null;
  readonly #undos: ReadonlySet<string>;

  /**
   * @param groups the paths of the saved state
   * @param undos the result of `listUndos` for the losses that the saved state had
   * @param duration an estimate for the first comparison
   */
  constructor(saved: SavedState, groups: readonly PathGroup[], undos: ReadonlySet<string>, duration: number) {
    super();
    const state = saved.restore();
    this.seeds = state.scope && { ...selectAttached(state), switches: listSeeds(state).switches.toSorted() };
    this.#saved = saved;
    const isPartial = listUnavailableDatabases(state).length > 0;
    this.#knownPaths = isPartial ? new PathDivider(groups.filter(isKnownToWork)) : null;
    this.#undos = undos;
    this.duration = duration;
  }

  protected override *analyze({ deployment }: EvaluationInput): Steps<Losses> {
    const { losses } = yield* compareWithBaseline(
      omitIgnoredOptions(this.#saved.restore().withOptionalIc()),
      omitIgnoredOptions(omitInconsistentZones(deployment.withOptionalIc())),
    );
    const isUndone = ({ causes }: PathLoss) => causes.length > 0 && causes.every((own) => this.#isUndo(own));
    return { losses: losses.flatMap((loss) => (isUndone(loss) ? [] : this.#selectKnown(loss))) };
  }

  #selectKnown(loss: PathLoss): PathLoss[] {
    const parts = this.#knownPaths?.divide(loss);
    return parts?.flatMap(({ match, ...paths }) => (match ? { ...loss, ...paths } : [])) ?? [loss];
  }

  /**
   * Checks whether a cause only reverses a change that had opened a loss. If its paths also worked before that change,
   * the older baseline shows them.
   */
  #isUndo({ changed }: LossCause): boolean {
    if (!changed?.values?.length || changed.alternatives) return false;
    return changed.values.every((value) => identifyChange(changed, value).some((id) => this.#undos.has(id)));
  }
}

/** Identifies the changes of values that would reverse the causes of some losses. */
export function listUndos(losses: readonly PathLoss[]): Set<string> {
  const reverse = ({ changed }: LossCause) =>
    changed?.values?.flatMap((value) =>
      identifyChange(changed, { ...value, from: value.to, to: value.from }),
    ) ?? [];
  return new Set(losses.flatMap(({ causes }) => causes.flatMap(reverse)));
}

/** Returns two identities, because an edit can change a row's natural key, and a recreated row has another UUID. */
function identifyChange({ key: rowKey, row }: ChangedRow, { column, key, from, to }: ValueChange): string[] {
  return [rowKey, row?.uuid ?? rowKey].map((subject) => JSON.stringify([subject, column, key, from, to]));
}

function isKnownToWork(group: PathGroup): boolean {
  return deliversAny(group) && !group.causes.some(({ cause }) => cause === "zone-unavailable");
}
