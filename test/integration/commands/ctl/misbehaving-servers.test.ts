// If a peer violates the OVSDB protocol, the program must exit with status 1 and print a one-line error that
// identifies the remote.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { MessageSplitter } from "#client/test/fixtures/index";
import { IS_NATIVE } from "#test/harness/programs/built-programs";
import { testIf } from "#test/harness/test-if";
import { builtProgramRunner } from "#test/oracle/commands/ctl/implementation";

type SocketHandler = (socket: Socket) => void;

/** Answers each request. */
const replyWith =
  (answer: (method: string) => object): SocketHandler =>
  (socket) => {
    const borders = new MessageSplitter();
    socket.on("data", (chunk) => {
      for (let rest = chunk; rest.length > 0; ) {
        const { bytes, text } = borders.take(rest);
        rest = rest.subarray(bytes);
        if (text === undefined) continue;
        const { id, method } = JSON.parse(text);
        socket.write(JSON.stringify({ id, ...answer(method) }));
      }
    });
  };

/** Replies to any input with fixed data. */
const sendText =
  (text: string | Buffer): SocketHandler =>
  (socket) => {
    socket.once("data", () => socket.write(text));
  };

/** Serves a schema with a column of the given JSON type. */
const replyWithSchema =
  (type: string): SocketHandler =>
  (socket) => {
    const borders = new MessageSplitter();
    socket.on("data", (chunk) => {
      for (let rest = chunk; rest.length > 0; ) {
        const { bytes, text } = borders.take(rest);
        rest = rest.subarray(bytes);
        if (text === undefined) continue;
        const { id, method, params } = JSON.parse(text);
        const schema = `{"name":"x","tables":{"X":{"columns":{"a":{"type":${type}}}}}}`;
        const databases = '["OVN_IC_Northbound","OVN_IC_Southbound"]';
        const isUnknown = method !== "list_dbs" && params[0] === "_Server";
        const result = isUnknown ? "null" : method === "list_dbs" ? databases : schema;
        socket.write(`{"id":${id},"result":${result},"error":${isUnknown ? '"unknown database"' : "null"}}`);
      }
    });
  };

const BAD_SERVERS: Readonly<Record<string, SocketHandler>> = {
  "an HTTP server": sendText("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"),
  "an SSH server": (socket) => socket.write("SSH-2.0-OpenSSH_9.2\r\n"),
  "a TLS server": sendText(Buffer.from([21, 3, 3, 0, 2, 2, 22])),
  "JSON that is not JSON-RPC": sendText('{"a":1}'),
  "a list": sendText("[1,2]"),
  "terminal escape sequences": sendText("\u001b[31mred\nline"),
  "an unsolicited reply": replyWith(() => ({ id: "x", result: null, error: null })),
  "an immediate disconnect": (socket) => socket.end(),
  "a server that rejects every method": replyWith(() => ({ result: null, error: "unknown method" })),
  "a server that answers with a number": replyWith(() => ({ result: 42, error: null })),
  "a server that answers with an empty object": replyWith(() => ({ result: {}, error: null })),
  "a server with an invalid schema": replyWith((method) =>
    method === "list_dbs"
      ? { result: ["OVN_IC_Northbound", "OVN_IC_Southbound"], error: null }
      : {
          result: { name: "OVN_IC_Northbound", tables: { X: { columns: { a: { type: "b" } } } } },
          error: null,
        },
  ),
  // The error message must fit on one line for every invalid column type in the schema.
  ...Object.fromEntries(
    Object.entries({
      "an integer": "12345678901234567890",
      "a list of integers": "[12345678901234567890]",
      escapes: '"\\u001b[31m\\n"',
      much: JSON.stringify({ key: "x".repeat(100_000) }),
      deep: `${"[".repeat(900)}${"]".repeat(900)}`,
    }).map(([what, type]): [string, SocketHandler] => [
      `a server with a schema where a type is ${what}`,
      replyWithSchema(type),
    ]),
  ),
};

async function listen(peer: SocketHandler): Promise<{ directory: string; remote: string }> {
  const directory = mkdtempSync(join(tmpdir(), "peer-"));
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => socket.destroy());
    peer(socket);
  });
  await new Promise<void>((resolve) => server.listen(join(directory, "s"), resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
    rmSync(directory, { recursive: true });
  });
  return { directory, remote: `unix:${join(directory, "s")}` };
}

/** Matches a one-line connection error with its cause. */
function failurePattern(name: string, remote: string, where = ""): RegExp {
  return new RegExp(`^${name}: ${where}${remote}: database connection failed \\([ -~…]+\\)\n$`);
}

describe.each(Object.entries(BAD_SERVERS))("a peer: %s", (_, peer) => {
  test("causes a one-line error in both programs and in a batch", async () => {
    const { directory, remote } = await listen(peer);
    const environment = {
      PATH: process.env.PATH ?? "",
      OVN_RUNDIR: directory,
      OVN_IC_NB_DB: remote,
      OVN_IC_SB_DB: remote,
    };
    const error = (stderr: RegExp) => ({ stdout: "", stderr: expect.stringMatching(stderr), status: 1 });
    expect(await builtProgramRunner("nb", ["show"], environment)).toEqual(
      error(failurePattern("ovn-ic-nbctl", remote)),
    );
    expect(await builtProgramRunner("sb", ["show"], environment)).toEqual(
      error(failurePattern("ovn-ic-sbctl", remote)),
    );
    const file = join(directory, "lines");
    writeFileSync(file, "show\n");
    const batch = await builtProgramRunner("nb", ["--batch", file], environment);
    expect(batch).toEqual(error(failurePattern("ovn-ic-nbctl", remote, `${file}:1: `)));
  });
});

// The fault can be injected only under Node.js.
testIf(!IS_NATIVE)("a bug is reported as an internal error with a hint on where to report it", async () => {
  const directory = mkdtempSync(join(tmpdir(), "peer-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "mistake.cjs");
  const { remote } = await listen(() => undefined);
  const report =
    "please report this to the maintainers of ovn-ic-tools, with the version \\(.+\\) and the command line\n$";
  for (const mistake of [
    "throw new TypeError('no\\nsense')",
    "Promise.reject(new TypeError('no\\nsense'))",
  ]) {
    const onConnect = `() => setImmediate(() => { ${mistake} })`;
    writeFileSync(file, `require("node:diagnostics_channel").subscribe("net.client.socket", ${onConnect});`);
    for (const which of ["nb", "sb"] as const) {
      const environment = { PATH: process.env.PATH ?? "", NODE_OPTIONS: `--require=${file}` };
      const { stderr, status } = await builtProgramRunner(which, [`--db=${remote}`, "show"], environment);
      expect(stderr).toMatch(
        new RegExp(`^ovn-ic-${which}ctl: internal error: TypeError: no\\\\nsense; ${report}`),
      );
      expect(status).toBe(1);
    }
  }
});
