/** Handlers for `/metrics`, `/healthz` and `/readyz`. Most values are collected at scrape time. */
import type { Registry } from "prom-client";
import { Histogram } from "prom-client";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/index";
import type { FindingTracker } from "#core/sync/controller/finding-tracker";
import type { Controller } from "#core/sync/controller/index";
import { countAggregates, countRoutes, measureConfigLags } from "#core/sync/controller/statistics";
import type { BoundedMetrics } from "../shared/metrics/bounded-metrics.ts";
import type { Exporter } from "../shared/metrics/exporter.ts";
import { COMMON_METRICS } from "../shared/metrics/exporter.ts";
import type { ControllerStats } from "./controller-stats.ts";
import { onTransaction } from "./event-logging.ts";
import type { RejectionCounter } from "./rejection-counter.ts";
import { CONNECTION_STATUS_COMMANDS, describeState } from "./unixctl-commands.ts";

export interface MetricsContext {
  readonly controller: Controller;
  readonly stats: ControllerStats;
  readonly rejections: RejectionCounter;
  readonly findings: FindingTracker;
}

/** The numeric value of each controller state. The metrics of other OVN daemons use the same values. */
const STATE_VALUES = { standby: 0, active: 1, paused: 2 } as const;

const DURATION_BUCKETS_SECONDS = [0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10];

/** The name and help text of each metric. The manual page is also generated from these entries. */
export const METRICS = {
  ovn_ic_status: "State of this controller: standby (0), active (1) or paused (2).",
  ovn_ic_nb_connection_status: "Whether the NB database is connected (1) or not (0).",
  ovn_ic_sb_connection_status: "Whether the SB database is connected (1) or not (0).",
  ovn_ic_ic_nb_connection_status: "Whether the IC-NB database is connected (1) or not (0).",
  ovn_ic_ic_sb_connection_status: "Whether the IC-SB database is connected (1) or not (0).",
  ovn_ic_read_behind_seconds: "Most recently measured replication lag of the relay, by database.",
  ovn_ic_zone_info:
    "Always 1, labeled with the availability zone name (az). Absent while the name is unknown.",
  ovn_ic_build_info: "Always 1, labeled with the version.",
  ovn_ic_txn_success_total: "Number of committed transactions.",
  ovn_ic_txn_error_total: "Number of transactions rejected by a server.",
  ovn_ic_txn_try_again_total: "Number of transactions retried after a conflicting write or a lost lock.",
  ovn_ic_txn_duration_seconds: "Transaction latency, by database.",
  ovn_ic_pass_duration_seconds: "Duration of a reconciliation pass, by stage (reconciler).",
  ovn_ic_units_planned_total: "Number of work items planned, by reconciler.",
  ovn_ic_routes: "Number of routes advertised by this zone or learned from other zones.",
  ovn_ic_aggregates: "Number of aggregates advertised by this zone, by transit switch.",
  ovn_ic_dropped_candidates: "Number of objects currently filtered out, by reason.",
  ovn_ic_findings: "Number of likely configuration errors, by reason. See the log for details.",
  ovn_ic_az_config_lag: "Number of nb_ic_cfg increments that a zone has not acknowledged.",
  ovn_ic_problems: "Number of objects that repeatedly fail to reconcile. See the log for details.",
  ovn_ic_rbac_lost: "Number of IC databases that no longer enforce RBAC although it was enabled.",
  ...COMMON_METRICS,
} as const;

type MetricName = keyof typeof METRICS;
type MetricSeries = BoundedMetrics<MetricName>;

export function createControllerExporter(context: MetricsContext): Exporter<keyof typeof METRICS> {
  return {
    help: METRICS,
    register(series, registry) {
      registerStateMetrics(series, context);
      registerWorkMetrics(series, registry, context);
      registerRouteMetrics(series, context);
    },
    checkReadiness: () => context.controller.checkReadiness(),
    // Collecting the metrics iterates over all routes.
    cacheTtlMs: 1000,
  };
}

function registerStateMetrics(series: MetricSeries, { controller }: MetricsContext): void {
  series.gauge("ovn_ic_status", [], () => [[{}, STATE_VALUES[describeState(controller)]]]);
  for (const [command, database] of CONNECTION_STATUS_COMMANDS) {
    const name = `ovn_ic_${command.replaceAll("-", "_")}` as const;
    series.gauge(toMetricName(name), [], () => [
      [{}, Number(controller.connections[database].client.connected)],
    ]);
  }
  series.gauge("ovn_ic_read_behind_seconds", ["database"], () =>
    DATABASE_NAMES.flatMap((name) => {
      const behind = controller.connections[name].client.replicationSource?.lagMs ?? null;
      return behind === null ? [] : [[{ database: SCHEMAS[name].name }, behind / 1000] as const];
    }),
  );
  series.gauge("ovn_ic_build_info", ["version"], () => [[{ version: __OVN_IC_TOOLS_VERSION__ }, 1]]);
  series.gauge("ovn_ic_zone_info", ["az"], () => {
    const { zone } = controller.status;
    return zone === "" ? [] : [[{ az: zone }, 1]];
  });
  series.gauge("ovn_ic_problems", [], () => [[{}, controller.status.problems.length]]);
  series.gauge("ovn_ic_rbac_lost", [], () => [[{}, controller.lostRbac.length]]);
  series.gauge("ovn_ic_az_config_lag", ["az"], () =>
    [...measureConfigLags(controller)].map(([az, lag]) => [{ az }, lag] as const),
  );
}

function toMetricName(name: string): MetricName {
  const known = Object.keys(METRICS).find((metric): metric is MetricName => metric === name);
  if (known === undefined) throw new RangeError(`unknown metric ${name}`);
  return known;
}

function registerWorkMetrics(
  series: MetricSeries,
  registry: Registry,
  { controller, stats, rejections, findings }: MetricsContext,
): void {
  const { transactions } = stats;
  series.counter("ovn_ic_txn_success_total", [], () => [[{}, transactions.committed]]);
  series.counter("ovn_ic_txn_error_total", [], () => [[{}, transactions.error + transactions.unavailable]]);
  series.counter("ovn_ic_txn_try_again_total", [], () => [
    [{}, transactions.tryAgain + transactions.notLocked],
  ]);
  series.counter("ovn_ic_units_planned_total", ["planner"], () =>
    stats.stages.map(({ name, items }) => [{ planner: name }, items] as const),
  );
  series.gauge("ovn_ic_dropped_candidates", ["reason"], () => {
    const counts =
      controller.state === "active" ? rejections.countAll(controller.scheduler.view) : rejections.counts;
    return [...counts].map(([reason, count]) => [{ reason }, count] as const);
  });
  series.gauge("ovn_ic_findings", ["reason"], () => {
    const { blockedReason } = controller;
    const counts = [
      ...findings.counts,
      ...(blockedReason === null ? [] : [[blockedReason.reason, 1] as const]),
    ];
    return counts.map(([reason, count]) => [{ reason }, count] as const);
  });
  const passes = createDurationHistogram(registry, "ovn_ic_pass_duration_seconds", "stage");
  stats.onIteration(({ name: stage }, milliseconds) => passes.observe({ stage }, milliseconds / 1000));
  const answers = createDurationHistogram(registry, "ovn_ic_txn_duration_seconds", "database");
  onTransaction(({ database, milliseconds }) => answers.observe({ database }, milliseconds / 1000));
}

function createDurationHistogram<L extends string>(
  registry: Registry,
  name: MetricName,
  label: L,
): Histogram<L> {
  return new Histogram({
    name,
    help: METRICS[name],
    labelNames: [label],
    buckets: DURATION_BUCKETS_SECONDS,
    registers: [registry],
  });
}

function registerRouteMetrics(series: MetricSeries, { controller }: MetricsContext): void {
  series.gauge("ovn_ic_routes", ["az", "transit_switch", "direction", "origin"], () =>
    countRoutes(controller).map(
      ({ zone, transitSwitch, direction, origin, count }) =>
        [{ az: zone, transit_switch: transitSwitch, direction, origin }, count] as const,
    ),
  );
  series.gauge("ovn_ic_aggregates", ["transit_switch"], () =>
    [...countAggregates(controller)].map(([name, count]) => [{ transit_switch: name }, count] as const),
  );
}
