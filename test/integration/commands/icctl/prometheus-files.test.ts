/** Checks the alert rules and the dashboard without a deployment. `test/e2e/icctl/alerts` runs them against one. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import { METRICS } from "#commands/controller/metrics";
import { PING_METRICS } from "#commands/icctl/subcommands/gateway/ping-metrics";
import { MONITOR_METRICS } from "#commands/icctl/subcommands/monitor/metrics";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";
import { runOrThrow } from "#test/harness/programs/process";

interface Rule {
  readonly record?: string;
  readonly alert?: string;
  readonly labels?: { readonly severity: string };
  readonly annotations?: { readonly runbook_url: string; readonly help_url?: string };
}

const readText = (path: string) => readFileSync(join(ROOT, path), "utf8");
const RULES_TEXT = readText("contrib/prometheus/ovn-ic.rules.yml");
const DASHBOARD_TEXT = readText("contrib/grafana/ovn-ic.json");
const { groups }: { groups: { rules: Rule[] }[] } = parse(RULES_TEXT);
const { panels }: { panels: { title: string; targets?: { expr: string }[] }[] } = JSON.parse(DASHBOARD_TEXT);
const RULES = groups.flatMap(({ rules }) => rules);

test.each([
  ["check", "config", "prometheus.yml"],
  ["test", "rules", "ovn-ic.rules.test.yml"],
  ["test", "rules", "ovn-ic.service.test.yml"],
])("promtool %s %s %s succeeds", async (verb, noun, file) => {
  expect(await runOrThrow(["promtool", verb, noun, join(ROOT, "contrib/prometheus", file)])).toContain(
    "SUCCESS",
  );
});

test("the rules and the dashboard use only existing metrics", () => {
  const known = [
    ...Object.keys({ ...METRICS, ...MONITOR_METRICS, ...PING_METRICS }),
    ...RULES.map(({ record }) => record),
  ];
  const used = `${RULES_TEXT}${DASHBOARD_TEXT}`.match(/(\w+:)?\b(ovn_ic|process)_[a-z_:]+/g);
  expect(used?.filter((name) => !known.includes(name.replace(/_bucket$/, "")))).toEqual([]);
});

test("each alert links to its own runbook entry, and the runbook has no other entries", () => {
  const entries = readText("docs/runbook.md")
    .split(/^## /m)
    .flatMap((section) =>
      (section.match(/(?<=^### ).+/gm) ?? []).map((name) => [
        name,
        `docs/runbook.md#${name.toLowerCase()}`,
        section.startsWith("Pages"),
      ]),
    );
  const alerts = RULES.flatMap(({ alert, annotations, labels }) =>
    alert === undefined ? [] : [[alert, annotations?.runbook_url, labels?.severity === "critical"]],
  );
  expect(alerts.sort()).toEqual(entries.sort());
});

test("the help link of an alert leads to a page for every check", () => {
  const templates = new Set(RULES.flatMap(({ annotations }) => annotations?.help_url ?? []));
  const pages = [...templates].flatMap((template) =>
    DOCTOR_CHECKS.map(({ group, name }) =>
      template.replace("{{ $labels.check_group }}", group).replace("{{ $labels.check }}", name),
    ),
  );
  expect(pages).toHaveLength(DOCTOR_CHECKS.length);
  expect(pages.filter((page) => !existsSync(join(ROOT, page)))).toEqual([]);
});

/** Series in the notation of promtool, with one sample every 10 s. Controller `b` is a standby. */
const INPUT_SERIES = {
  'ovn_ic_status{instance="a"}': "1x60",
  'ovn_ic_status{instance="b"}': "0x60",
  'ovn_ic_problems{instance="a"}': "3x60",
  'ovn_ic_problems{instance="b"}': "3x60",
  'ovn_ic_az_config_lag{instance="a"}': "2x60",
  'ovn_ic_az_config_lag{instance="b"}': "9x60",
  'up{job="ovn-ic", zone="removed"}': "1 stale",
  ovn_ic_tunnel_probes_sent_total: "0+40x60",
  ovn_ic_tunnel_probes_received_total: "0+30x60",
  ovn_ic_txn_success_total: "0+30x60",
  ovn_ic_txn_error_total: "0+20x60",
  ovn_ic_txn_try_again_total: "0+10x60",
  ovn_ic_units_planned_total: "0+50x60",
  'ovn_ic_pass_duration_seconds_bucket{le="1"}': "0+10x60",
  'ovn_ic_pass_duration_seconds_bucket{le="+Inf"}': "0+10x60",
  'process_cpu_seconds_total{job="ovn-ic"}': "0+5x60",
  'process_resident_memory_bytes{job="ovn-ic"}': `${2 ** 28}x60`,
};

// In a real deployment, these values depend on the speed of the machine or take minutes to produce.
test.each([
  ["Probe loss", "", [0.25]],
  ["State", "removed", [-1]],
  ["Transactions", "", [3, 2, 1]],
  ["Pass duration (p99), by stage", "", [0.99]],
  ["Work items planned", "", [5]],
  ["Zones behind nb_ic_cfg", "", [2]],
  ["Objects failing to reconcile", "", [3]],
  ["CPU and memory", "", [0.5, 0.25]],
])('the panel "%s" for zone "%s" shows %j', async (title, zone, values) => {
  const queries = panels.find((panel) => panel.title === title)?.targets ?? [];
  expect(queries).toHaveLength(values.length);
  const group = {
    interval: "10s",
    input_series: Object.entries(INPUT_SERIES).map(([series, samples]) => ({ series, values: samples })),
    promql_expr_test: queries.map(({ expr }, i) => ({
      expr: `round(sum(${expr.replaceAll("$zone", zone)}), 0.01)`,
      eval_time: "10m",
      exp_samples: [{ labels: "{}", value: values[i] }],
    })),
  };
  const file = join(createTempDirectory(), "test.yml");
  writeFileSync(file, JSON.stringify({ tests: [group] }));
  expect(await runOrThrow(["promtool", "test", "rules", file])).toContain("SUCCESS");
});
