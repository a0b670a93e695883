import type { Command } from "commander";
import { ConnectionError } from "ovsdb-client-ts";
import { formatHintLines } from "#commands/shared/hints";
import { checkForSplit } from "#core/connection/cluster-guard";
import { summarizeMissingDatapaths } from "#core/model/index";
import { Controller } from "#core/sync/controller/index";
import type { ControllerConfig } from "#core/sync/controller/options";
import { waitForPortBindings } from "#core/sync/controller/wait-for-northd";
import type { Impact } from "#core/sync/impact/impact";
import { computeZoneImpact } from "#core/sync/impact/impact";
import { describeProblem } from "#core/sync/plan/index";
import { CONTROLLER_RULES, SIMULATION_RULES } from "#core/sync/reconcilers/index";
import { simulate } from "#core/sync/simulation/index";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { setUpV8 } from "#platform/v8-tuning";
import { getConnections } from "../shared/databases/connections.ts";
import { writeEscaped } from "../shared/index.ts";
import { validateRemotes } from "../shared/remotes.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";
import type { SyncReport } from "./format.ts";
import { printSyncWarning } from "./format.ts";
import type { SyncCommandOptions } from "./options.ts";
import { buildConnectOptions, defineSyncCommand, requireSelectedZone } from "./options.ts";
import { buildFailureOutcome, checkZoneParticipation } from "./outcomes.ts";
import { printSyncResult, runController, SyncRunLog } from "./run-controller.ts";
import { runSyncWatch } from "./watch.ts";

export function syncCommand(): Command {
  return defineSyncCommand().action((options: SyncCommandOptions) => runSync(options));
}

async function runSync(options: SyncCommandOptions): Promise<void> {
  setUpV8();
  const signals = new TerminationSignals();
  try {
    const { remotes, readFrom, tls } = buildConnectOptions(options);
    validateRemotes([...Object.values(remotes), ...Object.values(readFrom ?? {})], tls);
    if (options.watch) {
      await checkDatabases(options, signals);
      await getConnections().pool.close();
      await runSyncWatch(options, signals);
    } else
      await printSyncResult(
        options,
        signals,
        await (options.dryRun ? runDryRun : syncOnce)(options, signals),
      );
  } catch (error) {
    if (!(error instanceof ConnectionError || error instanceof ProblemError)) throw error;
    // Print the hints separately, because the message in the report must be a single line.
    await printSyncResult(options, signals, { ...EMPTY_ERROR_REPORT, message: error.message });
    for (const line of formatHintLines(getErrorHints(error))) writeEscaped(2, `${line}\n`);
  } finally {
    signals.release();
  }
}

/** Rejects the NB of another zone, and an IC database whose remotes belong to different clusters. */
async function checkDatabases(options: SyncCommandOptions, signals: TerminationSignals): Promise<void> {
  const { remotes, tls = {}, commands } = buildConnectOptions(options);
  const { pool, timeout } = getConnections();
  const [, ...splits] = await Promise.all([
    requireSelectedZone(options, signals.abortSignal),
    checkForSplit(pool.getServers("icSb", { remotes: remotes.icSb, tls, commands }), timeout),
    checkForSplit(pool.getServers("icNb", { remotes: remotes.icNb, tls, commands }), timeout),
  ]);
  for (const split of splits.filter((error) => error !== null)) {
    // The zone's controller must keep running, and selects the cluster that it has used before.
    if (!options.watch && options.cron === undefined) throw split;
    printSyncWarning(split.message);
  }
}

/** Connects while the databases are checked. The controller locks and writes nothing until the checks pass. */
async function startController(
  options: SyncCommandOptions,
  signals: TerminationSignals,
  config: Omit<ControllerConfig, "remotes">,
): Promise<Controller> {
  const checked = checkDatabases(options, signals);
  const rejection = checked.then(() => null, String);
  const session = { attemptDelay: 0, checkServer: () => rejection };
  const controller = new Controller({ ...buildConnectOptions(options), ...config, session });
  controller.start();
  if ((await rejection) !== null) await controller.close();
  await checked;
  return controller;
}

/** The report for a run that failed to start. */
const EMPTY_ERROR_REPORT: SyncReport = {
  zone: "",
  status: "error",
  transactions: 0,
  rows: [],
  notes: [],
  findings: [],
  problems: [],
};

async function syncOnce(options: SyncCommandOptions, signals: TerminationSignals): Promise<SyncReport> {
  const record = new SyncRunLog();
  const { findings } = record;
  const controller = await startController(options, signals, {
    mode: options.cron === undefined ? "once" : "cron",
    cronInterval: options.cron === true ? undefined : options.cron,
    // Disable the failover rules, because a single `sync` run requires all four databases.
    rules: { ...CONTROLLER_RULES, failover: undefined },
    observers: [findings],
    finding: findings.finding,
    onCommitted: (transaction) => record.transactions.push(transaction),
    warn: (note) => record.warn(note),
    onHandover: (message) => record.printWarning(message),
    onStatusError: (text) => record.printWarning(text),
    onProblem: (problem) => record.printWarning(describeProblem(problem)),
  });
  const isDone = () => controller.state === "standby" || controller.settled || controller.stuck;
  return runController(options, signals, controller, record, async (signal) => {
    await controller.waitUntil(isDone, signal);
    if (controller.settled) await waitForPortBindings(controller, record.transactions, signals.abortSignal);
    // Writes to a distant server can outlast the wait for ovn-northd.
    if (!isDone()) await controller.waitUntil(isDone, signal);
    if (controller.state === "standby")
      return {
        status: "standby",
        message: "another controller is active for this zone; restart that controller if it is unresponsive",
      };
    return (
      checkZoneParticipation(controller) ??
      (controller.settled ? buildSettledOutcome(controller) : buildFailureOutcome(controller))
    );
  });
}

/** Reports a zone as in sync, unless RBAC prevents the run from allocating a missing tunnel key. */
function buildSettledOutcome({ view }: Controller): Pick<SyncReport, "status" | "message"> {
  const waiting = view.restricted ? summarizeMissingDatapaths(view) : null;
  if (waiting === null) return { status: "in-sync" };
  return {
    status: "error",
    message: `no tunnel key is allocated for ${waiting}, and RBAC restricts this connection; run a controller on the unrestricted listeners`,
  };
}

/** Simulates reconciliation until no changes remain. Writes nothing. */
async function runDryRun(options: SyncCommandOptions, signals: TerminationSignals): Promise<SyncReport> {
  const record = new SyncRunLog();
  const controller = await startController(options, signals, { rules: SIMULATION_RULES, readOnly: true });
  let impact: readonly Impact[] = [];
  const report = await runController(options, signals, controller, record, async (signal) => {
    await controller.waitUntil(() => controller.state !== "connecting" && controller.caughtUp, signal);
    const { findings } = record;
    record.simulation = await simulate(controller.sources, SIMULATION_RULES.reconcilers, {
      observers: [findings],
      warn: (note) => record.warn(note),
      finding: findings.finding,
    });
    const { rows, problems, unfinished, view } = record.simulation;
    impact = computeZoneImpact(controller.view, view);
    for (const problem of problems) record.printWarning(describeProblem(problem));
    if (unfinished !== null) return { status: "error", message: unfinished };
    return checkZoneParticipation(controller) ?? { status: rows.length === 0 ? "in-sync" : "changes" };
  });
  return { ...report, impact };
}
