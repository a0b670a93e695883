/**
 * An OVN daemon that receives commands through its control socket. The daemon is either ovn-ic or ovn-trace.
 */
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { RequestError } from "ovsdb-client-ts";
import { Connection } from "#client/src/jsonrpc/connection";
import { deferred } from "#client/src/support/deferred";
import { WAIT_TIMEOUT_MS, waitUntil } from "../wait.ts";
import type { PersistentShell } from "./persistent-shell.ts";

export class UpstreamDaemon {
  readonly #control: Connection;
  readonly #ended: Promise<void>;
  readonly #pidfile: string;

  private constructor(path: string, pidfile: string) {
    this.#pidfile = pidfile;
    const { promise, resolve } = deferred<void>();
    this.#ended = promise;
    this.#control = new Connection(connect({ path }), { closed: () => resolve() }, { remote: path });
  }

  /**
   * Starts a daemon and waits until it accepts commands. The daemon never outlives the shell.
   *
   * @param base the path of the daemon's files, without `.pid`, `.ctl` or `.log`.
   */
  static async start(shell: PersistentShell, args: readonly string[], base: string): Promise<UpstreamDaemon> {
    const control = `${base}.ctl`;
    const options = [`--unixctl=${control}`, `--log-file=${base}.log`, "-vconsole:off", "-vsyslog:off"];
    const pidfile = `${base}.pid`;
    await shell.startDaemon([...args, ...options], pidfile);
    return new UpstreamDaemon(control, pidfile);
  }

  /**
   * Sends a command.
   *
   * @throws RequestError with the daemon's error message.
   */
  async run(command: string, args: readonly string[] = []): Promise<string> {
    return String(await this.#control.request(command, [...args], { timeout: WAIT_TIMEOUT_MS }));
  }

  /**
   * Runs `count` iterations of the daemon's main loop by sending one request per iteration. Each request
   * forces a full recompute, so that results do not depend on the incremental processing engine. Releases
   * without that engine reply with an error, but still run an iteration.
   */
  async runMainLoop(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.run("inc-engine/recompute").catch((error: unknown) => {
        if (!(error instanceof RequestError)) throw error;
      });
    }
  }

  /** Stops the daemon and waits until it has exited, so that its connections are closed. */
  async stop(): Promise<void> {
    await this.run("exit");
    await this.#ended;
    // A daemon closes its control socket first. Until it has removed its pidfile, a successor refuses to start.
    await waitUntil(async () => !existsSync(this.#pidfile), `the removal of ${this.#pidfile}`);
  }
}
