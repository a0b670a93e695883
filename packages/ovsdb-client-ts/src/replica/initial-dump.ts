/**
 * Fetches a monitor's initial rows at minimal cost to the server. The client creates a monitor that selects
 * no rows and then changes the monitor's conditions. Both requests are sent together, so no extra round trip
 * is needed.
 *
 * To reply to a monitor request, ovsdb-server copies every row of the tables, including rows that do not
 * match, and blocks other clients in the meantime. For a condition change, the server reads the rows without
 * copying them (test/ovn-behavior/monitor-copies-rows.sh).
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import { ProtocolError, RequestError } from "../support/errors.ts";

/**
 * Disables the initial dump for a table. The server would otherwise copy all of the table's rows, even if no
 * rows match. Copying 200,000 rows takes 1 s.
 */
export const SKIP_INITIAL_ROWS = { select: { initial: false } } as const;

export interface InitialDumpRequest {
  readonly monitor: string;
  readonly method: "monitor_cond_since" | "monitor_cond";
  /** Parameters of the monitor request, with conditions that match no rows. */
  readonly params: readonly JsonValue[];
  /** The conditions that select the rows to replicate, in `monitor_cond_change` format. */
  readonly conditions: JsonObject;
  /**
   * Receives the initial rows, in the same format as the reply to an ordinary monitor request. The callback
   * runs before any later message from the server is processed.
   */
  readonly onReply: (reply: JsonValue) => void;
}

export class InitialDump {
  /**
   * Resolves to false if the server created the monitor but rejected the condition change. Rejects if the
   * monitor request fails or the connection is lost.
   */
  readonly done: Promise<boolean>;
  #reply: JsonValue = null;

  /** Sends the monitor request and the condition change. */
  constructor(connection: Connection, { monitor, method, params, conditions, onReply }: InitialDumpRequest) {
    const onEmpty = (reply: JsonValue) => {
      const isSince = method === "monitor_cond_since";
      const rows = isSince ? isJsonArray(reply) && reply[2] : reply;
      if (!isJsonObject(rows)) throw new ProtocolError(`the reply to ${method} has no table updates`);
      // Ignore the transaction ID in the reply to the monitor request, because other clients may commit
      // before the server processes the condition change. The correct ID arrives with the update that
      // contains the rows.
      this.#reply = isSince ? [false, ZERO_UUID, rows] : rows;
    };
    const onResult = (result: JsonValue) => {
      checkObjectReply("monitor_cond_change", result);
      const reply = this.#reply;
      this.#reply = null;
      onReply(reply);
    };
    const replies = connection.sendBatch(() => [
      connection.request(method, params, { onResult: onEmpty }),
      connection
        .request("monitor_cond_change", [monitor, monitor, conditions], { onResult })
        .catch(falseOnRequestError),
    ]);
    this.done = Promise.all(replies).then(([, changed]) => changed !== false);
  }

  /**
   * Stores the update notification that contains the initial rows. The server sends this notification after
   * its reply to the monitor request and before its reply to the condition change. If no rows match, the
   * server sends no notification.
   */
  notification(method: string, [, ...params]: readonly JsonValue[]): void {
    this.#reply = method === "update3" ? [false, ...params] : (params[0] ?? null);
  }
}

function falseOnRequestError(error: unknown): false {
  if (error instanceof RequestError) return false;
  throw error;
}
