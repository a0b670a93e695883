/** An earlier state of a shard, which the monitor compares with the current rows as `doctor --baseline` does. */

import type { Steps } from "#core/util/steps";
import { selectAttached } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { BaselineComparison } from "../doctor/framework/baseline/comparison.ts";
import { compareWithBaseline } from "../doctor/framework/baseline/comparison.ts";
import { omitInconsistentZones } from "../doctor/inconsistent-zones.ts";
import type { EvaluationInput } from "./evaluation-unit.ts";
import { EvaluationUnit } from "./evaluation-unit.ts";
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

  /** @param duration an estimate for the first comparison */
  constructor(saved: SavedState, duration: number) {
    super();
    const state = saved.restore();
    this.seeds = state.scope && { ...selectAttached(state), switches: listSeeds(state).switches.toSorted() };
    this.#saved = saved;
    this.duration = duration;
  }

  protected override *analyze({ deployment }: EvaluationInput): Steps<Losses> {
    const { losses } = yield* compareWithBaseline(
      omitIgnoredOptions(this.#saved.restore().withOptionalIc()),
      omitIgnoredOptions(omitInconsistentZones(deployment.withOptionalIc())),
    );
    return { losses };
  }
}
