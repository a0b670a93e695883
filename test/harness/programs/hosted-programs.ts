/**
 * Runs short commands of the built programs in long-lived Node.js processes (hosts). Starting Node.js and
 * compiling a program takes several times as long as a typical command. `program-host.mjs` describes how a host
 * keeps the runs apart.
 */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { Socket } from "node:net";
import { basename, dirname, join } from "node:path";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import { BIN_DIRECTORY, ROOT } from "./built-programs.ts";

export interface HostedResult {
  readonly stdout: string;
  readonly stderr: string;
  /** The exit status; null if a signal ended the program. */
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** The maximum number of hosts. Further concurrent commands get their own processes. */
const MAX_HOSTS = 8;

/**
 * The arguments of commands that start other programs, read standard input, run until they are stopped, or
 * leave state in a module.
 */
const NEEDS_PROCESS = /^(daemon|sandbox|web-server|(--batch=)?-|--detach|--watch|--bootstrap-ca-cert.*)$/;

const hosts = new Set<ProgramHost>();

/**
 * Runs a command in a host. The command is killed after `WAIT_TIMEOUT_MS`.
 *
 * @returns undefined if the caller must start a process instead. This is the case for other programs, for
 * daemons, for the executable, if `env` configures Node.js, and if OVSDB_TEST_SPAWN=1 is set.
 * @example const result = await (runHosted(command, env) ?? spawnAndWait(command, env));
 */
export function runHosted(
  command: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<HostedResult> | undefined {
  const entry = findEntryModule(command);
  const configuresNode = Object.keys(env).some(
    (name) => /^(NODE|UV|LD|OPENSSL)_/.test(name) && env[name] !== process.env[name],
  );
  if (entry === undefined || configuresNode || process.env.OVSDB_TEST_SPAWN === "1") return undefined;
  let host = [...hosts].find(({ isIdle }) => isIdle);
  if (host === undefined && hosts.size < MAX_HOSTS) host = new ProgramHost();
  return host?.run(entry, command, env);
}

/** Returns the entry module of a command, if a host can run the command. */
function findEntryModule([file, script = "", ...args]: readonly string[]): string | undefined {
  if (file !== process.execPath || dirname(script) !== BIN_DIRECTORY) return undefined;
  const program = basename(script);
  const isDaemon = program === "ovn-ic" && (args[0] ?? "-").startsWith("-");
  if (isDaemon || args.some((word) => NEEDS_PROCESS.test(word))) return undefined;
  return join(ROOT, "dist", program === "ovn-icctl" ? "ovn-ic" : program, "main.mjs");
}

class ProgramHost {
  readonly #child: ChildProcess;
  readonly #marker = `<${randomUUID()}>`;
  #output = { stdout: "", stderr: "" };
  #status: number | undefined;
  /** Ends the current run; undefined while the host is idle. */
  #resolve: ((result: HostedResult) => void) | undefined;

  /** Starts a host, which belongs to `hosts` until it exits. The host exits when this process exits. */
  constructor() {
    const args = [join(ROOT, "test/harness/programs/program-host.mjs"), this.#marker];
    this.#child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe", "ipc"] });
    hosts.add(this);
    for (const name of ["stdout", "stderr"] as const) {
      this.#child[name]?.setEncoding("utf8").on("data", (text: string) => {
        this.#output[name] += text;
        this.#endIfComplete();
      });
    }
    this.#child.on("message", (status) => {
      this.#status = Number(status);
      this.#endIfComplete();
    });
    this.#child.once("exit", () => hosts.delete(this));
    this.#child.once("close", (status, signal) => this.#end(status, signal));
    // Only the timer of a run keeps this process alive.
    this.#child.unref();
    this.#child.channel?.unref();
    for (const stream of this.#child.stdio) if (stream instanceof Socket) stream.unref();
  }

  get isIdle(): boolean {
    return this.#resolve === undefined;
  }

  async run(entry: string, argv: readonly string[], env: NodeJS.ProcessEnv): Promise<HostedResult> {
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), WAIT_TIMEOUT_MS);
    const result = await new Promise<HostedResult>((resolve) => {
      this.#resolve = resolve;
      this.#child.send({ entry, argv, env });
    });
    clearTimeout(timer);
    return result;
  }

  #endIfComplete(): void {
    const isComplete = (text: string) => text.split(this.#marker).length === 3;
    if (this.#status !== undefined && Object.values(this.#output).every(isComplete))
      this.#end(this.#status, null);
  }

  #end(status: number | null, signal: NodeJS.Signals | null): void {
    const [stdout = "", stderr = ""] = Object.values(this.#output).map((text) => text.split(this.#marker)[0]);
    this.#resolve?.({ stdout, stderr, status, signal });
    this.#resolve = undefined;
    this.#status = undefined;
    this.#output = { stdout: "", stderr: "" };
  }
}
