/**
 * Measures how long traffic is interrupted by a gateway failover, both with this project's controller and
 * with OVN's ovn-ic. The benchmark must run as root.
 *
 *     npm run bench -- failover [--runs N] [--case NAME]... [--controller NAME]... [--against CHECKOUT]
 *
 * `--against` compares this checkout with another built checkout instead of OVN.
 *
 * The controllers are measured in turn, in identical deployments. All deployments use the system's
 * ovsdb-server, ovn-northd, ovn-controller and ovs-vswitchd, and the OVN 26.03 schemas. The summary table is
 * written to stdout, and the result of each run is written to stderr.
 */
import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { upperFirst } from "#core/util/upper-first";
import { requireNetworking } from "#test/e2e/namespaces";
import { programCommand, ROOT } from "#test/harness/programs/built-programs";
import { exitWithError } from "./ctl/options.ts";
import type { FailoverCase } from "./failover/cases.ts";
import { CASES } from "./failover/cases.ts";
import { Deployment } from "./failover/deployment.ts";
import { useTemporaryDirectory } from "./failover/temporary-directory.ts";
import { printHead, printRow } from "./markdown.ts";
import { reportMiss } from "./misses.ts";
import { describeMachine, summarizeValues } from "./sync/report.ts";
import { programAt } from "./upstream.ts";

/**
 * The maximum number of attempts for each run. Retries are needed because BFD can flap on a busy machine,
 * which invalidates the run.
 */
const MAX_ATTEMPTS = 4;

const sid = programAt(join(process.env.OVN_SID_ROOT ?? join(ROOT, ".cache/ovn-sid"), "usr/bin/ovn-ic"));

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "5" },
    case: { type: "string", multiple: true, default: [] },
    controller: { type: "string", multiple: true, default: [] },
    against: { type: "string" },
  },
});
const [SUBJECT, BASELINE] = ["ovn-ic-tools", values.against === undefined ? "ovn-26.03" : "baseline"];
const CONTROLLERS = [
  { name: SUBJECT, command: programCommand("ovn-ic") },
  ...(values.against === undefined
    ? [
        { name: "ovn-23.03", command: ["/usr/bin/ovn-ic"] },
        { name: BASELINE, command: sid.words },
      ]
    : [{ name: BASELINE, command: [process.execPath, resolve(values.against, "bin/ovn-ic")] }]),
];
const runs = Number(values.runs);
if (!Number.isInteger(runs) || runs < 1) exitWithError("--runs: expected a positive integer");
const cases = selectByName("case", CASES, values.case);
const controllers = selectByName("controller", CONTROLLERS, values.controller);

/** Returns the items that have the given names. Returns all items if no names are given. */
function selectByName<T extends { name: string }>(kind: string, all: readonly T[], names: string[]): T[] {
  const known = all.map(({ name }) => name);
  for (const name of names)
    if (!known.includes(name))
      exitWithError(`unknown ${kind} "${name}": expected one of ${known.join(", ")}`);
  return all.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** Measures one run. Returns the outage in milliseconds, or undefined if all attempts were invalid. */
async function measureRun(fault: FailoverCase, run: number, name: string, deployment: Deployment) {
  const label = `${fault.name}, run ${run + 1}, ${name}`;
  const { timeoutMs } = fault;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    try {
      const controller = await deployment.beginRun();
      const outage = await fault.measure({ deployment, controller, phase: (run + 0.5) / runs, timeoutMs });
      console.error(`${label}: ${formatSeconds(outage, timeoutMs)} s`);
      return outage;
    } catch (error) {
      console.error(
        `${label}: attempt ${attempt} is invalid: ${error instanceof Error ? error.message : error}`,
      );
    } finally {
      await deployment.endRun();
    }
  }
  reportMiss(`${label} has no valid attempt`);
  return undefined;
}

/** Measures all runs of a case, and returns the cells of its table row. */
async function measureCase(fault: FailoverCase, deployments: Map<string, Deployment>): Promise<string[]> {
  const outages = new Map([...deployments.keys()].map((name): [string, number[]] => [name, []]));
  for (let run = 0; run < runs; run++) {
    const tasks = [...deployments].map(([name, deployment]) => async () => {
      const outage = await measureRun(fault, run, name, deployment);
      if (outage !== undefined) outages.get(name)?.push(outage);
    });
    if (fault.concurrent) await Promise.all(tasks.map((task) => task()));
    else for (const task of tasks) await task();
  }
  const median = (name: string) => summarizeValues(outages.get(name) ?? [])?.median;
  const cells = [...outages.values()].map((samples) => formatOutages(samples, fault.timeoutMs));
  return [upperFirst(fault.title), ...cells, formatRatio(median(SUBJECT), median(BASELINE), fault.timeoutMs)];
}

function formatSeconds(outage: number, timeoutMs: number): string {
  return Number.isFinite(outage) ? (outage / 1000).toFixed(2) : `> ${timeoutMs / 1000}`;
}

function formatOutages(outages: readonly number[], timeoutMs: number): string {
  const summary = summarizeValues(outages);
  if (summary === null) return "no valid run";
  const format = (outage: number) => formatSeconds(outage, timeoutMs);
  const { median, least, greatest, count } = summary;
  const range = least === greatest ? "" : ` (${format(least)} to ${format(greatest)})`;
  return `${format(median)}${range}${count < runs ? `, ${count} of ${runs} runs` : ""}`;
}

/**
 * Formats the ratio of two outage durations. If either outage lasted until the timeout, the ratio is shown as
 * an upper or lower bound.
 */
function formatRatio(outage: number | undefined, baseline: number | undefined, timeoutMs: number): string {
  if (outage === undefined || baseline === undefined || Math.min(outage, baseline) === Infinity) return "";
  if (outage === Infinity) return `> ${(timeoutMs / baseline).toFixed(2)}`;
  if (baseline === Infinity) return `< ${(outage / timeoutMs).toFixed(2)}`;
  return (outage / baseline).toFixed(2);
}

function readVersion([program = "", ...args]: readonly string[]): string {
  return execFileSync(program, [...args, "--version"], { encoding: "utf8" }).split("\n")[0] ?? "";
}

await requireNetworking();
const versions = controllers.map(({ name, command }) => `${name}: ${readVersion(command)}`);
const dataPlane = ["ovsdb-server", "ovn-northd", "ovn-controller", "ovs-vswitchd"].map((name) =>
  readVersion([name]),
);

useTemporaryDirectory();
const cleanUps: (() => unknown)[] = [];
try {
  const deployments = new Map<string, Deployment>();
  for (const { name, command } of controllers)
    deployments.set(name, await Deployment.start(command, sid.schemas, (task) => cleanUps.unshift(task)));
  const rows: string[][] = [];
  for (const fault of cases) rows.push(await measureCase(fault, deployments));
  console.log(
    `Longest outage in either direction, in seconds: median (range) of ${runs} run(s).\nThe ratio is ${SUBJECT} / ${BASELINE}.\n`,
  );
  printHead(["Fault"], [...[...deployments.keys()].map((name) => `${name} (s)`), "Ratio"]);
  for (const row of rows) printRow(...row);
  console.log(`\nControllers: ${versions.join("; ")}.`);
  console.log(`All deployments: ${dataPlane.join("; ")}; schemas of OVN 26.03; BFD at 100 ms × 3.`);
  console.log(`Machine: ${describeMachine()}.`);
} finally {
  for (const cleanUp of cleanUps) await cleanUp();
}
