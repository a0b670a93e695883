/**
 * What a client does: counted, and told on channels of `node:diagnostics_channel`. Logs, metrics and traces
 * can be made from these. One that nobody listens to costs no more than a look whether somebody does.
 */
import { channel } from "node:diagnostics_channel";
import type { ChangeSet } from "./replica/changes.ts";
import type { SessionState } from "./session/types.ts";
import type { OvsdbError } from "./support/errors.ts";
import type { CommitStatus, SentTransaction } from "./txn/commit-host.ts";

interface MessageOrigin {
  readonly database: string;
  /** The server that is connected, or was tried last. */
  readonly remote: string | null;
}

/** A message of the channel `ovsdb:transact`: a transaction that was sent, when it has ended. */
export type TransactMessage = MessageOrigin & SentTransaction;

/** A message of the channel `ovsdb:update`: a batch that a replica has applied. */
export type UpdateMessage = MessageOrigin & { readonly changes: ChangeSet };

/** A message of the channel `ovsdb:state`: the state that a session has now, and why it is not up. */
export type StateMessage = MessageOrigin & {
  readonly state: SessionState;
  readonly error: OvsdbError | null;
};

/**
 * A message of the channel `ovsdb:schema-mismatch`, once for each connection to such a server: what the
 * program describes and the server lacks (`OvsdbClient.missingFromServer`).
 */
export type SchemaMismatchMessage = MessageOrigin & { readonly missing: readonly string[] };

/** What a client has done so far, and holds now. */
export interface ClientStats extends MessageOrigin {
  readonly state: SessionState;
  /** How often a server could be used. */
  readonly connections: number;
  /** Transactions that were sent, by how they ended. */
  readonly transactions: Readonly<Record<CommitStatus, number>>;
  /** Batches that replicas have applied, and the rows that came, went or changed with them. */
  readonly batches: number;
  readonly changes: number;
  /** The rows that replicas hold, by table. */
  readonly rows: Readonly<Record<string, number>>;
}

const transactChannel = channel("ovsdb:transact");
const updateChannel = channel("ovsdb:update");
const stateChannel = channel("ovsdb:state");
const schemaMismatchChannel = channel("ovsdb:schema-mismatch");

export class ClientDiagnostics {
  readonly #origin: () => MessageOrigin;
  readonly #transactions = { unchanged: 0, committed: 0, tryAgain: 0, notLocked: 0, error: 0, unknown: 0 };
  #connections = 0;
  #batches = 0;
  #changes = 0;

  constructor(origin: () => MessageOrigin) {
    this.#origin = origin;
  }

  recordConnection(): void {
    this.#connections++;
  }

  recordTransaction(transaction: SentTransaction): void {
    this.#transactions[transaction.status]++;
    if (transactChannel.hasSubscribers) transactChannel.publish({ ...this.#origin(), ...transaction });
  }

  recordUpdate(changes: ChangeSet): void {
    this.#batches++;
    this.#changes += changes.length;
    if (updateChannel.hasSubscribers) updateChannel.publish({ ...this.#origin(), changes });
  }

  recordStateChange(state: SessionState, error: OvsdbError | null): void {
    if (stateChannel.hasSubscribers) stateChannel.publish({ ...this.#origin(), state, error });
  }

  recordSchemaMismatch(missing: readonly string[]): void {
    if (schemaMismatchChannel.hasSubscribers) schemaMismatchChannel.publish({ ...this.#origin(), missing });
  }

  /** @param tables the tables of all replicas */
  stats(
    state: SessionState,
    tables: Iterable<{ readonly name: string; readonly size: number }>,
  ): ClientStats {
    const rows: Record<string, number> = {};
    for (const { name, size } of tables) rows[name] = (rows[name] ?? 0) + size;
    return {
      ...this.#origin(),
      state,
      connections: this.#connections,
      transactions: { ...this.#transactions },
      batches: this.#batches,
      changes: this.#changes,
      rows,
    };
  }
}
