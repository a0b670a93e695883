/**
 * Compares both builds of this checkout with OVN, and writes bench/RESULTS.md. Allow two to three hours on two idle
 * cores. The sections with real packets require root.
 *
 *     [OVN_MAIN_ROOT=DIRECTORY [OVN_MAIN_COMMIT=HASH]] npm run bench [-- [--report=NAME,...] [--trial]]
 *
 * `--report` regenerates only the sections of the named benchmarks, and keeps the others.
 * `--trial` checks the benchmark itself: it uses tiny databases and only prints the sections.
 * If a section fails, the report contains the error in its place, and the exit status is 1.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "#test/harness/programs/built-programs";
import { selectEntries } from "./ctl/options.ts";
import { reportCommands } from "./results/commands.ts";
import { reportCloud, reportController, reportLogicalFlows } from "./results/controller.ts";
import { reportManyRoutes, reportMonitor, reportRoutingDomain, reportTenants } from "./results/diagnosis.ts";
import { reportDrain, reportFailover, reportGatewayPing } from "./results/gateways.ts";
import { reportEndurance, reportIdleSync, reportLatency, reportManyZones } from "./results/operation.ts";
import { describeRun, formatReport, parseSections } from "./results/report-file.ts";
import { runBenchmark } from "./results/run-benchmark.ts";

const REPORT_PATH = join(ROOT, "bench/RESULTS.md");

const { trial, report } = parseArgs({
  options: { trial: { type: "boolean", default: false }, report: { type: "string" } },
}).values;
const runs = trial ? 1 : 3;
const scale = (count: number) => (trial ? count / 50 : count);

type Section = readonly [
  title: string,
  benchmarks: readonly string[],
  measure: () => string | Promise<string>,
];

const sections: readonly Section[] = [
  // The commands run first, because starting a child process takes longer once this process has grown.
  ["ovn-ic-nbctl and ovn-ic-sbctl", ["ctl"], () => reportCommands(scale(10_000), scale(50_000), runs)],
  ["Controller in a cloud", ["sync"], () => reportCloud(runs, trial)],
  ["Controller in a small zone", ["sync"], () => reportController(scale(1000), runs)],
  ["Controller in a large zone", ["sync"], () => reportController(scale(50_000), 1)],
  ["Time to logical flows", ["convergence"], () => reportLogicalFlows(scale(10_000), runs)],
  ["Many zones", ["deployment"], () => reportManyZones(trial ? 3 : 16)],
  ["Synchronization from cron", ["idle-sync"], () => reportIdleSync([scale(1000), scale(50_000)], runs)],
  [
    "A daemon that runs for a long time",
    ["endurance"],
    () => reportEndurance(trial ? 10_000 : 300_000, trial),
  ],
  ["Distant servers", ["latency"], () => reportLatency(scale(300))],
  ["Diagnosis of one large routing domain", ["reachability"], () => reportRoutingDomain(runs, trial)],
  ["Diagnosis with many routes", ["diagnostics"], () => reportManyRoutes(runs, trial)],
  ["Diagnosis with many tenants", ["tenants"], () => reportTenants(runs, trial)],
  ["The monitor and its web UI", ["monitor-changes", "web-ui"], () => reportMonitor(runs, trial)],
  ["Gateway failover", ["failover"], () => reportFailover(runs)],
  ["Gateway drain", ["drain"], () => reportDrain(runs)],
  ["Tunnel probes", ["gateway-ping"], () => reportGatewayPing(trial)],
  ["Few attached routers in a large zone", ["large-zone"], () => reportLargeZone("tenants")],
  ["Many VMs on provider networks", ["large-zone"], () => reportLargeZone("provider")],
  ["A large kube-ovn cluster", ["large-zone"], () => reportLargeZone("kube")],
];

function reportLargeZone(shape: string): string {
  const size = trial ? ["--size=3", "--churn-seconds=2", "--election-runs=1"] : [];
  return runBenchmark("large-zone", `--shape=${shape}`, `--runs=${runs}`, ...size);
}

function selectSections(): readonly Section[] {
  const known = Object.fromEntries(
    sections.flatMap(([, benchmarks]) => benchmarks.map((name) => [name, name])),
  );
  const names = selectEntries("--report", report, known).map(([name]) => name);
  return sections.filter(([, benchmarks]) => benchmarks.some((name) => names.includes(name)));
}

const run = describeRun();
for (const [title, , measure] of selectSections()) {
  let body: string;
  try {
    body = `${run}\n\n${await measure()}`;
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
    body = `${run}\n\n**Not measured:** ${error instanceof Error ? error.message : error}`;
  }
  console.log(`\n## ${title}\n\n${body}\n`);
  console.error(`bench: ${process.uptime().toFixed(0)} s elapsed`);
  if (trial) continue;
  // Each section is saved at once, so that an interruption loses only the current one.
  const bodies = parseSections(readFileSync(REPORT_PATH, "utf8")).set(title, body);
  writeFileSync(
    REPORT_PATH,
    formatReport(
      sections.map(([name]) => name),
      bodies,
    ),
  );
}
