/**
 * Measures what the commands and the controller cost a large zone in which few routers are interconnected.
 * The output is the shape's section of RESULTS.md.
 *
 *     npm run bench -- large-zone [--shape=tenants|provider|kube] [--size=N] [--routes=N] [--runs=N]
 *                                 [--election-runs=N] [--churn-seconds=N] [--parts=NAME,...] [--only=NAME,...]
 *                                 [--against=CHECKOUT] [--elections-against]
 *
 * `--size` is the number of unattached tenants, provider networks or nodes. `--routes` applies only to `tenants`.
 * `--parts` selects keys of `PARTS`, and `--only` selects commands from `defineCommands`. The shape sets the defaults.
 * `--against` compares with another built checkout, which is labelled with the name of its directory.
 * Its elections are counted only with `--elections-against`.
 */
import { execFileSync } from "node:child_process";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "#test/harness/programs/built-programs";
import { exitWithError, parseCount, selectEntries } from "./ctl/options.ts";
import { measureChurn } from "./large-zone/churn.ts";
import type { Build, Subcommand } from "./large-zone/commands.ts";
import { defineCommands } from "./large-zone/commands.ts";
import { measureControllers } from "./large-zone/controllers.ts";
import { formatCostHead, formatCostRows, measureCost, measureSeries } from "./large-zone/cost.ts";
import { LargeZone } from "./large-zone/deployment.ts";
import { NbCluster } from "./large-zone/elections.ts";
import { KUBE_SHAPE } from "./large-zone/kube-shape.ts";
import { PROVIDER_SHAPE } from "./large-zone/provider-shape.ts";
import { TENANTS_SHAPE } from "./large-zone/tenants-shape.ts";
import { printRow } from "./markdown.ts";
import { findNativeVariants, nodeVariant, variantFromPath } from "./sync/controller-process.ts";
import { NODE_VARIANT_NAME } from "./sync/variant-names.ts";
import { findUpstreamDirectories } from "./upstream.ts";

/** The parts always run in this order, because the last part stops az1's daemons. */
const PARTS = {
  commands: reportCommands,
  churn: reportChurn,
  elections: reportElections,
  controller: reportControllers,
};
const SHAPES = new Map([
  ["tenants", TENANTS_SHAPE],
  ["provider", PROVIDER_SHAPE],
  ["kube", KUBE_SHAPE],
]);

const { values } = parseArgs({
  options: {
    shape: { type: "string", default: "tenants" },
    size: { type: "string" },
    routes: { type: "string", default: "200" },
    runs: { type: "string", default: "3" },
    "election-runs": { type: "string" },
    "churn-seconds": { type: "string", default: "30" },
    parts: { type: "string" },
    only: { type: "string" },
    against: { type: "string" },
    "elections-against": { type: "boolean", default: false },
  },
});
const shape =
  SHAPES.get(values.shape) ??
  exitWithError(`--shape: unknown name "${values.shape}": expected ${[...SHAPES.keys()].join(", ")}`);
const size = parseCount("--size", values.size ?? String(shape.defaultSize), shape.minSize);
if (size > shape.maxSize) exitWithError(`--size: expected at most ${shape.maxSize}, got ${size}`);
const routes = parseCount("--routes", values.routes, 0);
const runs = parseCount("--runs", values.runs, 1);
const electionRuns = parseCount("--election-runs", values["election-runs"] ?? String(shape.electionRuns), 1);
const churnSeconds = parseCount("--churn-seconds", values["churn-seconds"], 1);
const parts = new Map(selectEntries("--parts", values.parts ?? shape.parts.join(), PARTS));
if (parts.has("churn") && shape.churn === undefined)
  exitWithError(`--parts: shape ${values.shape} does not support churn`);
const allCommands = defineCommands(shape.targets);
const commands = selectEntries<Subcommand>("--only", values.only ?? shape.commands.join(), allCommands).map(
  ([, command]) => command,
);
const electionCommands = shape.electionCommands
  .map((name) => allCommands[name])
  .filter((command) => commands.includes(command));
const builds: Build[] = [{ name: NODE_VARIANT_NAME, checkout: ROOT }];
if (values.against !== undefined)
  builds.push({ name: basename(resolve(values.against)), checkout: resolve(values.against) });

async function reportCommands(zone: LargeZone): Promise<void> {
  console.log(
    `\nThe commands run on Node.js. \`monitor\` is measured until its first analysis is complete.\n\n${formatCostHead()}`,
  );
  for (const command of commands) {
    const measure = (build: Build) => measureCost(zone, () => command.run(build, zone.environment));
    console.log(formatCostRows(`\`${command.label}\``, await measureSeries(builds, runs, measure)));
  }
}

async function reportChurn(zone: LargeZone): Promise<void> {
  const { churn } = shape;
  if (churn === undefined) return;
  console.log(`
In the next table, \`monitor\` is already running, and one port of az1 is replaced every second for ${churnSeconds} s.
\`ovn-northd\` is suspended, and the benchmark writes the port bindings.

${formatCostHead()}`);
  const measure = (build: Build) => measureChurn(zone, build, churn, churnSeconds);
  console.log(formatCostRows("`monitor`", await measureSeries(builds, runs, measure)));
}

async function reportElections(zone: LargeZone): Promise<void> {
  console.log(`
In the next table, az1's NB is an otherwise idle cluster of three members with the default election timer of one second.
*Elections* is the increase of the Raft term during all runs.

${formatCostHead(["Runs", "Failed runs", "Elections"])}`);
  const cluster = await NbCluster.start(zone);
  try {
    for (const command of electionCommands)
      for (const build of values["elections-against"] ? builds : builds.slice(0, 1)) {
        const { failedRuns, elections } = await cluster.countElections(command, build, electionRuns);
        printRow(`\`${command.label}\``, build.name, electionRuns, failedRuns, elections);
      }
  } finally {
    await cluster.stop();
  }
}

async function reportControllers(zone: LargeZone): Promise<void> {
  const variants = [
    ...builds.map(({ checkout, name }) => nodeVariant(checkout, name)),
    ...findNativeVariants(),
  ];
  const upstream = variantFromPath(join(findUpstreamDirectories().at(-1) ?? "", "ovn-ic"));
  console.log(`
A controller starts in az1, which has already converged. The wall time ends when NB has a new transit switch, and the other values
end when the controller is idle. \`ovn-northd\` is not running, and the IC databases have the schemas of ${upstream.name}.

${formatCostHead()}`);
  console.log(formatCostRows("Controller", await measureControllers(zone, variants, upstream, runs)));
}

const reportProgress = (step: string) =>
  console.error(`bench: ${step} done after ${process.uptime().toFixed(0)} s`);

// `npm run bench` rebuilds only the programs.
if (commands.includes(allCommands.library))
  execFileSync(process.execPath, [join(ROOT, "scripts/build.mjs"), "--libraries"]);

console.log(`${shape.describe(size, routes)}
*Longest wait* is the longest response time for another client of az1's NB or SB.
*Servers* are those of az1's NB and SB and of the IC databases. Times and peak memory are medians of ${runs} runs.`);
const zone = await LargeZone.start((empty) => shape.populate(empty, size, routes));
try {
  reportProgress("setup");
  for (const [name, report] of Object.entries(PARTS).filter(([name]) => parts.has(name))) {
    await report(zone);
    reportProgress(name);
  }
} finally {
  await zone.stop();
}
