/** Doctor's findings, by the rows that they are about. */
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

  /** Places in `problems` of those about any of some rows, of which some may not be there. */
  forRows(...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique(uuids.flatMap((uuid) => this.#byRow.get(uuid ?? "") ?? []));
  }

  /** The same of those that were found in a zone, or are about its rows in the global database. */
  forZone(zone: string, ...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique([...(this.#byZone.get(zone) ?? []), ...this.forRows(...uuids)]);
  }
}

function append(lists: Map<string, number[]>, key: string, index: number): void {
  const known = lists.get(key);
  if (known === undefined) lists.set(key, [index]);
  else known.push(index);
}

/** The worst are first among problems. */
function sortUnique(indexes: readonly number[]): number[] {
  return indexes.length < 2 ? [...indexes] : [...new Set(indexes)].sort((a, b) => a - b);
}
