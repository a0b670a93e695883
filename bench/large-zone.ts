/**
 * Measures what the commands and the controller cost a large zone in which few routers are interconnected.
 * The output is the section of RESULTS.md.
 *
 *     npm run bench -- large-zone [--tenants=N] [--routes=N] [--runs=N] [--election-runs=N] [--parts=NAME,...]
 *                                 [--only=NAME,...] [--against=CHECKOUT] [--elections-against] [--update-report]
 *
 * `--tenants` is the number of unattached tenants. `--parts` selects keys of `PARTS`, and `--only` selects keys of
 * `COMMANDS`. `--against` compares with another built checkout, which is labelled with the name of its directory.
 * Its elections are counted only with `--elections-against`. `--update-report` replaces the section in RESULTS.md.
 */
import { loadavg } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "#test/harness/programs/built-programs";
import { parseCount, selectEntries } from "./ctl/options.ts";
import type { Build, Subcommand } from "./large-zone/commands.ts";
import { COMMANDS } from "./large-zone/commands.ts";
import { measureControllers } from "./large-zone/controllers.ts";
import { formatCostRows, formatHead, formatRow, measureCost, measureSeries } from "./large-zone/cost.ts";
import { ATTACHED_TENANTS, LargeZone, VMS_PER_TENANT } from "./large-zone/deployment.ts";
import { NbCluster } from "./large-zone/elections.ts";
import { describeCommit, LARGE_ZONE_TITLE, replaceSection } from "./results/report-file.ts";
import { findNativeVariants, nodeVariant, variantFromPath } from "./sync/controller-process.ts";
import { describeMachine } from "./sync/report.ts";
import { NODE_VARIANT_NAME } from "./sync/variant-names.ts";
import { findUpstreamDirectories } from "./upstream.ts";

/** The parts always run in this order, because the last part stops az1's daemons. */
const PARTS = { commands: reportCommands, elections: reportElections, controller: reportControllers };
const ELECTION_COMMANDS: readonly Subcommand[] = [COMMANDS.status, COMMANDS.trace, COMMANDS.snapshot];

const { values } = parseArgs({
  options: {
    tenants: { type: "string", default: "2000" },
    routes: { type: "string", default: "200" },
    runs: { type: "string", default: "3" },
    "election-runs": { type: "string", default: "20" },
    parts: { type: "string" },
    only: { type: "string" },
    against: { type: "string" },
    "elections-against": { type: "boolean", default: false },
    "update-report": { type: "boolean", default: false },
  },
});
const tenants = parseCount("--tenants", values.tenants, 0);
const routes = parseCount("--routes", values.routes, 0);
const runs = parseCount("--runs", values.runs, 1);
const electionRuns = parseCount("--election-runs", values["election-runs"], 1);
const parts = new Map(selectEntries("--parts", values.parts, PARTS));
const commands = selectEntries<Subcommand>("--only", values.only, COMMANDS).map(([, command]) => command);
const builds: Build[] = [{ name: NODE_VARIANT_NAME, checkout: ROOT }];
if (values.against !== undefined)
  builds.push({ name: basename(resolve(values.against)), checkout: resolve(values.against) });

const lines: string[] = [];

/** Prints a part of the section at once, so that a later failure does not lose it. */
function print(text: string): void {
  lines.push(text);
  console.log(text);
}

async function reportCommands(zone: LargeZone): Promise<void> {
  print(
    `\nThe commands run on Node.js. \`monitor\` is measured until its first analysis is complete.\n\n${formatHead()}`,
  );
  for (const command of commands) {
    const measure = (build: Build) => measureCost(zone, () => command.run(build, zone.environment));
    print(formatCostRows(`\`${command.label}\``, await measureSeries(builds, runs, measure)));
  }
}

async function reportElections(zone: LargeZone): Promise<void> {
  print(`
In the next table, az1's NB is an otherwise idle cluster of three members with the default election timer of one second.
*Elections* is the increase of the Raft term during all runs.

${formatHead(["Runs", "Failed runs", "Elections"])}`);
  const cluster = await NbCluster.start(zone);
  try {
    for (const command of commands.filter((one) => ELECTION_COMMANDS.includes(one)))
      for (const build of values["elections-against"] ? builds : builds.slice(0, 1)) {
        const { failedRuns, elections } = await cluster.countElections(command, build, electionRuns);
        print(formatRow([`\`${command.label}\``, build.name, electionRuns, failedRuns, elections]));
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
  print(`
A controller starts in az1, which has already converged. The wall time ends when NB has a new transit switch, and the other values
end when the controller is idle. \`ovn-northd\` is not running, and the IC databases have the schemas of ${upstream.name}.

${formatHead()}`);
  print(formatCostRows("Controller", await measureControllers(zone, variants, upstream, runs)));
}

const count = (value: number) => value.toLocaleString("en");
const reportProgress = (step: string) =>
  console.error(`bench: ${step} done after ${process.uptime().toFixed(0)} s`);

print(`Zone az1 has ${ATTACHED_TENANTS} routers that are attached to transit switches, and ${count(tenants)} unattached tenants with ${count(tenants * VMS_PER_TENANT)} VM ports.
Zone az2 advertises ${count(routes)} static routes. *Longest wait* is the longest response time for another client of az1's NB or SB.
*Servers* are those of az1's NB and SB and of the IC databases. Times and peak memory are medians of ${runs} runs.

Measured by \`npm run bench -- large-zone\` at commit ${describeCommit()}.
Machine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)} at the start.`);
const zone = await LargeZone.start({ tenants, routes });
try {
  reportProgress("setup");
  for (const [name, report] of Object.entries(PARTS).filter(([name]) => parts.has(name))) {
    await report(zone);
    reportProgress(name);
  }
} finally {
  await zone.stop();
}
if (values["update-report"]) replaceSection(LARGE_ZONE_TITLE, lines.join("\n"));
