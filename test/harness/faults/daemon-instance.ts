/** Instances in the daemon form: ours, or the C program, which are told apart by nothing but the command. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { TlsOptions } from "ovsdb-client-ts";
import { callUnixctl, UnixctlConnectionError } from "#daemon/unixctl-client";
import type { ZoneRemotes } from "../databases/names.ts";
import { ChildDaemon } from "../programs/process.ts";
import type { ControllerInstance } from "./controller-instances.ts";
import { getControllerCommand } from "./controller-under-test.ts";

export type DaemonState = "active" | "standby" | "paused";

export interface DaemonInstanceOptions {
  /** The program; default: ours, or what is tried instead. */
  readonly command?: readonly string[];
  readonly tls?: TlsOptions;
}

let instanceCount = 0;

export class DaemonInstance extends ChildDaemon implements ControllerInstance {
  readonly logFile: string;
  readonly #socket: string;

  /** @param directory of the sandbox, for its control socket and log */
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

  /** Resolves when it says that it is in a state. @throws Error when it has ended */
  async waitForState(wanted: DaemonState): Promise<void> {
    while ((await this.#sendCommand("status")) !== `Status: ${wanted}\n`) await delay(10);
  }

  async pause(): Promise<void> {
    await this.#sendCommand("pause");
  }

  async resume(): Promise<void> {
    await this.#sendCommand("resume");
  }

  /** What it answers; "" while it is not there yet. */
  async #sendCommand(command: string): Promise<string> {
    try {
      const reply = await callUnixctl(this.#socket, command, []);
      if ("error" in reply) throw new Error(reply.error);
      return reply.result;
    } catch (error) {
      if (!this.running || !(error instanceof UnixctlConnectionError)) throw error;
      return "";
    }
  }
}
