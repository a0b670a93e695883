/** Indexes doctor findings by row and by zone. */

import { groupByKeys } from "#core/util/group-by";
import type { DoctorFinding } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";

export class FindingIndex {
  readonly findings: readonly DoctorFinding[];
  readonly #byRow: ReadonlyMap<string, number[]>;
  readonly #byZone: ReadonlyMap<string, number[]>;

  constructor(findings: readonly DoctorFinding[]) {
    this.findings = findings;
    this.#byZone = groupByKeys(findings.keys(), (i) => listFindingZones(findings[i] ?? { zone: null }));
    this.#byRow = groupByKeys(findings.keys(), (i) => findings[i]?.rows.map(({ uuid }) => uuid) ?? []);
  }

  /** Returns the indexes of the findings that refer to any of the rows. Undefined UUIDs are ignored. */
  forRows(...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique(uuids.flatMap((uuid) => this.#byRow.get(uuid ?? "") ?? []));
  }

  /**
   * Like `forRows`, but omits the findings of other zones. Their rows include the routers at both ends of the paths
   * that they break, and the faulty port must stand out.
   */
  forPort(zone: string, ...uuids: readonly (string | undefined)[]): number[] {
    return this.forRows(...uuids).filter((i) => {
      const zones = listFindingZones(this.findings[i] ?? { zone: null });
      return zones.length === 0 || zones.includes(zone);
    });
  }

  /** Like `forRows`, but also includes the findings of `zone`. */
  forZone(zone: string, ...uuids: readonly (string | undefined)[]): number[] {
    return sortUnique([...(this.#byZone.get(zone) ?? []), ...this.forRows(...uuids)]);
  }
}

/**
 * Sorts and deduplicates finding indexes. Findings are ordered by severity, so the most severe finding comes
 * first.
 */
function sortUnique(indexes: readonly number[]): number[] {
  return indexes.length < 2 ? [...indexes] : [...new Set(indexes)].sort((left, right) => left - right);
}
