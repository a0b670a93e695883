/** Detects a frozen server on demand. Unix sockets have no inactivity probe, and it can be disabled on others. */
import type { Session } from "ovsdb-client-ts";

/** The number of checks without any data until a server is silent. The first one can follow the request at once. */
const CHECKS_UNTIL_SILENT = 3;

/** Sends echo requests on one session, at most one at a time. */
export class EchoProbe {
  readonly #session: Session;
  #pending: Promise<void> | null = null;
  #bytesReceived = 0;
  #silentChecks = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Whether the server has sent nothing for several checks although an echo request is pending. */
  get isSilent(): boolean {
    return this.#silentChecks >= CHECKS_UNTIL_SILENT;
  }

  /** Resolves when the server has replied or the session is not connected. Never rejects. */
  async ping(): Promise<void> {
    const onSettled = () => {
      this.#pending = null;
      this.#silentChecks = 0;
    };
    this.#pending ??= this.#session.connection?.request("echo", []).then(onSettled, onSettled) ?? null;
    await this.#pending;
  }

  /** Updates `isSilent`. Call it at a fixed interval. */
  check(): void {
    const bytesReceived = this.#session.connection?.bytesReceived ?? 0;
    // The reply can be queued behind a large update, so any data counts as a response.
    const isWaiting = this.#pending !== null && bytesReceived === this.#bytesReceived;
    this.#silentChecks = isWaiting ? this.#silentChecks + 1 : 0;
    this.#bytesReceived = bytesReceived;
  }
}
