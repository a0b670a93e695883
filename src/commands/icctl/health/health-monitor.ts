import { onAbort } from "ovsdb-client-ts/internal";
import type { Mute } from "#analysis/doctor/index";
import type { HistoryTiming, MonitorReport } from "#analysis/monitoring/index";
import {
  excuseReconnectingProcesses,
  IncrementalHealth,
  RoundPause,
  WorkloadPause,
} from "#analysis/monitoring/index";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import { getResponseTimeout } from "#core/connection/timeouts";
import { interruptibleSleep, waitAtMost } from "#core/util/interruptible-sleep";
import type { Steps } from "#core/util/steps";
import type { DeploymentLiveness } from "#deployment/liveness/liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import { LiveDeployment, needInterconnection } from "#deployment/reader/index";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentIdentity } from "./deployment-identity.ts";
import { InitialLoad } from "./initial-load.ts";
import type { MemoryFiles, StoredMemory } from "./memory-files.ts";

/** The settings of a `HealthMonitor`. Durations are in milliseconds. */
interface HealthMonitorOptions extends ConnectionLimits {
  /** The pause between two runs of the liveness analysis. */
  readonly interval: number;
  /** Returns the current mutes. It is called once per interval. */
  readonly readMutes: () => readonly Mute[];
  /** Keeps the losses and the working paths across a restart. Default: none. */
  readonly memoryFiles?: MemoryFiles | undefined;
}

/** The default pause between two runs of the liveness analysis. */
export const DEFAULT_INTERVAL_SECONDS = 10;

/** How long to wait after a change, so that one evaluation covers the reactions of the controllers. */
const BATCH_WINDOW_MS = 200;

/** After this time, the evaluation is suspended at its next step, so that the process can serve its connections. */
const TIME_SLICE_MS = 50;

/** The pause between two time slices of the evaluation. */
const YIELD_MS = 5;

/** The servers' status and certificates are read with every Nth liveness analysis, and whenever a database changes state. */
const INTERVALS_PER_SERVER_PROBE = 6;

/**
 * An evaluation delays the event loop, and could make a probe miss a response. While a probe runs, an evaluation
 * may therefore take only this share of the time for which the probe has been waiting.
 */
const MAX_SHARE_OF_PROBE_TIME = 0.2;

/** Results are outdated if their age exceeds the interval by this time. The alert rules also allow a minute. */
const MAX_DELAY_MS = 60_000;

/** How long the first evaluation waits for the state files, and how long the end of `run` waits for their last write. */
const STATE_FILE_TIMEOUTS_MS = { load: 30_000, flush: 3000 } as const;

/**
 * Follows the databases of a deployment, probes its components periodically, and evaluates its health after
 * each change. It writes nothing to any database.
 *
 * @example await new HealthMonitor(endpoints, options).run(signal, ({ health }) => console.log(health.zones));
 */
export class HealthMonitor {
  /** Names the state files. It is updated before each evaluation. */
  readonly identity = new DeploymentIdentity();
  readonly #endpoints: DeploymentEndpoints;
  readonly #options: HealthMonitorOptions;
  readonly #pool: ConnectionPool;
  readonly #live: LiveDeployment;
  readonly #initialLoad: InitialLoad;
  readonly #incremental: IncrementalHealth;
  readonly #workloadPause: WorkloadPause;
  readonly #roundPause = new RoundPause();
  /** Whether a probe has ended since the start of the last evaluation. */
  #hasNewProbe = false;
  /** Whether to drop the unneeded rows when the pause ends. That search would include the deferred changes. */
  #isCleanupDue = false;
  /** The running or the last evaluation. */
  #evaluation = Promise.resolve();
  /** Whether a row, a connection or the result of a probe has changed since the start of the last evaluation. */
  #hasNewInput = false;
  #report: MonitorReport;
  #mutes: readonly Mute[] = [];
  /** The start of the running probe, and the end of the last one, on the clock of `performance.now`. */
  #probingSince: number | null = null;
  #probedAt = 0;
  #analyzedAt = { monotonic: 0, epoch: 0 };
  /** Whether a database has connected or disconnected since the start of the last probe. */
  #hasStateChange = true;
  /** When each database last became readable after an outage. */
  readonly #returnedAt = new Map<DatabaseId, number>();
  /** The progress of reading the state files. Their contents wait here for the next evaluation. */
  #storedMemory: "unread" | "loading" | StoredMemory | "restored" = "unread";
  #wakeProbes = () => {};
  #wakeEvaluation = () => {};

  /** Starts to connect. The caller must call `close`. */
  constructor(endpoints: DeploymentEndpoints, options: HealthMonitorOptions) {
    this.#endpoints = endpoints;
    this.#options = options;
    const responseTimeout = getResponseTimeout(options.timeout);
    this.#incremental = new IncrementalHealth(responseTimeout);
    this.#workloadPause = new WorkloadPause(options.interval);
    this.#pool = options.pool ?? new ConnectionPool(options);
    // Without inactivity probes, the replica of a frozen server on a Unix socket would appear to be current.
    const clients = this.#pool.openAll(endpoints, { retry: true, probeInterval: responseTimeout });
    this.#live = new LiveDeployment(clients, needInterconnection(), {
      pool: this.#pool,
      timeout: options.timeout,
      defersWorkloadChanges: true,
      waitsForReconnect: false,
      onChange: () => {
        this.#roundPause.hasChange = true;
        this.#requestEvaluation();
      },
      onStateChange: (database) => {
        if (database.unavailableReason === null) this.#recordReturn(database);
        this.#hasStateChange = true;
        this.#wakeProbes();
      },
    });
    this.#initialLoad = new InitialLoad(this.#live.replicas.databases, options.timeout);
    this.#report = this.#buildReport(this.#live.replicas.currentDeployment());
  }

  /** The results of the last completed evaluation. */
  get report(): MonitorReport {
    return this.#report;
  }

  /** The databases that the monitor follows. */
  get endpoints(): DeploymentEndpoints {
    return this.#endpoints;
  }

  /** For how many milliseconds the event loop may be blocked now without disturbing a probe. */
  get maxBlockingMs(): number {
    return (performance.now() - (this.#probingSince ?? Number.NEGATIVE_INFINITY)) * MAX_SHARE_OF_PROBE_TIME;
  }

  /** The times with which an `IncidentHistory` judges the reports of `run`. Read it before calling `run`. */
  get historyTiming(): HistoryTiming {
    const { timeout, interval } = this.#options;
    return {
      launchedAt: Date.now(),
      // A process has one timeout to reconnect, and another one to respond to the next probe.
      settleMs: 2 * getResponseTimeout(timeout),
      maxSilenceMs: interval + timeout + MAX_DELAY_MS,
    };
  }

  /** Checks whether the results of an analysis are too old to serve. The time is from `performance.now`. */
  isOutdated(analyzedAt: number): boolean {
    return performance.now() - analyzedAt > this.#options.interval + MAX_DELAY_MS;
  }

  /** Waits until no evaluation is running. The rows of `report` are then valid until the caller yields. */
  waitForEvaluation(): Promise<void> {
    return this.#evaluation;
  }

  /** Makes `run` call `onUpdate` soon, even if nothing has changed. It has no effect during that call. */
  requestUpdate(): void {
    this.#wakeEvaluation();
  }

  /** Runs until `signal` is aborted. `onUpdate` is called whenever the results may have changed. */
  async run(signal: AbortSignal, onUpdate: (report: MonitorReport) => void): Promise<void> {
    // A request to a frozen server ends only when its connection closes.
    onAbort(signal, () => void this.close());
    const silent = await this.#initialLoad.waitUntilSilent(signal);
    // Each stage of a probe would wait for a frozen server, and no result exists before the first probe.
    await this.#probe(signal, true, silent);
    await Promise.all([this.#runProbes(signal), this.#runEvaluations(signal, onUpdate)]);
    if (this.#options.memoryFiles)
      await waitAtMost(this.#options.memoryFiles.flush(), STATE_FILE_TIMEOUTS_MS.flush);
  }

  /** Closes the connections. */
  close(): Promise<void> {
    return this.#pool.close();
  }

  #buildReport(deployment: DeploymentState): MonitorReport {
    const { health, isComplete, isStarting, evaluations, retiredPaths, lossOutcomes } = this.#incremental;
    return {
      deployment,
      health,
      mutes: this.#mutes,
      isComplete,
      isStarting,
      awaitsDatabase: this.#initialLoad.isRunning,
      analyzedAt: this.#analyzedAt,
      evaluations,
      retiredPaths,
      lossOutcomes,
    };
  }

  async #runProbes(signal: AbortSignal): Promise<void> {
    for (let count = 1; !signal.aborted; count++) {
      if (!this.#hasStateChange)
        await interruptibleSleep(this.#options.interval, signal, (wake) => {
          this.#wakeProbes = wake;
        });
      // Pause even after a state change. Otherwise, a flapping database would keep a probe running at all
      // times, which would postpone long evaluations.
      await interruptibleSleep(2 * BATCH_WINDOW_MS, signal);
      // A step of a long evaluation could make the probe miss a response.
      await this.#evaluation;
      await this.#probe(signal, count % INTERVALS_PER_SERVER_PROBE === 0);
    }
  }

  async #probe(
    signal: AbortSignal,
    includesServers: boolean,
    silentDatabases: readonly DatabaseId[] = [],
  ): Promise<void> {
    if (signal.aborted) return;
    const [replicas, { timeout }, hasStateChange] = [
      this.#live.replicas,
      this.#options,
      this.#hasStateChange,
    ];
    this.#hasStateChange = false;
    this.#probingSince = performance.now();
    const liveness = await probeLiveness(this.#endpoints, {
      pool: this.#pool,
      timeout,
      signal,
      silentDatabases,
    });
    if (signal.aborted) return;
    const [before, now] = [replicas.liveness, liveness].map((probed) =>
      JSON.stringify([probed?.icNb, probed?.icSb]),
    );
    if (includesServers || hasStateChange || before !== now)
      await replicas.refreshProbes(
        this.#endpoints,
        this.#pool,
        {
          timeout: getResponseTimeout(timeout),
          signal,
        },
        silentDatabases,
      );
    this.#isCleanupDue ||= includesServers;
    this.#setLiveness(liveness, this.#probingSince - getResponseTimeout(timeout));
    this.#mutes = this.#options.readMutes();
    this.#probingSince = null;
    this.#probedAt = performance.now();
    this.#hasNewProbe = true;
    this.#requestEvaluation();
  }

  /** Prevents the last probe, which saw a database's outage, from being evaluated with the rows after the outage. */
  #recordReturn(database: DatabaseId): void {
    const { liveness } = this.#live.replicas;
    // Before the first probe, the monitor is only loading the databases.
    if (liveness === undefined) return;
    this.#returnedAt.set(database, performance.now());
    this.#setLiveness(liveness, this.#probedAt);
  }

  #setLiveness(liveness: DeploymentLiveness, excusedSince: number): void {
    const { replicas } = this.#live;
    const unreadable = replicas.databases.filter(({ unavailableReason }) => unavailableReason !== null);
    replicas.liveness = excuseReconnectingProcesses(liveness, this.#returnedAt, excusedSince, unreadable);
  }

  #requestEvaluation(): void {
    this.#hasNewInput = true;
    this.#wakeEvaluation();
  }

  /**
   * Records the time of the latest analysis, and converts it from the monotonic clock to the system clock.
   * Converting the same time again could give a slightly different result, which an alert would mistake for a
   * new analysis.
   */
  #advanceAnalysisTime(monotonic: number): void {
    if (monotonic > this.#analyzedAt.monotonic)
      this.#analyzedAt = { monotonic, epoch: Date.now() - (performance.now() - monotonic) };
  }

  async #runEvaluations(signal: AbortSignal, onUpdate: (report: MonitorReport) => void): Promise<void> {
    while (!signal.aborted) {
      this.#includeDueChanges();
      this.#evaluation = this.#roundPause.measureRound(this.#incremental, async () =>
        runInTimeSlices(this.#evaluate(await this.#readState(signal)), signal),
      );
      await this.#evaluation;
      if (signal.aborted) return;
      const { snapshot } = this.#incremental.memory;
      if (this.identity.current !== undefined && this.#storedMemory === "restored" && snapshot !== null)
        this.#options.memoryFiles?.save(this.identity.current, snapshot, this.#report.isComplete);
      onUpdate(this.#report);
      const wait = Math.min(this.#incremental.dueAt - performance.now(), this.#options.interval);
      if (wait > 0 && !this.#hasNewInput)
        await interruptibleSleep(wait, signal, (wake) => {
          this.#wakeEvaluation = wake;
        });
      const minPause = wait > 0 || this.#probingSince !== null ? BATCH_WINDOW_MS : YIELD_MS;
      await interruptibleSleep(Math.max(minPause, this.#roundPause.endsAt - performance.now()), signal);
    }
  }

  /** Reads the interconnection, and the rows with which the baselines of the losses are compared. */
  async #readState(signal: AbortSignal): Promise<DeploymentState> {
    const { memory } = this.#incremental;
    const state = await this.#live.read();
    this.identity.update(state);
    await this.#restoreMemory(signal);
    memory.followRenames(state);
    const rows = memory.takeNeededRows();
    if (rows.length === 0) return state;
    this.#live.include({ rows });
    this.#hasNewInput = true;
    return this.#live.read();
  }

  /** Reads the state files as soon as their identity is known. A slow file is used in a later evaluation. */
  async #restoreMemory(signal: AbortSignal): Promise<void> {
    const { memoryFiles } = this.#options;
    const { current } = this.identity;
    if (memoryFiles === undefined || current === undefined) return;
    if (this.#storedMemory === "unread") {
      this.#storedMemory = "loading";
      const loaded = memoryFiles.load(current, this.identity.former).then((stored) => {
        this.#storedMemory = stored;
      });
      await waitAtMost(loaded, STATE_FILE_TIMEOUTS_MS.load, signal);
    }
    const stored = this.#storedMemory;
    if (typeof stored === "string") return;
    await runInTimeSlices(this.#incremental.memory.restore(...stored, performance.now()), signal);
    this.#storedMemory = "restored";
  }

  /** Decides whether the next evaluation includes the deferred changes. */
  #includeDueChanges(): void {
    const [live, incremental] = [this.#live, this.#incremental];
    // The changes may already have cleared a finding that is about to be confirmed.
    if (incremental.expiresAt <= performance.now()) live.includeWorkloadChanges();
    if (!this.#hasNewProbe) return;
    this.#hasNewProbe = false;
    const hasChanges = live.deferredSince !== undefined;
    if (hasChanges && !this.#workloadPause.admitChanges(incremental, live.replicas.liveness)) return;
    live.includeWorkloadChanges();
    if (this.#isCleanupDue) live.dropUnneededRows();
    this.#isCleanupDue = false;
  }

  /** Evaluates the changed rows, and replaces the report in the last step. */
  *#evaluate(state: DeploymentState): Steps<void> {
    const [incremental, probedAt] = [this.#incremental, this.#probedAt];
    const { deferredSince } = this.#live;
    let hasChanged = this.#hasNewInput;
    this.#hasNewInput = false;
    const latest = this.#live.takeChanges(state, (database, change) => {
      hasChanged = true;
      incremental.markChanged(database, change);
    });
    // A large evaluation takes many rounds. With the same state, they share the analyses of the whole deployment.
    const deployment = hasChanged ? latest : this.#report.deployment;
    yield* incremental.evaluate(deployment, this.#mutes, this.maxBlockingMs);
    if (incremental.isComplete) this.#advanceAnalysisTime(Math.min(probedAt, incremental.currentAt));
    this.#report = { ...this.#buildReport(deployment), deferredSince };
  }
}

/** Runs a computation until it ends or `signal` is aborted, and lets the event loop run between time slices. */
async function runInTimeSlices(steps: Steps<void>, signal: AbortSignal): Promise<void> {
  let sliceStart = performance.now();
  for (const _ of steps) {
    if (performance.now() - sliceStart < TIME_SLICE_MS) continue;
    await interruptibleSleep(YIELD_MS, signal);
    if (signal.aborted) return;
    sliceStart = performance.now();
  }
}
