// Tests the control socket with this package's client, with ovs-appctl, and with raw bytes.

import { execFile, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { callUnixctl } from "#daemon/unixctl-client";
import type { UnixctlCommand } from "#daemon/unixctl-server";
import { UnixctlError, UnixctlServer } from "#daemon/unixctl-server";

function makePath(): string {
  const directory = mkdtempSync(join(tmpdir(), "unixctl-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, "x.ctl");
}

const echoCommand: UnixctlCommand = {
  name: "echo",
  usage: "WORD [WORD]",
  args: [1, 2],
  run: (args) => args.join(" "),
};
const failingCommand: UnixctlCommand = {
  name: "refuse",
  usage: "",
  args: [0, 0],
  run: () => {
    throw new UnixctlError("not now");
  },
};

async function listen(
  commands: readonly UnixctlCommand[] = [echoCommand, failingCommand],
  path = makePath(),
) {
  const server = await UnixctlServer.listen({ path, version: "test 1.0", commands });
  onTestFinished(() => server.close());
  return server;
}

/**
 * Writes bytes to a socket and returns the response. Reading stops when the socket closes or when the number
 * of bytes given by `enough` has arrived.
 */
function sendRaw(path: string, text: string | Buffer, enough = Number.POSITIVE_INFINITY): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    let answer = "";
    socket.on("data", (chunk) => {
      answer += chunk.toString();
      if (answer.length >= enough) socket.destroy();
    });
    socket.once("close", () => resolve(answer));
    socket.once("error", reject);
    socket.write(text);
  });
}

test("terminates replies and errors with a newline", async () => {
  const { path } = await listen();
  expect(await callUnixctl(path, "echo", ["a", "b c"])).toEqual({ result: "a b c\n" });
  expect(await callUnixctl(path, "echo", ["two\nlines\n"])).toEqual({ result: "two\nlines\n" });
  expect(await callUnixctl(path, "echo", [""])).toEqual({ result: "" });
  expect(await callUnixctl(path, "refuse", [])).toEqual({ error: "not now\n" });
  expect(await callUnixctl(path, "version", [])).toEqual({ result: "test 1.0\n" });
});

test("rejects wrong argument counts and unknown commands with the messages of OVS", async () => {
  const { path } = await listen();
  expect(await callUnixctl(path, "echo", [])).toEqual({
    error: '"echo" command requires at least 1 arguments\n',
  });
  expect(await callUnixctl(path, "echo", ["a", "b", "c"])).toEqual({
    error: '"echo" command takes at most 2 arguments\n',
  });
  expect(await callUnixctl(path, "frob", [])).toEqual({
    error: '"frob" is not a valid command (use "list-commands" to see a list of valid commands)\n',
  });
});

test("serves requests from ovs-appctl", async () => {
  const server = await listen([echoCommand]);
  // Run asynchronously, because the server is in this process.
  const appctl = (...words: string[]) =>
    new Promise<{ stdout: string; stderr: string; status: number | null }>((resolve) => {
      execFile("ovs-appctl", ["-t", server.path, ...words], (error, stdout, stderr) => {
        resolve({ stdout, stderr, status: typeof error?.code === "number" ? error.code : 0 });
      });
    });
  expect(await appctl("echo", "größe", 'a "b"\\')).toEqual({
    stdout: 'größe a "b"\\\n',
    stderr: "",
    status: 0,
  });
  expect(await appctl("list-commands")).toMatchObject({
    stdout:
      "The available commands are:\n  echo                    WORD [WORD]\n" +
      "  list-commands           \n  set-options             [--format text|json]\n  version                 \n",
  });
  expect(await appctl("frob")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("is not a valid command"),
  });
});

test("restricts the socket to its owner and group regardless of the umask", async () => {
  const old = process.umask(0o022);
  onTestFinished(() => {
    process.umask(old);
  });
  const { path } = await listen();
  expect(statSync(path).mode & 0o777).toBe(0o750);
  expect(process.umask()).toBe(0o022);
});

test("set-options --format json changes the replies of one connection", async () => {
  const { path } = await listen();
  const requests = [
    { id: 1, method: "echo", params: ["a"] },
    { id: 2, method: "set-options", params: ["--format", "json"] },
    { id: 3, method: "echo", params: ["a"] },
    { id: 4, method: "set-options", params: ["--format", "xml"] },
    { id: 5, method: "refuse", params: [] },
  ];
  const replies = [
    { id: 1, result: "a\n", error: null },
    { id: 2, result: { "reply-format": "plain", reply: "" }, error: null },
    { id: 3, result: { "reply-format": "plain", reply: "a\n" }, error: null },
    { id: 4, result: null, error: "option format has invalid value xml\n" },
    { id: 5, result: null, error: "not now\n" },
  ];
  const expected = replies.map((reply) => JSON.stringify(reply)).join("");
  expect(
    await sendRaw(path, requests.map((request) => JSON.stringify(request)).join(""), expected.length),
  ).toBe(expected);
  expect(await callUnixctl(path, "echo", ["a"])).toEqual({ result: "a\n" });
});

test("answers one connection's requests in order without blocking other connections", async () => {
  let release: () => void = () => undefined;
  const slow: UnixctlCommand = {
    name: "slow",
    usage: "",
    args: [0, 0],
    run: () =>
      new Promise((resolve) => {
        release = () => resolve("slow");
      }),
  };
  const { path } = await listen([echoCommand, slow]);
  const expected = '{"id":1,"result":"slow\\n","error":null}{"id":2,"result":"a\\n","error":null}';
  const both = sendRaw(
    path,
    '{"id":1,"method":"slow","params":[]} {"id":2,"method":"echo","params":["a"]}',
    expected.length,
  );
  expect(await callUnixctl(path, "echo", ["b"])).toEqual({ result: "b\n" });
  release();
  expect(await both).toBe(expected);
});

test.each([
  ["no JSON", "hello\n"],
  ["half JSON", '{"id":1,"method":}'],
  ["an object without a method", '{"id":1}'],
  ["a reply", '{"id":1,"result":"x","error":null}'],
  ["a notification", '{"id":null,"method":"echo","params":["a"]}'],
  ["a request without an ID", '{"method":"echo","params":["a"]}'],
  ["an array", "[1,2,3]"],
  ["a request with non-array params", '{"id":1,"method":"echo","params":{"a":1}}'],
  ["a mismatched bracket", '{"id":1]'],
  ["a number that is out of range", '{"id":1e999,"method":"echo","params":["a"]}'],
  ["deep nesting", `{"id":${"[".repeat(1000)}${"]".repeat(1000)},"method":"echo","params":["a"]}`],
  ["binary data", Buffer.from([0xff, 0xfe, 0x00, 0x80])],
])("%s closes only the offending connection", async (_, bytes) => {
  const { path } = await listen();
  expect(await sendRaw(path, bytes)).toBe("");
  expect(await callUnixctl(path, "echo", ["a"])).toEqual({ result: "a\n" });
});

test("answers a request with a 64-bit ID and an argument that is not UTF-8", async () => {
  const { path } = await listen();
  const request = Buffer.from('{"id":9007199254740993,"method":"echo","params":["\xff"]}', "latin1");
  expect(await sendRaw(path, request, 1)).toContain('"id":9007199254740993,"result":"\ufffd');
});

test("rejects non-string arguments", async () => {
  const { path } = await listen();
  const expected = '{"id":"x","result":null,"error":"\\"echo\\" command has non-string argument\\n"}';
  expect(await sendRaw(path, '{"id":"x","method":"echo","params":[1]}', expected.length)).toBe(expected);
});

test("returns an internal error to the caller when a command throws, and keeps running", async () => {
  const broken: UnixctlCommand = {
    name: "broken",
    usage: "",
    args: [0, 0],
    run: () => Promise.reject(new TypeError("oops")),
  };
  const { path } = await listen([broken]);
  expect(await callUnixctl(path, "broken", [])).toEqual({ error: "internal error: oops\n" });
  expect(await callUnixctl(path, "version", [])).toEqual({ result: "test 1.0\n" });
});

test("handles a fragmented request and a multi-megabyte reply", async () => {
  const { path } = await listen();
  const word = '\\"{[é'.repeat(1_000_000);
  expect(await callUnixctl(path, "echo", [word])).toEqual({ result: `${word}\n` });
});

test("replaces a stale socket, but not a live socket or a regular file", async () => {
  const path = makePath();
  const program = `require("node:net").createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, "SIGKILL"))`;
  expect(spawnSync(process.execPath, ["-e", program]).signal).toBe("SIGKILL");
  expect(existsSync(path)).toBe(true);
  await listen([echoCommand], path);
  expect(await callUnixctl(path, "echo", ["a"])).toEqual({ result: "a\n" });
  await expect(listen([echoCommand], path)).rejects.toThrow("in use by another process");
  expect(await callUnixctl(path, "echo", ["a"])).toEqual({ result: "a\n" });
  const file = makePath();
  writeFileSync(file, "precious");
  await expect(listen([echoCommand], file)).rejects.toThrow("file exists and is not a socket");
  expect(existsSync(file)).toBe(true);
  await expect(listen([echoCommand], "/nonexistent/x.ctl")).rejects.toThrow("No such file or directory");
});

test("close sends pending replies and removes the socket", async () => {
  let finish: (text: string) => void = () => undefined;
  const waiting: UnixctlCommand = {
    name: "wait",
    usage: "",
    args: [0, 0],
    run: () =>
      new Promise((resolve) => {
        finish = resolve;
      }),
  };
  const path = makePath();
  const server = await UnixctlServer.listen({ path, version: "test 1.0", commands: [waiting, echoCommand] });
  const reply = callUnixctl(path, "wait", []);
  expect(await callUnixctl(path, "echo", ["a"])).toEqual({ result: "a\n" });
  const closed = server.close();
  finish("done");
  await closed;
  expect(await reply).toEqual({ result: "done\n" });
  expect(existsSync(path)).toBe(false);
  await expect(callUnixctl(path, "echo", ["a"])).rejects.toThrow("No such file or directory");
});

test("reports a reply in the wrong protocol", async () => {
  const path = makePath();
  const server = createServer((socket) => socket.resume().end("hello"));
  await new Promise<void>((resolve) => server.listen(path, () => resolve()));
  onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
  await expect(callUnixctl(path, "echo", [])).rejects.toThrow("invalid control socket reply");
});
