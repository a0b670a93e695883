// Stack traces of the built programs show source locations when Node.js runs with --enable-source-maps.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildDaemonEnv, createTempDirectory, ROOT, runProgram } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

/** Returns a module that makes a `node:fs` function fail, either immediately or after a signal arrives. */
function injectFsFault(directory: string, code: string): NodeJS.ProcessEnv {
  const file = join(directory, "spoil.cjs");
  writeFileSync(file, `const fs = require("node:fs");\n${code}\n`);
  return { NODE_OPTIONS: `--enable-source-maps --require=${file}` };
}

/** Returns the program's topmost stack frame and the corresponding source line. */
function parseTopFrame(stack: string): { name: string; line: string } {
  const [, name = "", path = "", line = ""] = / at (\S+) \((\/[^:)]+\.ts):(\d+):\d+\)/.exec(stack) ?? [];
  const lines = readFileSync(path, "utf8").split("\n");
  return { name, line: lines[Number(line) - 1] ?? "" };
}

/** An uncaught exception terminates the program with a stack trace. */
const END = `
  const exit = process.exit;
  process.exit = () => undefined;
  process.on("uncaughtException", (error) => {
    process._rawDebug(error.stack);
    exit(3);
  });
  fs.writeSync = () => {
    const error = new Error("on purpose");
    process.nextTick(() => {
      throw error;
    });
    return 1;
  };
`;

test.each([
  { program: "ovn-ic-nbctl", word: "--version", also: "src/commands/ctl/main.ts" },
  { program: "ovn-ic-sbctl", word: "--version", also: "src/commands/ctl/main.ts" },
  { program: "ovn-ic", word: "--help", also: "src/commands/controller/command.ts" },
])("the stack of $program names the sources", async ({ program, word, also }) => {
  const env = { ...process.env, ...injectFsFault(createTempDirectory(), END) };
  const { stderr, status } = await runProgram([process.execPath, join(ROOT, "bin", program), word], env);
  expect(status).toBe(3);
  expect(stderr).toMatch(/^Error: on purpose\n/m);
  expect(parseTopFrame(stderr)).toEqual({
    name: "writeStdio",
    line: expect.stringContaining("writeSync(descriptor"),
  });
  expect(stderr).toContain(`(${join(ROOT, also)}:`);
  expect(stderr).not.toMatch(/\.mjs:|main\.cjs:/);
});

test("the stack in the daemon's crash log names the sources", async () => {
  const directory = createTempDirectory();
  const env = injectFsFault(
    directory,
    `process.on("SIGHUP", () => {
      fs.statSync = () => {
        throw new Error("on purpose");
      };
    });`,
  );
  const args = [join(ROOT, "bin/ovn-ic"), "-vconsole:off", "--pidfile", "--log-file"];
  const child = spawn(process.execPath, args, {
    env: { ...buildDaemonEnv(directory), ...env },
    stdio: "ignore",
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = once(child, "exit");
  await waitUntil(
    () => readdirSync(directory).some((name) => name.endsWith(".ctl")),
    "the daemon has started",
  );
  child.kill("SIGHUP");
  await ended;
  const log = readFileSync(join(directory, "ovn-ic.log"), "utf8");
  expect(log).toContain("internal error: Error: on purpose");
  expect(parseTopFrame(log)).toEqual({ name: "isSameFile", line: expect.stringContaining("statSync(path") });
});
