import type { ControllerState } from "#core/sync/controller/index";
import { Controller } from "#core/sync/controller/index";
import type { PlannedTransaction } from "#core/sync/plan/index";
import { describeProblem, describeRows } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { toPrintable, toPrintableJson } from "#core/util/printable";
import { LogRateLimiter } from "#daemon/log-rate-limiter";
import { closeInspector } from "#platform/inspector";
import { FindingTracker } from "../shared/finding-tracker.ts";
import { print } from "../shared/output.ts";
import type { TerminationSignals } from "../shared/termination-signals.ts";
import type { SyncReport } from "./format.ts";
import { formatSyncJson, formatSyncSummary, printSyncWarning } from "./format.ts";
import type { SyncCommandOptions } from "./options.ts";
import { buildConnectOptions } from "./options.ts";
import { CONNECT_WARNING_DELAY_MS, reportUnavailableDatabases } from "./outcomes.ts";

/** Runs the controller in the foreground until a termination signal arrives. */
export async function runSyncWatch(options: SyncCommandOptions, signals: TerminationSignals): Promise<void> {
  closeInspector();
  const limit = new LogRateLimiter(60, 20);
  const warnRateLimited = (text: string): void => {
    // Use the truncated text as the rate limiter's key: row names can be megabytes long.
    const verdict = limit.check(toPrintable(text));
    if (!verdict.shown) return;
    if (verdict.droppedSummary !== null) printSyncWarning(verdict.droppedSummary);
    printSyncWarning(text);
  };
  const findings = new FindingTracker(({ text }) => printSyncWarning(text));
  const controller: Controller = new Controller({
    ...buildConnectOptions(options),
    rules: CONTROLLER_RULES,
    observers: [findings],
    finding: findings.finding,
    onCommitted: (transaction) => printCommit(options, controller, transaction),
    warn: (note) => warnRateLimited(note.text),
    onHandover: printSyncWarning,
    onProblem: (problem) => warnRateLimited(describeProblem(problem)),
    onStateChange: (state) => {
      if (state !== "active") findings.clear();
      printState(options, controller, state);
      if (state === "connecting") connectWarningTimer.refresh();
    },
  });
  const connectWarningTimer = setTimeout(
    () => reportUnavailableDatabases(controller, printSyncWarning),
    CONNECT_WARNING_DELAY_MS,
  );
  controller.start();
  await signals.received;
  findings.clear();
  await controller.close();
  clearTimeout(connectWarningTimer);
}

function printCommit(
  options: SyncCommandOptions,
  controller: Controller,
  transaction: PlannedTransaction,
): void {
  if (options.quiet) return;
  const zone = controller.status.zone;
  const rows = describeRows([transaction]);
  const result: SyncReport = {
    zone,
    status: "in-sync",
    transactions: 1,
    rows,
    notes: [],
    findings: [],
    problems: [],
  };
  print(options.json ? formatSyncJson(result, true) : formatSyncSummary(result));
}

function printState(options: SyncCommandOptions, controller: Controller, state: ControllerState): void {
  if (options.quiet) return;
  const zone = controller.status.zone;
  print(options.json ? `${toPrintableJson({ version: 1, zone, state })}\n` : `${state}\n`);
}
