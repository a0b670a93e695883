// A minimal JSON-RPC client for populating and reading databases without spawning a program.

import type { Socket } from "node:net";
import { connect } from "node:net";
import { assertTransactSucceeded, MessageSplitter } from "#client/test/fixtures/index";
import { withDeadline } from "#test/harness/wait";

interface Reply {
  readonly id: unknown;
  readonly result: unknown;
  readonly error: unknown;
}

/** A connection that sends one request at a time. */
export class RpcConnection {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #next = 0;

  /** @param remote `unix:PATH`. */
  constructor(remote: string) {
    this.#socket = connect(remote.replace(/^unix:/, ""));
    const borders = new MessageSplitter();
    this.#socket.on("data", (chunk) => {
      for (let rest = chunk; rest.length > 0; ) {
        const { bytes, text } = borders.take(rest);
        rest = rest.subarray(bytes);
        if (text !== undefined) this.#receive(JSON.parse(text));
      }
    });
  }

  /**
   * Sends a "transact" request (RFC 7047 §4.1.3).
   *
   * @throws Error if an operation fails.
   */
  async transact(database: string, operations: readonly object[]): Promise<unknown[]> {
    const id = this.#next++;
    const reply = new Promise<Reply>((resolve) => this.#waiting.set(id, resolve));
    this.#socket.write(JSON.stringify({ id, method: "transact", params: [database, ...operations] }));
    const { result, error } = await withDeadline(reply, `${database} replies to a transaction`);
    return assertTransactSucceeded(database, error === null ? result : [{ error }]);
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(message: { id: unknown; method?: string; result?: unknown; error?: unknown }): void {
    if (message.method === "echo") {
      this.#socket.write(JSON.stringify({ id: message.id, result: [], error: null }));
      return;
    }
    if (typeof message.id !== "number") return;
    this.#waiting.get(message.id)?.({ id: message.id, result: message.result, error: message.error });
    this.#waiting.delete(message.id);
  }
}
