/**
 * All rows of a new monitor, in the way that costs a server least: the monitor is one of no rows, and its
 * conditions are changed at once. Both requests leave together, so that it takes no round trip more.
 *
 * For the rows in the reply to a monitor request ovsdb-server first copies all rows of the tables, wanted or
 * not, and serves nobody else meanwhile. For a change of conditions it reads them where they are
 * (findings/monitor-copies-rows.sh).
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import { ProtocolError, RequestError } from "../support/errors.ts";

export interface InitialDumpRequest {
  readonly monitor: string;
  readonly method: "monitor_cond_since" | "monitor_cond";
  /** Of that method, with conditions that no row satisfies. */
  readonly params: readonly JsonValue[];
  /** The real ones, as `monitor_cond_change` takes them. */
  readonly conditions: JsonObject;
  /** Is given what the method would have replied with those, in the order of the stream. */
  readonly onReply: (reply: JsonValue) => void;
}

export class InitialDump {
  /**
   * False: the server has the monitor, but takes no such change of it. Rejects as the monitor request does,
   * and when the connection is lost.
   */
  readonly done: Promise<boolean>;
  #reply: JsonValue = null;

  /** Sends the requests. */
  constructor(connection: Connection, { monitor, method, params, conditions, onReply }: InitialDumpRequest) {
    const onEmpty = (reply: JsonValue) => {
      const isSince = method === "monitor_cond_since";
      const rows = isSince ? isJsonArray(reply) && reply[2] : reply;
      if (!isJsonObject(rows)) throw new ProtocolError(`the reply to ${method} has no table updates`);
      // Others may write before the conditions change: only an update tells of what moment the rows are.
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

  /** Takes the update with the rows: it comes between the two replies, unless there are none. */
  notification(method: string, [, ...params]: readonly JsonValue[]): void {
    this.#reply = method === "update3" ? [false, ...params] : (params[0] ?? null);
  }
}

function falseOnRequestError(error: unknown): false {
  if (error instanceof RequestError) return false;
  throw error;
}
