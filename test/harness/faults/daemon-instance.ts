/**
 * Runs this project's daemon or OVN's ovn-ic in a fault test. The two are handled identically, except for the
 * command that starts them.
 */
import { join } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { callUnixctl, UnixctlConnectionError } from "#daemon/unixctl-client";
import type { ZoneRemotes } from "../databases/names.ts";
import { ChildDaemon } from "../programs/process.ts";
import { waitUntil, withDeadline } from "../wait.ts";
import type { ControllerInstance } from "./controller-instances.ts";
import { getControllerCommand } from "./controller-under-test.ts";

export type DaemonState = "active" | "standby" | "paused";

export interface DaemonInstanceOptions {
  /** The daemon's command. Defaults to the controller under test. */
  readonly command?: readonly string[];
  readonly tls?: TlsOptions;
}

let instanceCount = 0;

export class DaemonInstance extends ChildDaemon implements ControllerInstance {
  readonly logFile: string;
  readonly #socket: string;

  /** @param directory the sandbox directory, for the control socket and the log */
  constructor(remotes: ZoneRemotes, directory: string, options: DaemonInstanceOptions = {}) {
    const { command = getControllerCommand(directory), tls } = options;
    const base = join(directory, `ovn-ic-${++instanceCount}`);
    const args = [`--ovnnb-db=${remotes.nb}`, `--ovnsb-db=${remotes.sb}`];
    args.push(`--ic-nb-db=${remotes.icNb}`, `--ic-sb-db=${remotes.icSb}`, `--unixctl=${base}.ctl`);
    if (tls !== undefined)
      args.push("-p", `${tls.privateKey}`, "-c", `${tls.certificate}`, "-C", `${tls.caCert}`);
    super([...command, ...args, "-vsyslog:off"], `${base}.log`);
    this.logFile = `${base}.log`;
    this.#socket = `${base}.ctl`;
  }

  get active(): Promise<void> {
    return this.waitForState("active");
  }

  /**
   * Waits until the daemon reports the given state.
   *
   * @throws Error on timeout, or if the daemon has exited.
   */
  async waitForState(wanted: DaemonState): Promise<void> {
    const expected = new RegExp(`^Status: ${wanted}\n(IC-SB lock: .*\n)?$`);
    let status = "";
    await waitUntil(
      async () => {
        status = await this.#sendCommand("status");
        return expected.test(status);
      },
      () => `daemon ${this.pid} is ${wanted} (last reply: ${JSON.stringify(status)})`,
    );
  }

  async pause(): Promise<void> {
    await this.#sendCommand("pause");
  }

  async resume(): Promise<void> {
    await this.#sendCommand("resume");
  }

  /**
   * Sends a control command and returns the reply. Returns an empty string if the daemon is not listening
   * yet.
   */
  async #sendCommand(command: string): Promise<string> {
    try {
      const reply = await withDeadline(
        callUnixctl(this.#socket, command, []),
        `daemon ${this.pid} replies to ${command}`,
      );
      if ("error" in reply) throw new Error(reply.error);
      return reply.result;
    } catch (error) {
      if (!this.running || !(error instanceof UnixctlConnectionError)) throw error;
      return "";
    }
  }
}
