/**
 * Runs every subcommand of `ovn-icctl` once, also with `--json`, with `--from` and through the library, and prints
 * one table of CPU time and peak memory. Exits with status 1 if a subcommand has no row, or if a row fails.
 *
 *     npm run bench -- width [--tenants=N,...] [--only=NAME,...] [--against=CHECKOUT] [--limit=SECONDS] [--keep]
 *                            [--hub-period=N]
 *
 * `--only` selects subcommands by their first word or as in `az-drain`, the `library`, or stages by their names.
 * `--against` compares with another built checkout. `--limit` is the elapsed time after which a command is stopped.
 * `--hub-period` puts one tenant in N on the hub.
 * `--keep` leaves each deployment running in the last stage that was needed, and prints its environment.
 */
import { execFileSync } from "node:child_process";
import { loadavg } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { formatShellExports, startSandbox } from "#sandbox/index";
import { exitWithError, parseCount, selectEntries } from "./ctl/options.ts";
import { describeMachine } from "./sync/report.ts";
import { ZONES } from "./tenants/deployment.ts";
import type { Case } from "./width/cases.ts";
import { COMMAND_TREE, READ_CASE, STAGE_SNAPSHOT } from "./width/cases.ts";
import { MIN_TENANTS } from "./width/layout.ts";
import type { Stage } from "./width/stages.ts";
import { STAGES, UNTIMED } from "./width/stages.ts";
import type { Outcome, Row } from "./width/table.ts";
import { formatOutcome, formatTable, isMeasured } from "./width/table.ts";
import { Target } from "./width/target.ts";

const { values } = parseArgs({
  options: {
    tenants: { type: "string", default: "100,1000" },
    only: { type: "string" },
    against: { type: "string" },
    limit: { type: "string", default: "600" },
    "hub-period": { type: "string", default: "100" },
    keep: { type: "boolean", default: false },
  },
});
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");

/** A case in its stage, with its rows of the table. */
interface Entry {
  readonly stage: Stage;
  readonly measurement: Case;
  readonly rows: readonly Row[];
}

/** Exits unless each subcommand, and each `--json` and `--from` of a subcommand, has a row or a reason. */
function checkCoverage(cases: readonly Case[]): void {
  const missing = [...COMMAND_TREE].flatMap(([name, options]) => {
    if (Object.hasOwn(UNTIMED, name)) return [];
    const lines = cases.flatMap(({ subcommand, labels }) => (subcommand === name ? labels : []));
    if (lines.length === 0) return [name];
    return ["--json", "--from"]
      .filter((option) => options.includes(option) && !lines.some((line) => line.split(" ").includes(option)))
      .map((option) => `${name} ${option}`);
  });
  if (missing.length > 0)
    exitWithError(`not timed: ${missing.join(", ")}: add a row or a reason to width/stages.ts`);
  const unknown = Object.keys(UNTIMED).filter((name) => !COMMAND_TREE.has(name));
  if (unknown.length > 0) exitWithError(`UNTIMED lists unknown subcommands: ${unknown.join(", ")}`);
}

function selectCases(all: readonly Entry[]): Entry[] {
  const listNames = ({ stage, measurement: { subcommand } }: Entry) => [
    stage.name,
    subcommand.replace(/ .*/, ""),
    subcommand.replace(" ", "-"),
  ];
  const known = Object.fromEntries(all.flatMap(listNames).map((name) => [name, name]));
  const names = new Set(selectEntries("--only", values.only, known).map(([name]) => name));
  return all.filter(
    (entry) => entry.measurement === READ_CASE || listNames(entry).some((name) => names.has(name)),
  );
}

async function measureEntry({ measurement, rows }: Entry, targets: readonly Target[], tenants: number) {
  const results: (readonly Outcome[])[] = [];
  for (const target of targets)
    results.push(
      await measurement.measure(target).catch((error: unknown) => {
        console.error(`bench: ${target.checkout}: ${error instanceof Error ? error.message : error}`);
        return [];
      }),
    );
  for (const [i, { stage, label, outcomes }] of rows.entries()) {
    const row = results.map((costs) => costs[i] ?? null);
    outcomes.push(row);
    console.error(`bench: ${tenants} tenants, ${stage}: ${label}: ${row.flatMap(formatOutcome).join(" ")}`);
  }
}

async function measureSize(tenants: number): Promise<void> {
  const sandbox = await startSandbox({
    azs: ZONES,
    routes: true,
    controllers: new Map(ZONES.map((zone) => [zone, "builtin"])),
    ovnIc: [process.execPath, join(root, "bin/ovn-ic"), "daemon"],
    keep: values.keep,
  });
  const own = new Target(root, sandbox, timeoutMs);
  const others =
    values.against === undefined ? [] : [new Target(resolve(values.against), sandbox, timeoutMs)];
  const lastStage = Math.max(...entries.map(({ stage }) => STAGES.indexOf(stage)));
  try {
    for (const stage of STAGES.slice(0, lastStage + 1)) {
      await stage.enter(own, { tenants, hubPeriod });
      const current = entries.filter((entry) => entry.stage === stage);
      if (current.some(({ rows }) => rows.some(({ label }) => label.includes(STAGE_SNAPSHOT))))
        await own.prepare(`snapshot save ${STAGE_SNAPSHOT} --overwrite`);
      for (const entry of current) await measureEntry(entry, [own, ...others], tenants);
    }
  } catch (error) {
    // The rows that were measured are still printed. The others have no outcome for this size, so they have failed.
    console.error(`bench: cannot prepare ${tenants} tenants:`, error);
  } finally {
    if (values.keep)
      console.error(
        `${formatShellExports(sandbox.layout)}# To stop it: ovn-icctl sandbox --stop ${sandbox.dir}`,
      );
    else await sandbox.stop();
  }
}

const sizes = values.tenants.split(",").map((text) => parseCount("--tenants", text, MIN_TENANTS));
const hubPeriod = parseCount("--hub-period", values["hub-period"], 1);
const timeoutMs = parseCount("--limit", values.limit, 1) * 1000;
checkCoverage(STAGES.flatMap(({ cases }) => cases));
const entries = selectCases(
  STAGES.flatMap((stage) =>
    stage.cases.map((measurement) => ({
      stage,
      measurement,
      rows: measurement.labels.map((label) => ({ stage: stage.name, label, outcomes: [] })),
    })),
  ),
);
const rows = entries.flatMap((entry) => entry.rows);

// `npm run bench` builds only the programs.
execFileSync(process.execPath, [join(root, "scripts/build.mjs"), "--libraries"], { stdio: "inherit" });
for (const [i, tenants] of sizes.entries()) {
  await measureSize(tenants);
  for (const { outcomes } of rows) outcomes[i] ??= [];
}

const readRows = entries.find(({ measurement }) => measurement === READ_CASE)?.rows ?? [];
const [start, read] = readRows.map(({ outcomes }) => outcomes.at(-1)?.[0]);
const readCost =
  isMeasured(start) && isMeasured(read) ? { ...read, cpuSeconds: read.cpuSeconds - start.cpuSeconds } : null;
console.log(formatTable(sizes, rows, readCost, values.against !== undefined));
const reasons = Object.entries(UNTIMED).map(([name, reason]) => `\`${name}\` (${reason})`);
console.log(`\nNot timed: ${reasons.join(", ")}.`);
const minutes = (process.uptime() / 60).toFixed(0);
console.log(
  `\nMachine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}. Duration: ${minutes} min.`,
);
if (!rows.every(({ outcomes }) => outcomes.every(([own]) => isMeasured(own)))) process.exitCode = 1;
