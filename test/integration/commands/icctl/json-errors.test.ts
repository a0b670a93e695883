// With --json, every outcome prints exactly one document. `JSON.parse` rejects both none and several.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Command } from "commander";
import { expect, onTestFinished, test } from "vitest";
import { loadCommanderSubcommands } from "#commands/icctl/subcommands";
import { parseJsonError, parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

const run = (line: string) => runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")]);

/** Lists the subcommands that have --json and read the config file, each with its required arguments. */
function listCommandLines(
  command: Command,
  path = command.name(),
): (readonly [path: string, line: string])[] {
  const children = command.commands.flatMap((child) => listCommandLines(child, `${path} ${child.name()}`));
  if (!["--json", "--config"].every((name) => command.options.some(({ long }) => long === name)))
    return children;
  const args = command.registeredArguments.filter(({ required }) => required).map(() => "10.0.0.1");
  return [[path, [path, ...args, "--json"].join(" ")], ...children];
}

const LINES = (await loadCommanderSubcommands()).flatMap((command) => listCommandLines(command));

test.each(LINES)("%s prints one document if it fails before connecting", async (command, line) => {
  const { stdout, stderr, status } = await run(`${line} --config=/missing.toml`);
  expect(status).toBe(1);
  // The result of `sync` has its own status for errors.
  if (command === "sync") expect(parseJsonOutput(stdout)).toMatchObject({ status: "error" });
  else
    expect(parseJsonError(stdout)).toMatchObject({
      command,
      error: { message: /^ovn-icctl [^:]+: (.*)/.exec(stderr)?.[1], exitStatus: 1 },
    });
});

test.each([
  ["statuss --json", "", "usage", "unknown command 'statuss'"],
  ["az drain --json", "az drain", "usage", "missing required argument"],
  ["status --timeout=soon --json", "status", "usage", "'soon' is invalid"],
  ["doctor --explain IC0414 --json", "doctor", "usage", "cannot be used with option '--json'"],
  ["doctor unmute IC0414 --json", "doctor unmute", "usage", "unknown option '--json'"],
  ["sandbox --json -- true", "sandbox", "failed", "--json cannot be used with a COMMAND"],
  ["topology --json --from /missing", "topology", "failed", "/missing"],
  ["detach az1/lr1 ts1 --ic-nb-db=unix:/missing --json", "detach", "failed", "cannot read OVN_IC_Northbound"],
])("%s reports the error on both outputs", async (line, command, kind, message) => {
  const { stdout, stderr, status } = await run(line);
  expect(parseJsonError(stdout)).toMatchObject({
    command,
    error: { kind, message: expect.stringContaining(message), exitStatus: status },
  });
  expect(stderr).toContain(message);
});

test.each([
  ["az drain --json", "invalid-argument"],
  ["detach az1/lr1 ts1 --ic-nb-db=unix:/missing --json", "unreachable"],
])("%s reports the error code %s", async (line, code) => {
  expect(parseJsonError((await run(line)).stdout)).toMatchObject({ error: { code } });
});

test("a failure after a result adds no second document", async () => {
  const { stdout, status } = await run("status --json --ic-nb-db=unix:/missing --ic-sb-db=unix:/missing");
  expect(status).toBe(1);
  parseJsonOutput(stdout);
});

test("an argument after -- does not request JSON", async () => {
  expect(await run("snapshot show -- --json")).toMatchObject({ status: 1, stdout: "" });
});

function start(line: string) {
  const [file = "", ...args] = [...OVN_ICCTL_COMMAND, ...line.split(" ")];
  const child = spawn(file, args, { stdio: ["pipe", "pipe", "ignore"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, stdout: text(child.stdout), ended: once(child, "exit") };
}

test.each([
  ["detach az1/lr1 ts1", "SIGTERM", 143, [null, "SIGTERM"]],
  ["status", "SIGHUP", 129, [null, "SIGHUP"]],
  ["wait --port p1", "SIGINT", 130, [130, null]],
] as const)("%s reports %s, and ends as it does without --json", async (line, signal, exitStatus, end) => {
  const path = join(createTempDirectory(), "silent.sock");
  const server = createServer((socket) => socket.on("error", () => {}).resume()).listen(path);
  onTestFinished(() => void server.close());
  const { child, stdout, ended } = start(
    `${line} --json --timeout=0 --ic-nb-db=unix:${path} --ic-sb-db=unix:${path}`,
  );
  await once(server, "connection");
  child.kill(signal);
  expect(parseJsonError(await stdout)).toMatchObject({ error: { kind: "interrupted", exitStatus } });
  expect(await ended).toEqual(end);
});

test("a signal interrupts apply while it waits for standard input", async () => {
  const { child, stdout } = start("apply - --json");
  // The text exceeds the buffer of the pipe, so the write ends only when the command is reading.
  await new Promise((resolve) => child.stdin.write(" ".repeat(2 ** 22), resolve));
  child.kill("SIGTERM");
  expect(parseJsonError(await stdout)).toMatchObject({ error: { kind: "interrupted" } });
});
