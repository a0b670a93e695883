/**
 * A control socket for `ovs-appctl` and `ovn-appctl` (ovs-appctl(8)): JSON-RPC 1.0 over a unix stream socket,
 * with string arguments and replies.
 *
 * Requests on one connection are handled in order, one at a time. Invalid input closes only the connection
 * that sent it. Pending replies are sent before `close` resolves.
 */
import { existsSync, lstatSync, unlinkSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { createServer } from "node:net";
import { dirname } from "node:path";
import type { JsonValue } from "ovsdb-client-ts";
import { stringifyJson } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { canConnect } from "#core/util/unix-socket";
import { readMessages, strerror } from "./unixctl-client.ts";

/** A control socket command. */
export interface UnixctlCommand {
  readonly name: string;
  /** Argument synopsis for `list-commands`. */
  readonly usage: string;
  readonly args: readonly [min: number, max: number];
  /** Removes the leading options, which do not count as arguments. @throws UnixctlError for an invalid option */
  readonly skipOptions?: (words: readonly string[]) => readonly string[];
  /** Returns the reply. @throws UnixctlError with the text of an error reply. */
  run(args: readonly string[]): string | Promise<string>;
  /** Returns a structured reply for clients that requested JSON. */
  readonly json?: () => Readonly<Record<string, string>>;
}

/** An error whose message is sent to the client. */
export class UnixctlError extends Error {
  override readonly name = "UnixctlError";
}

export interface UnixctlServerOptions {
  readonly path: string;
  /** The reply to the `version` command. */
  readonly version: string;
  readonly commands: readonly UnixctlCommand[];
  /** Logs requests and replies. */
  readonly debug?: (text: () => string) => void;
}

/** The commands that are available on every control socket. */
export const BUILT_IN_COMMANDS = [
  { name: "list-commands", usage: "" },
  { name: "set-options", usage: "[--format text|json]" },
  { name: "version", usage: "" },
] as const;

type Reply =
  { readonly result: string; readonly json?: Readonly<Record<string, string>> } | { readonly error: string };

/**
 * The state of one connection. The command `set-options --format json` changes the connection's reply format.
 */
interface Peer {
  readonly socket: Socket;
  format: "text" | "json";
  /** Settles when all requests received so far have been answered. */
  replyQueue: Promise<void>;
}

export class UnixctlServer {
  readonly path: string;
  readonly #server: Server;
  readonly #commands: ReadonlyMap<string, UnixctlCommand>;
  readonly #peers = new Set<Peer>();
  readonly #debug: (text: () => string) => void;

  private constructor(server: Server, { path, version, commands, debug }: UnixctlServerOptions) {
    this.path = path;
    this.#debug = debug ?? (() => undefined);
    this.#server = server;
    const [listCommands, setOptions, versionCommand] = BUILT_IN_COMMANDS;
    const builtIn: UnixctlCommand[] = [
      {
        ...listCommands,
        args: [0, 0],
        run: () => this.#listCommands(),
        json: () => Object.fromEntries([...this.#commands.values()].map(({ name, usage }) => [name, usage])),
      },
      // `set-options` is implemented in `#runCommand`, because it changes the state of the client's
      // connection.
      { ...setOptions, args: [1, 2], run: () => "" },
      { ...versionCommand, args: [0, 0], run: () => version },
    ];
    this.#commands = new Map([...builtIn, ...commands].map((command) => [command.name, command]));
    server.on("connection", (socket) => this.#accept(socket));
  }

  /**
   * Listens on a socket with mode 0770, minus the umask. A stale socket is replaced.
   *
   * @throws Error if another process is listening there, or on a system error.
   * @example await UnixctlServer.listen({ path: "/run/x.ctl", version: "x 1.0", commands: [] });
   */
  static async listen(options: UnixctlServerOptions): Promise<UnixctlServer> {
    const { path } = options;
    const server = createServer();
    const listening = new UnixctlServer(server, options);
    for (let attempt = 0; ; attempt++) {
      try {
        await listen(server, path);
        return listening;
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        if (!("code" in error) || error.code !== "EADDRINUSE")
          throw new Error(describeListenError(path, error));
        if (!isSocketOrMissing(path))
          throw new Error("file exists and is not a socket; remove it or choose another path");
        if (attempt === 3 || !(await removeStaleSocket(path))) throw new Error("in use by another process");
      }
    }
  }

  /** Stops listening, removes the socket, and closes each connection after its pending replies are sent. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const { socket, replyQueue } of this.#peers) void replyQueue.then(() => socket.destroySoon());
    await closed;
  }

  #accept(socket: Socket): void {
    const peer: Peer = {
      socket,
      format: "text",
      replyQueue: Promise.resolve(),
    };
    this.#peers.add(peer);
    readMessages(
      socket,
      (message) => this.#handleRequest(peer, message),
      () => socket.destroy(),
    );
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#peers.delete(peer));
  }

  /** @throws SyntaxError if `message` is not a valid request. */
  #handleRequest(peer: Peer, message: JsonValue): void {
    const { id, method, params } = parseRequest(message);
    // This throws for a number that is out of range, which must not happen in the queue.
    const summary = `${method}${stringifyJson(params)}, id=${stringifyJson(id)}`;
    peer.replyQueue = peer.replyQueue.then(async () => {
      if (!this.#peers.has(peer)) return;
      this.#debug(() => `received request ${summary}`);
      const reply = await this.#runCommand(peer, method, params);
      this.#debug(() => {
        const text = "error" in reply ? reply.error : reply.result;
        return `replying with ${"error" in reply ? "error" : "success"}, id=${stringifyJson(id)}: "${text}"`;
      });
      peer.socket.write(stringifyJson({ id, ...encodeReply(reply, peer.format) }));
    });
  }

  async #runCommand(peer: Peer, method: string, params: readonly unknown[]): Promise<Reply> {
    const command = this.#commands.get(method);
    if (command === undefined) {
      return {
        error: `"${method}" is not a valid command (use "list-commands" to see a list of valid commands)`,
      };
    }
    const words = params.filter((param) => typeof param === "string");
    if (words.length < params.length) return { error: `"${method}" command has non-string argument` };
    try {
      const args = command.skipOptions?.(words) ?? words;
      const [min, max] = command.args;
      if (args.length < min) return { error: `"${method}" command requires at least ${min} arguments` };
      if (args.length > max) return { error: `"${method}" command takes at most ${max} arguments` };
      if (method === "set-options") peer.format = parseFormat(args) ?? peer.format;
      const result = await command.run(args);
      return command.json === undefined ? { result } : { result, json: command.json() };
    } catch (error) {
      if (error instanceof UnixctlError) return { error: error.message };
      // A bug in one command must not stop the daemon, because other clients also use the daemon.
      return { error: `internal error: ${error instanceof Error ? error.message : String(error)}` };
    }
  }

  #listCommands(): string {
    const lines = [...this.#commands.values()]
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, usage }) => `  ${name.padEnd(23)} ${usage}\n`);
    return `The available commands are:\n${lines.join("")}`;
  }
}

function parseRequest(message: JsonValue): { id: JsonValue; method: string; params: readonly JsonValue[] } {
  if (!isJsonObject(message)) throw new SyntaxError("request is not an object");
  const { id = null, method, params } = message;
  if (typeof method !== "string") throw new SyntaxError("missing method");
  if (!Array.isArray(params)) throw new SyntaxError("missing params");
  if (id === null) throw new SyntaxError("missing id");
  return { id, method, params };
}

/**
 * Parses the arguments of `set-options`. Returns the selected reply format, or null if no format is selected.
 * Parsing stops at the first argument that is not an option.
 *
 * @throws UnixctlError for an invalid option, with the same message as getopt_long(3).
 */
function parseFormat(args: readonly string[]): Peer["format"] | null {
  const [first = ""] = args;
  if (args.length > 0 && (!/^-./.test(first) || first === "--")) return null;
  return parseFormatOption(args);
}

function parseFormatOption([option = "", next]: readonly string[]): Peer["format"] {
  const equals = option.indexOf("=");
  const name = equals === -1 ? option : option.slice(0, equals);
  if (!name.startsWith("--") || name.length < 3 || !"--format".startsWith(name)) {
    throw new UnixctlError(`unrecognized option '${option}'`);
  }
  const value = equals === -1 ? next : option.slice(equals + 1);
  if (value === undefined) throw new UnixctlError("option '--format' requires an argument");
  if (value !== "text" && value !== "json")
    throw new UnixctlError(`option format has invalid value ${value}`);
  return value;
}

/** Encodes a reply. Non-empty text always ends with a newline. */
function encodeReply(reply: Reply, format: Peer["format"]) {
  if ("error" in reply) return { result: null, error: ensureTrailingNewline(reply.error) };
  const text = ensureTrailingNewline(reply.result);
  const result = format === "text" ? text : (reply.json ?? { "reply-format": "plain", reply: text });
  return { result, error: null };
}

function ensureTrailingNewline(text: string): string {
  return text === "" || text.endsWith("\n") ? text : `${text}\n`;
}

/**
 * Creates the socket under a restrictive umask. Calling chmod after bind(2) instead would let other users
 * connect before the mode is changed.
 */
function listen(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    const umask = process.umask();
    process.umask(umask | 0o007);
    try {
      server.listen({ path, writableAll: false }, () => {
        server.off("error", reject);
        resolve();
      });
    } finally {
      process.umask(umask);
    }
  });
}

/**
 * Describes a failure to listen on a socket. A missing directory is detected separately, because Node.js
 * reports it as "permission denied".
 */
function describeListenError(path: string, error: Error): string {
  return existsSync(dirname(path)) ? strerror(error) : "No such file or directory";
}

function isSocketOrMissing(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSocket() !== false;
}

/** Removes a stale socket. Returns false if the socket is in use or the file is not a socket. */
async function removeStaleSocket(path: string): Promise<boolean> {
  const before = lstatSync(path, { throwIfNoEntry: false });
  if (before === undefined) return true;
  if (!before.isSocket() || (await canConnect(path))) return false;
  // Another process may have replaced the socket in the meantime.
  if (lstatSync(path, { throwIfNoEntry: false })?.ino === before.ino) unlinkSync(path);
  return true;
}
