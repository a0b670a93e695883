/**
 * A program of OVN in the background, which does what it is told by its control socket: a controller, or one
 * of the ctl programs in daemon mode, which then need no process for each command.
 */
import { connect } from "node:net";
import { RequestError } from "ovsdb-client-ts";
import { Connection } from "#client/src/jsonrpc/connection";
import { deferred } from "#client/src/support/deferred";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import type { PersistentShell } from "./persistent-shell.ts";

export class UpstreamDaemon {
  readonly #control: Connection;
  readonly #ended: Promise<void>;

  private constructor(path: string) {
    const { promise, resolve } = deferred<void>();
    this.#ended = promise;
    this.#control = new Connection(connect({ path }), { closed: () => resolve() }, { remote: path });
  }

  /**
   * Starts a program, and resolves when it does what it is told. It ends with the shell at the latest.
   *
   * @param base path of its files, without the endings `.pid`, `.ctl` and `.log`.
   */
  static async start(
    shell: PersistentShell,
    args: readonly string[],
    base: string,
    env: Readonly<Record<string, string>> = {},
  ): Promise<UpstreamDaemon> {
    const control = `${base}.ctl`;
    const options = [`--unixctl=${control}`, `--log-file=${base}.log`, "-vconsole:off", "-vsyslog:off"];
    await shell.startDaemon([...args, ...options], `${base}.pid`, env);
    return new UpstreamDaemon(control);
  }

  /** Gives it a command. @throws RequestError with what it says. */
  async run(command: string, args: readonly string[] = []): Promise<string> {
    return String(await this.#control.request(command, [...args], { timeout: WAIT_TIMEOUT_MS }));
  }

  /**
   * Its main loop comes round so many times: once for each reply. What it is asked for is to compute
   * everything anew, so that nothing depends on what its incremental engine noticed; releases without one
   * refuse that, which is a reply too.
   */
  async runMainLoop(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.run("inc-engine/recompute").catch((error: unknown) => {
        if (!(error instanceof RequestError)) throw error;
      });
    }
  }

  /** Ends it; resolves when the process is gone, and with it its connections. */
  async stop(): Promise<void> {
    await this.run("exit");
    await this.#ended;
  }
}
