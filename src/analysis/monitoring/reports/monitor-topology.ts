/** Presents the results of a `HealthMonitor` as a topology, without running a check or tracing a path. */
import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import type { Topology } from "#analysis/topology/index";
import { addMutedCounts, assembleTopology } from "#analysis/topology/index";
import { PathDivider } from "../shards/path-divider.ts";
import { listComponentStates } from "./infrastructure.ts";
import { buildMonitorDiagnosis } from "./monitor-diagnosis.ts";
import type { MonitorReport } from "./monitor-report.ts";

/** Builds a topology whose states, findings and path verdicts are those of the metrics. */
export function buildMonitorTopology(report: MonitorReport): Topology {
  const { deployment, health } = report;
  const { diagnosis } = buildMonitorDiagnosis(report);
  const groups = health.paths.flatMap((domain) => domain.groups);
  const topology = addMutedCounts(
    deployment,
    assembleTopology(deployment, diagnosis, groups),
    health.mutedFindings,
  );
  const components = listComponentStates(deployment);
  const lost = new PathDivider(health.lostPaths);
  return {
    ...topology,
    causes: topology.causes.map((cause) => {
      const paths = cause.finding === undefined ? undefined : topology.findings[cause.finding]?.paths;
      const parts = listSummarizedPaths(paths).flatMap((set) => lost.divide(set));
      const [since] = parts.flatMap(({ match }) => match?.since ?? []).sort();
      return since === undefined ? cause : { ...cause, since };
    }),
    zones: topology.zones.map((topologyZone) => ({
      ...topologyZone,
      components: components.filter(({ zone }) => zone === topologyZone.name),
    })),
  };
}
