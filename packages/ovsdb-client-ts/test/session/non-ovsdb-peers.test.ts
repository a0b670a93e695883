// Tests the error messages for peers that use another protocol or send invalid OVSDB messages.

import { once } from "node:events";
import type { Socket } from "node:net";
import { createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { OvsdbClient } from "../../src/client.ts";
import { ConnectionError, OvsdbError, RequestError } from "../../src/support/errors.ts";
import { startRewritingProxy } from "../fixtures/index.ts";
import { startSession, startTestServer, TIMEOUT_MS } from "./helpers.ts";

const LONG_TEXT = "y\n".repeat(50_000);

const formatResult = (id: number, result: unknown) => JSON.stringify({ id, result, error: null });
const formatError = (id: number, error: unknown) => JSON.stringify({ id, result: null, error });

/** The replies of a server without `_Server` to the requests before `list_dbs`. */
const oldHandshake = (schema: unknown = {}) => [
  formatResult(1, {}) + formatError(2, "unknown database") + formatResult(3, schema),
  formatError(4, "unknown database"),
];

/** The replies for each kind of non-OVSDB peer. The peer sends the replies in order, one per request. */
const NON_OVSDB_PEERS: Readonly<Record<string, readonly string[]>> = {
  "a web server": [`HTTP/1.1 400 Bad Request\r\n\r\n<html>${"<p>".repeat(50_000)}`],
  "an SSH server": ["SSH-2.0-OpenSSH_9.2p1 Debian-2\r\n"],
  "a TLS server": ["\x15\x03\x03\x00\x02\x02\x46"],
  "a terminal": ["\x1b[2J\x1b[31mlogin:"],
  "a number": ["7"],
  "a list": ["[1,2]"],
  "an empty object": ["{}"],
  "no UTF-8": ['{"method":"\xff"}'],
  "too deep": ["[".repeat(100_000)],
  "half JSON": ['{"id":1,"result":nothing}'],
  "a multi-line method": [JSON.stringify({ method: LONG_TEXT, params: 7, id: null })],
  "a reply with an unknown id": ['{"id":99,"result":[],"error":null}'],
  "a multi-line error": [...oldHandshake(), formatError(5, { error: LONG_TEXT, details: LONG_TEXT })],
  "an invalid schema": [...oldHandshake({ tables: 7 }), formatResult(5, ["Test"])],
  "multi-line database names": [...oldHandshake(), formatResult(5, [LONG_TEXT])],
  "a database without a schema": [
    ...oldHandshake({ name: "Test", version: "1.0.0", tables: { [LONG_TEXT]: 7 } }),
    formatResult(5, ["Test"]),
  ],
};

/** Listens on a TCP port. Each time data arrives, the listener sends the next reply. */
async function startFakePeer(replies: readonly string[]): Promise<string> {
  const sockets: Socket[] = [];
  const listener = createServer((socket) => {
    let next = 0;
    sockets.push(socket);
    socket.on("error", () => {}).on("data", () => socket.write(replies[next++] ?? "", "latin1"));
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    listener.close();
  });
  const address = listener.address();
  return `tcp:127.0.0.1:${typeof address === "object" && address !== null ? address.port : 0}`;
}

/** Asserts that the text fits on one log line and has no control characters. */
function expectOneLine(text: string): void {
  expect(text.length).toBeLessThanOrEqual(2000);
  expect(text).not.toMatch(/\p{Cc}/u);
}

describe("connecting to", () => {
  test.each(Object.entries(NON_OVSDB_PEERS))(
    "%s fails with a one-line error that names the remote",
    async (_, replies) => {
      const remote = await startFakePeer(replies);
      const options = { remotes: remote, database: "Test", retry: false, timeout: TIMEOUT_MS } as const;
      const error: unknown = await OvsdbClient.connect(options).catch((reason: unknown) => reason);
      if (!(error instanceof ConnectionError)) throw new Error(`not a ConnectionError: ${error}`);
      expect(error.message.startsWith(`${remote}: `)).toBe(true);
      expect(error.message.slice(remote.length)).not.toContain(remote);
      expect(error.remote).toBe(remote);
      expectOneLine(error.message);
      expectOneLine(error.reason);
      // Callers print the remote themselves, so the reason must not repeat it.
      expect(error.reason).not.toContain(remote);
    },
  );
});

test("an invalid first message and an invalid later message produce different errors", async () => {
  const reason = async (replies: readonly string[]) => {
    const session = startSession({ remotes: await startFakePeer(replies), retry: false });
    await session.closed;
    return session.lastError instanceof ConnectionError ? session.lastError.reason : null;
  };
  expect(await reason(["HTTP/1.1 400 Bad Request\r\n"])).toBe(
    'the peer does not speak OVSDB: expected a JSON object or array, not "H"',
  );
  expect(await reason(['{"method":"echo","params":[],"id":1}oops'])).toBe(
    'bad JSON-RPC message: expected a JSON object or array, not "o"',
  );
});

test("a server error has a one-line message with the remote, and keeps the original text", async () => {
  const server = await startTestServer();
  const filter = await startRewritingProxy({
    target: server.remote,
    toClient: (text) => text.replace('"unknown database"', '"z\\nz"'),
  });
  onTestFinished(() => filter.stop());
  const session = startSession({ remotes: filter.remote });
  const error: unknown = await session
    .request("get_schema", ["None"], { wait: true, timeout: TIMEOUT_MS })
    .catch((reason: unknown) => reason);
  if (!(error instanceof RequestError)) throw new Error(`not a RequestError: ${error}`);
  expect(error.message.startsWith(`${filter.remote}: get_schema: z\\nz`)).toBe(true);
  expect(error.error).toBe("z\nz");
  expectOneLine(error.message);
});

test("unusual connection failures are also ConnectionErrors", async () => {
  const session = startSession({ remotes: "unix:/tmp/a\0b", retry: false });
  await session.closed;
  expect(session.lastError).toBeInstanceOf(ConnectionError);
  expectOneLine(session.lastError?.message ?? "");
});

test("an exception in a handler becomes an OvsdbError", async () => {
  const server = await startTestServer();
  const session = startSession({ remotes: server.remote });
  const onResult = () => {
    throw new RangeError("a\nmistake");
  };
  const connection = await session.whenUp({ timeout: TIMEOUT_MS });
  await expect(connection.request("echo", [], { onResult })).rejects.toBeInstanceOf(OvsdbError);
});

test("a timeout error names the remote and a whole number of milliseconds", async () => {
  const remote = await startFakePeer([]);
  const waiting = OvsdbClient.connect({ remotes: remote, database: "Test", timeout: 100 });
  await expect(waiting).rejects.toThrow(
    new RegExp(`^Test: not connected within [\\d.]+ m?s: ${remote}: no response yet$`),
  );
});
