// `ovn-ic doctor`: what is wrong in all zones, why it matters, and the commands that mend it.

import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import type { DoctorCheck, DoctorReport, MuteState } from "#core/doctor/index";
import { applyMutes, DOCTOR_CHECKS, excludeBaseline, runChecks } from "#core/doctor/index";
import type { FleetState } from "#core/state/fleet-state";
import { selectPalette } from "../shared/colours.ts";
import { resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { readInputFile } from "../shared/files.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { getMuteFilePath, parseJsonFile, readMutes } from "../shared/mute-file.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "../shared/output.ts";
import { confirmFixes, isFixable, runFixCommands } from "./fix.ts";
import { formatDiagnosis } from "./format.ts";
import { runJoinChecklist } from "./join.ts";
import { muteCommands } from "./mute-command.ts";
import { parseCheck, parseChecks } from "./parse-checks.ts";

interface Options extends FleetOptions {
  readonly check?: readonly DoctorCheck[];
  readonly skip?: readonly DoctorCheck[];
  readonly baseline?: string;
  readonly if?: string;
  readonly join?: string;
  readonly explain?: DoctorCheck;
  readonly fix?: boolean;
  readonly yes?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

export function doctorCommand(): Command {
  const command = new Command("doctor")
    .description("what is wrong, why it matters, and the commands that mend it")
    .option("--check <CHECK,...>", "make these checks only: codes, names or groups", parseChecks)
    .option("--skip <CHECK,...>", "leave these out", parseChecks)
    .option("--explain <CHECK>", "tell all about a check", parseCheck)
    .option("--baseline <FILE>", "tell only what is not in an earlier output of --json")
    .option(
      "--if <COMMAND>",
      'tell only what a line of ovn-ic-nbctl would cause, as "ts-add ts9", and run nothing',
    )
    .option("--join <ZONE>", "what a zone needs to take part, in order")
    .option("--fix", "run the commands that need nothing else to be known, after asking")
    .option("--yes", "don't ask")
    .option("-v, --verbose", "all problems, however many there are of a kind")
    .option("--json", "print JSON")
    .addOption(failOnOption());
  addFleetOptions(command).action((options: Options) => runSubcommand("doctor", () => doctor(options)));
  for (const one of muteCommands()) command.addCommand(one);
  return command;
}

async function doctor(options: Options): Promise<number> {
  if (options.explain !== undefined) {
    const { renderMarkdown } = await import("../shared/format/markdown.ts");
    const page = readCheckDocumentation(options.explain.code);
    print(renderMarkdown(page, await selectPalette(process.stdout, process.env)));
    return EXIT_STATUS.ok;
  }
  if (options.join !== undefined) return runJoinChecklist(options.join, options, options.json === true);
  const found = await diagnose(options);
  const { diagnosis, mutes } = options.fix === true ? await fix(options, found) : found;
  if (options.json === true) printJson("doctor", { ...diagnosis, mutes });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    print(formatDiagnosis(diagnosis, mutes, palette, options.verbose === true));
  }
  return exitStatus(diagnosis, options.failOn);
}

/** Returns the help page of a check. The build embeds the pages. */
function readCheckDocumentation(code: string): string {
  const pages: unknown = JSON.parse(__OVN_IC_DOCTOR_PAGES__);
  const page = new Map(Object.entries(pages ?? {})).get(code);
  return typeof page === "string" ? page : "";
}

interface MutedReport {
  readonly diagnosis: DoctorReport;
  readonly mutes: readonly MuteState[];
}

async function diagnose(options: Options): Promise<MutedReport> {
  const { check = DOCTOR_CHECKS, skip = [], baseline, config } = options;
  const known = baseline === undefined ? new Set<string>() : readBaseline(baseline);
  const mutes = readMutes(getMuteFilePath(config, process.env));
  const chosen = check.filter((one) => !skip.includes(one));
  const fleet = await readFleet(options, process.env);
  const now = runChecks(fleet, chosen, { verbose: options.verbose === true });
  const all = options.if === undefined ? now : await findSimulatedProblems(fleet, options.if, now, chosen);
  const muted = applyMutes(
    all,
    mutes.filter(({ code }) => chosen.some((one) => one.code === code)),
    new Date(),
  );
  return { ...muted, diagnosis: excludeBaseline(muted.diagnosis, known) };
}

/** What there would be after a command that there isn't now. */
async function findSimulatedProblems(
  fleet: FleetState,
  line: string,
  now: DoctorReport,
  checks: readonly DoctorCheck[],
): Promise<DoctorReport> {
  const { simulateNbctlCommand } = await import("./simulate-command.ts");
  return excludeBaseline(
    runChecks(await simulateNbctlCommand(fleet, line), checks),
    new Set(now.problems.map(({ id }) => id)),
  );
}

/** The problems of an earlier output, by their ids. */
function readBaseline(path: string): Set<string> {
  const output = parseJsonFile(path, readInputFile(path).toString("utf8"));
  const problems =
    typeof output === "object" && output !== null && "problems" in output ? output.problems : undefined;
  if (!Array.isArray(problems))
    throw new CommandError(`${path}: it is no output of \`ovn-ic doctor --json\``);
  return new Set(problems.map((problem: unknown) => getProblemId(problem)));
}

function getProblemId(problem: unknown): string {
  return typeof problem === "object" && problem !== null && "id" in problem ? String(problem.id) : "";
}

/** How long to wait for a fixed problem to disappear. ovn-northd and the controllers must react first. */
const FIX_TIMEOUT_MS = 10_000;
const FIX_POLL_INTERVAL_MS = 250;

/** Mends what can be, and looks again. */
async function fix(options: Options, before: MutedReport): Promise<MutedReport> {
  if (options.if !== undefined) throw new CommandError("--fix mends what is, and --if tells what would be");
  if (options.from !== undefined) throw new CommandError("--fix needs live databases, and not --from");
  const endpoints = resolveFleetEndpoints(options, process.env);
  const wanted = before.diagnosis.problems.filter(isFixable);
  if (wanted.length === 0 || !(await confirmFixes(wanted, options.yes === true))) return before;
  // Meanwhile somebody else may have done something: what is not as it was shown is left alone.
  const now = await diagnose(options);
  const same = wanted.filter((problem) =>
    now.diagnosis.problems.some((one) => JSON.stringify(one) === JSON.stringify(problem)),
  );
  if (same.length < wanted.length)
    writeEscaped(2, "ovn-ic doctor: not all is as it was: what has changed is left alone\n");
  const fixedIds = new Set(same.filter((problem) => runFixCommands(problem, endpoints)).map(({ id }) => id));
  for (const end = performance.now() + FIX_TIMEOUT_MS; ; await delay(FIX_POLL_INTERVAL_MS)) {
    const after = await diagnose(options);
    const isLeft = after.diagnosis.problems.some(({ id }) => fixedIds.has(id));
    if (!isLeft || performance.now() > end) return after;
  }
}

function exitStatus({ problems, skipped }: DoctorReport, failOn: FailOnSeverity): number {
  if (problems.some(({ severity }) => meetsFailThreshold(severity, failOn))) return EXIT_STATUS.findings;
  return skipped.some(({ failed }) => failed) ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
}
