/** Runs a controller as a child process, and reads its CPU time and memory from the kernel. */
import type { ChildProcess } from "node:child_process";
import { execFileSync, spawn } from "node:child_process";
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { programAt } from "../upstream.ts";
import { isRunnable, readCpuTimeMs } from "./cpu.ts";
import type { Servers } from "./databases.ts";
import type { Dataset } from "./dataset.ts";
import { readMemory } from "./memory.ts";
import { StepTimeoutError } from "./row-counter.ts";
import { RuntimeProbe } from "./runtime-probe.ts";
import { NATIVE_VARIANT_NAME, NODE_VARIANT_NAME } from "./variant-names.ts";

// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const IDLE_WINDOW_MS = 150;
/**
 * A process is considered idle if it uses no more than this much CPU time per sampling interval. The limit is
 * above zero because an idle Node.js process still runs occasional timers.
 */
const MAX_IDLE_CPU_MS = 2;
const IDLE_TIMEOUT_MS = 120_000;

/** The addresses of the servers that a controller connects to. */
type ServerRemotes = { readonly [Name in keyof Servers]: { readonly remote: string } };

/** A controller program and its command line. */
export interface ControllerVariant {
  readonly name: string;
  readonly schemas: string;
  /**
   * The controller is considered idle if it uses no more than this many milliseconds of CPU time per sampling
   * interval.
   */
  readonly quietCpu: number;
  /** The number of relays required. Defaults to 0. */
  readonly relays?: number;
  /** Additional arguments for ovsdb-server. */
  readonly serverArgs?: readonly string[];
  /** Configures the servers before the controller starts. */
  prepare?(servers: Servers, dataset: Dataset): Promise<void>;
  /** Returns the first line of `--version`. */
  version(): string;
  command(
    servers: ServerRemotes,
    directory: string,
  ): { program: string; args: string[]; env?: NodeJS.ProcessEnv };
}

/**
 * Returns a controller variant that runs the daemon from a built checkout on Node.js.
 *
 * @param profiles the directory where each process writes its CPU profile
 */
export function nodeVariant(checkout = root, name = NODE_VARIANT_NAME, profiles?: string): ControllerVariant {
  const script = resolve(checkout, "bin/ovn-ic");
  const profiling =
    profiles === undefined
      ? []
      : ["--cpu-prof", "--cpu-prof-interval=2000", `--cpu-prof-dir=${resolve(profiles)}`];
  return {
    name,
    schemas: "/usr/share/ovn",
    // The profiler uses CPU even when the controller is idle.
    quietCpu: profiles === undefined ? MAX_IDLE_CPU_MS : 40 * MAX_IDLE_CPU_MS,
    version: () => runOnce(process.execPath, script, "--version"),
    command: (servers, directory) => ({
      program: process.execPath,
      args: [...profiling, script, ...daemonOptions(directory), ...remoteOptions(servers)],
    }),
  };
}

/** Returns a Node.js variant with the runtime probe preloaded. The probe slows the controller down. */
export function withRuntimeProbe(variant: ControllerVariant): ControllerVariant {
  return {
    ...variant,
    command: (servers, directory) => ({
      ...variant.command(servers, directory),
      env: { NODE_OPTIONS: RuntimeProbe.nodeOptions(root), OVN_IC_BENCH_PROBE: RuntimeProbe.file(directory) },
    }),
  };
}

/** Gives all variants the newest of their schemas, because the size of a row affects the servers' speed. */
export function shareSchemas(variants: readonly ControllerVariant[]): ControllerVariant[] {
  const readVersion = (directory: string): string =>
    JSON.parse(readFileSync(join(directory, "ovn-nb.ovsschema"), "utf8")).version;
  const [schemas = ""] = variants
    .map((variant) => variant.schemas)
    .sort((left, right) => readVersion(right).localeCompare(readVersion(left), "en", { numeric: true }));
  return variants.map((variant) => ({ ...variant, schemas }));
}

/**
 * Returns a controller variant in which each zone reads IC-SB from a relay. `relays` is the number of relays.
 */
export function withRelays(variant: ControllerVariant, relays: number): ControllerVariant {
  return {
    ...variant,
    name: `${variant.name}, ${relays} relay${relays === 1 ? "" : "s"}`,
    relays,
    command(servers, directory) {
      const { args, ...rest } = variant.command(servers, directory);
      return { ...rest, args: [...args, `--ic-sb-read=${servers.icSbRelay?.remote}`] };
    },
  };
}

/** Returns the controller variant for a checkout's single-executable build, if that build exists. */
export function findNativeVariants(checkout = root): ControllerVariant[] {
  const path = resolve(checkout, "dist/native/ovn-ic");
  return existsSync(path) ? [executableVariant(path)] : [];
}

/**
 * Returns the controller variant for `path`, which is either an executable or the root directory of a built
 * checkout.
 */
export function variantFromPath(path: string): ControllerVariant {
  return statSync(path).isDirectory() ? nodeVariant(path, basename(resolve(path))) : executableVariant(path);
}

function executableVariant(path: string): ControllerVariant {
  const { words, schemas } = programAt(path);
  const version = runOnce(...words, "--version");
  return {
    name: version.includes("ovn-ic-tools") ? NATIVE_VARIANT_NAME : version.replace("ovn-ic", "OVN"),
    schemas,
    quietCpu: MAX_IDLE_CPU_MS,
    version: () => version,
    command(servers, directory) {
      const [program = "", ...args] = [...words, ...daemonOptions(directory), ...remoteOptions(servers)];
      return { program, args };
    },
  };
}

function daemonOptions(directory: string): string[] {
  return ["-vconsole:off", "-vsyslog:off", `--unixctl=${controlSocket(directory)}`];
}

function controlSocket(directory: string): string {
  return join(directory, "ovn-ic.ctl");
}

/** Runs a program, and returns the first line of its output. */
export function runOnce(program = "", ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: "utf8" }).split("\n")[0] ?? "";
}

/** Returns the command-line options that name the four databases. */
export function remoteOptions(servers: ServerRemotes): string[] {
  return [
    `--ovnnb-db=${servers.nb.remote}`,
    `--ovnsb-db=${servers.sb.remote}`,
    `--ic-nb-db=${servers.icNb.remote}`,
    `--ic-sb-db=${servers.icSb.remote}`,
  ];
}

const EXIT_TIMEOUT_MS = 10_000;

/** A running controller. */
export class ControllerProcess {
  readonly directory = mkdtempSync("/tmp/ov-bench-");
  readonly probe: RuntimeProbe | null;
  readonly #quietCpu: number;
  readonly #child: ChildProcess;
  readonly #exited: Promise<void>;
  /** A promise that is rejected if the process exits unexpectedly. */
  readonly ended: Promise<never>;
  #gone = false;

  constructor(variant: ControllerVariant, servers: ServerRemotes) {
    const { program, args, env } = variant.command(servers, this.directory);
    this.#quietCpu = variant.quietCpu;
    const log = openSync(join(this.directory, "log"), "a");
    const environment = { ...process.env, OVN_RUNDIR: this.directory, ...env };
    this.#child = spawn("setpriv", ["--pdeathsig", "KILL", program, ...args], {
      stdio: ["ignore", log, log],
      env: environment,
    });
    closeSync(log);
    this.probe = env === undefined ? null : new RuntimeProbe(this.directory, this.pid);
    this.#exited = new Promise((done) => {
      const gone = () => {
        this.#gone = true;
        done();
      };
      this.#child.once("exit", gone);
      this.#child.once("error", gone);
    });
    this.ended = this.#exited.then(() => Promise.reject(new StepTimeoutError(this.#logTail)));
    // Avoid an unhandled rejection if no caller awaits the promise.
    this.ended.catch(() => {});
  }

  /** The path of the control socket. */
  get control(): string {
    return controlSocket(this.directory);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** @throws Error if the process has exited unexpectedly. */
  check(): void {
    if (this.#gone) throw new StepTimeoutError(this.#logTail);
  }

  get #logTail(): string {
    const log = join(this.directory, "log");
    return `the controller exited: ${existsSync(log) ? readFileSync(log, "utf8") : ""}`;
  }

  /** The CPU time of all threads in milliseconds. */
  get cpu(): number {
    return readCpuTimeMs(this.pid);
  }

  /** The current and peak resident memory in MiB. */
  get memory(): { now: number; peak: number } {
    return readMemory(this.pid);
  }

  /** Waits until the process, and the servers with the given process IDs, are idle for one interval. */
  async waitUntilIdle(serverPids: readonly number[] = [], windowMs = IDLE_WINDOW_MS): Promise<void> {
    const deadline = performance.now() + IDLE_TIMEOUT_MS;
    const pids = [this.pid, ...serverPids];
    for (let before = pids.map(readCpuTimeMs); performance.now() < deadline; ) {
      await delay(windowMs);
      this.check();
      const now = pids.map(readCpuTimeMs);
      const quietCpu = (this.#quietCpu * windowMs) / IDLE_WINDOW_MS;
      const isQuiet = now.every((cpu, i) => cpu - (before[i] ?? 0) < quietCpu);
      // On a busy machine, a process can have work without getting CPU time.
      if (isQuiet && !pids.some(isRunnable)) return;
      before = now;
    }
    throw new StepTimeoutError(`the controller is still busy after ${IDLE_TIMEOUT_MS / 1000} s`);
  }

  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    this.#child.kill(signal);
    // Kill the process if it does not exit in time. OVN's ovn-ic handles signals only between main loop
    // iterations, and one iteration can take many minutes.
    const killTimer = setTimeout(() => this.#child.kill("SIGKILL"), EXIT_TIMEOUT_MS);
    await this.#exited;
    clearTimeout(killTimer);
    rmSync(this.directory, { recursive: true, force: true });
  }
}
