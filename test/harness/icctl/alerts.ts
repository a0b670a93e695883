/** Takes the results of a monitor through its metrics and the shipped alert rules, with `promtool`. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Registry } from "prom-client";
import type { IncrementalHealth } from "#analysis/monitoring/incremental-health";
import { createMonitorExporter } from "#commands/icctl/subcommands/monitor/metrics";
import { BoundedMetrics } from "#commands/shared/metrics/bounded-metrics";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";

/** The labels of a firing alert. */
export type Alert = Readonly<Record<string, string>>;

/** Returns the response to a scrape of a monitor that has evaluated `deployment`. */
export function scrapeMonitor(monitor: IncrementalHealth, deployment: DeploymentState): Promise<string> {
  const { health, isComplete, isStarting, evaluations, retiredPaths } = monitor;
  const analyzedAt = { monotonic: 1, epoch: 1 };
  const exporter = createMonitorExporter(() => ({
    deployment,
    health,
    isComplete,
    isStarting,
    mutes: [],
    evaluations,
    retiredPaths,
    analyzedAt,
  }));
  const registry = new Registry();
  exporter.register(new BoundedMetrics(registry, exporter.help), registry);
  return registry.metrics();
}

/** Returns, for each scrape, the alerts that fire when its values have lasted for a minute. */
export function evaluateAlerts(scrapes: readonly string[]): Alert[][] {
  // promtool prints the result of a query only if it is unexpected. The constant makes every result unexpected.
  const query = { expr: 'ALERTS{alertstate="firing"} or vector(1)', eval_time: "1m", exp_samples: [] };
  const tests = scrapes.map((scrape) => ({
    interval: "30s",
    input_series: toInputSeries(scrape),
    promql_expr_test: [query],
  }));
  const file = join(createTempDirectory(), "test.yml");
  const rules = join(ROOT, "contrib/prometheus/ovn-ic.rules.yml");
  const order = ["ovn-ic-service", "ovn-ic-risks", "ovn-ic"];
  writeFileSync(
    file,
    JSON.stringify({ rule_files: [rules], evaluation_interval: "30s", group_eval_order: order, tests }),
  );
  const { stdout, stderr, error } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
  const results = `${stdout}${stderr}`.match(/^ *got: .*/gm) ?? [];
  if (results.length !== scrapes.length) throw error ?? new Error(`promtool failed: ${stdout}${stderr}`);
  return results.map((line) => line.split('__name__="ALERTS"').slice(1).map(parseLabels));
}

function toInputSeries(scrape: string) {
  const samples = Array.from(scrape.matchAll(/^(ovn_ic_.*) (\S+)$/gm), ([, series, value]) => ({
    series,
    values: series === "ovn_ic_analysis_timestamp_seconds" ? "1+30x2" : `${value}x2`,
  }));
  return [...samples, { series: 'up{job="ovn-ic-gateway-ping"}', values: "1x2" }];
}

function parseLabels(text: string): Alert {
  return Object.fromEntries(
    Array.from(text.matchAll(/(\w+)="([^"]*)"/g), ([, name, value]) => [name, value]),
  );
}
