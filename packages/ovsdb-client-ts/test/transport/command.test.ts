import { expect, onTestFinished, test } from "vitest";
import { OvsdbClient } from "../../src/index.ts";
import { startStandalone } from "../fixtures/index.ts";
import { zoo } from "../fixtures/zoo.ts";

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
