// The stack of an error that ends a built program names the sources. Others stay as they are: that costs.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildDaemonEnv, createTempDirectory, ROOT, runProgram } from "../harness/programs/ic-daemon.ts";
import { waitUntil } from "../harness/wait.ts";

/** A module that spoils a function of `node:fs`: at once, or when a signal comes. */
function injectFsFault(directory: string, code: string): NodeJS.ProcessEnv {
  const file = join(directory, "spoil.cjs");
  writeFileSync(file, `const fs = require("node:fs");\n${code}\n`);
  return { NODE_OPTIONS: `--require=${file}` };
}

/**
 * The first function of a program that was called with the spoilt one, and what its source has in the line
 * that the stack names.
 */
function parseTopFrame(stack: string): { name: string; line: string } {
  const [, name = "", path = "", line = ""] = / at (\S+) \((src\/[^:)]+\.ts):(\d+):\d+\)/.exec(stack) ?? [];
  const lines = readFileSync(join(ROOT, path), "utf8").split("\n");
  return { name, line: lines[Number(line) - 1] ?? "" };
}

/** What a program can't catch ends it, and its stack is printed. */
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
  { program: "ovn-ic", word: "--help", also: "src/commands/daemon/command.ts" },
])("the stack of $program names the sources", async ({ program, word, also }) => {
  const env = { ...process.env, ...injectFsFault(createTempDirectory(), END) };
  const { stderr, status } = await runProgram(
    [process.execPath, join(ROOT, `dist/${program}.cjs`), word],
    env,
  );
  expect(status).toBe(3);
  expect(stderr).toMatch(/^Error: on purpose\n/m);
  expect(parseTopFrame(stderr)).toEqual({
    name: "write",
    line: expect.stringContaining("writeSync(descriptor"),
  });
  expect(stderr).toContain(`(${also}:`);
  expect(stderr).not.toMatch(/-[0-9a-f]{12}\.js/);
});

test("the stack in the daemon's last words names the sources", async () => {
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
  await waitUntil(() => readdirSync(directory).some((name) => name.endsWith(".ctl")), "it has started");
  child.kill("SIGHUP");
  await ended;
  const log = readFileSync(join(directory, "ovn-ic.log"), "utf8");
  expect(log).toContain("mistake in this program: Error: on purpose");
  expect(parseTopFrame(log)).toEqual({ name: "isOpen", line: expect.stringContaining("statSync(path") });
});

test("in a stack a bundle without its source map is named itself", async () => {
  const directory = createTempDirectory();
  const dist = join(directory, "dist");
  mkdirSync(dist);
  const files = readdirSync(join(ROOT, "dist")).filter((name) => /^ovn-ic-nbctl.*\.c?js$/.test(name));
  for (const name of files) copyFileSync(join(ROOT, "dist", name), join(dist, name));
  const env = { ...process.env, ...injectFsFault(directory, END) };
  const { stderr } = await runProgram([process.execPath, join(dist, "ovn-ic-nbctl.cjs"), "--version"], env);
  expect(stderr).toMatch(/^Error: on purpose\n/);
  expect(stderr).toMatch(/\n {4}at write \(.*ovn-ic-nbctl-[0-9a-f]+\.js:\d+:\d+\)\n/);
});

test("a stack that is only looked at reads no source map, which takes 15 MB", async () => {
  const look = `
    fs.writeSync = () => {
      process._rawDebug(new Error("on purpose").stack);
      process.exit(3);
    };
  `;
  const { stderr } = await runProgram([process.execPath, join(ROOT, "dist/ovn-ic.cjs"), "--help"], {
    ...process.env,
    ...injectFsFault(createTempDirectory(), look),
  });
  expect(stderr).toMatch(/\n {4}at write \(.*ovn-ic-[0-9a-f]+\.js:\d+:\d+\)\n/);
});
