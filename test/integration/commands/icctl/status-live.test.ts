import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { removeErasedProgress, runOnTerminal } from "#test/harness/programs/terminal";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox } from "#test/harness/zones/zones";

test("--watch prints changes until it is interrupted", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const env = { ...process.env, ...sandbox.env };
  const [file = "", ...args] = [...OVN_IC_COMMAND, "status", "--watch"];
  const watching = spawn(file, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void watching.kill("SIGKILL"));
  const ended = once(watching, "exit");
  const lines = createInterface(watching.stdout);
  for await (const line of lines) {
    if (line.includes("0 transit switches")) await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    if (line.includes("1 transit switch,")) break;
  }
  watching.kill("SIGINT");
  expect(await ended).toEqual([0, null]);
});

test("--watch can write to a file and exits promptly while a server hangs", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const env = { ...process.env, ...sandbox.env };
  const file = join(sandbox.dir, "watched");
  const [program = "", ...args] = [...OVN_IC_COMMAND, "status", "--watch"];
  const watching = spawn(program, args, { env, stdio: ["ignore", openSync(file, "w"), "inherit"] });
  onTestFinished(() => void watching.kill("SIGKILL"));
  const ended = once(watching, "exit");
  const says = (text: string) => waitUntil(async () => readFileSync(file, "utf8").includes(text), text);
  await says("0 transit switches");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await says("1 transit switch,");
  const server = sandbox.processes.get("ic-sb");
  server?.kill("SIGSTOP");
  onTestFinished(() => void server?.kill("SIGCONT"));
  // Wait until the command has sent its next poll request and is blocked on the stopped server.
  await delay(2500);
  watching.kill("SIGINT");
  expect(await ended).toEqual([0, null]);
}, 20_000);

test("a terminal shows the progress of a read while a server hangs", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const server = sandbox.processes.get("ic-sb");
  server?.kill("SIGSTOP");
  onTestFinished(() => void server?.kill("SIGCONT"));
  const command = `stty cols 80; ${programShellCommand("ovn-ic")} export --timeout=0`;
  const terminal = spawn("script", ["-qefc", command, "/dev/null"], {
    env: { ...process.env, ...sandbox.env },
  });
  onTestFinished(() => void terminal.kill("SIGKILL"));
  const closed = once(terminal, "close");
  let output = "";
  terminal.stdout.on("data", (chunk) => {
    output += chunk;
  });
  await waitUntil(async () => /Reading the databases \(\d+ s\)/.test(output), "the progress line appears");
  server?.kill("SIGCONT");
  await closed;
  expect(output).toContain(" s)\r\u001b[Kversion: 1");
  expect(removeErasedProgress(output)).toMatch(/^version: 1/);
});

test("terminal output is colored, and control characters in names are escaped", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await sandbox.run("ovn-ic-sbctl", ["create", "Availability_Zone", 'name="a\\u001b[2Jz"']);
  const env = { ...process.env, ...sandbox.env, TERM: "xterm", NO_COLOR: "" };
  const output = await runOnTerminal(`${programShellCommand("ovn-ic")} status`, env);
  expect(output).toContain("\u001b[1mNext, for az1 (IC0204):");
  expect(output).toContain("a\\x1b[2Jz");
  expect(output).not.toContain("\u001b[2J");
});
