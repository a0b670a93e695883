// Runs the controller for a single `ovn-icctl sync` and reports the progress and the result.

import type { Diagnostic } from "#core/model/index";
import { IC_NB_RESET_REASON } from "#core/model/index";
import type { Controller } from "#core/sync/controller/index";
import type { PlannedTransaction } from "#core/sync/plan/index";
import { describeRows } from "#core/sync/plan/index";
import { FORMER_ZONE_REASON, UNNAMED_ZONE_REASON } from "#core/sync/reconcilers/index";
import type { Simulation } from "#core/sync/simulation/index";
import { toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import { FindingTracker } from "../shared/finding-tracker.ts";
import { EXIT_STATUS, print } from "../shared/output.ts";
import { ProgressLine } from "../shared/progress.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import type { TerminationSignals } from "../shared/termination-signals.ts";
import type { SyncReport, SyncStatus } from "./format.ts";
import { formatSyncJson, formatSyncPlan, formatSyncSummary, printSyncWarning } from "./format.ts";
import type { SyncCommandOptions } from "./options.ts";
import { buildConnectOptions } from "./options.ts";
import type { SyncOutcome } from "./outcomes.ts";
import {
  buildNotConvergedOutcome,
  CONNECT_WARNING_DELAY_MS,
  describeNotConnected,
  listUnavailableDatabases,
  reportUnavailableDatabases,
  signalOnPermanentFailure,
} from "./outcomes.ts";

const SYNC_EXIT_STATUS: Readonly<Record<SyncStatus, number>> = {
  "in-sync": EXIT_STATUS.ok,
  changes: EXIT_STATUS.findings,
  standby: EXIT_STATUS.standby,
  "not-converged": EXIT_STATUS.timeout,
  error: EXIT_STATUS.unknown,
};

/** The transactions, warnings and findings of a run. */
export class SyncRunLog {
  readonly transactions: PlannedTransaction[] = [];
  /** The result of a dry run, or null if the run writes to the databases. */
  simulation: Simulation | null = null;
  readonly diagnostics = new Map<string, Diagnostic>();
  readonly findings = new FindingTracker();
  progress: ProgressLine | null = null;

  get written(): boolean {
    return this.transactions.length > 0;
  }

  /** Prints a warning on standard error, above the progress line. */
  printWarning(text: string): void {
    this.progress?.clear();
    printSyncWarning(text);
  }

  /**
   * Records a warning, and prints it only the first time that it occurs. An invalid row causes the same
   * warning in every reconciliation pass.
   */
  warn(diagnostic: Diagnostic): void {
    const known = this.diagnostics.has(diagnostic.text);
    this.diagnostics.set(diagnostic.text, diagnostic);
    // Do not print a warning if the zone was renamed or IC-NB was reset. Those problems are reported in the
    // outcome of the run instead.
    if (!known && diagnostic.reason !== FORMER_ZONE_REASON && diagnostic.reason !== IC_NB_RESET_REASON)
      this.printWarning(diagnostic.text);
  }
}

/** Reports the progress of a started controller until it has an outcome, and then closes the controller. */
export async function runController(
  options: SyncCommandOptions,
  signals: TerminationSignals,
  controller: Controller,
  record: SyncRunLog,
  waitForOutcome: (signal: AbortSignal) => Promise<SyncOutcome>,
): Promise<SyncReport> {
  const clock = options.timeout === 0 ? [] : [AbortSignal.timeout(toTimeoutMs(options.timeout))];
  const progress = new ProgressLine(process.stderr, !options.quiet && !options.json, () =>
    describeProgress(controller, record),
  );
  record.progress = progress;
  const connectWarningTimer = setTimeout(
    () => reportUnavailableDatabases(controller, (text) => record.printWarning(text)),
    CONNECT_WARNING_DELAY_MS,
  );
  const permanentFailure = signalOnPermanentFailure(controller);
  let end: SyncOutcome;
  try {
    end = await waitForOutcome(AbortSignal.any([...clock, signals.abortSignal, permanentFailure]));
  } catch (error) {
    if (permanentFailure.aborted)
      end = { status: "error", message: describeNotConnected(controller, record.written) };
    else if (signals.firstSignal !== undefined || isTimeout(error))
      end = buildNotConvergedOutcome(
        controller,
        record.written,
        signals.firstSignal ?? `${options.timeout} seconds`,
      );
    else throw error;
  } finally {
    clearTimeout(connectWarningTimer);
    progress.end();
  }
  const { zone } = controller.status;
  const { transactions, problems } = record.simulation ?? { ...controller.status, ...record };
  await controller.close();
  return {
    ...end,
    zone,
    transactions: transactions.length,
    rows: record.simulation?.rows ?? describeRows(transactions),
    notes: [...record.diagnostics.values()],
    findings: record.findings.diagnostics,
    problems,
  };
}

/** Prints the result of the run and sets the exit status. */
export async function printSyncResult(
  options: SyncCommandOptions,
  signals: TerminationSignals,
  result: SyncReport,
): Promise<void> {
  if (options.json) print(formatSyncJson(result, options.dryRun ?? false));
  else if (!options.quiet && result.zone !== "") print(await formatText(options, result));
  if (result.message !== undefined && !(options.quiet && result.status === "standby"))
    printSyncWarning(result.message);
  if (!options.quiet) printFindings(result.findings);
  process.exitCode = signals.firstSignal === undefined ? SYNC_EXIT_STATUS[result.status] : signals.exitStatus;
}

/**
 * The maximum number of findings printed for each reason. For the remaining findings, only a count is
 * printed.
 */
const MAX_FINDINGS_PER_REASON = 10;

function printFindings(findings: readonly Diagnostic[]): void {
  const kinds = new Map<string, Diagnostic[]>();
  // Skip the finding about a missing zone name, because that problem was already reported in the outcome of
  // the run.
  for (const diagnostic of findings)
    if (diagnostic.reason !== UNNAMED_ZONE_REASON)
      kinds.set(diagnostic.reason, [...(kinds.get(diagnostic.reason) ?? []), diagnostic]);
  for (const [reason, notes] of kinds) {
    for (const { text } of notes.slice(0, MAX_FINDINGS_PER_REASON)) printSyncWarning(text);
    if (notes.length > MAX_FINDINGS_PER_REASON)
      printSyncWarning(`${reason}: ${notes.length - MAX_FINDINGS_PER_REASON} more (see --json)`);
  }
}

async function formatText(options: SyncCommandOptions, result: SyncReport): Promise<string> {
  if (!options.dryRun) return formatSyncSummary(result);
  // Do not print a failed dry run as an empty plan.
  if (result.message !== undefined && result.rows.length === 0) return "";
  return formatSyncPlan(
    result,
    buildConnectOptions(options).remotes,
    await selectPalette(process.stdout, process.env),
    options.verbose,
  );
}

function describeProgress(controller: Controller, record: SyncRunLog): string {
  if (controller.state === "connecting")
    return `waiting for ${listUnavailableDatabases(controller).join("; ") || "rows"}`;
  const written = record.transactions.reduce(
    (sum, { parts }) => parts.reduce((count, { operations }) => count + operations.length, sum),
    0,
  );
  return `${toPrintable(controller.status.zone)}: ${written} operations committed, ${controller.status.queueLength} work items queued`;
}

function isTimeout(error: unknown): boolean {
  return error instanceof DOMException && error.name === "TimeoutError";
}
