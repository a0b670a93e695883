/** Probes the interconnection controller of one zone. */

import type { ComponentLiveness, LivenessCause } from "#core/connection/component-liveness";
import { isPresumedWorking } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import { LeaderError } from "#core/connection/leader-error";
import type { ChallengeState } from "#core/connection/lock-probes";
import { Challenge, isLockHeld } from "#core/connection/lock-probes";
import { configLag, ZONE_LOCK } from "#core/model/index";
import type { CronJob } from "#core/model/liveness/cron-job";
import {
  CURRENT_PROBLEM_LOCK,
  getBacklogLock,
  getIcSbChallengeLocks,
  getPendingMoveLock,
  readControllerStatus,
  SB_CHALLENGE_LOCKS,
  STANDBY_CHALLENGE_LOCKS,
} from "#core/model/liveness/liveness-protocol";
import { CONTROLLER_BEHAVIORS } from "#core/model/releases/release-table";
import { getNorthdVersion, getRelease, versionHasBehavior } from "#core/model/releases/releases";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ActiveController, ZoneLiveness } from "../liveness/liveness.ts";
import { describeCronController } from "../liveness/liveness.ts";
import { identifyController } from "./identify-controllers.ts";
import type { LeaderClient } from "./leader-client.ts";
import { readPeerHistory, recordPeerResponse } from "./peer-history.ts";
import { observeStoppedProcess } from "./probe-data-plane.ts";
import type { SequenceRequest } from "./sequence-numbers.ts";
import { observeAcknowledgement } from "./sequence-numbers.ts";
import type { LivenessObservation } from "./settle.ts";
import { observeLeaderError, settle } from "./settle.ts";

/** How long a probe without an increment waits for a peer, whose silence is not a fault. */
const PEER_RESPONSE_TIMEOUT_MS = 2000;

/** The work that this project's controller must have finished, in addition to responding. */
export interface ControllerDemands {
  /** Whether it must acknowledge `nb_ic_cfg` even while it is busy with route changes. Default: false. */
  readonly awaitsBacklog?: boolean | undefined;
  /** The remote gateways to which it must have bound their ports in its zone's SB. Default: none. */
  readonly awaitedGateways?: readonly string[] | undefined;
  /**
   * Whether to excuse a peer that does not acknowledge a new `nb_ic_cfg`, if IC-SB shows that the peer runs
   * from cron. Default: false.
   */
  readonly allowsCronPeers?: boolean | undefined;
}

/** The inputs of `probeController`. */
export interface ControllerProbeContext extends ControllerDemands {
  /** The zone's name; null if it has none. */
  readonly zone: string | null;
  readonly nb: LeaderClient<"nb">;
  readonly sb: LeaderClient<"sb">;
  readonly icNb: LeaderClient<"icNb">;
  readonly icSb: LeaderClient<"icSb">;
  /** The cron job that is recorded in the zone's NB, or null. */
  readonly cronJob: CronJob | null;
  /** The value of `nb_ic_cfg` to wait for; null if the schemas have none. */
  readonly request: Promise<SequenceRequest | LeaderError | null>;
  readonly increment: boolean;
  readonly isPeer: boolean;
}

/** Determines which program synchronizes a zone, and whether it is working. */
export async function probeController(
  context: ControllerProbeContext,
  options: PoolLimits,
): Promise<Pick<ZoneLiveness, "activeController" | "controller" | "cronJob">> {
  const probe = new ControllerProbe(context);
  const timeout =
    context.isPeer && !context.increment
      ? Math.min(options.timeout, options.pool.allowForDistance(PEER_RESPONSE_TIMEOUT_MS))
      : options.timeout;
  const name = `${context.awaitedGateways?.length ? "move in" : "controller"} ${context.zone}`;
  const controller = await settle(name, [context.nb, context.sb, context.icSb], { ...options, timeout }, () =>
    probe.observe(),
  ).finally(() => probe.end());
  const [{ activeController }, { cronJob }] = [probe, context];
  // This project's daemon removes the record of a job that it replaces, but OVN's controller does not.
  const isCurrent = cronJob !== null && (activeController === "cron" || activeController === "ovn-ic-tools");
  return { activeController, controller, ...(isCurrent && { cronJob }) };
}

class ControllerProbe {
  activeController: ActiveController = null;
  readonly #context: ControllerProbeContext;
  readonly #sbChallenge = new Challenge(SB_CHALLENGE_LOCKS);
  readonly #standbyChallenge = new Challenge(STANDBY_CHALLENGE_LOCKS);
  #icSbChallenge: Challenge;
  #hasRepeatedChallenge = false;
  /** The state of the challenge in IC-SB during the current observation; null if no responder holds its lock. */
  #viaIcSb: Promise<ChallengeState | LeaderError | null> = Promise.resolve(null);

  constructor(context: ControllerProbeContext) {
    this.#context = context;
    this.#icSbChallenge = new Challenge(getIcSbChallengeLocks(context.zone ?? ""));
  }

  /** Releases the locks of the challenges. A request to a silent IC-SB may still be pending. */
  end(): void {
    this.#sbChallenge.end();
    this.#standbyChallenge.end();
    void this.#viaIcSb.then(() => this.#icSbChallenge.end());
  }

  async observe(): Promise<LivenessObservation> {
    const { sb } = this.#context;
    this.activeController = null;
    this.#viaIcSb = this.#viaIcSb.then(() => this.#challengeInIcSb()).catch(returnLeaderError);
    const locks = await Promise.all([
      observeStoppedProcess(sb, ZONE_LOCK),
      this.#isSbLockHeld(SB_CHALLENGE_LOCKS.request),
    ]).catch(returnLeaderError);
    if (locks instanceof LeaderError)
      return this.#context.isPeer ? this.#observePeer() : this.#observeWithoutSb(locks);
    const [stopped, hasResponder] = locks;
    if (stopped !== null) return this.#observeStopped(stopped);
    if (hasResponder) return this.#observeResponder();
    const standby = await this.#observeStandby();
    if (standby !== null) return standby;
    // An instance may have taken over or exited in the meantime.
    const holder = await sb.run(({ session }) => identifyController(session, sb.limits));
    if (holder === null) return this.#observeStopped(pendingFault("stopped", "is stopped or paused"));
    return holder === "ovn" ? this.#observeOvnController() : this.#observeResponder();
  }

  /**
   * Challenges the first standby, to detect an instance that was granted the zone lock while it was frozen
   * (see `STANDBY_CHALLENGE_LOCKS`). Returns null if that is ruled out.
   */
  async #observeStandby(): Promise<LivenessObservation | null> {
    const { sb } = this.#context;
    if (!(await this.#isSbLockHeld(STANDBY_CHALLENGE_LOCKS.request))) return null;
    const state = await sb.run(({ session }) => this.#standbyChallenge.poll(session, sb.limits));
    if (state !== "waiting") return state === "blocked" ? BLOCKED : null;
    // The standby is silent, but the locks do not show whether it holds the zone lock or waits behind OVN's
    // controller. If the zone acknowledges a new `nb_ic_cfg`, a working controller holds the lock.
    const { liveness } = (await this.#observeAcknowledgement()) ?? {};
    if (liveness?.state === "working") return null;
    const frozen =
      "an instance that holds or waits for the zone lock is frozen, overloaded or on a dead host";
    if (liveness?.state !== "not-working") {
      const hint = "restart that instance, or run ovs-appctl ovsdb-server/reconnect on the SB server";
      return { liveness: { state: "unknown", text: `may not be working: ${frozen}`, hint }, isPending: true };
    }
    this.activeController = "ovn-ic-tools";
    return pendingFault("unresponsive", `is not responding: ${frozen}`);
  }

  #isSbLockHeld(name: string): Promise<boolean> {
    const { sb } = this.#context;
    return sb.run(({ session }) => isLockHeld(session, name, sb.limits));
  }

  #observeStopped(stopped: LivenessObservation): LivenessObservation {
    const { cronJob } = this.#context;
    if (cronJob === null) return stopped;
    this.activeController = "cron";
    return { liveness: describeCronController(cronJob) };
  }

  /** Uses the evidence in IC-SB alone, for a zone whose SB cannot be read. */
  async #observeWithoutSb(error: LeaderError): Promise<LivenessObservation> {
    const viaIcSb = await this.#viaIcSb;
    if (typeof viaIcSb === "string") {
      this.activeController = "ovn-ic-tools";
      return (await this.#observeIcSbResponse()) ?? pendingFault("unresponsive", "is not responding");
    }
    if (viaIcSb !== null || error.isTransient) return observeLeaderError(error);
    // Use `nb_ic_cfg` only if this probe has incremented it. The state of an earlier value proves nothing,
    // because the zone may run from cron, or run a release that ignores `nb_ic_cfg`.
    const acknowledgement = this.#context.increment ? await this.#observeAcknowledgement() : null;
    return acknowledgement ?? observeLeaderError(error);
  }

  /**
   * Observes a peer's controller through IC-SB. Without `increment`, silence is never a fault, because the
   * peer may run OVN's controller, which does not respond to challenges.
   */
  async #observePeer(): Promise<LivenessObservation> {
    const viaIcSb = await this.#viaIcSb;
    if (typeof viaIcSb === "string") this.activeController = "ovn-ic-tools";
    const response = await this.#observeIcSbResponse();
    if (!this.#context.increment)
      return response?.liveness.state === "working"
        ? response
        : { liveness: describeSilentPeer(), isPending: viaIcSb !== null };
    if (viaIcSb === null) return this.#observePeerWithoutResponder();
    if (response?.liveness.state === "working" && (await this.#context.request) === null)
      await recordPeerResponse(this.#context).catch(returnLeaderError);
    return response ?? pendingFault("unresponsive", "is not responding");
  }

  /**
   * Observes a peer that does not hold its request lock in IC-SB, and so cannot be challenged. A missing
   * acknowledgement is a fault only if the peer has responded in the past (see `peer-history.ts`).
   */
  async #observePeerWithoutResponder(): Promise<LivenessObservation> {
    const acknowledgement = await this.#observeAcknowledgement();
    if (isPresumedWorking(acknowledgement?.liveness)) return acknowledgement;
    const [request, history] = await Promise.all([this.#context.request, readPeerHistory(this.#context)]);
    // A peer stays marked as running from cron after its job stops or OVN's controller replaces it. By
    // default, the mark therefore does not excuse a peer that has failed to acknowledge nb_ic_cfg.
    const isExcused =
      history?.runsFromCron === true && (acknowledgement === null || this.#context.allowsCronPeers === true);
    const canRespond = history?.hasResponded === true && !isExcused;
    if (request instanceof LeaderError) {
      const [text, { hint }] = [`was not tested: ${request.message}`, request];
      return { liveness: { state: "unknown", text, hint, ...(canRespond && { cause: "unresponsive" }) } };
    }
    if (!canRespond)
      return { liveness: describeUntestablePeer(history?.runsFromCron), isPending: acknowledgement !== null };
    if (acknowledgement !== null) {
      const cron = history.runsFromCron ? "; it may have stopped, or may run from cron" : "";
      return pendingFault("unresponsive", acknowledgement.liveness.text + cron);
    }
    // Do not report a fault. The peer may have switched back to OVN's controller, which cannot respond if the
    // schemas lack `nb_ic_cfg`.
    const text = "did not respond through IC-SB, but has responded to an earlier probe";
    const hint = "if it now runs OVN's ovn-ic, see ovn-icctl-status(8)";
    return { liveness: { state: "unknown", cause: "unresponsive", text, hint }, isPending: true };
  }

  /** Observes this project's controller. */
  async #observeResponder(): Promise<LivenessObservation> {
    const { sb } = this.#context;
    this.activeController = "ovn-ic-tools";
    const viaIcSb = await this.#observeIcSbResponse().catch(returnLeaderError);
    if (viaIcSb !== null && !(viaIcSb instanceof LeaderError)) return viaIcSb;
    const viaSb = await sb.run(({ session }) => this.#sbChallenge.poll(session, sb.limits));
    if (viaSb === "blocked") return BLOCKED;
    if (viaSb === "waiting")
      return pendingFault(
        "unresponsive",
        "is not responding: it holds the zone lock, but is frozen or overloaded",
      );
    const isCurrent = await this.#isSbLockHeld(CURRENT_PROBLEM_LOCK);
    const problem = isCurrent ? readControllerStatus(await this.#readNbGlobal()).problem : null;
    if (problem !== null)
      return { liveness: { state: "not-working", cause: "impaired", text: `is not working: ${problem}` } };
    if (viaIcSb instanceof LeaderError) return observeLeaderError(viaIcSb);
    const causes = "it uses another IC-SB, cannot reach NB, or is still loading its databases";
    return pendingFault("impaired", `is running, but does not respond through IC-SB: ${causes}`);
  }

  #challengeInIcSb(): Promise<ChallengeState | null> {
    const { zone, icSb } = this.#context;
    const { request } = getIcSbChallengeLocks(zone ?? "");
    return icSb.run(async ({ session }) =>
      (await isLockHeld(session, request, icSb.limits))
        ? this.#icSbChallenge.poll(session, icSb.limits)
        : null,
    );
  }

  /** Returns null while the challenge in IC-SB has no response. */
  async #observeIcSbResponse(): Promise<LivenessObservation | null> {
    const state = await this.#viaIcSb;
    if (state instanceof LeaderError) throw state;
    if (state === null || state === "blocked") return state && BLOCKED;
    // The response usually arrives during this read.
    const acknowledgement = await this.#observeAcknowledgement();
    if (!this.#icSbChallenge.isAnswered) return null;
    const unfinished = await this.#observeUnfinishedWork(acknowledgement);
    return unfinished ?? { liveness: { state: "working", text: "responded through IC-SB" } };
  }

  /**
   * Checks whether a controller that has responded has also finished the work in `ControllerDemands`. The
   * controller signals unfinished work by holding locks in IC-SB. Returns null if no awaited work remains.
   */
  async #observeUnfinishedWork(
    acknowledgement: LivenessObservation | null,
  ): Promise<LivenessObservation | null> {
    const { icSb, awaitsBacklog, awaitedGateways } = this.#context;
    const zone = this.#context.zone ?? "";
    const isHeld = (name: string) => icSb.run(({ session }) => isLockHeld(session, name, icSb.limits));
    if (awaitedGateways === undefined) {
      if (acknowledgement?.liveness.state !== "not-working") return null;
      return awaitsBacklog !== true && (await isHeld(getBacklogLock(zone))) ? null : acknowledgement;
    }
    const locks = getIcSbChallengeLocks(zone);
    const moves = await Promise.all(
      [null, ...awaitedGateways].map((gateway) => isHeld(getPendingMoveLock(zone, gateway))),
    );
    // Free move locks prove that the ports have moved only under two conditions:
    // - A second challenge was answered. The first response may have been meant for another challenger, and
    //   sent before the move.
    // - The controller still holds the request lock. A controller that exits also releases its move locks.
    if (this.#hasRepeatedChallenge && !moves.includes(true) && (await isHeld(locks.request))) return null;
    this.#hasRepeatedChallenge = true;
    this.#icSbChallenge.end();
    this.#icSbChallenge = new Challenge(locks);
    return pendingFault("impaired", `has not bound the ports to ${awaitedGateways.join(", ")}`);
  }

  async #observeOvnController(): Promise<LivenessObservation> {
    const { increment, request } = this.#context;
    this.activeController = "ovn";
    const acknowledgement = await this.#observeAcknowledgement();
    if (acknowledgement !== null && (increment || acknowledgement.isPending)) return acknowledgement;
    if (!increment) return { liveness: { state: "not-tested", text: "holds the zone lock" } };
    const requested = await request;
    if (requested instanceof LeaderError) return { liveness: observeLeaderError(requested).liveness };
    const release = getRelease(CONTROLLER_BEHAVIORS["sequence-numbers"].since[0]);
    const text = `holds the zone lock, but OVN's ovn-ic gives no other evidence before ${release}`;
    const hint = `run the controller of ovn-ic-tools, or upgrade the zone and the IC databases to OVN ${release}`;
    return { liveness: { state: "unknown", text, hint, isUntestable: true } };
  }

  /** Returns null if the zone is not registered, or if its controller cannot acknowledge `nb_ic_cfg`. */
  async #observeAcknowledgement(): Promise<LivenessObservation | null> {
    const { zone, icSb } = this.#context;
    const request = await this.#context.request;
    if (request === null || request instanceof LeaderError) return null;
    const where = [["name", "==", zone ?? ""]] as const;
    const [[row], [global]] = await icSb.run(async (client) =>
      client.has("Availability_Zone", "nb_ic_cfg")
        ? Promise.all([
            client.select("Availability_Zone", { where, ...icSb.limits }),
            client.select("IC_SB_Global", icSb.limits),
          ])
        : [[], []],
    );
    if (row === undefined) return null;
    const [ackedByAll, ackedByZone] = [Number(global?.nb_ic_cfg ?? 0), Number(row.nb_ic_cfg)];
    const lag = configLag({ requested: request.value, ackedByAll, ackedByZone });
    if (lag > 0 && this.activeController !== "ovn-ic-tools" && (await this.#isOldRelease())) return null;
    return observeAcknowledgement("nb_ic_cfg", request.value - lag, request);
  }

  /** OVN's controller does not report its release, so the release of the zone's ovn-northd is used. */
  async #isOldRelease(): Promise<boolean> {
    const global = await this.#readNbGlobal();
    const version = global ? getNorthdVersion(global) : null;
    return version !== null && !versionHasBehavior(version, "sequence-numbers");
  }

  /** Returns undefined if NB cannot be read, because its contents only refine the result. */
  async #readNbGlobal() {
    const { nb } = this.#context;
    const rows = await nb.run((client) => client.select("NB_Global", nb.limits)).catch(returnLeaderError);
    return rows instanceof LeaderError ? undefined : rows[0];
  }
}

const BLOCKED: LivenessObservation = {
  liveness: {
    state: "unknown",
    text: "was not tested: too many other probes are waiting for it",
    hint: "run the command again",
  },
  isPending: true,
};

function describeSilentPeer(): ComponentLiveness {
  return {
    state: "unknown",
    text: "did not respond through IC-SB, which is normal for OVN's ovn-ic",
    hint: `run ${suggestCommand("status", "--probe")}`,
    isUntestable: true,
  };
}

function describeUntestablePeer(runsFromCron = false): ComponentLiveness {
  return {
    state: "unknown",
    text: `did not respond through IC-SB, and ${runsFromCron ? "runs only from cron" : "is not known to have responded before"}`,
    hint: "run ovn-icctl status in that zone",
    isUntestable: true,
  };
}

function pendingFault(cause: LivenessCause, text: string): LivenessObservation {
  const liveness: ComponentLiveness = { state: "not-working", cause, text };
  return { liveness, isPending: true };
}

function returnLeaderError(error: unknown): LeaderError {
  if (error instanceof LeaderError) return error;
  throw error;
}
