/**
 * Implements `--monitor` (ovn-nbctl(8), "Daemon Options"). The monitor restarts the daemon after a crash
 * signal. If the daemon exits for any other reason, the monitor exits too.
 */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { getErrno } from "#core/util/system-error";
import { closeInspector } from "#platform/inspector";
import { selfExecCommand } from "#platform/self-exec";
import type { ReadinessPipe } from "./detach.ts";
import type { UserIds } from "./drop-privileges.ts";
import { dropPrivileges } from "./drop-privileges.ts";

/** Environment variable that identifies the monitored child. */
const MONITORED_ENV = "OVN_IC_TOOLS_MONITORED";

/** Signals that indicate a crash, with their strsignal(3) descriptions. */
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

/** Throttles restarts, so that a crash loop does not keep the machine busy. */
const MIN_RESTART_INTERVAL_MS = 10_000;

const SIGNAL_RETRY_INTERVAL_MS = 50;

/**
 * Returns whether this process was started by a `--monitor` process. This function reads an environment
 * variable and then deletes the variable, so it must be called only once.
 */
export function isMonitored(): boolean {
  const monitored = process.env[MONITORED_ENV] !== undefined;
  delete process.env[MONITORED_ENV];
  return monitored;
}

/**
 * Re-executes this program with the same arguments, and restarts it whenever it crashes.
 *
 * @param pass readiness pipe for the first child to inherit.
 * @param user the user to switch to. Only the first daemon starts as root, so that it can create its log file.
 * @param onCrash logs each crash.
 * @returns the daemon's exit status.
 */
export async function runProcessMonitor(
  pass: ReadinessPipe["pass"] | null,
  user: UserIds | null,
  onCrash: (text: string) => Promise<void> | void,
): Promise<number> {
  const env = { ...process.env, [MONITORED_ENV]: "1" };
  // Start the daemon in the original working directory, because the daemon's arguments may be relative paths.
  // The monitor changes its own working directory to "/" so that it does not prevent a file system from being
  // unmounted.
  const cwd = process.cwd();
  process.chdir("/");
  closeInspector();
  let child = spawnDaemon(cwd, { ...env, ...pass?.env }, pass?.descriptor ?? null);
  if (user !== null) dropPrivileges(user, null);
  pass?.passed();
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.on(signal, () => {
      // If the signal arrives while the monitor is waiting to restart the daemon, no child process can
      // receive the signal, so the monitor exits.
      if (!forwardSignal(child, signal)) process.exit(0);
    });
  }
  process.on("SIGHUP", () => forwardSignal(child, "SIGHUP"));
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
    child = spawnDaemon(canEnter(cwd) ? cwd : "/", env, null);
  }
}

/** Returns false if the daemon has exited. */
function forwardSignal(child: ChildProcess, signal: NodeJS.Signals): boolean {
  if (child.pid === undefined || (child.exitCode ?? child.signalCode) !== null) return false;
  try {
    process.kill(child.pid, signal);
  } catch (error) {
    if (getErrno(error) !== "EPERM") return false;
    // Retry later. The first daemon runs as root until it has loaded its code, and the unprivileged monitor
    // cannot signal it during that time.
    setTimeout(forwardSignal, SIGNAL_RETRY_INTERVAL_MS, child, signal);
  }
  return true;
}

/**
 * Checks whether the current user can enter a directory. The monitor may have been started in a directory
 * that only root can enter, and may have switched to another user since then.
 */
function canEnter(directory: string): boolean {
  try {
    accessSync(directory, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Spawns the daemon as a child of the monitor.
 *
 * @param descriptor file descriptor that the child inherits under the same number.
 */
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
