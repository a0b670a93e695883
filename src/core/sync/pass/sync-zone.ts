/**
 * One reconciliation of a zone, from the first connection to the result.
 *
 * A single run, such as one from cron, starts without the memory of the previous run. Each timer of the
 * controller must therefore be stored in a database, or be safe to restart.
 *
 * State that survives between runs:
 * - The grace period of IC-SB is stored in NB, and is long enough for the slowest cron job of all zones. A
 *   run can finish while deletions are held. No traffic is lost if each zone runs within the period.
 * - The suspension after IC-NB is recreated, and make-before-break, are derived from the rows.
 *
 * State that restarts in each run, without an effect on traffic:
 * - The grace timer of a port without a gateway. The run waits up to 5 s, and the routes stay meanwhile.
 * - Conflict dampening and duplicate zone detection. Each run repeats a write that a daemon would only delay.
 * - Backoff, bisection and insertion tracking. The run waits for three failures.
 * - Lock timers, the handover and the failover queue. They end with the connection, or with the run's last write.
 *
 * State that is lost, as it is when a daemon restarts:
 * - Reassigned rows, and the zone's previous name. The run keeps the learned routes and reports the rows,
 *   which an operator must then fix.
 * - The previous cluster of an IC database. Once the new identity is recorded, no run switches back.
 */

import type { Log, LogLevel, LogModule } from "ovsdb-client-ts";
import { requireValidControllerRemotes } from "#core/connection/remotes";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { requireValidTimeout } from "#core/connection/timeouts";
import type { Diagnostic } from "#core/model/index";
import { IC_NB_RESET_REASON } from "#core/model/index";
import { describeForeignIcDatabase } from "#core/model/recovery/foreign-ic-database";
import { FOREIGN_SB_REASON } from "#core/model/recovery/foreign-sb";
import { isTimeoutReason } from "#core/util/abort-reason";
import { is, requireArguments } from "#core/util/arguments";
import type { Clock } from "#core/util/clock";
import { REAL_CLOCK } from "#core/util/clock";
import { getReadFailureKind } from "#core/util/connection-failures";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import { FindingTracker } from "../controller/finding-tracker.ts";
import { Controller } from "../controller/index.ts";
import type { ControllerConfig, ZoneOptions } from "../controller/options.ts";
import { ZONE_OPTIONS } from "../controller/options.ts";
import { computeZoneImpact } from "../impact/impact.ts";
import type { PlannedTransaction } from "../plan/index.ts";
import { describeProblem, describeRows, listClauses } from "../plan/index.ts";
import { CONTROLLER_RULES, FORMER_ZONE_REASON } from "../reconcilers/index.ts";
import type { Simulation } from "../simulation/index.ts";
import { simulate } from "../simulation/index.ts";
import { checkDatabases } from "./check-databases.ts";
import { describeHolderFault } from "./lock-holder.ts";
import type { SyncOutcome } from "./outcomes.ts";
import {
  checkZoneParticipation,
  createErrorOutcome,
  createInterruptedOutcome,
  createUnusableRemoteOutcome,
  decideOutcome,
} from "./outcomes.ts";
import type { SyncResult } from "./result.ts";
import { SyncError } from "./result.ts";
import { waitForBindings } from "./wait-for-bindings.ts";

export const DEFAULT_SYNC_TIMEOUT_MS = 60_000;
/** The delay before unresponsive servers are reported. It allows for a healthy server one second away. */
export const CONNECT_WARNING_DELAY_MS = 8000;
const PROGRESS_INTERVAL_MS = 200;
/** The reasons of the notes that the message of the outcome repeats. */
const OUTCOME_REASONS: readonly string[] = [FORMER_ZONE_REASON, IC_NB_RESET_REASON, FOREIGN_SB_REASON];

/** Options of `simulateZone`. The callbacks must not throw. */
export interface SimulateZoneOptions extends ZoneOptions {
  /** The time limit for the pass, in milliseconds. Default: 60,000. */
  readonly timeout?: number | undefined;
  /** Called with one line of text for each warning, as soon as it occurs. */
  readonly onWarning?: ((text: string) => void) | undefined;
  /** Called five times a second with one line of text that describes the progress. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** @internal Default: real time. */
  readonly clock?: Clock | undefined;
}

const SIMULATE_OPTIONS = is.object<SimulateZoneOptions>({
  ...ZONE_OPTIONS.shape,
  timeout: is.number,
  onWarning: is.function,
  onProgress: is.function,
  clock: is.internal,
});

/** Options of `syncZone`. */
export interface SyncZoneOptions extends SimulateZoneOptions {
  /**
   * How the pass is run.
   *
   * - `once` (default): records nothing, because a manual pass does not describe the zone's usual controller.
   * - `cron`: records in NB that a periodic job reconciles the zone instead of a daemon. A pass that converges also
   *   records its time, from which `computeStatus` detects a job that has stopped.
   */
  readonly mode?: "once" | "cron" | undefined;
  /** The seconds between two passes, for the mode `cron`. Default: unknown, so the job is never overdue. */
  readonly cronInterval?: number | undefined;
}

const SYNC_OPTIONS = is.object<SyncZoneOptions>({
  ...SIMULATE_OPTIONS.shape,
  mode: is.oneOf("once", "cron"),
  cronInterval: is.number,
});

/**
 * Reconciles a zone with the IC databases until no changes remain, like `ovn-icctl sync`. This includes the changes
 * that must wait for `ovn-northd`. The pass takes the zone lock, so it does not conflict with a daemon or another pass.
 * If another controller holds the lock, the pass waits up to 20 seconds for that controller to respond to a challenge.
 *
 * @param signal ends the pass early, in the same way as the timeout
 * @returns the changes, and the status `in-sync`, `standby` or `not-converged`
 * @throws SyncError if a database did not respond (`unreachable`), if the databases do not belong together
 * (`invalid-config`), if the zone cannot converge, or if the controller that holds the lock is frozen or has
 * recorded that it cannot work (`failed`)
 * @throws ProblemError if the options or the config file do not lead to the databases of one zone, or if the NB of
 * a zone that is selected by name cannot be read (`unreachable`)
 * @see ovn-icctl-sync(8)
 * @example
 * const { status, rows } = await syncZone({ zone: "az1" });
 * if (status === "not-converged") process.exitCode = 1;
 */
export async function syncZone(options: SyncZoneOptions = {}, signal?: AbortSignal): Promise<SyncResult> {
  requireArguments(arguments, { options: SYNC_OPTIONS, signal: is.signal });
  requireValidMode(options);
  return new SyncPass(options, signal).reconcile();
}

/**
 * Computes the changes that a zone's controller would make, like `ovn-icctl sync --dry-run`. Reads the four
 * databases and reconciles copies of them in memory. Does not request a lock or write to any database.
 *
 * @param signal ends the wait for the databases early, in the same way as the timeout
 * @returns the changes, and the status `in-sync` or `changes`
 * @throws the same errors as `syncZone`
 * @example const { rows } = await simulateZone({ zone: "az1", timeout: 10_000 });
 */
export async function simulateZone(
  options: SimulateZoneOptions = {},
  signal?: AbortSignal,
): Promise<SyncResult> {
  requireArguments(arguments, { options: SIMULATE_OPTIONS, signal: is.signal });
  const result = await new SyncPass({ ...options, mode: "once" }, signal).simulate();
  // The caller must not mistake an interrupted dry run for an empty plan.
  if (result.status === "not-converged") throw new SyncError(result, { code: "timeout" });
  return result;
}

function requireValidMode({ mode = "once", cronInterval }: SyncZoneOptions): void {
  const reject = (message: string) => new ProblemError(message, { code: "invalid-argument" });
  if (cronInterval === undefined) return;
  if (mode !== "cron") throw reject("cronInterval requires the mode cron");
  if (!Number.isFinite(cronInterval) || cronInterval < 0)
    throw reject(`invalid cronInterval ${cronInterval}: expected a number of seconds`);
}

class SyncPass {
  readonly #options: SyncZoneOptions;
  readonly #timeout: number;
  readonly #signal: AbortSignal;
  /** Includes the time for the checks that precede the reconciliation. */
  readonly #deadline: number;
  readonly #clock: Clock;
  readonly #transactions: PlannedTransaction[] = [];
  readonly #notes = new Map<string, Diagnostic>();
  readonly #findings = new FindingTracker();
  /** The callbacks that a controller and a simulation have in common. */
  readonly #planning = {
    observers: [this.#findings],
    finding: this.#findings.finding,
    warn: (note: Diagnostic) => this.#recordNote(note),
  };
  #dryRun: (Simulation & Pick<SyncResult, "impact">) | null = null;

  constructor(options: SyncZoneOptions, signal = new AbortController().signal) {
    const { timeout = DEFAULT_SYNC_TIMEOUT_MS } = options;
    requireValidTimeout(timeout);
    this.#options = options;
    this.#timeout = timeout;
    this.#signal = signal;
    this.#deadline = performance.now() + timeout;
    this.#clock = options.clock ?? REAL_CLOCK;
  }

  async reconcile(): Promise<SyncResult> {
    const { mode = "once", cronInterval } = this.#options;
    const controller = await this.#startController({
      ...this.#planning,
      mode,
      cronInterval,
      rules: CONTROLLER_RULES,
      onCommitted: (transaction) => this.#transactions.push(transaction),
      onHandover: this.#warn,
      onStatusError: this.#warn,
      onProblem: (problem) => this.#warn(describeProblem(problem)),
    });
    // A controller that has the lock remains a standby until its relays have caught up.
    const isStandby = () => controller.state === "standby" && !controller.status.locked;
    const isDone = () => isStandby() || controller.settled || controller.stuck;
    return this.#run(controller, async (signal) => {
      await controller.waitUntil(isDone, signal);
      await waitForBindings(controller, this.#clock, signal);
      // Writes to a distant server can outlast the wait for the bindings.
      while (!isDone()) await controller.waitUntil(isDone, signal);
      const outcome = decideOutcome(controller);
      if (outcome.status === "in-sync") await controller.recordCronRun(signal);
      if (outcome.status !== "standby") return outcome;
      // The deadline of the pass does not apply, because a challenge that is cut short proves nothing.
      const fault = await describeHolderFault(controller, { timeout: this.#timeout, signal: this.#signal });
      return fault === null ? outcome : createErrorOutcome("failed", fault);
    });
  }

  /**
   * Runs a dry run on the rows that the monitor conditions select.
   *
   * A simulated write can widen a condition, as the port of a newly attached router does. The simulation has
   * then missed rows that a real controller would fetch. In that case, the dry run is repeated without that
   * condition, so that it reads the whole table.
   */
  async simulate(conditions = CONTROLLER_RULES.conditions): Promise<SyncResult> {
    const rules = { ...CONTROLLER_RULES, conditions };
    const controller = await this.#startController({ rules, readOnly: true, mode: "once" });
    let sufficient = conditions;
    const result = await this.#run(controller, async (signal) => {
      await controller.waitUntil(() => controller.state !== "connecting" && controller.caughtUp, signal);
      if (controller.blockedReason !== null) return decideOutcome(controller);
      const notes: Diagnostic[] = [];
      const planning = { ...this.#planning, warn: (note: Diagnostic) => void notes.push(note) };
      const simulation = await simulate(controller.sources, rules.reconcilers, planning);
      const { rows, problems, unfinished, view } = simulation;
      // A controller that RBAC does not restrict also reads the rows of other zones, to delete misowned rows.
      view.monitorsOwnedRows = !view.restricted;
      sufficient = conditions.filter((condition) => {
        const read = new Set(listClauses(condition, controller.view));
        return listClauses(condition, view).every((clause) => read.has(clause));
      });
      if (sufficient.length < conditions.length) return { status: "changes" };
      const foreign = describeForeignIcDatabase(controller.view, controller.remotes);
      if (foreign !== null) this.#recordNote(foreign);
      for (const note of notes) this.#recordNote(note);
      const impact = unfinished === null ? computeZoneImpact(controller.view, view) : undefined;
      this.#dryRun = { ...simulation, impact };
      for (const problem of problems) this.#warn(describeProblem(problem));
      if (unfinished !== null) return createErrorOutcome("failed", unfinished);
      return checkZoneParticipation(controller) ?? { status: rows.length === 0 ? "in-sync" : "changes" };
    });
    return sufficient.length < conditions.length ? this.simulate(sufficient) : result;
  }

  /** Connects while the databases are checked. The controller locks and writes nothing until the checks pass. */
  async #startController(config: Omit<ControllerConfig, "remotes">): Promise<Controller> {
    const { readFrom, maxMessageSize, mode } = this.#options;
    const resolver = new EndpointResolver(this.#options);
    const endpoints = resolver.resolveController();
    requireValidControllerRemotes({ ...endpoints, readFrom });
    const checked = checkDatabases(resolver, {
      timeout: this.#timeout,
      maxMessageSize,
      signal: this.#signal,
      // A periodic job must keep running, and selects the cluster that the zone has used before.
      onSplit: mode === "cron" ? ({ message }) => this.#warn(message) : undefined,
      onOverriddenVariable: config.readOnly === true ? this.#warn : undefined,
    });
    const rejection = checked.then(() => null, String);
    const session = { attemptDelay: 0, checkServer: () => rejection };
    const controller = new Controller({
      ...endpoints,
      readFrom,
      maxMessageSize,
      log: this.#log,
      ...config,
      session,
    });
    controller.start();
    if ((await rejection) !== null) await controller.close();
    await checked;
    return controller;
  }

  /** Reports the progress of a started controller until it has an outcome, and then closes the controller. */
  async #run(
    controller: Controller,
    work: (signal: AbortSignal) => Promise<SyncOutcome>,
  ): Promise<SyncResult> {
    const { onProgress } = this.#options;
    const listPending = () => controller.listUnavailableDatabases();
    const notice = {
      name: "connection notice",
      timeout: CONNECT_WARNING_DELAY_MS,
      isNotice: true,
      listPending,
    };
    const cancelNotice = this.#clock.startTimer(notice, () =>
      reportUnavailableDatabases(controller, this.#warn),
    );
    const deadline = new AbortController();
    const timeout = this.#deadline - performance.now();
    if (timeout <= 0) deadline.abort();
    const wait = { name: "sync", timeout: Math.max(0, timeout), listPending };
    const cancelDeadline = this.#clock.startTimer(wait, () => deadline.abort());
    const progressTimer =
      onProgress && setInterval(() => onProgress(this.#describeProgress(controller)), PROGRESS_INTERVAL_MS);
    try {
      const { code, ...outcome } = await this.#waitForOutcome(controller, deadline.signal, work);
      const result = this.#buildResult(controller, outcome);
      if (code !== undefined) throw new SyncError(result, { code, ...findDeniedSocket(controller) });
      return result;
    } finally {
      cancelNotice();
      cancelDeadline();
      clearInterval(progressTimer);
      this.#findings.clear();
      await controller.close();
    }
  }

  async #waitForOutcome(
    controller: Controller,
    deadline: AbortSignal,
    work: (signal: AbortSignal) => Promise<SyncOutcome>,
  ): Promise<SyncOutcome> {
    const unusable = signalUnusableRemotes(controller);
    try {
      return await work(AbortSignal.any([deadline, this.#signal, unusable]));
    } catch (error) {
      const hasWritten = this.#transactions.length > 0;
      if (unusable.aborted) return createUnusableRemoteOutcome(controller, hasWritten);
      if (!this.#signal.aborted && !deadline.aborted) throw error;
      const cause = this.#signal.aborted ? describeAbort(this.#signal) : `${this.#timeout / 1000} seconds`;
      return createInterruptedOutcome(controller, hasWritten, cause);
    }
  }

  #buildResult({ status }: Controller, outcome: Omit<SyncOutcome, "code">): SyncResult {
    const dryRun = this.#dryRun;
    return {
      zone: status.zone,
      ...outcome,
      transactions: (dryRun?.transactions ?? this.#transactions).length,
      rows: dryRun?.rows ?? describeRows(this.#transactions),
      ...(dryRun?.impact && { impact: dryRun.impact }),
      notes: [...this.#notes.values()],
      findings: this.#findings.diagnostics,
      problems: dryRun?.problems ?? status.problems,
    };
  }

  readonly #warn = (text: string): void => this.#options.onWarning?.(text);

  readonly #log: Log = (level, module, text) => {
    this.#options.log?.(level, module, text);
    if (isRelayWarning(level, module)) this.#warn(text);
  };

  /** Records a note, and reports it only once. An invalid row causes the same note whenever it is reconciled. */
  #recordNote(note: Diagnostic): void {
    const isKnown = this.#notes.has(note.text);
    this.#notes.set(note.text, note);
    if (!isKnown && !OUTCOME_REASONS.includes(note.reason)) this.#warn(note.text);
  }

  #describeProgress(controller: Controller): string {
    if (controller.state === "connecting")
      return `waiting for ${controller.listUnavailableDatabases().join("; ") || "rows"}`;
    const written = this.#transactions
      .flatMap(({ parts }) => parts)
      .reduce((count, { operations }) => count + operations.length, 0);
    const { zone, queueLength } = controller.status;
    return `${toPrintable(zone)}: ${written} operations committed, ${queueLength} work items queued`;
  }
}

/** Selects the log messages about rejected relays. The result of a pass reports the connection errors. */
export function isRelayWarning(level: LogLevel, module: LogModule): boolean {
  return level === "warn" && module === "ovsdb_cs";
}

/** If the controller is waiting for any databases, reports those databases. */
export function reportUnavailableDatabases(controller: Controller, report: (text: string) => void): void {
  const names = controller.listUnavailableDatabases();
  if (names.length > 0) report(`waiting for ${names.join("; ")}`);
}

/** Returns the error of a socket that this user may not open, as the cause of a failed pass. */
function findDeniedSocket({ connections }: Controller): ErrorOptions {
  const errors = Object.values(connections).map(({ lastError }) => lastError);
  const cause = errors.find((error) => getReadFailureKind(error) === "socket-denied");
  return cause ? { cause } : {};
}

/** Returns a signal that aborts when all remotes of a database have failed with a permanent error. */
function signalUnusableRemotes({ connections }: Controller): AbortSignal {
  const abort = new AbortController();
  const all = Object.values(connections);
  const check = () => {
    if (all.some(({ allRemotesUnusable }) => allRemotesUnusable)) abort.abort();
  };
  for (const { client } of all) client.session.onStateChange(check);
  check();
  return abort.signal;
}

/** Names the cause of an abort. A reason that is a string, such as "SIGTERM", is its own name. */
function describeAbort({ reason }: AbortSignal): string {
  if (typeof reason === "string") return reason;
  return isTimeoutReason(reason) ? "the timeout" : "cancellation";
}
