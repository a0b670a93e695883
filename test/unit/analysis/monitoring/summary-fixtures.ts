/** Builds the results of a monitor without an analysis. */

import { pathLost } from "#analysis/doctor/checks/routes/path-lost";
import type { DoctorFinding } from "#analysis/doctor/index";
import type { MonitorReport } from "#analysis/monitoring/reports/monitor-report";
import type { HealthSummary } from "#analysis/monitoring/shards/health-summary";
import { mergeHealth } from "#analysis/monitoring/shards/health-summary";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";

const deployment = buildDeployment();

/** Returns an IC0655 error in az1. */
export function createFinding(id: string, fields: Partial<DoctorFinding> = {}): DoctorFinding {
  const { code, name, group, subject } = pathLost;
  return {
    id,
    code,
    name,
    group,
    subject,
    severity: "error",
    zone: "az1",
    text: id,
    rows: [],
    fix: [],
    ...fields,
  };
}

export function createSummary(fields: Partial<HealthSummary>): HealthSummary {
  return { ...mergeHealth([]), ...fields };
}

/** Returns a complete report about the two-zone fixture. */
export function createReport(
  health: Partial<HealthSummary>,
  fields: Partial<MonitorReport> = {},
): MonitorReport {
  return {
    deployment,
    health: createSummary(health),
    mutes: [],
    isComplete: true,
    isStarting: false,
    analyzedAt: { monotonic: 1, epoch: 1 },
    evaluations: 1,
    retiredPaths: 0,
    ...fields,
  };
}
