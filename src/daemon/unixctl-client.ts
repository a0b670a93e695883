/** Control socket client, equivalent to `ovs-appctl -t SOCKET COMMAND` (ovs-appctl(8)). */
import { connect } from "node:net";
import { getSystemErrorMap } from "node:util";
import { upperFirst } from "#core/util/upper-first";
import { JsonStreamParser } from "./json-stream-parser.ts";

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
    const parser = new JsonStreamParser();
    const socket = connect({ path });
    const fail = (reason: string) => {
      socket.destroy();
      reject(new UnixctlConnectionError(reason));
    };
    // The socket buffers the request until the connection is established.
    socket.write(JSON.stringify({ id: 0, method, params: args }));
    socket.on("data", (chunk) => {
      try {
        const [reply] = parser.push(chunk);
        if (reply === undefined) return;
        resolve(parseReply(reply));
        socket.destroy();
      } catch {
        fail("invalid control socket reply");
      }
    });
    socket.once("error", (error) => fail(strerror(error)));
    socket.once("end", () => fail("End of file"));
  });
}

function parseReply(reply: unknown): UnixctlReply {
  if (typeof reply === "object" && reply !== null) {
    if ("error" in reply && typeof reply.error === "string") return { error: reply.error };
    if ("result" in reply && typeof reply.result === "string") return { result: reply.result };
  }
  throw new SyntaxError("reply has neither a result nor an error");
}

/** Describes a system error with the same wording as strerror(3). */
export function strerror(error: Error): string {
  if (!("code" in error)) return error.message;
  const text = [...getSystemErrorMap().values()].find(([name]) => name === error.code)?.[1];
  return text === undefined ? error.message : upperFirst(text);
}
