/**
 * `--monitor` (ovn-nbctl(8), "Daemon Options"): a process that starts the daemon again when it dies of a
 * signal that a mistake in the program brings about, and ends with it otherwise.
 */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { closeInspector } from "#platform/inspector";
import { selfExecCommand } from "#platform/self-exec";
import type { ReadinessPipe } from "./detach.ts";

/** By this the daemon knows that it is the one being watched. */
const MONITORED_ENV = "OVN_IC_TOOLS_MONITORED";

/** The words of strsignal(3) for them. */
const CRASH_SIGNALS: ReadonlyMap<string, string> = new Map([
  ["SIGABRT", "Aborted"],
  ["SIGALRM", "Alarm clock"],
  ["SIGBUS", "Bus error"],
  ["SIGFPE", "Floating point exception"],
  ["SIGILL", "Illegal instruction"],
  ["SIGPIPE", "Broken pipe"],
  ["SIGSEGV", "Segmentation fault"],
  ["SIGXCPU", "CPU time limit exceeded"],
  ["SIGXFSZ", "File size limit exceeded"],
]);

/** Milliseconds between two restarts at least: one that dies at once must not keep the machine busy. */
const MIN_RESTART_INTERVAL_MS = 10_000;

/** Whether this process is watched by another, which so knows of it. Only the first call tells. */
export function isMonitored(): boolean {
  const monitored = process.env[MONITORED_ENV] !== undefined;
  delete process.env[MONITORED_ENV];
  return monitored;
}

/**
 * Starts this very program, with the same arguments, and watches it until it ends for good.
 *
 * @param pass what the first child inherits besides: a descriptor, and environment that names it.
 * @param onCrash says that it died, and what happens next.
 * @returns its exit status.
 */
export async function runProcessMonitor(
  pass: ReadinessPipe["pass"] | null,
  onCrash: (text: string) => Promise<void> | void,
): Promise<number> {
  const env = { ...process.env, [MONITORED_ENV]: "1" };
  // The daemon begins where the user was, since its arguments may say so; this process keeps no directory in
  // use.
  const cwd = process.cwd();
  process.chdir("/");
  closeInspector();
  let child = spawnDaemon(cwd, { ...env, ...pass?.env }, pass?.descriptor ?? null);
  pass?.passed();
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.on(signal, () => {
      // Between two daemons there is none that would end and so end this.
      if (!child.kill(signal)) process.exit(0);
    });
  }
  process.on("SIGHUP", () => child.kill("SIGHUP"));
  let crashes = 0;
  let restarted = Number.NEGATIVE_INFINITY;
  for (;;) {
    const { status, signal } = await waitForExit(child);
    const crashReason = CRASH_SIGNALS.get(signal ?? "");
    if (crashReason === undefined) return status ?? 1;
    crashes++;
    await onCrash(`${crashes} crashes: pid ${child.pid} died, killed (${crashReason}), restarting`);
    const pause = MIN_RESTART_INTERVAL_MS - (performance.now() - restarted);
    if (pause > 0) await new Promise((resolve) => setTimeout(resolve, pause));
    restarted = performance.now();
    child = spawnDaemon(cwd, env, null);
  }
}

/** @param descriptor of this process, which the child has under the same number. */
function spawnDaemon(cwd: string, env: NodeJS.ProcessEnv, descriptor: number | null): ChildProcess {
  const inherited = descriptor === null ? [] : [descriptor];
  const { file, args, options } = selfExecCommand();
  return spawn(file, args, {
    ...options,
    stdio: ["ignore", "ignore", "inherit", ...inherited],
    cwd,
    env,
  });
}

function waitForExit(child: ChildProcess): Promise<{ status: number | null; signal: NodeJS.Signals | null }> {
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (status, signal) => resolve({ status, signal }));
  });
}
