/**
 * A long-lived shell that runs many short-lived programs. Starting each program directly would be slower,
 * because forking the test process takes longer than running the program. The shell exits when its input
 * closes, so it never outlives the test process.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { spawn } from "node:child_process";
import { quoteForShell } from "#sandbox/index";
import { WAIT_TIMEOUT_MS, withDeadline } from "#test/harness/wait";

/** Matches a program's output and exit status. */
const EXIT_MARKER_PATTERN = /^([\s\S]*)<ended (\d+)>\n$/;

export class PersistentShell {
  readonly #child: ChildProcessWithoutNullStreams;
  #output = "";
  #last: Promise<unknown> = Promise.resolve();
  #received: () => void = () => {};
  /** Pidfiles of the daemons started by this shell. */
  readonly #pidfiles = new Set<string>();

  constructor(env: NodeJS.ProcessEnv) {
    this.#child = spawn("sh", [], { env });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        this.#output += text;
        this.#received();
      });
    }
  }

  /**
   * Runs a program after all previously queued programs have finished. Returns the program's output.
   *
   * @throws Error if the exit status is not 0.
   */
  run(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
    const result = this.#last.then(() => this.#run(argv, env));
    this.#last = result.catch(() => {});
    return result;
  }

  async #run(argv: readonly string[], env: Readonly<Record<string, string>>): Promise<string> {
    const assignments = Object.entries(env).map(([name, value]) => `${name}=${quoteForShell(value)}`);
    const line = [...assignments, ...argv.map(quoteForShell)].join(" ");
    this.#output = "";
    this.#child.stdin.write(`${line} </dev/null 2>&1; printf '<ended %d>\\n' $?\n`);
    for (;;) {
      const [, text = "", status] = EXIT_MARKER_PATTERN.exec(this.#output) ?? [];
      if (status === "0") return text;
      if (status !== undefined) throw new Error(`${argv.join(" ")}: ${text.trim()} (status ${status})`);
      await withDeadline(this.#waitForOutput(), `${argv.join(" ")} has ended`, 2 * WAIT_TIMEOUT_MS);
    }
  }

  /** Starts an OVN daemon that runs until this shell exits. */
  async startDaemon(argv: readonly string[], pidfile: string): Promise<void> {
    if (!this.#pidfiles.has(pidfile)) {
      this.#pidfiles.add(pidfile);
      const files = [...this.#pidfiles].map(quoteForShell).join(" ");
      await this.run(["trap", `cat ${files} 2>/dev/null | xargs -r kill`, "EXIT", "HUP", "INT", "TERM"]);
    }
    await this.run([...argv, "--detach", `--pidfile=${pidfile}`]);
  }

  #waitForOutput(): Promise<void> {
    return new Promise((resolve, reject) => {
      const gone = () => reject(new Error(`the shell exited: ${this.#output}`));
      if (this.#child.exitCode !== null || this.#child.signalCode !== null) return gone();
      this.#child.once("close", gone);
      this.#received = () => {
        this.#child.off("close", gone);
        resolve();
      };
    });
  }

  async stop(): Promise<void> {
    await this.#last;
    const ended = new Promise((resolve) => this.#child.once("close", resolve));
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    this.#child.stdin.end();
    await withDeadline(ended, "the shell has exited");
  }
}
