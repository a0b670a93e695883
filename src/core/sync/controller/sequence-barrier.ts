/**
 * Confirms that the replicas contain all writes that were committed before IC_NB_Global.nb_ic_cfg was set to
 * a given value. The confirmation consists of a `sync` round trip on each connection.
 */
import type { DatabaseConnections } from "./connections.ts";

/** IC-NB needs no round trip, because `nb_ic_cfg` arrives in order with the other IC-NB changes. */
const SYNCED_DATABASES = ["nb", "sb", "icSb"] as const;

export class SequenceBarrier {
  readonly #connections: DatabaseConnections;
  readonly #onConfirmed: (value: number | bigint) => void;
  #pendingValue: number | bigint | null = null;

  constructor(connections: DatabaseConnections, onConfirmed: (value: number | bigint) => void) {
    this.#connections = connections;
    this.#onConfirmed = onConfirmed;
  }

  /**
   * Starts confirming that the replicas have caught up with an `nb_ic_cfg` value. Does nothing if the same
   * value is already being confirmed.
   */
  async confirm(value: number | bigint): Promise<void> {
    if (this.#pendingValue === value) return;
    this.#pendingValue = value;
    try {
      await Promise.all(SYNCED_DATABASES.map((name) => this.#connections[name].client.sync()));
      if (this.#pendingValue === value) this.#onConfirmed(value);
    } catch {
      // The connection was lost. The controller calls `confirm` again when the replica is complete.
    } finally {
      if (this.#pendingValue === value) this.#pendingValue = null;
    }
  }
}
