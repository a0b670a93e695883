// Selects the probes for one tunnel, and derives the tunnel's state from their outcomes. It counts attempts
// instead of time, so a pause of the watcher is never mistaken for packet loss.

import type { RecordedTunnel, TunnelCause } from "#core/model/gateways/tunnel-record";
import { groupByKeys } from "#core/util/group-by";
import type { Hint } from "#core/util/problem";
import type { DiagnosisWithCause } from "../diagnose.ts";
import type { PingTarget } from "../targets.ts";

/** The number of consecutive attempts without a reply after which a tunnel is no longer up. */
const MAX_MISSES = 3;
/**
 * Replaces `MAX_MISSES` while a tunnel's state is unknown. It is higher because, after a failover, the remote
 * zone needs time to update its flows.
 */
const MAX_INITIAL_MISSES = 10;
/**
 * The maximum number of alternates in one retry. An alternate is another target behind the same remote
 * gateway. A reply from an alternate shows that the fault is in a tenant, and not in the tunnel.
 */
const MAX_ALTERNATES_PER_RETRY = 4;
/**
 * The number of alternates that the retrying tunnels share in one round. Each tunnel gets at least one. The
 * number is limited because each alternate needs a trace, which delays the round.
 */
const MAX_ALTERNATES_PER_ROUND = 32;

/** A state, its cause, and the next things to check. */
export interface WatchStatus<State> {
  readonly state: State;
  readonly reason: string | null;
  readonly hints: readonly Hint[];
}

interface TunnelStatus extends WatchStatus<RecordedTunnel["state"]> {
  /** Present if the state is `down`. */
  readonly cause?: TunnelCause | undefined;
}

/**
 * The responses to a small and a large echo request. If only the small request gets a response, the cause is
 * a size limit. If neither does, the cause can be a filter.
 */
interface SizeTest {
  readonly target: PingTarget;
  hasSmallReply?: boolean;
  hasLargeResponse?: boolean;
}

/** The state of the tunnel to one remote gateway. */
export class WatchedTunnel {
  readonly remoteGateway: string;
  /** The last known zone of the remote gateway, or null if IC-SB has never been readable. */
  zone: string | null = null;
  status: TunnelStatus = { state: "unknown", reason: null, hints: [] };
  /** The number of echo requests, including retries. */
  sent = 0;
  received = 0;
  #targets: readonly PingTarget[] = [];
  /** The target of the regular probe: normally the one that replied last. */
  #preferred: PingTarget | undefined;
  #nextAlternate = 0;
  /** The number of attempts since the last reply. */
  #misses = 0;
  /** The number of consecutive misses that are evidence of a broken tunnel. */
  #failures = 0;
  #sizeTest: SizeTest | null = null;
  #sizeTestIndex = -1;
  /** The number of consecutive size tests in which only the small request got a response. */
  #sizeMisses = 0;

  constructor(remoteGateway: string) {
    this.remoteGateway = remoteGateway;
  }

  /** Whether the last attempt got a reply. */
  get isReplying(): boolean {
    return this.status.state === "up" && this.#misses === 0;
  }

  /** Whether the tunnel is probed in every round, because its state is about to be decided. */
  get isRetrying(): boolean {
    return this.#misses > 0 && this.#misses < MAX_INITIAL_MISSES && this.status.state !== "down";
  }

  /** Whether the next failed attempt changes the state to down. */
  get isOneFailureFromDown(): boolean {
    return this.status.state !== "down" && this.#failures + 1 >= this.#missLimit;
  }

  /** Whether the tunnel is known to carry small packets, but not those of the size of `gateway_mtu`. */
  get dropsLargePackets(): boolean {
    return this.status.state === "up" && this.#sizeMisses >= MAX_MISSES;
  }

  get #missLimit(): number {
    return this.status.state === "unknown" ? MAX_INITIAL_MISSES : MAX_MISSES;
  }

  /** Replaces the targets behind the remote gateway. */
  setTargets(targets: readonly PingTarget[]): void {
    // Interleave the transit switches, so that a tenant with many ports cannot fill a retry.
    this.#targets = [...groupByKeys(targets, ({ local }) => [local.transitSwitch]).values()]
      .flatMap((group) => group.map((target, rank) => ({ target, rank })))
      .sort((a, b) => a.rank - b.rank)
      .map(({ target }) => target);
    this.zone = targets.find(({ zone }) => zone !== null)?.zone ?? this.zone;
    this.#prefer(this.#preferred);
  }

  /**
   * Returns the targets of the next attempt, starting with the preferred one.
   *
   * @param isProbeDue false between two regular probes, when only retries are sent
   * @param retryingTunnels the number of tunnels that retry in this round
   */
  selectTargets(isProbeDue: boolean, retryingTunnels = 1): PingTarget[] {
    if (this.#preferred === undefined || !(isProbeDue || this.isRetrying)) return [];
    if (this.#misses === 0) return [this.#preferred];
    const selected = new Set([this.#preferred]);
    const share = this.isRetrying ? Math.ceil(MAX_ALTERNATES_PER_ROUND / retryingTunnels) : 1;
    const count = Math.min(this.#targets.length, 1 + Math.min(share, MAX_ALTERNATES_PER_RETRY));
    while (selected.size < count) {
      selected.add(this.#targets[this.#nextAlternate % this.#targets.length] ?? this.#preferred);
      this.#nextAlternate++;
    }
    return [...selected];
  }

  /** Records a reply. A reply from any target proves that the tunnel works in both directions. */
  recordReply(target: PingTarget): void {
    this.received++;
    if (!this.isReplying) this.#prefer(target);
    this.#restart({ state: "up", reason: null, hints: [] });
  }

  /** Records an attempt without a reply, given the diagnosis of each of its targets. */
  recordMiss(outcomes: readonly (DiagnosisWithCause & { readonly target: PingTarget })[]): void {
    const failure = outcomes.find(({ verdict }) => verdict === "failed");
    // Keep a target that can be tested, or the state would alternate between down and unknown.
    if (failure !== undefined) this.#prefer(failure.target);
    this.#misses++;
    this.#failures = failure === undefined ? 0 : this.#failures + 1;
    const { state } = this.status;
    const limit = this.#missLimit;
    const { reason = null, hints = [] } = failure ?? outcomes[0] ?? {};
    const next = this.#failures >= limit ? "down" : "unknown";
    // Keep the first reason for a state, because the reason can differ for each alternate target.
    if (this.#misses >= limit && (next !== state || this.status.reason === null))
      this.status = { state: next, reason, hints, cause: next === "down" ? failure?.cause : undefined };
  }

  /**
   * Evaluates the previous size test and returns the next one. The targets take turns, because each port has its own
   * `gateway_mtu`, but a target that has failed is tested again.
   */
  startSizeTest(): SizeTest | null {
    const isMiss = this.#sizeTest?.hasSmallReply && !this.#sizeTest.hasLargeResponse;
    this.#sizeMisses = isMiss ? this.#sizeMisses + 1 : 0;
    if (!isMiss) this.#sizeTestIndex = (this.#sizeTestIndex + 1) % this.#targets.length;
    const target = this.#targets[this.#sizeTestIndex];
    this.#sizeTest = target === undefined ? null : { target };
    return this.#sizeTest;
  }

  /** Discards the state, because this gateway cannot probe. */
  reset(): void {
    this.#restart({ state: "unknown", reason: null, hints: [] });
  }

  #restart(status: TunnelStatus): void {
    this.status = status;
    this.#misses = 0;
    this.#failures = 0;
    this.#nextAlternate = 0;
  }

  #prefer(wanted: PingTarget | undefined): void {
    const isWanted = ({ local, remotePort, addresses }: PingTarget) =>
      remotePort === wanted?.remotePort &&
      local.routerPort.logical_port === wanted.local.routerPort.logical_port &&
      addresses?.source.address.family === wanted.addresses?.source.address.family;
    this.#preferred = this.#targets.find(isWanted) ?? this.#targets[0];
  }
}
