// Sandbox files must not be trusted if they belong to another user. The files contain shell code, pids to
// kill and paths to remove.

import { execFileSync, spawn } from "node:child_process";
import {
  chownSync,
  existsSync,
  lchownSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { identifyProcess, readRunningSandbox, recordProcess, stopSandbox } from "#sandbox/index";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

const NOBODY_UID = 65_534;
const runSandbox = (...args: string[]) => runProgram([...OVN_IC_COMMAND, "sandbox", ...args]);

/** Writes sandbox files that refer to a running test process. */
function makeFiles() {
  const dir = mkdtempSync(join(tmpdir(), "ovn-ic-owner-"));
  const child = spawn("sleep", ["1000"], { stdio: "ignore" });
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(dir, { recursive: true, force: true });
  });
  const identity = identifyProcess(child.pid ?? 0);
  if (identity === undefined) throw new Error("the process is not there");
  const description = { ownsDirectory: true, azs: [{ name: "az1" }] };
  writeFileSync(join(dir, "sandbox.json"), JSON.stringify(description));
  recordProcess(dir, { name: "az1/nb", role: "server", ...identity });
  mkdirSync(join(dir, "az1"));
  return { dir, child };
}

test("the fixture files are accepted when the current user owns them", async () => {
  const { dir, child } = makeFiles();
  expect(readRunningSandbox(dir).azs.map(({ name }) => name)).toEqual(["az1"]);
  const ended = new Promise((resolve) => child.once("exit", (_, signal) => resolve(signal)));
  expect((await stopSandbox(dir)).map(({ pid }) => pid)).toEqual([child.pid]);
  expect(await ended).toBe("SIGTERM");
  expect(existsSync(dir)).toBe(false);
});

const FOREIGN_FILE_CASES: readonly (readonly [what: string, name: string, change: (path: string) => void])[] =
  [
    ["directory", "", (path) => chownSync(path, NOBODY_UID, NOBODY_UID)],
    ["sandbox.json", "sandbox.json", (path) => chownSync(path, NOBODY_UID, NOBODY_UID)],
    ["processes.jsonl", "processes.jsonl", (path) => chownSync(path, NOBODY_UID, NOBODY_UID)],
  ];

test.each(FOREIGN_FILE_CASES)("--stop, --env and --dir refuse another user's %s", async (_, name, change) => {
  const { dir, child } = makeFiles();
  const path = join(dir, name);
  change(path);
  const refused = `${path}: owned by uid ${NOBODY_UID}, not 0: only the user who started a sandbox can use it`;
  const all = [["--stop"], ["--env"], ["--no-northd", "--dir"]];
  // Only --stop and --env reject the old sandbox.json, because the file is not read when a new sandbox
  // starts.
  for (const words of name === "sandbox.json" ? all.slice(0, 2) : all) {
    const { stdout, stderr, status } = await runSandbox(...words, dir);
    expect(status, words.join()).toBe(1);
    expect(stdout, words.join()).not.toContain(dir);
    expect(stderr, words.join()).toContain(refused);
    expect(stderr.trimEnd().split("\n")).toHaveLength(1);
  }
  expect(child.exitCode ?? child.signalCode).toBe(null);
  expect(existsSync(join(dir, "az1"))).toBe(true);
});

test("a sandbox rejects an empty directory owned by another user", async () => {
  const { dir } = makeFiles();
  const foreignDirectory = join(dir, "theirs");
  mkdirSync(foreignDirectory);
  chownSync(foreignDirectory, NOBODY_UID, NOBODY_UID);
  expect(await runSandbox("--no-northd", "--dir", foreignDirectory)).toEqual({
    stdout: expect.not.stringContaining(foreignDirectory),
    status: 1,
    stderr: `ovn-ic: ${foreignDirectory}: owned by uid ${NOBODY_UID}, not 0: only the user who started a sandbox can use it\n`,
  });
});

test.each([
  [
    "a link",
    (path: string, target: string) => {
      symlinkSync(target, path);
      lchownSync(path, NOBODY_UID, NOBODY_UID);
    },
  ],
  ["a FIFO", (path: string) => void execFileSync("mkfifo", [path])],
])("a sandbox file replaced by %s is rejected without following it or blocking", async (_, make) => {
  const { dir, child } = makeFiles();
  const other = makeFiles();
  rmSync(join(dir, "processes.jsonl"));
  make(join(dir, "processes.jsonl"), join(other.dir, "processes.jsonl"));
  for (const word of ["--stop", "--env"]) {
    const { stderr, status } = await runSandbox(word, dir);
    expect(status).toBe(1);
    expect(stderr).toContain(`${dir}/processes.jsonl: not a valid sandbox file`);
  }
  for (const survivor of [child, other.child]) expect(survivor.exitCode ?? survivor.signalCode).toBe(null);
});
