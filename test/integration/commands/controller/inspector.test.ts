// SIGUSR1 must neither open the Node.js inspector port nor stop a long-running program.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { buildDaemonEnv, createTempDirectory, ROOT, runProgram } from "#test/harness/programs/ic-daemon";
import { isAlive } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;
beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"], northd: false });
});
afterAll(() => sandbox?.stop());

/**
 * A preload script that sends SIGUSR1 to each process as soon as the process has installed its signal
 * handler.
 */
const SIGNAL_AFTER_HANDLER_SCRIPT = `
  const { on } = process;
  process.on = function (name, listener) {
    on.call(this, name, listener);
    if (name === "SIGUSR1") process.kill(process.pid, name);
    return this;
  };
`;

/**
 * A preload script that sends SIGUSR1 before the program starts. The script then waits until the inspector
 * port is open.
 */
const SIGNAL_BEFORE_HANDLER_SCRIPT = `
  process.kill(process.pid, "SIGUSR1");
  const { url } = require("node:inspector");
  while (url() === undefined);
`;

/** A way to launch a long-running program in a private directory. */
interface LaunchMode {
  readonly name: string;
  readonly program: string;
  readonly args: readonly string[];
  /** Checks that the program still works. */
  works(running: RunningProgram): Promise<boolean>;
}

interface RunningProgram {
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
  readonly stderr: () => string;
  readonly stdout: () => string;
}

const appctl = async ({ env }: RunningProgram, ...words: string[]) =>
  (await runProgram(["ovn-appctl", "-t", "ovn-ic", ...words], env)).stdout;

const LAUNCH_MODES: readonly LaunchMode[] = [
  {
    name: "the daemon",
    program: "ovn-ic",
    args: ["--pidfile", "-vconsole:off"],
    works: async (running) => /^Status: (active|standby)\n/.test(await appctl(running, "status")),
  },
  {
    name: "a detached daemon and its monitor",
    program: "ovn-ic",
    args: ["--pidfile", "-vconsole:off", "--monitor", "--detach"],
    works: async (running) => /^Status: (active|standby)\n/.test(await appctl(running, "status")),
  },
  {
    name: "ovn-ic sync --watch",
    program: "ovn-ic",
    args: ["sync", "--watch"],
    works: async ({ stdout }) => /^(active|standby)$/m.test(stdout()),
  },
  {
    name: "ovn-ic sandbox",
    program: "ovn-ic",
    args: ["sandbox", "--zone", "az1", "--no-northd"],
    works: async ({ stderr }) => stderr().includes("press Ctrl-C to stop"),
  },
];

/** Starts a program. Each of the program's Node.js processes preloads the script given in `first`. */
async function start(mode: LaunchMode, first: string): Promise<RunningProgram> {
  const directory = createTempDirectory();
  const hook = join(directory, "first.cjs");
  writeFileSync(hook, first);
  const zone = sandbox.azs.get("az1");
  const databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb, TMPDIR: directory };
  const env = buildDaemonEnv(directory, databases);
  const words = ["--inspect-port=0", "--require", hook, join(ROOT, "bin", mode.program), ...mode.args];
  const child = spawn(process.execPath, words, { env, stdio: ["ignore", "pipe", "pipe"] });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].on("data", (chunk: Buffer) => (output[name] += chunk.toString()));
  onTestFinished(() => stopProcesses(child, directory));
  const running = { directory, env, stdout: () => output.stdout, stderr: () => output.stderr };
  await waitUntil(() => mode.works(running), `${mode.name} works: ${output.stderr}`);
  // The parent of a detached daemon may take a moment to exit.
  if (mode.args.includes("--detach")) await waitUntil(() => child.exitCode !== null, "the parent has exited");
  return running;
}

async function stopProcesses(child: ChildProcess, directory: string): Promise<void> {
  child.kill("SIGTERM");
  const pids = () => findProcesses(directory);
  for (const pid of pids()) if (pid !== child.pid) tryKill(pid);
  await waitUntil(() => pids().length === 0, "all processes have exited");
}

function tryKill(pid: number): void {
  try {
    process.kill(pid, "SIGTERM");
  } catch {
    // The process has already exited.
  }
}

/** Returns the pids of the Node.js processes that were started with the preload script in `directory`. */
function findProcesses(directory: string): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => isAlive(pid) && readCommandLine(pid).includes(join(directory, "first.cjs")));
}

function readCommandLine(pid: number): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
  } catch {
    return [];
  }
}

/** Lists the TCP sockets on which a process listens. */
function listListeningPorts(pid: number): string[] {
  const own = new Set(
    readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
      try {
        return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1] ?? [];
      } catch {
        return []; // The file descriptor was closed in the meantime.
      }
    }),
  );
  const lines = readFileSync(`/proc/${pid}/net/tcp`, "utf8").split("\n").slice(1);
  return lines.filter((line) => {
    const [, , , state, , , , , , inode = ""] = line.trim().split(/\s+/);
    return state === "0A" && own.has(inode);
  });
}

describe.each(LAUNCH_MODES)("SIGUSR1 does not open the inspector of $name", (mode) => {
  test("when sent at startup or later", async () => {
    const running = await start(mode, SIGNAL_AFTER_HANDLER_SCRIPT);
    const pids = findProcesses(running.directory);
    expect(pids.length).toBeGreaterThan(0);
    for (const pid of pids) process.kill(pid, "SIGUSR1");
    expect(await mode.works(running)).toBe(true);
    expect(findProcesses(running.directory)).toEqual(pids);
    expect(pids.flatMap(listListeningPorts)).toEqual([]);
    expect(running.stderr()).not.toContain("Debugger");
  });

  test("when sent before the program's first line", async () => {
    const running = await start(mode, SIGNAL_BEFORE_HANDLER_SCRIPT);
    const pids = findProcesses(running.directory);
    await waitUntil(() => pids.flatMap(listListeningPorts).length === 0, "the ports are closed");
    expect(await mode.works(running)).toBe(true);
  });
});
