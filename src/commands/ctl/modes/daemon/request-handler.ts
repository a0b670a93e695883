import { ConnectionError, OvsdbClient } from "ovsdb-client-ts";
import type { Command, Program } from "#commands/ctl/command/index";
import type { CtlDaemonSettings, CtlSettings, OptionTable } from "#commands/ctl/command-line/index";
import { buildRunOptionTable, parseCommands, parseRunOptions } from "#commands/ctl/command-line/index";
import type { LoadedCommandLine } from "#commands/ctl/run/index";
import {
  buildClientOptions,
  connectionFailedError,
  executeCommandLine,
  loadHandlers,
  ReplicaCache,
} from "#commands/ctl/run/index";
import { CommandError, resolveTlsPaths } from "#commands/shared/index";
import { resolveRemotePaths } from "#commands/shared/remotes";
import type { Environment } from "#core/util/default-remotes";
import type { Logger } from "#daemon/logger";
import type { UnixctlCommand } from "#daemon/unixctl-server";
import { UnixctlError } from "#daemon/unixctl-server";
import { FifoMutex } from "./fifo-mutex.ts";

export interface CtlDaemonContext {
  readonly program: Program;
  readonly settings: CtlSettings;
  readonly daemon: Readonly<CtlDaemonSettings>;
  /** The program's commands, keyed by name. */
  readonly commands: ReadonlyMap<string, Command>;
  readonly log: Logger;
  readonly environment: Environment;
}

/**
 * Implements the control socket's `run` command. Also owns the connection and the replica, which are shared
 * by all requests.
 */
export class DaemonRequestHandler {
  readonly #context: CtlDaemonContext;
  readonly #options: OptionTable;
  readonly #client: OvsdbClient;
  readonly #replica: ReplicaCache;
  readonly #mutex = new FifoMutex();
  #wasConnected = false;

  constructor(context: CtlDaemonContext) {
    this.#context = context;
    this.#options = buildRunOptionTable(context.program.database, context.commands.values());
    const { settings } = context;
    const remote = resolveRemotePaths(settings.remote, process.cwd());
    // Use absolute paths, because the daemon may change its working directory.
    const absolute = { ...settings, remote, tls: resolveTlsPaths(settings.tls) };
    this.#client = new OvsdbClient(buildClientOptions({ ...context, settings: absolute }));
    this.#replica = new ReplicaCache(this.#client);
  }

  start(): void {
    this.#client.start();
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  get command(): UnixctlCommand {
    return {
      name: "run",
      usage: "",
      args: [0, Number.POSITIVE_INFINITY],
      run: async (args, { signal }) => {
        try {
          return await this.#run(args, signal);
        } catch (error) {
          throw error instanceof CommandError ? new UnixctlError(error.message) : error;
        }
      },
    };
  }

  async #run(args: readonly string[], disconnected: AbortSignal): Promise<string> {
    const { program, commands, log } = this.#context;
    const { settings, first, rest } = parseRunOptions(
      args,
      this.#options,
      program.database,
      this.#context.settings,
    );
    const words = ["run", ...args];
    const parsed = { program, settings, commands: parseCommands(rest, commands, first), words, log };
    const mayWrite = parsed.commands.some(({ command }) => command.readOnly !== true);
    log.write(mayWrite ? "INFO" : "DBG", "ovn_dbctl", `Running command ${words.join(" ")}`);
    const line = await loadHandlers(parsed);
    const { signal, stop } = withTimeout(disconnected, settings.timeout);
    try {
      return await this.#runExclusive(line, signal);
    } finally {
      stop();
    }
  }

  async #runExclusive(line: LoadedCommandLine, signal: AbortSignal): Promise<string> {
    await this.#waitForConnection(line, signal);
    let end = await this.#mutex.acquire(signal);
    let text = "";
    const pause = async <T>(event: () => Promise<T>): Promise<T> => {
      end();
      end = () => undefined;
      const result = await event();
      end = await this.#mutex.acquire(signal);
      return result;
    };
    try {
      await this.#syncReplica(signal);
      const host = {
        client: this.#client,
        retry: true,
        acquireReplica: this.#replica.acquire,
        pause,
        signal,
      };
      await executeCommandLine(host, line, (printed) => {
        text += printed;
      });
      return text;
    } finally {
      end();
    }
  }

  /**
   * Waits until the replica is up to date, because the caller may depend on a commit that the replica has not
   * received yet.
   */
  async #syncReplica(signal: AbortSignal): Promise<void> {
    try {
      await this.#client.sync({ signal });
    } catch (error) {
      // A connection error can be ignored here. After the client reconnects, the replica is reloaded before
      // the request runs.
      if (!(error instanceof ConnectionError)) throw error;
    }
  }

  /**
   * Waits until the daemon is connected to the database. Fails if the daemon has never connected
   * successfully, because in that case the database address is probably wrong.
   */
  async #waitForConnection(line: LoadedCommandLine, signal: AbortSignal): Promise<void> {
    const { session } = this.#client;
    while (!this.#client.connected) {
      if (!this.#wasConnected && session.lastError !== null) {
        throw connectionFailedError(line, session.lastError);
      }
      await this.#waitForStateChange(signal);
    }
    this.#wasConnected = true;
  }

  /** Resolves when the session state changes or the client is ready. */
  #waitForStateChange(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const left = new AbortController();
      const unsubscribe = this.#client.session.onStateChange(() => settle(resolve));
      const settle = (outcome: () => void) => {
        unsubscribe();
        left.abort(new UnixctlError("wait cancelled"));
        outcome();
      };
      this.#client.ready({ signal: AbortSignal.any([signal, left.signal]) }).then(
        () => settle(resolve),
        (error: unknown) => settle(() => reject(error)),
      );
    });
  }
}

/**
 * Returns a signal that aborts when the `disconnected` signal aborts or the timeout expires. `seconds` is the
 * timeout; a value of 0 disables it.
 */
function withTimeout(disconnected: AbortSignal, seconds: number): { signal: AbortSignal; stop: () => void } {
  if (seconds === 0) return { signal: disconnected, stop: () => undefined };
  const timeout = new AbortController();
  const expire = () => timeout.abort(new UnixctlError("timeout expired"));
  const timer = setTimeout(expire, Math.min(seconds * 1000, 2 ** 31 - 1));
  return { signal: AbortSignal.any([disconnected, timeout.signal]), stop: () => clearTimeout(timer) };
}
