/** Control socket client, equivalent to `ovs-appctl -t SOCKET COMMAND` (ovs-appctl(8)). */
import type { Socket } from "node:net";
import { connect } from "node:net";
import { getSystemErrorMap } from "node:util";
import type { JsonValue } from "ovsdb-client-ts";
import { Framer, isJsonObject } from "ovsdb-client-ts/internal";
import { upperFirst } from "#core/util/upper-first";

/** Maximum size of a control socket message. The limit is larger than any legitimate request or reply. */
const MAX_MESSAGE_BYTES = 1 << 28;

export type UnixctlReply = { readonly result: string } | { readonly error: string };

/** Thrown if the connection fails or no valid reply arrives. `message` contains only the reason. */
export class UnixctlConnectionError extends Error {
  override readonly name = "UnixctlConnectionError";
}

/**
 * Sends a command and waits for the reply. There is no timeout, because commands may take a long time.
 *
 * @throws UnixctlConnectionError
 * @example await callUnixctl("/var/run/ovn/ovn-ic.1234.ctl", "version", []); // { result: "ovn-ic 0.1.0 …
 * " }
 */
export function callUnixctl(path: string, method: string, args: readonly string[]): Promise<UnixctlReply> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    const fail = (reason: string) => {
      socket.destroy();
      reject(new UnixctlConnectionError(reason));
    };
    // The socket buffers the request until the connection is established.
    socket.write(JSON.stringify({ id: 0, method, params: args }));
    const onReply = (reply: JsonValue) => {
      resolve(parseReply(reply));
      socket.destroy();
    };
    readMessages(socket, onReply, () => fail("invalid control socket reply"));
    socket.once("error", (error) => fail(strerror(error)));
    socket.once("end", () => fail("End of file"));
  });
}

/** Passes each message on a control socket to `onMessage`. Calls `onError` if the input is invalid or `onMessage` throws. */
export function readMessages(
  socket: Socket,
  onMessage: (message: JsonValue) => void,
  onError: () => void,
): void {
  const framer = new Framer(onMessage, { maxMessageSize: MAX_MESSAGE_BYTES });
  // Decoding replaces invalid UTF-8, for example in an argument, which the framer would reject.
  socket.setEncoding("utf8").on("data", (text: string) => {
    try {
      framer.push(Buffer.from(text));
    } catch {
      onError();
    }
  });
}

function parseReply(reply: JsonValue): UnixctlReply {
  if (isJsonObject(reply)) {
    if (typeof reply.error === "string") return { error: reply.error };
    if (typeof reply.result === "string") return { result: reply.result };
  }
  throw new SyntaxError("reply has neither a result nor an error");
}

/** Describes a system error with the same wording as strerror(3). */
export function strerror(error: Error): string {
  if (!("code" in error)) return error.message;
  const text = [...getSystemErrorMap().values()].find(([name]) => name === error.code)?.[1];
  return text === undefined ? error.message : upperFirst(text);
}
