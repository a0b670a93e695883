import type { Command } from "commander";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import type { Diagnostic } from "#core/model/index";
import { DATABASE_LABELS, DATABASE_NAMES, IC_NB_RESET_REASON } from "#core/model/index";
import { FOREIGN_IC_REASON } from "#core/model/recovery/foreign-ic-database";
import type { SyncResult, SyncStatus } from "#core/sync/pass/result";
import { SyncError } from "#core/sync/pass/result";
import { simulateZone, syncZone } from "#core/sync/pass/sync-zone";
import { UNNAMED_ZONE_REASON } from "#core/sync/reconcilers/index";
import { getReadFailureKind, SOCKET_OWNER_HINT } from "#core/util/connection-failures";
import { groupByKeys } from "#core/util/group-by";
import { ProblemError } from "#core/util/problem";
import { setUpV8 } from "#platform/v8-tuning";
import { selectPalette } from "../shared/colors.ts";
import { getCommandClock } from "../shared/command-clock.ts";
import { describeRemoteSource } from "../shared/databases/remote-sources.ts";
import { formatHintLines } from "../shared/hints.ts";
import { writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, print } from "../shared/output.ts";
import { ProgressLine } from "../shared/progress.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";
import {
  EMPTY_RESULT,
  formatSyncJson,
  formatSyncPlan,
  formatSyncSummary,
  printSyncWarning,
} from "./format.ts";
import type { SyncCommandOptions } from "./options.ts";
import { defineSyncCommand, resolveSyncZone } from "./options.ts";
import { runSyncWatch } from "./watch.ts";

const SYNC_EXIT_STATUS: Readonly<Record<SyncStatus, number>> = {
  "in-sync": EXIT_STATUS.ok,
  changes: EXIT_STATUS.findings,
  standby: EXIT_STATUS.standby,
  "not-converged": EXIT_STATUS.timeout,
  error: EXIT_STATUS.unknown,
};

/** The maximum number of findings printed for each reason. For the remaining findings, only a count is printed. */
const MAX_FINDINGS_PER_REASON = 10;

export function syncCommand(): Command {
  return defineSyncCommand().action((options: SyncCommandOptions) => runSync(options));
}

async function runSync(options: SyncCommandOptions): Promise<void> {
  setUpV8();
  const signals = new TerminationSignals();
  try {
    if (options.watch) await runSyncWatch(options, signals);
    else await printResult(options, signals, await runPass(options, signals));
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    const notStarted: SyncResult = { ...EMPTY_RESULT, status: "error", message: error.message };
    await printResult(options, signals, error instanceof SyncError ? error.result : notStarted);
    // Print the hints separately, because the message in the result must be a single line.
    for (const line of formatHintLines(error.hints)) writeEscaped(2, `${line}\n`);
    if (getReadFailureKind(error) === "socket-denied")
      writeEscaped(2, `${formatHintLines([SOCKET_OWNER_HINT])}\n`);
    else if (error instanceof SyncError && mayHaveWrongRemotes(error)) printRemoteSources(options);
  } finally {
    signals.release();
  }
}

function mayHaveWrongRemotes({ code, result }: SyncError): boolean {
  const isForeign = result.notes.some(
    ({ reason }) => reason === IC_NB_RESET_REASON || reason === FOREIGN_IC_REASON,
  );
  return isForeign || code === "unreachable" || code === "invalid-config";
}

function printRemoteSources(options: SyncCommandOptions): void {
  const resolver = new EndpointResolver(resolveSyncZone(options, process.env).zoneOptions);
  const endpoints = DATABASE_NAMES.map(
    (name) => [DATABASE_LABELS[name], resolver.resolveDatabase(name)] as const,
  );
  // The command line already shows the remotes that come from options.
  if (endpoints.every(([, { source }]) => source === undefined)) return;
  const lines = endpoints.map(([label, endpoint]) => `  ${describeRemoteSource(label, endpoint)}`);
  for (const line of [...formatHintLines(["check the remotes:"]), ...lines]) writeEscaped(2, `${line}\n`);
}

async function runPass(options: SyncCommandOptions, signals: TerminationSignals): Promise<SyncResult> {
  const abort = new AbortController();
  const { signal } = abort;
  signals.onSignal = (name) => abort.abort(name);
  let progress = "";
  const line = new ProgressLine(process.stderr, !options.quiet && !options.json, () => progress);
  const onProgress = (text: string) => {
    progress = text;
    line.update();
  };
  const onWarning = (text: string) => {
    line.clear();
    printSyncWarning(text);
  };
  const { zoneOptions } = resolveSyncZone(options, process.env);
  const clock = getCommandClock();
  const common = { ...zoneOptions, timeout: toTimeoutMs(options.timeout), clock, onProgress, onWarning };
  const mode = options.cron === undefined ? "once" : "cron";
  const cronInterval = options.cron === true ? undefined : options.cron;
  try {
    return await (options.dryRun
      ? simulateZone(common, signal)
      : syncZone({ ...common, mode, cronInterval }, signal));
  } finally {
    line.clear();
  }
}

/** Prints the result of the run and sets the exit status. */
async function printResult(
  options: SyncCommandOptions,
  signals: TerminationSignals,
  result: SyncResult,
): Promise<void> {
  if (options.json) print(formatSyncJson(result, options.dryRun ?? false));
  else if (!options.quiet && result.zone !== "") print(await formatText(options, result));
  if (result.message !== undefined && !(options.quiet && result.status === "standby"))
    printSyncWarning(result.message);
  if (!options.quiet) printFindings(result.findings);
  process.exitCode = signals.firstSignal === undefined ? SYNC_EXIT_STATUS[result.status] : signals.exitStatus;
}

function printFindings(findings: readonly Diagnostic[]): void {
  for (const [reason, group] of groupByKeys(findings, (finding) => [finding.reason])) {
    // The message of the result reports a missing zone name.
    if (reason === UNNAMED_ZONE_REASON) continue;
    for (const { text } of group.slice(0, MAX_FINDINGS_PER_REASON)) printSyncWarning(text);
    if (group.length > MAX_FINDINGS_PER_REASON)
      printSyncWarning(`${reason}: ${group.length - MAX_FINDINGS_PER_REASON} more (see --json)`);
  }
}

async function formatText(options: SyncCommandOptions, result: SyncResult): Promise<string> {
  if (!options.dryRun) return formatSyncSummary(result);
  // Do not print a failed dry run as an empty plan.
  if (result.message !== undefined && result.rows.length === 0) return "";
  const { remotes } = resolveSyncZone(options, process.env);
  return formatSyncPlan(result, remotes, await selectPalette(process.stdout, process.env), options.verbose);
}
