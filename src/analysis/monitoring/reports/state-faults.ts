/** Lists the causes of the failed and degraded states. The alert rules raise one alert for each. */

import { listCauses } from "#analysis/doctor/causes";
import type { DoctorFinding } from "#analysis/doctor/index";
import { getFindingState } from "#analysis/doctor/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { MonitorReport } from "./monitor-report.ts";

/**
 * Returns the labels of `ovn_ic_fault`. Effects are omitted, so that one cause raises one alert. Every cause is
 * listed, and not only the worst one of its zone or tenant, so that a known fault does not hide a new one.
 */
export function listStateFaults({ deployment, health }: MonitorReport) {
  const owners = groupByKeys(health.owners, ({ id }) => [id]);
  const findings = health.findings.filter((finding) => getFindingState(finding) !== "healthy");
  const faults = listCauses(deployment.withOptionalIc(), findings).flatMap(({ cause, reporters }) => {
    const isComponent = reporters.filter(({ code }) => code === cause.code).every(isOfComponent);
    return reporters
      .flatMap(({ id }) => owners.get(id) ?? [])
      .map(({ kind, name }) => ({
        kind,
        az: kind === "zone" ? name : "",
        tenant: kind === "tenant" ? name : "",
        state: getFindingState(cause),
        code: cause.code,
        check: cause.name,
        check_group: cause.group,
        finding: isComponent ? cause.id : "",
      }));
  });
  // The number of series is limited, so a fault of many tenants must come last.
  const distinct = selectDistinct(faults, (fault) => JSON.stringify(fault));
  const byCheck = groupByKeys(distinct, ({ kind, state, code }) => [`${kind} ${state} ${code}`]);
  return [...byCheck.values()].sort((left, right) => left.length - right.length).flat();
}

/**
 * Checks whether a finding is about a component, such as a chassis or a database. Components fail one by one,
 * whereas one mistake often changes many ports or routes.
 */
function isOfComponent({ rows }: DoctorFinding): boolean {
  return rows.every(({ database, table }) => !isDomainTable(database, table));
}
