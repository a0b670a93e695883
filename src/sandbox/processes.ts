// Starts, records and stops a sandbox's child processes.
//
// Once the processes have been stopped, no new process can be started, so an aborted startup leaves nothing
// running.
//
// Unless `keep` is set, the kernel terminates the children when this process dies, even if it is killed with
// SIGKILL (PDEATHSIG, prctl(2)). Each child has its own session, so Ctrl-C reaches only this process. This
// process then stops the children in order.

import type { ChildProcess, ExecFileException } from "node:child_process";
import { execFile, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { onAbort } from "ovsdb-client-ts/internal";
import { canConnect } from "#core/util/unix-socket";
import { recordProcess } from "./directory.ts";
import { SandboxError } from "./error.ts";
import { identifyProcess } from "./process-identity.ts";

/** Grace period between SIGTERM and SIGKILL. */
export const STOP_TIMEOUT_MS = 5_000;
const LISTEN_TIMEOUT_MS = 20_000;
const RUN_TIMEOUT_MS = 60_000;

export interface ProcessSpec {
  /** A name that is unique in the sandbox, such as `ic-nb` or `az1/northd`. */
  readonly name: string;
  /** Clients of the databases are stopped before the servers. */
  readonly role: "client" | "server";
  readonly file: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly log: string;
  /** Unix socket that must accept connections before startup is complete. */
  readonly socket?: string;
}

/** A process in a sandbox: a database server, northd or a controller. */
export class SandboxProcess {
  readonly name: string;
  readonly role: ProcessSpec["role"];
  readonly log: string;
  readonly #spec: ProcessSpec;
  readonly #group: ProcessGroup;
  #child: ChildProcess | undefined;
  #up = false;
  #shouldRun = false;
  #ended: Promise<void> = Promise.resolve();

  constructor(group: ProcessGroup, spec: ProcessSpec) {
    this.name = spec.name;
    this.role = spec.role;
    this.log = spec.log;
    this.#spec = spec;
    this.#group = group;
  }

  /** The pid from the most recent start, or 0 if the process has never been started. */
  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  get up(): boolean {
    return this.#up;
  }

  /** Resolves when the process is no longer running. */
  get ended(): Promise<void> {
    return this.#ended;
  }

  /**
   * Starts or restarts the process. If the process is a server, waits until it is listening.
   *
   * @throws SandboxError if the process exits or is not listening within 20 s. The message includes the last
   * lines of the log.
   */
  async start(): Promise<void> {
    this.#spawn();
    if (this.#spec.socket !== undefined) await this.#waitUntilListening(this.#spec.socket);
  }

  #spawn(): void {
    if (this.#up) throw new SandboxError(`${this.name} is already running (process ${this.pid})`);
    this.#group.requireOpen();
    const { file, args, env, log } = this.#spec;
    const [first = file, ...rest] = [...this.#group.launcher, file, ...args];
    const output = openSync(log, "a");
    const child = spawn(first, rest, { env, detached: true, stdio: ["ignore", output, output] });
    closeSync(output);
    this.#child = child;
    this.#up = true;
    this.#shouldRun = true;
    this.#ended = new Promise((resolve) => {
      const end = () => {
        if (!this.#up) return;
        this.#up = false;
        if (this.#shouldRun) this.#group.onUnexpectedExit(this);
        resolve();
      };
      child.once("exit", end);
      child.once("error", end);
    });
    const identity = child.pid === undefined ? undefined : identifyProcess(child.pid);
    if (identity !== undefined)
      recordProcess(this.#group.dir, { name: this.name, role: this.role, ...identity });
    if (this.#group.keep) child.unref();
  }

  /** Sends a signal. After SIGKILL or SIGTERM, await `ended` before calling `start` again. */
  kill(signal: NodeJS.Signals): void {
    if (!this.#up) return;
    if (signal === "SIGKILL" || signal === "SIGTERM" || signal === "SIGINT") this.#shouldRun = false;
    this.#child?.kill(signal);
  }

  /** Sends SIGTERM, then SIGKILL after a timeout. */
  async stop(): Promise<void> {
    if (!this.#up) return;
    this.#child?.ref();
    const killTimer = setTimeout(() => this.kill("SIGKILL"), STOP_TIMEOUT_MS);
    this.kill("SIGTERM");
    this.kill("SIGCONT"); // Resume the process, because it cannot handle SIGTERM while suspended.
    await this.#ended;
    clearTimeout(killTimer);
  }

  async #waitUntilListening(path: string): Promise<void> {
    const deadline = performance.now() + LISTEN_TIMEOUT_MS;
    for (let pause = 2; !(await canConnect(path)); pause = Math.min(pause * 2, 20)) {
      if (!this.#up) throw this.errorWithLog("exited");
      if (performance.now() > deadline) throw this.errorWithLog(`is not listening on ${path}`);
      await delay(pause);
    }
  }

  /**
   * Waits for `work` to finish, but fails as soon as the process exits.
   *
   * @throws SandboxError whose message includes the last lines of the process's log.
   */
  whileUp<T>(work: Promise<T>): Promise<T> {
    const end = this.#ended.then((): never => {
      throw this.errorWithLog("exited");
    });
    const explained = work.catch((error: unknown): never => {
      if (!(error instanceof SandboxError) || !this.#up) throw error;
      throw new SandboxError(`${error.message}\n${this.errorWithLog("is still running").message}`, {
        hints: error.hints,
        cause: error,
      });
    });
    return Promise.race([explained, end]);
  }

  /** Creates an error that describes the process's state and includes the last lines of its log. */
  errorWithLog(what: string): SandboxError {
    return new SandboxError(`${this.name} ${what}; last log lines:\n${this.#lastLines(8)}`);
  }

  #lastLines(count: number): string {
    try {
      return readFileSync(this.log, "utf8").trimEnd().split("\n").slice(-count).join("\n");
    } catch {
      return "(none)";
    }
  }
}

export class ProcessGroup {
  readonly dir: string;
  readonly keep: boolean;
  /** The command and arguments that are prepended to the command line of each child process. */
  readonly launcher: readonly string[];
  readonly processes = new Map<string, SandboxProcess>();
  onUnexpectedExit: (process: SandboxProcess) => void = () => {};
  #open = true;

  /** @param setpriv Path of util-linux's setpriv(1). */
  constructor(dir: string, setpriv: string, keep: boolean) {
    this.dir = dir;
    this.keep = keep;
    this.launcher = keep ? [] : [setpriv, "--pdeathsig", "TERM"];
  }

  /** Adds a process to the group and starts it. */
  async start(spec: ProcessSpec): Promise<SandboxProcess> {
    const process = new SandboxProcess(this, spec);
    this.processes.set(spec.name, process);
    await process.start();
    return process;
  }

  requireOpen(): void {
    if (!this.#open) throw new SandboxError("this sandbox has been stopped");
  }

  /** Stops the clients, then the servers, and prevents further starts. */
  async stop(): Promise<void> {
    this.#open = false;
    for (const role of ["client", "server"] as const) {
      const some = [...this.processes.values()].filter((process) => process.role === role);
      await Promise.all(some.map((process) => process.stop()));
    }
  }
}

/**
 * Runs a program and returns its standard output. Aborting `signal` cancels the program. The signal must not
 * already be aborted.
 *
 * @throws SandboxError if the program fails or runs for longer than 60 s. The message includes the program's
 * standard error.
 */
export function runToCompletion(
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  signal?: AbortSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { env, timeout: RUN_TIMEOUT_MS, encoding: "utf8", maxBuffer: 1 << 30 } as const;
    const child = execFile(file, [...args], options, (error, stdout, stderr) => {
      removeAbortListener();
      if (error === null) return resolve(stdout);
      const failure = new SandboxError(`${file} ${args.join(" ")}: ${describeExit(error, stderr)}`, {
        cause: error,
      });
      // A cancelled program has been sent a signal, but may not have exited yet.
      const running = child.pid !== undefined && child.exitCode === null && child.signalCode === null;
      if (running) child.once("exit", () => reject(failure));
      else reject(failure);
    });
    child.stdin?.end();
    // Do not use execFile's `signal` option. It adds one abort listener per program, and dozens of programs
    // may run concurrently.
    const removeAbortListener = onAbort(signal, () => child.kill());
  });
}

/** Describes a program's failure, including its standard error. */
function describeExit(error: ExecFileException, stderr: string): string {
  const { code, killed, signal } = error;
  const stderrText = stderr.trim();
  // If the error code is a string rather than an exit status, the program could not be started.
  if (typeof code === "string") return error.message;
  const timedOut = killed === true ? `timed out after ${RUN_TIMEOUT_MS / 1000} s` : undefined;
  const end = timedOut ?? (signal ? `killed (${signal})` : `exit status ${code}`);
  return stderrText === "" ? `${end} (no error output)` : `${end}: ${stderrText}`;
}
