/**
 * Implements `--detach` (ovn-nbctl(8), "Daemon Options"). Node.js cannot fork, so the program re-executes
 * itself in a new session and waits for the child to report success or failure on a pipe.
 *
 * The child inherits only stderr, which it uses to print startup errors. The child closes stderr before it
 * reports its result. A caller that captures the output therefore sees EOF once the daemon is ready.
 */
import { spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import { selfExecCommand } from "#platform/self-exec";

/** Environment variable that identifies the detached child. Its value is the pipe's file descriptor. */
const READINESS_FD_ENV = "OVN_IC_TOOLS_READINESS";
const READINESS_FD = 3;

/**
 * The detached child's end of the readiness pipe. The child uses this pipe to report its startup result to
 * the parent process.
 */
export interface ReadinessPipe {
  /** Reports a successful startup. The parent process exits when `until` resolves, or when this process ends. */
  ready(until: Promise<void>): void;
  /** Reports a startup error. */
  failed(text: string): void;
  /**
   * Delegates reporting of the startup result to a child process. Spawn the child with `descriptor` and
   * `env`, and then call `passed` to close the pipe in this process.
   */
  readonly pass: {
    readonly descriptor: number;
    readonly env: NodeJS.ProcessEnv;
    readonly passed: () => void;
  };
}

/**
 * Re-executes this program in the background with the same arguments.
 *
 * @returns the child's startup error, or null once the child is ready.
 */
export function startDetached(): Promise<string | null> {
  const { file, args, options } = selfExecCommand();
  const child = spawn(file, args, {
    ...options,
    detached: true,
    stdio: ["ignore", "ignore", "inherit", "pipe"],
    env: { ...process.env, [READINESS_FD_ENV]: String(READINESS_FD) },
  });
  return new Promise((resolve, reject) => {
    const report = child.stdio[READINESS_FD];
    let text = "";
    let pipeClosed = false;
    let ended: string | null = null;
    const settle = () => {
      if (!pipeClosed) return;
      if (text !== "") {
        child.unref();
        resolve(text === "+" ? null : text.slice(1));
      } else if (ended !== null) resolve(`daemon exited during startup (${ended})`);
    };
    child.once("error", reject);
    report?.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
    });
    // Bun may emit the child's "close" event before the pipe's "end" event.
    report?.once("end", () => {
      pipeClosed = true;
      settle();
    });
    child.once("close", (status, signal) => {
      ended = signal ?? `exit status ${status}`;
      settle();
    });
  });
}

/** Returns the readiness pipe in a child started by `startDetached`, or null in any other process. */
export function takeReadinessPipe(): ReadinessPipe | null {
  if (process.env[READINESS_FD_ENV] !== String(READINESS_FD)) return null;
  delete process.env[READINESS_FD_ENV];
  let open = true;
  const close = (text: string, until?: Promise<void>) => {
    if (!open) return;
    open = false;
    redirectStderrToNull();
    try {
      if (text !== "") writeSync(READINESS_FD, text);
    } catch {
      // Ignore the error. It occurs when the parent process has already exited.
    }
    if (until === undefined) closeSync(READINESS_FD);
    else void until.then(() => closeSync(READINESS_FD));
  };
  return {
    ready: (until) => close("+", until),
    failed: (text) => close(`-${text}`),
    pass: {
      descriptor: READINESS_FD,
      env: { [READINESS_FD_ENV]: String(READINESS_FD) },
      passed: () => close(""),
    },
  };
}

/** Redirects stderr to /dev/null. This relies on the fact that open(2) returns the lowest free descriptor. */
function redirectStderrToNull(): void {
  closeSync(2);
  openSync("/dev/null", "w");
}
