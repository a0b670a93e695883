/** Tracks how long a database connection has been working or failing. */
import type { OvsdbClient } from "ovsdb-client-ts";

/** The number of failed checks until a connection is lost. This is enough for a restart or a Raft election. */
const FAILED_CHECKS_UNTIL_LOST = 4;

/**
 * The number of passed checks until a connection is stable. After an outage that affected all instances, this
 * gives the other instances time to reconnect.
 */
const PASSED_CHECKS_UNTIL_STABLE = 3;

type CheckedClient = Pick<OvsdbClient, "connected" | "session">;

/**
 * The recent history of one connection, counted in calls to {@link check}. A count is used instead of a
 * duration, so that a busy or suspended process does not mistake its own delay for an outage.
 */
export class ConnectionHealth {
  /** The number of consecutive checks at which the server was responsive and the replica was usable. */
  #passedChecks = 0;
  /**
   * The number of failed checks since the last passed check. A check neither passes nor fails while the
   * replica is loading, because a large dump takes as long for any other instance.
   */
  #failedChecks = 0;
  readonly #client: CheckedClient;
  #isEchoPending = false;
  #isSilent = false;
  #bytesReceived = 0;

  constructor(client: CheckedClient) {
    this.#client = client;
  }

  /** Whether the connection has been failing for longer than a short outage. */
  get isLost(): boolean {
    return this.#failedChecks >= FAILED_CHECKS_UNTIL_LOST;
  }

  /** Whether the connection has passed all recent checks. */
  get isStable(): boolean {
    return this.#passedChecks >= PASSED_CHECKS_UNTIL_STABLE;
  }

  /**
   * Updates the counts.
   *
   * @param isUsable whether the replica is complete and contains the expected database
   * @param sendEcho whether to send an echo request, which fails each check until the server responds.
   * Inactivity probes need 10 seconds by default, and are disabled on Unix sockets.
   */
  check(isUsable: boolean, sendEcho: boolean): void {
    const client = this.#client;
    const { connection } = client.session;
    const bytesReceived = connection?.bytesReceived ?? 0;
    // The reply to an echo request can be queued behind a large update, so any data counts as a response.
    this.#isSilent = this.#isEchoPending && bytesReceived === this.#bytesReceived;
    this.#bytesReceived = bytesReceived;
    const hasFailed = !client.connected || this.#isSilent;
    // The reply of a distant server can miss one check.
    if (!client.connected || !isUsable || (hasFailed && this.#failedChecks > 0)) this.#passedChecks = 0;
    else if (!hasFailed) this.#passedChecks++;
    if (hasFailed) this.#failedChecks++;
    else if (isUsable) this.#failedChecks = 0;

    if (!sendEcho || connection === null || this.#isEchoPending) return;
    this.#isEchoPending = true;
    const onSettled = () => {
      this.#isEchoPending = false;
    };
    connection.request("echo", []).then(onSettled, onSettled);
  }

  /**
   * Reconnects if the server has not responded since the check before the last one. The connection then does
   * not count as lost until another check fails, because the new connection may work.
   */
  reconnectIfSilent(): void {
    const { session } = this.#client;
    if (!this.#isSilent || session.connection?.bytesReceived !== this.#bytesReceived) return;
    this.#isSilent = false;
    this.#failedChecks = FAILED_CHECKS_UNTIL_LOST - 1;
    session.forceReconnect("no response to an echo request");
  }
}
