/**
 * Finds out when all that was written before IC_NB_Global.nb_ic_cfg got its present value is known here:
 * after the answer to a `sync` of each client.
 *
 * States: idle; asking (they are on their way). All answered → idle, and the value is confirmed; one lost →
 * idle, to be asked again once the replicas are complete.
 */
import type { DatabaseConnections } from "./connections.ts";

/** The value itself comes from IC-NB, in order with what else was written there. */
const SYNCED_DATABASES = ["nb", "sb", "icSb"] as const;

export class SequenceBarrier {
  readonly #connections: DatabaseConnections;
  readonly #onConfirmed: (value: number | bigint) => void;
  #pendingValue: number | bigint | null = null;

  constructor(connections: DatabaseConnections, onConfirmed: (value: number | bigint) => void) {
    this.#connections = connections;
    this.#onConfirmed = onConfirmed;
  }

  /** Asks for a value to be confirmed. Does nothing while that is under way. */
  async confirm(value: number | bigint): Promise<void> {
    if (this.#pendingValue === value) return;
    this.#pendingValue = value;
    try {
      await Promise.all(SYNCED_DATABASES.map((name) => this.#connections[name].client.sync()));
      if (this.#pendingValue === value) this.#onConfirmed(value);
    } catch {
      // The connection is lost: when it is back, its replica's becoming complete leads here again.
    } finally {
      if (this.#pendingValue === value) this.#pendingValue = null;
    }
  }
}
