/** Indexes doctor findings by row and by zone. */
import type { DoctorProblem } from "../doctor/index.ts";

export class ProblemIndex {
  readonly problems: readonly DoctorProblem[];
  readonly #byRow = new Map<string, number[]>();
  readonly #byZone = new Map<string, number[]>();

  constructor(problems: readonly DoctorProblem[]) {
    this.problems = problems;
    for (const [index, { zone, rows }] of problems.entries()) {
      if (zone !== null) append(this.#byZone, zone, index);
      for (const { uuid } of rows) append(this.#byRow, uuid, index);
    }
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

function append(lists: Map<string, number[]>, key: string, index: number): void {
  const known = lists.get(key);
  if (known === undefined) lists.set(key, [index]);
  else known.push(index);
}

/**
 * Sorts and deduplicates problem indexes. Problems are ordered by severity, so the most severe problem comes
 * first.
 */
function sortUnique(indexes: readonly number[]): number[] {
  return indexes.length < 2 ? [...indexes] : [...new Set(indexes)].sort((a, b) => a - b);
}
