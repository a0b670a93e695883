/**
 * Going into the background (`--detach`, ovn-nbctl(8) "Daemon Options"). Node can't fork: the program starts
 * itself once more, in a session of its own, with nothing of the caller's but stderr, and waits until that
 * child says over a pipe that it is ready, or why it isn't. Before that the child lets go of stderr too: a
 * caller that reads the output of the program sees its end as soon as the child is ready.
 *
 * States of the child: starting (holds the pipe and stderr; what it reports ends up at the caller) → ready or
 * failed (both are closed).
 */
import { spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import { selfExecCommand } from "#platform/self-exec";

/** By this the child knows that it is one; the value is the pipe's descriptor. */
const READINESS_FD_ENV = "OVN_IC_TOOLS_READINESS";
const READINESS_FD = 3;

/** What the child reported. */
export type DetachResult = { readonly ready: string } | { readonly failed: string };

/** The child's side of the pipe. */
export interface ReadinessPipe {
  /** Lets the caller go on, with a text for it. */
  ready(text: string): void;
  failed(text: string): void;
  /**
   * How another process can report instead: it inherits the descriptor, and then this one lets go of it by
   * `passed`.
   */
  readonly pass: {
    readonly descriptor: number;
    readonly env: NodeJS.ProcessEnv;
    readonly passed: () => void;
  };
}

/**
 * Starts this very program, with the same arguments, in the background.
 *
 * @example const started = await startDetached(); // { ready: "/var/run/ovn/ovn-ic-nbctl.4711.ctl" }
 */
export function startDetached(): Promise<DetachResult> {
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
        resolve(text.startsWith("+") ? { ready: text.slice(1) } : { failed: text.slice(1) });
      } else if (ended !== null) resolve({ failed: `the daemon ended at once (${ended})` });
    };
    child.once("error", reject);
    report?.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
    });
    // Bun may tell of the end of the process first.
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

/** In the child that `startDetached` has started: its way to report; null in any other process. */
export function takeReadinessPipe(): ReadinessPipe | null {
  if (process.env[READINESS_FD_ENV] !== String(READINESS_FD)) return null;
  delete process.env[READINESS_FD_ENV];
  let open = true;
  const close = (text: string) => {
    if (!open) return;
    open = false;
    redirectStderrToNull();
    try {
      if (text !== "") writeSync(READINESS_FD, text);
      closeSync(READINESS_FD);
    } catch {
      // Whoever started it is gone already: there is nobody to be told.
    }
  };
  return {
    ready: (text) => close(`+${text}`),
    failed: (text) => close(`-${text}`),
    pass: {
      descriptor: READINESS_FD,
      env: { [READINESS_FD_ENV]: String(READINESS_FD) },
      passed: () => close(""),
    },
  };
}

/** Puts /dev/null in the place of stderr: the lowest free descriptor is what open(2) gives. */
function redirectStderrToNull(): void {
  closeSync(2);
  openSync("/dev/null", "w");
}
