import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import type { DoctorCheck, DoctorReport, MuteState } from "#core/doctor/index";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#core/doctor/index";
import type { FleetDumps } from "#core/state/fleet-state";
import { selectPalette } from "../shared/colours.ts";
import { resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { getMuteFilePath, readMutes } from "../shared/mute-file.ts";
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
import { muteCommands } from "./mute-command.ts";
import { parseCheck, parseChecks } from "./parse-checks.ts";
import { runJoinChecklist } from "./zone-join-checklist.ts";

interface Options extends FleetOptions {
  readonly check?: readonly DoctorCheck[];
  readonly skip?: readonly DoctorCheck[];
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
    .option("--check <CHECK,...>", "Run only these checks (codes, names or groups)", parseChecks)
    .option("--skip <CHECK,...>", "Skip these checks", parseChecks)
    .option("--explain <CHECK>", "Show the documentation of a check", parseCheck)
    .option("--join <ZONE>", "Show the checklist for joining a zone to the interconnection")
    .option("--fix", "Run the suggested fixes that need no further input, after confirmation")
    .option("-y, --yes", "Do not ask for confirmation")
    .option("-v, --verbose", "Show every finding, without truncating long lists")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  addFleetOptions(command).action((options: Options) => runSubcommand("doctor", () => doctor(options)));
  for (const subcommand of muteCommands()) command.addCommand(subcommand);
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
  const { diagnosis, mutes, dumps } = options.fix === true ? await fix(options, found) : found;
  if (options.json === true) printJson("doctor", { ...diagnosis, mutes });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    print(formatDiagnosis(diagnosis, mutes, palette, options.verbose === true));
  }
  return reportUnreadableZones("doctor", dumps, exitStatus(diagnosis, options.failOn));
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
  readonly dumps: FleetDumps;
}

async function diagnose(options: Options): Promise<MutedReport> {
  const { check = DOCTOR_CHECKS, skip = [], config } = options;
  const mutes = readMutes(getMuteFilePath(config, process.env));
  const chosen = check.filter((one) => !skip.includes(one));
  const fleet = await readFleet(options, process.env);
  const muted = applyMutes(
    runChecks(fleet, chosen, { verbose: options.verbose === true }),
    mutes.filter(({ code }) => chosen.some((one) => one.code === code)),
    new Date(),
  );
  return { ...muted, dumps: fleet.dumps };
}

/**
 * How long to wait for a problem to disappear after its fix has run. The problem disappears only after
 * ovn-northd and the controllers have processed the change.
 */
const FIX_TIMEOUT_MS = 10_000;
const FIX_POLL_INTERVAL_MS = 250;

/** Runs the fixes that the user confirms, then repeats the checks. */
async function fix(options: Options, before: MutedReport): Promise<MutedReport> {
  if (options.from !== undefined) throw new CommandError("--fix cannot be used with --from");
  const endpoints = resolveFleetEndpoints(options, process.env);
  const wanted = before.diagnosis.problems.filter(isFixable);
  if (wanted.length === 0 || !(await confirmFixes(wanted, options.yes === true))) return before;
  // The databases may have changed while the prompt was waiting for input. Repeat the checks, and fix a
  // problem only if it has not changed since it was shown to the user.
  const now = await diagnose(options);
  const same = wanted.filter((problem) =>
    now.diagnosis.problems.some((one) => JSON.stringify(one) === JSON.stringify(problem)),
  );
  if (same.length < wanted.length)
    writeEscaped(2, "ovn-icctl doctor: skipping findings that changed since they were shown\n");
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
