/** Applies `--zone` and `--switch` to a history. */

import { selectTransitStatuses } from "#analysis/status/selected-findings";
import type { Incident, IncidentList } from "#analysis/topology/incidents";
import { concernsTenants, concernsZones, namesTenant } from "#analysis/topology/incidents";
import { requireKnownNames } from "#core/util/known-names";
import { ProblemError } from "#core/util/problem";
import { selectDomains } from "#deployment/scope/select-domains";
import type { MonitorReport } from "../reports/monitor-report.ts";
import type { IncidentRecord, StoredHistory } from "./incident-record.ts";
import { toIncident } from "./incident-record.ts";

/**
 * Returns the incidents that concern the selection. As in `status`, those of the IC databases concern every zone, and
 * those of a zone every tenant. An empty list selects all. A name may be that of a deleted zone or tenant.
 *
 * @throws ProblemError if neither the deployment nor an incident has a name
 */
export function selectIncidents(
  report: MonitorReport,
  { completeSince, gaps, incidents }: StoredHistory,
  { zones, switches }: Readonly<Record<"zones" | "switches", readonly string[]>>,
): IncidentList {
  if (zones.length > 0 && report.deployment.isAvailable("icSb")) {
    const known = new Set([
      ...report.deployment.zones.keys(),
      ...incidents.flatMap((own) => own.zones ?? []),
    ]);
    requireKnownNames("zone", zones, known);
  }
  const isInZones = (incident: Incident) => zones.length === 0 || concernsZones(incident, zones);
  const related = new Set(switches.flatMap((name) => listRelatedTenants(report, name, incidents)));
  const isOfTenants = (incident: Incident) =>
    switches.length === 0 || concernsTenants(incident, switches, related);
  return { completeSince, gaps, incidents: incidents.filter(isInZones).filter(isOfTenants).map(toIncident) };
}

/** Lists the tenants that `status --switch` shows for a name, such as the other switches of its routers, and its shared transit. */
function listRelatedTenants(
  { deployment, health }: MonitorReport,
  name: string,
  incidents: readonly IncidentRecord[],
): string[] {
  try {
    const selected = selectDomains(deployment, { switches: [name] });
    return selectTransitStatuses(selected, health.tenants).flatMap((tenant) => [
      tenant.name,
      tenant.transit ?? tenant.name,
    ]);
  } catch (error) {
    const recorded = incidents.filter((incident) => namesTenant(incident, name));
    if (!(error instanceof ProblemError) || recorded.length === 0) throw error;
    return recorded.flatMap(({ tenants, sharedTransits = [] }) =>
      tenants.includes(name) ? sharedTransits : [],
    );
  }
}
