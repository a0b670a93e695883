/**
 * A shell that stays, to run many small programs: to fork it costs little, while to fork this process, with
 * all that it holds, takes longer than what the programs do. It ends when its input does, hence with this
 * process at the latest.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { spawn } from "node:child_process";
import { quoteForShell } from "#sandbox/index";

/** All that a program wrote, and its exit status. */
const EXIT_MARKER_PATTERN = /^([\s\S]*)<ended (\d+)>\n$/;

export class PersistentShell {
  readonly #child: ChildProcessWithoutNullStreams;
  #output = "";
  #last: Promise<unknown> = Promise.resolve();
  #received: () => void = () => {};
  /** Where daemons of this shell say who they are. */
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
   * Runs a program after those that were asked for before; gives what it writes. @throws Error when its
   * status isn't 0.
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
      await this.#waitForOutput();
    }
  }

  /** Runs a program of OVN that goes on in the background, until this shell ends. */
  async startDaemon(
    argv: readonly string[],
    pidfile: string,
    env: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    if (!this.#pidfiles.has(pidfile)) {
      this.#pidfiles.add(pidfile);
      const files = [...this.#pidfiles].map(quoteForShell).join(" ");
      await this.run(["trap", `cat ${files} 2>/dev/null | xargs -r kill`, "EXIT", "HUP", "INT", "TERM"]);
    }
    await this.run([...argv, "--detach", `--pidfile=${pidfile}`], env);
  }

  #waitForOutput(): Promise<void> {
    return new Promise((resolve, reject) => {
      const gone = () => reject(new Error(`the shell has ended: ${this.#output}`));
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
    await ended;
  }
}
