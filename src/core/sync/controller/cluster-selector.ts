/**
 * Keeps the controller on the right cluster if the remotes of an IC database belong to different clusters.
 * This happens when a member loses its files and creates a cluster of its own.
 *
 * The identity of a database is the UUID of its global row, which the controller records in NB. As long as
 * the replica has the recorded identity, the selector sends nothing. Otherwise the replica is unusable, and
 * the selector polls every remote:
 * - If a remote has the recorded identity, the client avoids the remotes that have another one. Polling
 *   continues until no such remote is left.
 * - If no remote has it, the database was recreated, and `DatabaseResetGuard` protects the zone. Polling
 *   continues while a remote is unreachable, because the previous cluster may return.
 */

import { setTimeout as delay } from "node:timers/promises";
import { listRemotes, ServerConnection } from "#core/connection/server-connection";
import type { ServerState } from "#core/connection/server-status";
import type { IcDatabaseName } from "#core/model/index";
import { describeClusterSplit, getIcDatabaseIdentity } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { DatabaseConnections } from "./connections.ts";
import type { ControllerConfig } from "./options.ts";

/** How long to wait for a connection and a reply. This is long enough for a server to restart. */
const POLL_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 1000;

/** Selects the remotes of one IC database. It has no effect if the database has a single remote. */
export class ClusterSelector {
  readonly #database: IcDatabaseName;
  readonly #connection: DatabaseConnections[IcDatabaseName];
  readonly #view: ControllerView;
  readonly #options: ControllerConfig;
  readonly #onChange: () => void;
  readonly #remotes: readonly string[];
  /** One probe for each remote while polling; otherwise empty. */
  #probes: readonly ServerConnection[] = [];
  /** The latest result of each probe that has one; null if the identity is unknown. */
  readonly #states = new WeakMap<ServerConnection, ServerState | null>();
  /** The identity that was recorded when the probes were started. */
  #recordedUuid: string | null = null;
  /**
   * The identity of the database that the zone used before. It is set if the controller accepts a new
   * identity while a remote is unreachable, so that the controller can switch back if the old cluster
   * returns.
   */
  #previousUuid: string | null = null;
  /** The warning that was last reported; null if the remotes agree. */
  #warning: string | null = null;

  /** @param onChange called when `update` must be called again */
  constructor(
    database: IcDatabaseName,
    connections: DatabaseConnections,
    view: ControllerView,
    options: ControllerConfig,
    onChange: () => void,
  ) {
    this.#database = database;
    this.#connection = connections[database];
    this.#view = view;
    this.#options = options;
    this.#onChange = onChange;
    this.#remotes = listRemotes(options.remotes[database]);
  }

  /** Whether the controller may act on the replica, provided that the replica is complete. */
  get acceptsReplica(): boolean {
    if (this.#remotes.length === 1) return true;
    const { recorded, current } = getIcDatabaseIdentity(this.#view, this.#database);
    if (recorded === null) return true;
    const preferred = this.#findPreferredUuid(recorded);
    if (this.#writesToAnotherServer) return this.#hasPolledAll && (preferred ?? current) === current;
    if (preferred !== null) return current === preferred;
    return current === recorded || this.#hasPolledAll;
  }

  /** Starts or stops polling, and restricts the client's remotes. Call it after each change of a replica. */
  update(): void {
    if (this.#remotes.length === 1) return;
    const { recorded, current } = getIcDatabaseIdentity(this.#view, this.#database);
    const isSuspect =
      this.#connection.replica.complete && (current !== recorded || this.#writesToAnotherServer);
    if (this.#probes.length === 0 && (recorded === null || !isSuspect)) return;
    if (this.#probes.length === 0 || recorded !== this.#recordedUuid) this.#restartPolling(recorded);
    const preferred = recorded === null ? null : this.#findPreferredUuid(recorded);
    const avoided = preferred === null ? [] : this.#listRemotes(({ globalRow }) => globalRow !== preferred);
    this.#updatePreviousUuid(recorded, preferred);
    this.#reportSplit(preferred, avoided);
    const isResolved =
      this.#hasPolledAll && !isSuspect && avoided.length === 0 && this.#previousUuid === null;
    if (recorded === null || isResolved) void this.stopPolling();
    this.#connection.client.setRemotes(this.#remotes.filter((remote) => !avoided.includes(remote)));
  }

  /** Closes the connections of the probes. */
  async stopPolling(): Promise<void> {
    const probes = this.#probes;
    this.#probes = [];
    await Promise.all(probes.map((probe) => probe.close()));
  }

  /**
   * Replaces all probes and discards their results. A result from before NB recorded a new identity could
   * still have the old identity, which would look like a split.
   */
  #restartPolling(recorded: string | null): void {
    void this.stopPolling();
    this.#recordedUuid = recorded;
    const { tls, commands, maxMessageSize } = this.#options;
    const options = {
      tls: tls?.[this.#database],
      commands,
      maxMessageSize,
      timeout: POLL_TIMEOUT_MS,
      identifiedModels: ["standalone", "clustered", "relay"],
    };
    this.#probes = this.#remotes.map((remote) => new ServerConnection(this.#database, remote, options));
    for (const probe of this.#probes) void this.#poll(probe);
  }

  async #poll(probe: ServerConnection): Promise<void> {
    for (let respondedAt = performance.now(); ; await delay(POLL_INTERVAL_MS, undefined, { ref: false })) {
      await probe.refresh();
      if (!this.#probes.includes(probe)) return;
      const state = probe.client && probe.result.state;
      if (probe.result.reason === null) respondedAt = performance.now();
      else if (performance.now() < respondedAt + POLL_TIMEOUT_MS) continue;
      // A restarted member applies its log only after it has found a leader, and may look empty until then.
      this.#states.set(probe, state?.globalRow === null && !state.connected ? null : state);
      this.#onChange();
    }
  }

  get #hasPolledAll(): boolean {
    return this.#probes.length > 0 && this.#probes.every((probe) => this.#states.has(probe));
  }

  /**
   * Whether the client reads from one server and writes to another, so that the replica's identity may not be
   * that of the written database. This can happen if no configured relay is usable, because the client then
   * selects a server for reading independently. The value is false while a relay is in use, because the
   * client itself compares the relay with the server.
   */
  get #writesToAnotherServer(): boolean {
    const { replicationSource: source, session } = this.#connection.client;
    return source !== null && !source.isRelay && source.remote !== session.remote;
  }

  /**
   * Lists the remotes whose state is known and satisfies `matches`.
   *
   * A cluster member may lag, for example just after a backup was restored. Each member is therefore tested
   * with the first of these states that is available:
   * 1. The state of its cluster's leader.
   * 2. The state of a member of its cluster that has the recorded identity.
   * 3. Its own state.
   */
  #listRemotes(matches: (state: ServerState) => boolean): string[] {
    const known = this.#probes.flatMap((probe) => {
      const state = this.#states.get(probe);
      return state ? [{ remote: probe.remote, ...state }] : [];
    });
    const representatives = [
      ...known.filter(({ leader, connected }) => leader && connected),
      ...known.filter(({ globalRow }) => globalRow === this.#recordedUuid),
    ].filter(({ cid }) => cid !== null);
    return known
      .filter((server) => matches(representatives.find(({ cid }) => cid === server.cid) ?? server))
      .map(({ remote }) => remote);
  }

  /** Returns the identity to use, or null if no remote has reported the recorded or the previous one. */
  #findPreferredUuid(recorded: string): string | null {
    const previous = this.#previousUuid;
    // A single leftover member of a replaced cluster must not take the zone out of service.
    const hasReturned = ({ globalRow, connected }: ServerState) => globalRow === previous && connected;
    if (previous !== null && this.#listRemotes(hasReturned).length > 0) return previous;
    return this.#listRemotes(({ globalRow }) => globalRow === recorded).length > 0 ? recorded : null;
  }

  #updatePreviousUuid(recorded: string | null, preferred: string | null): void {
    const previous = this.#previousUuid;
    const isRecordedAgain = previous === recorded && preferred === recorded;
    const isGone =
      this.#listRemotes(({ globalRow }) => globalRow !== (previous ?? recorded)).length ===
      this.#remotes.length;
    if (recorded === null || isRecordedAgain || isGone) this.#previousUuid = null;
    else if (preferred === null && this.#hasPolledAll) this.#previousUuid ??= recorded;
  }

  #reportSplit(preferred: string | null, avoided: readonly string[]): void {
    const warning =
      preferred === null || avoided.length === 0
        ? null
        : describeClusterSplit(this.#view, this.#database, preferred, avoided);
    if (warning !== null && warning.text !== this.#warning) this.#options.warn?.(warning);
    this.#warning = warning?.text ?? null;
  }
}
