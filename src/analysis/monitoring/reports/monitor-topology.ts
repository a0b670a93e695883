/** Presents the results of a `HealthMonitor` as a topology, without running a check or tracing a path. */
import type { Topology } from "#analysis/topology/index";
import { assembleTopology, describeCauseOnset } from "#analysis/topology/index";
import type { TopologyCause } from "#analysis/topology/model";
import { listPathGroups } from "../shards/health-summary.ts";
import { listComponentStates } from "./infrastructure.ts";
import { buildMonitorDiagnosis } from "./monitor-diagnosis.ts";
import type { MonitorReport } from "./monitor-report.ts";

/** Builds a topology whose states and findings are those of the metrics. */
export function buildMonitorTopology(report: MonitorReport): Topology {
  const { deployment, health, unreadSince } = report;
  const { diagnosis } = buildMonitorDiagnosis(report);
  const groups = listPathGroups(health);
  const topology = assembleTopology(deployment, diagnosis, groups, [], health.mutedFindings);
  const components = listComponentStates(deployment);
  const tenantZones = new Map(health.tenants.map(({ name, zones }) => [name, zones]));
  const addUnreadOnset = (cause: TopologyCause, zones: readonly string[]): TopologyCause => {
    if (cause.state !== "unknown" || cause.since !== undefined || cause.predatesMonitor) return cause;
    // An unreadable IC database is also the reason why the zones are unknown.
    const zone = [...zones, null].find((name) => unreadSince?.has(name));
    return zone === undefined ? cause : { ...cause, ...describeCauseOnset(unreadSince?.get(zone)) };
  };
  return {
    ...topology,
    causes: topology.causes.map((cause) => addUnreadOnset(cause, cause.zones)),
    tenants: topology.tenants.map((tenant) => ({
      ...tenant,
      causes: tenant.causes.map((cause) => addUnreadOnset(cause, tenantZones.get(tenant.name) ?? [])),
    })),
    zones: topology.zones.map((topologyZone) => ({
      ...topologyZone,
      components: components.filter(({ zone }) => zone === topologyZone.name),
    })),
  };
}
