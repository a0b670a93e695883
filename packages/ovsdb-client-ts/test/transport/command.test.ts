import type { ChildProcess } from "node:child_process";
import { execFileSync } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { OvsdbClient } from "../../src/index.ts";
import { startStandalone } from "../fixtures/index.ts";
import { zoo } from "../fixtures/zoo.ts";
import { createTestDirectory } from "../session/helpers.ts";

const connect = (command: string[], remotes = "command:db") =>
  OvsdbClient.connect({ remotes, commands: { db: command }, schema: zoo, retry: false });

test("connects through a command", async () => {
  const server = await startStandalone({ schema: zoo });
  onTestFinished(() => server.stop());
  const client = await connect(["socat", "-", server.remote.replace("unix:", "UNIX-CONNECT:")]);
  onTestFinished(() => client.close());
  expect(client.session.remote).toBe("command:db");
  expect(await client.select("Cage")).toEqual([]);
});

test.each([
  [
    ["sh", "-c", "seq 100000 >&2; exit 3"],
    /^command:db: the command exited with status 3: .{1,700}; 100000$/,
  ],
  [["sh", "-c", 'echo "$0" >&2', "$HOME; *"], /status 0: \$HOME; \*$/],
  [["sh", "-c", "kill $$"], /the command was killed by SIGTERM$/],
  [["sh", "-c", "while echo >&2; do sleep 1; done & exit 4"], /exited with status 4$/],
  [["/nonexistent", "secret"], /cannot run \/nonexistent: No such file or directory$/],
  [["true", "secret\0"], /an argument contains a NUL character$/],
])("reports the failure of %j", async (command, message) => {
  await expect(connect(command)).rejects.toThrow(message);
});

test("reports the standard error that arrives while the event loop is blocked after the exit", async () => {
  const written = join(createTestDirectory(), "written");
  // The last sleep outlasts the time for which the client waits for output.
  const block = () =>
    execFileSync("sh", ["-c", 'until [ -e "$0" ]; do sleep 0.05; done; sleep 0.3', written]);
  const onSpawn = (message: unknown) => {
    unsubscribe("child_process", onSpawn);
    // The cast is safe because Node.js documents the messages of this channel.
    (message as { process: ChildProcess }).process.once("exit", () => setImmediate(block));
  };
  subscribe("child_process", onSpawn);
  const command = ["sh", "-c", '(sleep 0.1; echo rejected >&2; touch "$0") & exit 1', written];
  await expect(connect(command)).rejects.toThrow(/status 1: rejected$/);
  // The directory must outlive a pending call of `block`.
  await new Promise(setImmediate);
});

test.each(["command:true", "command:constructor"])("the remote %s alone runs nothing", async (remote) => {
  await expect(connect(["true"], remote)).rejects.toThrow("no command is configured");
});

test("reports the same error of several commands once", async () => {
  const command = ["sh", "-c", "echo rejected >&2"];
  const commands = { a: command, b: command };
  await expect(
    OvsdbClient.connect({ remotes: "command:a,command:b", commands, schema: zoo, retry: false }),
  ).rejects.toThrow(/^command:.,command:.: the command exited with status 0: rejected$/);
});
