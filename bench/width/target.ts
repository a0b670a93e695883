/** Runs the programs of one checkout against the benchmark's sandbox. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Sandbox } from "#sandbox/index";
import type { Usage } from "../ctl/measure.ts";
import { measureUsage } from "../ctl/measure.ts";

/** The limit of a command that prepares a measurement. */
const SETUP_TIMEOUT_MS = 1_800_000;

/** A built checkout and the deployment that its programs use. Files are relative to the sandbox's directory. */
export class Target {
  readonly checkout: string;
  readonly sandbox: Sandbox;
  /** The limit of a measured program. */
  readonly timeoutMs: number;
  readonly environment: Readonly<Record<string, string>>;

  constructor(checkout: string, sandbox: Sandbox, timeoutMs: number) {
    this.checkout = checkout;
    this.sandbox = sandbox;
    this.timeoutMs = timeoutMs;
    const variables = Object.entries(sandbox.env).map(([key, text]) => [key, text ?? ""]);
    this.environment = { ...Object.fromEntries(variables), XDG_STATE_HOME: sandbox.dir, NO_COLOR: "1" };
  }

  /**
   * Measures `ovn-icctl` with the space-separated arguments in `line`.
   *
   * @throws Error if it exits with another status.
   */
  measureCommand(line: string, exitStatus = 0, timeoutMs = this.timeoutMs): Promise<Usage> {
    const args = [join(this.checkout, "bin/ovn-icctl"), ...line.split(" ")];
    return this.#measure(line, this.sandbox.dir, args, exitStatus, timeoutMs);
  }

  /**
   * Measures an ES module that may import the package.
   *
   * @throws Error if it fails.
   */
  measureModule(source: string): Promise<Usage> {
    // Node.js resolves the package's name from the working directory.
    return this.#measure(
      "the program",
      this.checkout,
      ["--input-type=module", "-e", source],
      0,
      this.timeoutMs,
    );
  }

  /**
   * Runs a command that prepares measurements, and returns its output.
   *
   * @throws Error if it exits with another status, or does not exit.
   */
  async prepare(line: string, exitStatus = 0): Promise<string> {
    const { cpuSeconds, stdout } = await this.measureCommand(line, exitStatus, SETUP_TIMEOUT_MS);
    if (!Number.isFinite(cpuSeconds)) throw new Error(`${line} timed out`);
    return stdout;
  }

  async #measure(name: string, directory: string, args: string[], exitStatus: number, timeoutMs: number) {
    const log = join(this.sandbox.dir, "stderr.log");
    // The shell replaces itself, so that the memory of Node.js is measured.
    const script = 'cd "$1" && exec 2>"$2" && shift 2 && exec "$@"';
    const command = ["sh", "-c", script, "sh", directory, log, process.execPath, ...args];
    try {
      return await measureUsage({ name, command, environment: this.environment, exitStatus, timeoutMs });
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const lastLines = readFileSync(log, "utf8").trimEnd().split("\n").slice(-12);
      throw new Error([`${error.message}, expected status ${exitStatus}`, ...lastLines].join("\n"));
    }
  }
}
