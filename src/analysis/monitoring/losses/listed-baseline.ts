/** A baseline without rows, for the paths of an earlier process and for the losses whose rows exceed a limit. */

import type { LossCause, PathLoss } from "#analysis/doctor/baseline/comparison";
import { omitInconsistentZones } from "#analysis/doctor/run/inconsistent-zones";
import type { PathCause } from "#analysis/paths/paths";
import { getCauseKey, listEnds } from "#analysis/paths/paths";
import { gradeListedPaths } from "#analysis/reachability/index";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { exceedsSharedLimit } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { EvaluationInput } from "../shards/evaluation-unit.ts";
import { EvaluationUnit } from "../shards/evaluation-unit.ts";
import type { SharedInputs } from "../shards/shared-inputs.ts";
import type { BaselineResult } from "./kept-baseline.ts";
import type { PathList, RecordedPaths } from "./path-list.ts";
import { renameList } from "./path-list.ts";
import type { ZoneIdentity, ZoneRenames } from "./zone-renames.ts";
import { applyPendingRenames } from "./zone-renames.ts";

/** Like the size of a shard, it balances the fixed cost of an evaluation against the cost of one change. */
const MAX_TRANSITS_PER_BASELINE = 4;

/** Divides a list into baselines for a few routing domains each. */
export function createListedBaselines({ zones, paths }: PathList): ListedBaseline[] {
  const byTransit = [...groupByKeys(paths, ({ transits }) => [transits[0]]).values()];
  const baselines: ListedBaseline[] = [];
  while (byTransit.length > 0)
    baselines.push(
      new ListedBaseline({ zones, paths: byTransit.splice(0, MAX_TRANSITS_PER_BASELINE).flat() }),
    );
  return baselines;
}

/** Compares a list of paths with the current rows. Its losses have no undo command. */
export class ListedBaseline extends EvaluationUnit<BaselineResult> {
  override seeds: DomainSelector | null = null;
  #list: PathList;

  constructor(list: PathList) {
    super();
    this.#list = list;
  }

  /** The paths whose loss the baseline can show. */
  get working(): readonly RecordedPaths[] {
    return this.#list.paths;
  }

  /** Gives the listed zones their current names, and returns the names that have changed. */
  followRenames(current: readonly ZoneIdentity[]): ZoneRenames {
    const [list, renames] = renameList(this.#list, current);
    if (renames.size === 0) return renames;
    this.#list = list;
    // The result has the old names.
    this.result = null;
    this.markSharedChange();
    return renames;
  }

  override evaluate(unscoped: DeploymentState, inputs: SharedInputs, now: number): Steps<boolean> {
    this.seeds = exceedsSharedLimit(unscoped.withOptionalIc()) ? null : selectSeeds(this.working);
    return super.evaluate(unscoped, inputs, now);
  }

  protected override *analyze(input: EvaluationInput): Steps<BaselineResult> {
    const current = omitInconsistentZones(applyPendingRenames(this.#list.zones, input).withOptionalIc());
    const graded = yield* gradeListedPaths(current, this.working);
    // A repaired path must not continue its loss when it is narrowed later.
    const paths = graded.map(({ sources, destinations, listed, grade }) => ({
      ...listed,
      sources,
      destinations,
      lost: grade === "working" ? undefined : listed.lost,
    }));
    this.#list = { ...this.#list, paths };
    return {
      losses: graded.flatMap(({ listed, grade, causes, ...loss }): PathLoss | [] =>
        grade === "working" || grade === "isolated"
          ? []
          : { ...loss, grade, attachments: [], causes: causes.map((cause) => explain(listed, cause)) },
      ),
      isolated: graded.filter(({ grade }) => grade === "isolated"),
    };
  }
}

/** Includes the routers, because they may have moved to another transit. */
function selectSeeds(paths: readonly RecordedPaths[]): DomainSelector {
  const routers = paths.flatMap(listEnds).flatMap(({ zone, router }) => (router ? `${zone}/${router}` : []));
  return {
    switches: [...new Set(paths.flatMap(({ transits }) => transits))],
    routers: [...new Set(routers)],
  };
}

function explain({ lost }: RecordedPaths, cause: PathCause): LossCause {
  return { ...cause, changed: lost?.causes.find(({ key }) => key === getCauseKey(cause))?.changed };
}
