import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { FindingTracker } from "#core/sync/controller/finding-tracker";
import type { Controller, ControllerState } from "#core/sync/controller/index";
import { createController } from "#core/sync/create-controller";
import { checkDatabases } from "#core/sync/pass/check-databases";
import type { SyncResult } from "#core/sync/pass/result";
import {
  CONNECT_WARNING_DELAY_MS,
  isRelayWarning,
  reportUnavailableDatabases,
} from "#core/sync/pass/sync-zone";
import type { PlannedTransaction } from "#core/sync/plan/index";
import { describeProblem, describeRows } from "#core/sync/plan/index";
import { toPrintable, toPrintableJson } from "#core/util/printable";
import { LogRateLimiter } from "#daemon/log-rate-limiter";
import { closeInspector } from "#platform/inspector";
import { print } from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import type { TerminationSignals } from "../shared/termination-signals.ts";
import { EMPTY_RESULT, formatSyncJson, formatSyncSummary, printSyncWarning } from "./format.ts";
import type { SyncCommandOptions } from "./options.ts";
import { resolveSyncZone } from "./options.ts";

/** Runs the controller in the foreground until a termination signal arrives. */
export async function runSyncWatch(options: SyncCommandOptions, signals: TerminationSignals): Promise<void> {
  closeInspector();
  const { zoneOptions } = resolveSyncZone(options, process.env);
  await checkDatabases(new EndpointResolver(zoneOptions), {
    timeout: toTimeoutMs(options.timeout),
    maxMessageSize: options.maxMessageSize,
    signal: signals.abortSignal,
    // Only warn if the remotes of a database lead to different clusters. The controller must keep running,
    // and selects the cluster that the zone has used before.
    onSplit: ({ message }) => printSyncWarning(message),
  });
  const limit = new LogRateLimiter(60, 20);
  const warnRateLimited = (text: string): void => {
    // Use the truncated text as the rate limiter's key: row names can be megabytes long.
    const verdict = limit.check(toPrintable(text));
    if (!verdict.shown) return;
    if (verdict.droppedSummary !== null) printSyncWarning(verdict.droppedSummary);
    printSyncWarning(text);
  };
  const findings = new FindingTracker(({ text }) => printSyncWarning(text));
  const controller: Controller = createController({
    ...zoneOptions,
    log: (level, module, text) => {
      if (isRelayWarning(level, module)) printSyncWarning(text);
    },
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
  const result: SyncResult = { ...EMPTY_RESULT, zone, status: "in-sync", transactions: 1, rows };
  print(options.json ? formatSyncJson(result, true) : formatSyncSummary(result));
}

function printState(options: SyncCommandOptions, controller: Controller, state: ControllerState): void {
  if (options.quiet) return;
  const zone = controller.status.zone;
  print(options.json ? `${toPrintableJson({ version: 1, zone, state })}\n` : `${state}\n`);
}
