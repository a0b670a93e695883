/** Indexes doctor findings by row, by zone and by tenant. */

import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorFinding } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import { attributeFindings } from "../status/attribution.ts";

export class FindingIndex {
  readonly findings: readonly DoctorFinding[];
  readonly #byRow: ReadonlyMap<string, number[]>;
  readonly #byZone: ReadonlyMap<string, number[]>;
  readonly #byTenant: ReadonlyMap<string, number[]>;
  /** For each finding, the tenants of shared transits that it counts against. */
  readonly #shares: readonly (readonly string[])[];

  constructor(deployment: DeploymentState, findings: readonly DoctorFinding[]) {
    const attributed = attributeFindings(deployment.withOptionalIc(), findings);
    this.#shares = attributed.map(({ tenants }) => tenants.map(({ tenantName }) => tenantName));
    this.#byTenant = groupByKeys(findings.keys(), (i) => [
      ...(attributed[i]?.transits ?? []),
      ...(this.#shares[i] ?? []),
    ]);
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

  /** Returns the findings that count against a transit or a tenant of a shared transit, and those of its elements. */
  forTenant(name: string, ofElements: readonly number[]): number[] {
    return sortUnique([...(this.#byTenant.get(name) ?? []), ...ofElements]);
  }

  /** Omits the findings that count only against other tenants of a shared transit than the one with `names`. */
  omitOtherTenants(indexes: readonly number[], names: readonly string[]): number[] {
    return indexes.filter((i) => {
      const shares = this.#shares[i] ?? [];
      return shares.length === 0 || shares.some((name) => names.includes(name));
    });
  }
}

/**
 * Sorts and deduplicates finding indexes. Findings are ordered by severity, so the most severe finding comes
 * first.
 */
function sortUnique(indexes: readonly number[]): number[] {
  return indexes.length < 2 ? [...indexes] : [...new Set(indexes)].sort((left, right) => left - right);
}
