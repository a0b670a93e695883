/** Presents the results of a `HealthMonitor` as a topology, without running a check or tracing a path. */
import { listSummarizedPaths } from "../doctor/framework/broken-paths.ts";
import { DOCTOR_CHECKS } from "../doctor/index.ts";
import { compareProblems } from "../doctor/run-checks.ts";
import { countByVerdict } from "../paths/summary.ts";
import { deriveStatus } from "../status/status.ts";
import type { Topology } from "../topology/index.ts";
import { assembleTopology } from "../topology/index.ts";
import { listComponentStates, listZoneStates } from "./infrastructure.ts";
import type { MonitorReport } from "./monitor-report.ts";
import { PathDivider } from "./path-divider.ts";

const INCOMPLETE_ANALYSIS = {
  zone: null,
  reason: "the analysis is not complete",
  failed: true,
  checks: DOCTOR_CHECKS.map(({ code }) => code),
};

/** Builds a topology whose states, findings and path verdicts are those of the metrics. */
export function buildMonitorTopology(report: MonitorReport): Topology {
  const { deployment, health, isComplete } = report;
  const problems = health.problems.toSorted(compareProblems);
  const groups = health.paths.flatMap((domain) => domain.groups);
  const skipped = isComplete ? health.skipped : [...health.skipped, INCOMPLETE_ANALYSIS];
  // A shard's description of a zone counts only the shard's own ports and routes.
  const described = deriveStatus(deployment, { problems, skipped, paths: countByVerdict(groups) });
  const states = listZoneStates(report);
  const status = {
    ...described,
    zones: described.zones.map((zoneStatus) => ({
      ...zoneStatus,
      ...states.find(({ zone }) => zone === zoneStatus.zone),
    })),
    transits: health.tenants.filter(({ kind }) => kind !== "router"),
    detachedRouters: health.tenants.filter(({ kind }) => kind === "router"),
  };
  const topology = assembleTopology(deployment, status, problems, groups);
  const components = listComponentStates(deployment);
  const lost = new PathDivider(health.lostPaths);
  return {
    ...topology,
    causes: topology.causes.map((cause) => {
      const paths = cause.problem === undefined ? undefined : topology.problems[cause.problem]?.paths;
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
