/** Converts the results of a `HealthMonitor` to Prometheus metrics. */

import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import { listCertificates } from "#analysis/doctor/facts/servers/certificates";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import type { MonitorReport } from "#analysis/monitoring/index";
import {
  listComponentStates,
  listDatabaseStates,
  listStateFaults,
  listZoneStates,
} from "#analysis/monitoring/index";
import type { LossGrade } from "#analysis/paths/paths";
import { PATH_VERDICTS } from "#analysis/paths/paths";
import { countAllPaths, countByGrade } from "#analysis/paths/summary";
import { getShownState, HEALTH_STATES, SHOWN_STATES } from "#analysis/status/health";
import { listObservedTunnels } from "#analysis/trace/index";
import type { BoundedMetrics } from "#commands/shared/metrics/bounded-metrics";
import { countByState } from "#commands/shared/metrics/bounded-metrics";
import type { Exporter } from "#commands/shared/metrics/exporter";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { groupByKeys } from "#core/util/group-by";
import { findLastRecord, listActiveGateways } from "#deployment/gateways/tunnel-observations";
import { listPeerZones, listUnavailableDatabases } from "#deployment/state/deployment-state";

/** The name and help text of each metric. The manual page is also generated from these entries. */
export const MONITOR_METRICS = {
  ovn_ic_zone_state:
    "1 for the current state of each zone (az): healthy, affected, degraded, failed, unknown or peer.",
  ovn_ic_fault:
    "1 for each cause of a failed or degraded state, by kind (zone, tenant or ic), az or tenant, state, code, check and check_group. For a fault of a component, finding is its identity. If either end of a tunnel can be at fault, az lists the zones, separated by commas.",
  ovn_ic_tunnel_recorded:
    "1 for each direction of a tunnel (gateway, remote_gateway) whose state, up or down, a current record of gateway ping --watch shows. Also 1 with the state dismissed if the configuration drops the unanswered probes of that direction.",
  ovn_ic_gateway_recorded:
    "1 for each active gateway that has a record of gateway ping --watch in SB, of any age. A watcher removes its record when it exits normally.",
  ovn_ic_peer: "1 for each zone (az) that is not configured, even while IC-SB shows that it has failed.",
  ovn_ic_component_state:
    "1 for the current state of each controller, northd and gateway (az, component, chassis): working, not-working or unknown.",
  ovn_ic_cron_last_run_age_seconds:
    "Time since the last recorded successful run of sync from cron at the latest probe, by az. Absent if it is unknown.",
  ovn_ic_database_state:
    "1 for the current state of each database (az, database): working, not-working (no quorum, or split) or unknown.",
  ovn_ic_monitor_loading:
    "1 while a database has neither sent its first contents nor refused the connection, for at most --timeout after the start.",
  ovn_ic_database_members: "Number of configured servers, by az, database and state.",
  ovn_ic_database_tolerated_failures:
    "Number of further members that a working cluster can lose, by az and database.",
  ovn_ic_certificate_expiry_timestamp_seconds:
    "Expiry time of each certificate (az, role, subject), in seconds since the Unix epoch.",
  ovn_ic_paths: "Number of paths through the interconnection, by verdict.",
  ovn_ic_transit_paths:
    "Number of broken, partly-broken and unknown paths, by transit_switch and verdict. Absent while zero.",
  ovn_ic_lost_paths:
    "Number of paths that deliver less than they did, by grade: closed, removed, narrowed or unknown. Includes muted and broken paths.",
  ovn_ic_retired_paths_total:
    "Number of times that a path has ended together with its zone, switch, VIP or VM.",
  ovn_ic_transit_lost_paths:
    "Number of closed paths that are neither muted nor broken by an error, by transit_switch. Absent while zero.",
  ovn_ic_transit_removed_paths:
    "Number of removed paths that are not muted, by transit_switch. Absent while zero.",
  ovn_ic_transits: "Number of transit switches and transit routers, by state.",
  ovn_ic_tenant_fault:
    "1 for each failed or degraded transit switch, transit router, tenant of a shared switch or detached router (kind, name, state, cause), with its first finding (code, check).",
  ovn_ic_transit_ports:
    "Number of transit ports, by az and state: redundant, no-failover, down, unknown, peer or unused.",
  ovn_ic_doctor_findings: "Number of findings, by az, code, check and severity. Absent while zero.",
  ovn_ic_overdue_changes:
    "Number of changes that a running controller, a cron job or ovn-northd has not applied in time, by az.",
  ovn_ic_analysis_timestamp_seconds:
    "Time up to which all changes are analyzed or deferred, in seconds since the Unix epoch. Zero before the first analysis.",
  ovn_ic_analysis_age_seconds:
    "Age of the exported results: the time since ovn_ic_analysis_timestamp_seconds. Absent before the first analysis.",
  ovn_ic_analysis_deferred_seconds:
    "Age of the oldest change of a VM or pod that the last analysis has deferred. Zero if there is none.",
  ovn_ic_analysis_evaluations_total: "Number of times that a group of routing domains was analyzed.",
} as const;

type MonitorSeries = BoundedMetrics<keyof typeof MONITOR_METRICS>;

const LIVENESS_STATES = ["working", "not-working", "unknown"] as const;
const MEMBER_STATES = ["leader", "follower", "up", "disconnected", "unreachable"] as const;
const PORT_STATES = ["redundant", "no-failover", "down", "unknown", "peer", "unused"] as const;
const FAULTY_VERDICTS = ["broken", "partly-broken", "unknown"] as const;
const FAULT_LABELS = ["kind", "az", "tenant", "state", "code", "check", "check_group", "finding"] as const;

const CHECK_NAMES = new Map<string, string>(DOCTOR_CHECKS.map(({ code, name }) => [code, name]));

/** Creates the exporter of `ovn-icctl monitor`. It is ready when the first analysis is complete. */
export function createMonitorExporter(read: () => MonitorReport): Exporter<keyof typeof MONITOR_METRICS> {
  return {
    help: MONITOR_METRICS,
    register(series) {
      registerInfrastructureMetrics(series, read);
      registerTenantMetrics(series, read);
      series.gauge("ovn_ic_fault", FAULT_LABELS, () => countByLabels(listStateFaults(read())));
      series.gauge("ovn_ic_tunnel_recorded", ["gateway", "remote_gateway", "state"], () =>
        countByLabels(
          listObservedTunnels(read().deployment)
            .flatMap(({ gateways: [near, far], state, dismissed }) => [
              { gateway: near, remote_gateway: far, state },
              { gateway: far, remote_gateway: near, state },
              ...dismissed.map(({ reporter, gateway }) => ({
                gateway: reporter.name,
                remote_gateway: gateway,
                state: "dismissed",
              })),
            ])
            .filter(({ state }) => state !== "unknown"),
        ),
      );
      series.gauge("ovn_ic_gateway_recorded", ["gateway"], () =>
        countByLabels(
          listActiveGateways(read().deployment)
            .filter((gateway) => findLastRecord(gateway) !== null)
            .map(({ name }) => ({ gateway: name })),
        ),
      );
      series.gauge("ovn_ic_analysis_timestamp_seconds", [], () => [
        [{}, Math.round(read().analyzedAt.epoch) / 1000],
      ]);
      series.gauge("ovn_ic_analysis_age_seconds", [], () => {
        const { monotonic } = read().analyzedAt;
        return monotonic === 0 ? [] : [[{}, Math.round(performance.now() - monotonic) / 1000]];
      });
      series.gauge("ovn_ic_analysis_deferred_seconds", [], () => {
        const now = performance.now();
        return [[{}, Math.round(now - (read().deferredSince ?? now)) / 1000]];
      });
      series.counter("ovn_ic_analysis_evaluations_total", [], () => [[{}, read().evaluations]]);
    },
    checkReadiness: () => (read().analyzedAt.epoch === 0 ? "the first analysis is not complete" : null),
  };
}

/** Counts `not-tested` as `working`, because the monitor's probes increment no sequence number. */
function toMetricState({ state }: Pick<ComponentLiveness, "state">) {
  return { state: state === "not-tested" ? "working" : state } as const;
}

function registerInfrastructureMetrics(series: MonitorSeries, read: () => MonitorReport): void {
  series.gauge("ovn_ic_zone_state", ["az", "state"], () =>
    listZoneStates(read()).flatMap((status) =>
      countByState({ az: status.zone }, SHOWN_STATES, [{ state: getShownState(status) }]),
    ),
  );
  series.gauge("ovn_ic_peer", ["az"], () =>
    listPeerZones(read().deployment).map((az) => [{ az }, 1] as const),
  );
  series.gauge("ovn_ic_component_state", ["az", "component", "chassis", "state"], () =>
    listComponentStates(read().deployment).flatMap((component) =>
      countByState(
        { az: component.zone, component: component.kind, chassis: component.chassis ?? "" },
        LIVENESS_STATES,
        [toMetricState(component.liveness)],
      ),
    ),
  );
  series.gauge("ovn_ic_cron_last_run_age_seconds", ["az"], () =>
    [...read().deployment.loadedZones.values()].flatMap(({ name: az, liveness: { cronJob } }) =>
      cronJob?.ageSeconds == null ? [] : [[{ az }, cronJob.ageSeconds] as const],
    ),
  );
  const listDatabases = () =>
    listDatabaseStates(read().deployment).map((database) => ({
      ...database,
      ...toMetricState(database),
      labels: { az: database.zone ?? "", database: database.name },
    }));
  series.gauge("ovn_ic_database_state", ["az", "database", "state"], () =>
    listDatabases().flatMap((database) => countByState(database.labels, LIVENESS_STATES, [database])),
  );
  series.gauge("ovn_ic_monitor_loading", [], () => [[{}, read().awaitsDatabase ? 1 : 0]]);
  series.gauge("ovn_ic_database_members", ["az", "database", "state"], () =>
    listDatabases().flatMap(({ labels, members }) => countByState(labels, MEMBER_STATES, members)),
  );
  series.gauge("ovn_ic_database_tolerated_failures", ["az", "database"], () =>
    listDatabases().flatMap(({ labels, toleratedFailures: count }) =>
      count === null ? [] : [[labels, count] as const],
    ),
  );
  series.gauge("ovn_ic_certificate_expiry_timestamp_seconds", ["az", "role", "subject"], () => {
    const samples = listCertificates(read().deployment).map(
      ({ zone, role, certificate: { subject, until } }) =>
        [{ az: zone ?? "", role, subject }, Date.parse(until) / 1000] as const,
    );
    // Several servers can present certificates with the same subject. Report the earliest expiry: sort it
    // last, because a map keeps the last entry for each key.
    samples.sort(([, a], [, b]) => b - a);
    return new Map(samples.map((sample) => [JSON.stringify(sample[0]), sample])).values();
  });
}

function registerTenantMetrics(series: MonitorSeries, read: () => MonitorReport): void {
  // A count of zero would claim that nothing is broken.
  const ifEvaluated = <T>(samples: T[]) => {
    const { deployment, health, analyzedAt } = read();
    return analyzedAt.epoch > 0 && (deployment.hasIc || health.paths.length > 0) ? samples : [];
  };
  const listZones = () => [...read().deployment.zones.keys()];
  const canCountPaths = ({ deployment, health }: MonitorReport) =>
    health.paths.length > 0 || listUnavailableDatabases(deployment).length === 0;
  series.gauge("ovn_ic_paths", ["verdict"], () =>
    ifEvaluated(
      (canCountPaths(read()) ? PATH_VERDICTS : []).map(
        (verdict) =>
          [{ verdict }, read().health.paths.reduce((sum, { counts }) => sum + counts[verdict], 0)] as const,
      ),
    ),
  );
  series.gauge("ovn_ic_transit_paths", ["transit_switch", "verdict"], () =>
    FAULTY_VERDICTS.flatMap((verdict) =>
      read()
        .health.paths.filter(({ counts }) => counts[verdict] > 0)
        .map(({ transit, counts }) => [{ transit_switch: transit, verdict }, counts[verdict]] as const),
    ),
  );
  const countReportedLosses = (wanted: LossGrade) => {
    const losses = read().health.findings.filter(({ grade }) => grade === wanted);
    const sets = losses.flatMap(({ paths }) => listSummarizedPaths(paths));
    return [...groupByKeys(new Set(sets), ({ transits }) => transits.slice(0, 1))].map(
      ([transit, own]) => [{ transit_switch: transit }, countAllPaths(own)] as const,
    );
  };
  series.gauge("ovn_ic_transit_lost_paths", ["transit_switch"], () => countReportedLosses("closed"));
  series.gauge("ovn_ic_transit_removed_paths", ["transit_switch"], () => countReportedLosses("removed"));
  series.gauge("ovn_ic_lost_paths", ["grade"], () => {
    const { retired: _retired, ...counts } = countByGrade(read().health.lostPaths);
    const samples = Object.entries(counts).map(([grade, count]) => [{ grade }, count] as const);
    return ifEvaluated(canCountPaths(read()) ? samples : []);
  });
  series.counter("ovn_ic_retired_paths_total", [], () => [[{}, read().retiredPaths]]);
  series.gauge("ovn_ic_transits", ["state"], () => {
    const transits = read().health.tenants.filter(
      ({ kind }) => kind === "transit-switch" || kind === "transit-router",
    );
    return ifEvaluated(countByState({}, HEALTH_STATES, transits));
  });
  series.gauge("ovn_ic_tenant_fault", ["kind", "name", "state", "cause", "code", "check"], () =>
    read()
      .health.tenants.filter(({ state }) => state === "failed" || state === "degraded")
      .map(
        ({ kind, name, state, cause, code = "" }) =>
          [{ kind, name, state, cause: cause ?? "", code, check: CHECK_NAMES.get(code) ?? "" }, 1] as const,
      ),
  );
  series.gauge("ovn_ic_transit_ports", ["az", "state"], () =>
    [...groupByKeys(read().health.ports, ({ zone }) => [zone ?? ""])].flatMap(([az, ports]) =>
      countByState({ az }, PORT_STATES, ports),
    ),
  );
  series.gauge("ovn_ic_doctor_findings", ["az", "code", "check", "severity"], () => {
    const labels = read().health.findings.map(({ zone, suspectZones, code, name, severity }) => ({
      az: suspectZones?.join() ?? zone ?? "",
      code,
      check: name,
      // `info` is the conventional label in Prometheus.
      severity: severity === "note" ? "info" : severity,
    }));
    return countByLabels(labels);
  });
  series.gauge("ovn_ic_overdue_changes", ["az"], () => {
    const changes = groupByKeys(read().health.overdueChanges, ({ zone }) => [zone ?? ""]);
    const zones = new Set([
      ...listZones().filter((zone) => read().deployment.loadedZones.has(zone)),
      ...changes.keys(),
    ]);
    return ifEvaluated([...zones].map((az) => [{ az }, changes.get(az)?.length ?? 0] as const));
  });
}

function countByLabels<L>(labels: readonly L[]): (readonly [L, number])[] {
  const counts = new Map<string, readonly [L, number]>();
  for (const labelSet of labels) {
    const key = JSON.stringify(labelSet);
    const [first, count] = counts.get(key) ?? ([labelSet, 0] as const);
    counts.set(key, [first, count + 1]);
  }
  return [...counts.values()];
}
