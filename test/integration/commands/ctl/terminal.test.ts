// Row names are untrusted, so control characters must be escaped on a terminal.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Server } from "#client/test/fixtures/index";
import { startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { findOvnProgram } from "#test/harness/programs/ovn-releases";
import { runOnTerminal } from "#test/harness/programs/terminal";

/**
 * A color sequence, a C1 control that clears the screen, bidirectional controls, a tab and non-Latin text.
 */
const NAME = "ts\u001b[31m\u009b2J\u200e\u200f\u061c\u202e\u2067\r\tä\u05d0\u{1f600}";
const ESCAPED_NAME = "ts\\x1b[31m\\x9b2J\\u200e\\u200f\\u061c\\u202e\\u2067\\x0d\tä\u05d0\u{1f600}";

const NBCTL_COMMAND = programCommand("ovn-ic-nbctl");
const UPSTREAM_NBCTL_COMMAND = [findOvnProgram("ovn-ic-nbctl")];

async function startServer(): Promise<Server> {
  const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema` });
  onTestFinished(() => server.stop());
  expect(
    await runProgram([...UPSTREAM_NBCTL_COMMAND, `--db=${server.remote}`, "ts-add", NAME]),
  ).toMatchObject({ status: 0 });
  return server;
}

function runWordsOnTerminal(command: readonly string[], env?: NodeJS.ProcessEnv): Promise<string> {
  const line = command.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(" ");
  return runOnTerminal(line, env);
}

const commands: readonly (readonly string[])[] = [
  ["ts-list"],
  ["show"],
  ["list", "Transit_Switch"],
  ["--format=csv", "list", "Transit_Switch"],
  ["--bare", "--columns=name", "list", "Transit_Switch"],
  // The following commands fail with error messages that quote their input.
  ["ts-add", NAME],
  ["ts-del", `${NAME}2`],
];

test("no command writes control sequences to a terminal", async () => {
  const { remote } = await startServer();
  for (const words of commands) {
    const text = await runWordsOnTerminal([...NBCTL_COMMAND, `--db=${remote}`, ...words]);
    expect(text, words.join(" ")).not.toMatch(
      /(?![\n\t])[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/u,
    );
  }
  expect(
    await runWordsOnTerminal([
      ...NBCTL_COMMAND,
      `--db=${remote}`,
      "--bare",
      "--columns=name",
      "list",
      "Transit_Switch",
    ]),
  ).toBe(`${ESCAPED_NAME}\n`);
  // For comparison, check that OVN's program prints the control sequences unescaped on the same kind of
  // terminal.
  expect(
    await runWordsOnTerminal([
      ...UPSTREAM_NBCTL_COMMAND,
      `--db=${remote}`,
      "--bare",
      "--columns=name",
      "list",
      "Transit_Switch",
    ]),
  ).toBe(`${NAME}\n`);
});

test("output to a pipe is identical to OVN's", async () => {
  const { remote } = await startServer();
  for (const words of commands) {
    const [actual, c] = await Promise.all(
      [NBCTL_COMMAND, UPSTREAM_NBCTL_COMMAND].map((program) =>
        runProgram([...program, `--db=${remote}`, ...words]),
      ),
    );
    expect(actual, words.join(" ")).toEqual(c);
  }
});

test("batch errors are also escaped on a terminal", async () => {
  const { remote } = await startServer();
  const directory = createTempDirectory();
  const env = { ...process.env, OVN_RUNDIR: directory };
  const batch = join(directory, "batch");
  writeFileSync(batch, `ts-del "x\u009b2J\u200f"\n`);
  const output = await runWordsOnTerminal([...NBCTL_COMMAND, `--db=${remote}`, `--batch=${batch}`], env);
  expect(output).toContain("x\\x9b2J\\u200f");
  expect(output).not.toContain("\u009b");
});
