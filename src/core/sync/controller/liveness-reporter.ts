/** Gives evidence of whether the active instance can work: it responds to challenges and publishes its status. */
import type { Lock } from "ovsdb-client-ts";
import { parseRemotes } from "ovsdb-client-ts/internal";
import { DATABASE_NAMES } from "#core/model/index";
import { buildCronRunRecord } from "#core/model/liveness/cron-job";
import type { ChallengeLocks } from "#core/model/liveness/liveness-protocol";
import {
  CURRENT_PROBLEM_LOCK,
  getBacklogLock,
  getIcSbChallengeLocks,
  getPendingMoveLock,
  SB_CHALLENGE_LOCKS,
  STANDBY_CHALLENGE_LOCKS,
} from "#core/model/liveness/liveness-protocol";
import { hasBehavior } from "#core/model/releases/releases";
import { getOrCreate } from "#core/util/maps";
import type { ControllerView } from "../plan/controller-view.ts";
import { CertificateValidity } from "./certificate-validity.ts";
import { ChallengeResponder } from "./challenge-responder.ts";
import { EchoProbe } from "./echo-probe.ts";
import type { InstanceProblem, InstanceState } from "./instance-problems.ts";
import { findInstanceProblems, PAUSED_PROBLEM } from "./instance-problems.ts";
import type { ControllerLocks } from "./locks.ts";
import type { ControllerConfig } from "./options.ts";
import { StatusPublisher } from "./status-publisher.ts";

/** The interval between checks. Checks are counted, so that a busy process does not mistake its delay for an outage. */
const CHECK_INTERVAL_MS = 1000;

/** The number of checks for which an outage must last until it is published. This outlasts a restart or an election. */
const OUTAGE_CHECKS_UNTIL_PUBLISHED = 6;

/**
 * The number of checks for which a `blocked` problem must last until it is published. A setup script often
 * fixes such a problem with its next command.
 */
const BLOCKED_CHECKS_UNTIL_PUBLISHED = 2;

/** The maximum length of one published reason, which can quote a server. */
const MAX_REASON_LENGTH = 1000;

/** The services that a {@link LivenessReporter} needs from its controller. */
export interface LivenessHost
  extends Pick<InstanceState, "connections" | "scheduler" | "isUsable" | "getForeignDatabase"> {
  readonly locks: ControllerLocks;
  getState(): InstanceState["state"];
  /** Checks whether enough rows have arrived to detect a database of another zone or deployment. */
  areDatabasesChecked(): boolean;
  /** Requests a call to {@link LivenessReporter.update}. */
  wake(): void;
}

/** A problem, with the number of checks that have found it. Its text is fixed once it is published. */
interface TrackedProblem {
  checks: number;
  publishedText: string | null;
}

/** Responds to challenges in SB and IC-SB, and publishes the status in NB, while the zone lock is held. */
export class LivenessReporter {
  readonly #host: LivenessHost;
  readonly #mode: NonNullable<ControllerConfig["mode"]>;
  readonly #cronInterval: string | null;
  readonly #echoProbes: InstanceState["echoProbes"];
  readonly #certificates: InstanceState["certificates"];
  /** The distinct values of `#certificates`, by TLS options. The databases usually share a certificate. */
  readonly #distinctCertificates = new Map<string, CertificateValidity>();
  readonly #sbResponder: ChallengeResponder;
  readonly #standbyResponder: ChallengeResponder;
  readonly #icSbResponder: ChallengeResponder;
  readonly #problemLock: Lock;
  readonly #publisher: StatusPublisher;
  readonly #tracked = new Map<string, TrackedProblem>();
  #challenge: { readonly zone: string; readonly locks: ChallengeLocks } | null = null;
  /** Whether loading rows has been the instance's only problem ever since the last periodic check. */
  #isLoadingSlowly = false;
  /** Updated only by the periodic check, which limits the writes to NB. */
  #writeConflict: string | null = null;
  #workLocks: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | null = null;

  constructor(host: LivenessHost, options: ControllerConfig) {
    const { mode = "daemon", cronInterval, remotes, tls, onStatusError } = options;
    this.#host = host;
    this.#mode = mode;
    this.#cronInterval = cronInterval?.toString() ?? null;
    const { nb, sb, icNb, icSb } = host.connections;
    this.#echoProbes = {
      nb: new EchoProbe(nb.client.session),
      sb: new EchoProbe(sb.client.session),
      icNb: new EchoProbe(icNb.client.session),
      icSb: new EchoProbe(icSb.client.session),
    };
    this.#certificates = new Map(
      DATABASE_NAMES.flatMap((name) => {
        const own = usesTls(remotes[name]) ? tls?.[name] : undefined;
        if (own?.certificate === undefined) return [];
        const create = () => new CertificateValidity(own);
        return [[name, getOrCreate(this.#distinctCertificates, JSON.stringify(own), create)] as const];
      }),
    );
    this.#publisher = new StatusPublisher(nb, () => host.wake(), onStatusError);
    this.#problemLock = sb.client.lock(CURRENT_PROBLEM_LOCK);
    // A challenge in SB also pings all databases. A frozen IC-SB server delivers no challenges, so the ping
    // of the IC-SB responder would never detect it.
    this.#sbResponder = new ChallengeResponder(sb.client.session, () => void this.pingDatabases());
    this.#standbyResponder = new ChallengeResponder(sb.client.session, () => {});
    host.locks.zoneLock.onChange(() => this.#updateSbResponders());
    this.#icSbResponder = new ChallengeResponder(icSb.client.session, async () => {
      await this.pingDatabases();
      this.#updateWorkLocks();
    });
  }

  /** Why the instance cannot work, or null if it can. */
  get problem(): string | null {
    return joinReasons(this.#findProblems().map(({ text }) => text));
  }

  /** Whether the status is being written. */
  get isPublishing(): boolean {
    return this.#publisher.isWriting;
  }

  /** Starts the periodic checks, which normally send nothing. */
  start(): void {
    for (const certificate of this.#distinctCertificates.values()) certificate.reload();
    this.#timer ??= setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref();
    this.#updateSbResponders();
  }

  /** Stops the checks and all further writes. */
  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  /** Completes a round trip to each connected database. Never rejects, and waits for a frozen server. */
  async pingDatabases(): Promise<void> {
    await Promise.all(DATABASE_NAMES.map((name) => this.#echoProbes[name].ping()));
    this.update();
  }

  /** Publishes that the instance is paused. Call it before the zone lock is released. */
  publishPause(): void {
    if (this.#host.locks.holdsZoneLock && this.#mode !== "once")
      this.#publisher.publishFinal({ problem: PAUSED_PROBLEM }, null);
  }

  /** Publishes the time of a successful run. Does nothing unless the mode is `cron`. */
  publishCronRun(): void {
    if (this.#mode !== "cron") return;
    const { view } = this.#host.scheduler;
    const limitsWrites = hasBehavior(view, "recomputes-on-global-ids");
    const record = buildCronRunRecord(view.nb.NB_Global.first(), Date.now(), limitsWrites);
    if (record !== null) this.#publisher.publishFinal(record, this.#host.locks.lease);
  }

  /** Applies the current state of the instance. Call it after each change. */
  update(): void {
    if (this.#timer === null) return;
    this.#updateSbResponders();
    const isActive = this.#host.locks.holdsZoneLock;
    const problems = isActive ? this.#findProblems() : [];
    for (const key of this.#tracked.keys())
      if (!problems.some((problem) => problem.key === key)) this.#tracked.delete(key);
    this.#isLoadingSlowly &&= isOnlyLoading(problems);
    // Respond during a long load, because the instance is only busy. Wait for a short load to finish, because
    // its rows may reveal a problem.
    const canWork = isActive && (problems.length === 0 || this.#isLoadingSlowly);
    this.#icSbResponder.setLocks(canWork ? this.#getChallengeLocks() : null);
    if (!canWork) this.#setWorkLocks([]);
    const reason = isActive && this.#mode !== "once" ? this.#publish(problems) : null;
    const isCurrent = reason !== null && reason === this.#publisher.problem && !isOnlyLoading(problems);
    if (isCurrent) this.#problemLock.request();
    else void this.#problemLock.release();
  }

  #updateWorkLocks(): void {
    const { scheduler } = this.#host;
    const zone = this.#challenge?.zone ?? "";
    const gateways = this.#host.getState() === "active" ? findPendingGateways(scheduler.view) : [null];
    const moves = Array.from(gateways, (gateway) => getPendingMoveLock(zone, gateway));
    this.#setWorkLocks(scheduler.hasBacklog ? [...moves, getBacklogLock(zone)] : moves);
  }

  #setWorkLocks(names: readonly string[]): void {
    const { session } = this.#host.connections.icSb.client;
    const previous = this.#workLocks;
    this.#workLocks = new Set(names);
    for (const name of names) session.lock(name).request();
    for (const name of previous) if (!this.#workLocks.has(name)) void session.lock(name).release();
  }

  #updateSbResponders(): void {
    const { held } = this.#host.locks.zoneLock;
    this.#sbResponder.setLocks(held ? SB_CHALLENGE_LOCKS : null);
    const isWaiting = !held && this.#host.getState() !== "paused" && this.#host.getForeignDatabase() === null;
    this.#standbyResponder.setLocks(isWaiting ? STANDBY_CHALLENGE_LOCKS : null);
  }

  #findProblems(): InstanceProblem[] {
    const state = this.#host.getState();
    const [echoProbes, certificates] = [this.#echoProbes, this.#certificates];
    return findInstanceProblems({ ...this.#host, state, echoProbes, certificates });
  }

  #check(): void {
    for (const certificate of this.#distinctCertificates.values()) certificate.reload();
    for (const name of DATABASE_NAMES) this.#echoProbes[name].check();
    const problems = this.#host.locks.holdsZoneLock ? this.#findProblems() : [];
    this.#isLoadingSlowly = isOnlyLoading(problems);
    const conflict = this.#host.scheduler.problems.find(({ isWriteConflict }) => isWriteConflict);
    this.#writeConflict = conflict?.name ?? null;
    for (const key of new Set(problems.filter(({ kind }) => kind !== "loading").map(({ key }) => key)))
      this.#track(key).checks++;
    // Only the responder in IC-SB can be queued behind a previous instance. In SB, that instance has lost the
    // request lock together with the zone lock.
    void this.#icSbResponder.overtakeHolder();
    this.update();
  }

  #track(key: string): TrackedProblem {
    return getOrCreate(this.#tracked, key, () => ({ checks: 0, publishedText: null }));
  }

  /** Returns the text of the problems that have lasted long enough to be published, or null. */
  #publish(problems: readonly InstanceProblem[]): string | null {
    // The write would wait for the frozen server, and would be outdated when it is committed.
    if (this.#echoProbes.nb.isSilent || this.#echoProbes.sb.isSilent) return null;
    // A run from cron exits as soon as it is blocked, so it must publish the problem without a delay.
    const blocked = this.#mode === "cron" ? 0 : BLOCKED_CHECKS_UNTIL_PUBLISHED;
    const requiredChecks = {
      loading: Number.POSITIVE_INFINITY,
      outage: OUTAGE_CHECKS_UNTIL_PUBLISHED,
      blocked,
    };
    const reasons = problems.flatMap(({ key, kind, text }) => {
      const tracked = this.#track(key);
      if (tracked.checks >= requiredChecks[kind]) tracked.publishedText ??= text.slice(0, MAX_REASON_LENGTH);
      return tracked.publishedText ?? [];
    });
    const reason = joinReasons(reasons);
    // Until the databases are checked, SB and its zone lock may belong to another zone than NB. During that
    // time, write to NB only to publish a lasting problem.
    if (reason === null && !this.#host.areDatabasesChecked()) return null;
    const [firstExpiry] = Array.from(this.#certificates.values(), ({ expiry }) => expiry).sort();
    const issuers = new Set(Array.from(this.#certificates.values(), ({ issuerKeyId }) => issuerKeyId));
    this.#publisher.publish(
      {
        // The previous reason stays until the instance can work, or until a new problem has lasted.
        problem: problems.length === 0 ? null : (reason ?? undefined),
        writeConflict: this.#writeConflict,
        certificateExpiry: this.#certificates.size === 0 ? null : firstExpiry,
        certificateIssuers: issuers.size === 0 || issuers.has(undefined) ? null : [...issuers].sort().join(),
        mode: this.#mode === "cron" ? "cron" : null,
        cronInterval: this.#cronInterval,
        ...(this.#mode === "daemon" && { cronLastRun: null, cronResolution: null }),
      },
      this.#host.locks.lease,
    );
    return reason;
  }

  /** Returns the zone's challenge locks in IC-SB, or null while the zone's name is unknown. */
  #getChallengeLocks(): ChallengeLocks | null {
    const { view } = this.#host.scheduler;
    // The registered name comes first, because NB_Global.name can be set to the name of another zone.
    const zone = view.zoneName || (view.nb.NB_Global.first()?.name ?? "");
    if (zone === "") return null;
    if (this.#challenge?.zone !== zone) this.#challenge = { zone, locks: getIcSbChallengeLocks(zone) };
    return this.#challenge.locks;
  }
}

/**
 * Returns the gateways with a pending move: IC-SB binds a port to the gateway, but the zone's SB does not
 * yet. A port whose SB binding is still being fetched also counts. Returns `[null]`, which stands for all
 * gateways, while a Port_Binding table is incomplete.
 */
function findPendingGateways(view: ControllerView): Iterable<string | null> {
  if ([...view.incompleteTables].some((table) => table.endsWith("Port_Binding"))) return [null];
  const gateways = new Set<string>();
  for (const { logical_port: name, gateway } of view.icSb.Port_Binding) {
    const copy = view.sbIndexes.portByName.get(name);
    const chassis = view.sbIndexes.chassisByName.get(gateway);
    const isPending = copy
      ? copy.type === "remote" && copy.chassis !== chassis?._uuid
      : view.pendingPorts.has(name);
    if (isPending && gateway !== "") gateways.add(gateway);
  }
  return gateways;
}

function usesTls(remotes: string): boolean {
  return parseRemotes(remotes).some(({ method }) => method === "ssl" || method === "pssl");
}

function isOnlyLoading(problems: readonly InstanceProblem[]): boolean {
  return problems.length > 0 && problems.every(({ kind }) => kind === "loading");
}

function joinReasons(reasons: readonly string[]): string | null {
  return reasons.length === 0 ? null : [...new Set(reasons)].join("; ");
}
