/** Selects the committed entries of a clustered database file (ovsdb(5), "Clustered Format"). */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { ProtocolError } from "../support/errors.ts";

export interface LogEntry {
  /** The position of the entry's record in the file, in bytes. */
  readonly offset: number;
  /** A `<cluster-txn>`; undefined if the entry does not change the database. */
  readonly data: JsonValue | undefined;
}

export class RaftLog {
  /** Null until the first record has been added. */
  clusterId: string | null = null;
  /** The entries after the commit index, in order. */
  readonly uncommitted: LogEntry[] = [];
  /** The index of the last committed entry. */
  commitIndex = 0;

  /**
   * Adds the next record of the file, and returns the entries that it commits.
   *
   * @throws ProtocolError if the record does not continue the log.
   */
  add(record: JsonObject, offset: number): LogEntry[] {
    if (this.clusterId === null) return [{ offset, data: this.#readSnapshot(record) }];
    if (typeof record.index === "number") {
      const position = record.index - this.commitIndex - 1;
      if (position < 0 || position > this.uncommitted.length)
        throw new ProtocolError(`log entry ${record.index} is out of sequence`);
      // An entry from a new leader replaces the entry with the same index, and all later ones.
      this.uncommitted.length = position;
      this.uncommitted.push({ offset, data: record.data });
    }
    if (typeof record.commit_index !== "number" || record.commit_index <= this.commitIndex) return [];
    const count = record.commit_index - this.commitIndex;
    if (count > this.uncommitted.length)
      throw new ProtocolError(`committed log entry ${record.commit_index} is missing`);
    this.commitIndex = record.commit_index;
    return this.uncommitted.splice(0, count);
  }

  #readSnapshot({ remote_addresses, cluster_id, prev_index, prev_data }: JsonObject): JsonValue {
    if (remote_addresses !== undefined)
      throw new ProtocolError("the server has not joined its cluster yet; use the file of another member");
    if (typeof cluster_id !== "string" || typeof prev_index !== "number" || prev_data === undefined)
      throw new ProtocolError("the first record is not a snapshot of a cluster");
    this.clusterId = cluster_id;
    this.commitIndex = prev_index;
    return prev_data;
  }
}
