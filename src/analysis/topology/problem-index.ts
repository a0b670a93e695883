/** Indexes doctor findings by row and by zone. */

import { groupByKeys } from "#core/util/group-by";
import type { DoctorProblem } from "../doctor/index.ts";

export class ProblemIndex {
  readonly problems: readonly DoctorProblem[];
  readonly #byRow: ReadonlyMap<string, number[]>;
  readonly #byZone: ReadonlyMap<string | null | undefined, number[]>;

  constructor(problems: readonly DoctorProblem[]) {
    this.problems = problems;
    this.#byZone = groupByKeys(problems.keys(), (i) => [problems[i]?.zone]);
    this.#byRow = groupByKeys(problems.keys(), (i) => problems[i]?.rows.map(({ uuid }) => uuid) ?? []);
  }

  /** Returns the indexes of the problems that refer to any of the rows. Undefined UUIDs are ignored. */
  forRows(...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique(uuids.flatMap((uuid) => this.#byRow.get(uuid ?? "") ?? []));
  }

  /** Like `forRows`, but also includes the problems found in `zone`. */
  forZone(zone: string, ...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique([...(this.#byZone.get(zone) ?? []), ...this.forRows(...uuids)]);
  }
}

/**
 * Sorts and deduplicates problem indexes. Problems are ordered by severity, so the most severe problem comes
 * first.
 */
function sortUnique(indexes: readonly number[]): number[] {
  return indexes.length < 2 ? [...indexes] : [...new Set(indexes)].sort((left, right) => left - right);
}
