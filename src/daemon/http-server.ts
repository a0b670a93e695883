/**
 * A small HTTP server for what watches a daemon: it answers GET for a few paths, and nothing else.
 *
 * A connection: head (it is read) → answered (one answer is on its way; what else comes is thrown away) →
 * closed. Or, from the head on, it is somebody else's.
 *
 * Invariants, whoever may reach the address: a connection has one request, and of what it sends no more is
 * looked at; it holds no more than a head and a reference to the answer, which all share; it is closed after
 * some seconds, whatever its peer does; when there are too many, the oldest goes. So a probe is answered
 * however many others there are that are rude, and these can't make the process grow.
 *
 * Not node:http: that makes requests of all that a chunk holds, some 1500 if they are pipelined, before
 * anybody can stop it (bench/NOTES.md).
 */
import type { Server, Socket } from "node:net";
import { createServer, isIP } from "node:net";
import { hostname } from "node:os";
import type { HttpRequest } from "./http-request.ts";
import { findHeaderEnd, isAllowedHost, MAX_HEADER_BYTES, parseHttpRequest } from "./http-request.ts";
import { DaemonError } from "./startup.ts";
import { strerror } from "./unixctl-client.ts";

export interface HttpResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
  /** Further lines of the head. */
  readonly headers?: readonly string[];
}

/** What each path replies. */
export type HttpRoutes = Readonly<Record<string, () => HttpResponse | Promise<HttpResponse>>>;

export interface HttpServerOptions {
  /** Under which clients may ask, besides addresses, `localhost` and this machine's name. */
  readonly allowedHosts?: readonly string[];
  /** What to say to have a name be one of these. */
  readonly allowedHostsFlag: string;
  /**
   * Answers what no path does, or takes the connection, and returns null: what becomes of it is its own
   * concern then.
   */
  readonly fallback?: (request: HttpRequest, socket: Socket) => HttpResponse | null;
}

/** Milliseconds that a connection may last: who watches is answered at once, and reads the answer. */
const CONNECTION_TIMEOUT_MS = 5000;

/**
 * Connections at once. Who watches needs one or two; but it must be more than can come between one's arrival
 * and its request.
 */
const MAX_CONNECTIONS = 1024;

const STATUS_TEXTS: Readonly<Record<number, string>> = {
  200: "OK",
  400: "Bad Request",
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  405: "Method Not Allowed",
  421: "Misdirected Request",
  431: "Request Header Fields Too Large",
  500: "Internal Server Error",
  503: "Service Unavailable",
};

export interface HttpServer {
  /** `127.0.0.1:9476`. */
  readonly address: string;
  close(): void;
}

/**
 * Listens at ADDRESS:PORT, or at PORT of the loopback interface.
 *
 * @throws DaemonError
 * @example const server = await listenHttp("9476", { "/healthz": () => textResponse(200, "ok\n") }, { namesOption: "--host" });
 */
export async function listenHttp(
  where: string,
  routes: HttpRoutes,
  options: HttpServerOptions,
): Promise<HttpServer> {
  const { host, port } = parseAddress(where);
  const known = new Set([hostname(), ...(options.allowedHosts ?? [])].map((name) => name.toLowerCase()));
  const connections = new Set<Socket>();
  // What a peer has ended may still be answered. For the other option see `stopReading`.
  const server = createServer({ allowHalfOpen: true, highWaterMark: 1 });
  server.on("connection", (socket) => {
    connections.add(socket);
    socket.once("close", () => connections.delete(socket));
    serveConnection(socket, async (request) => {
      const reply = await routeRequest(request, routes, known, options, socket);
      if (reply === null) connections.delete(socket);
      return reply;
    });
    const [oldest] = connections;
    if (connections.size > MAX_CONNECTIONS) oldest?.destroy();
  });
  try {
    await listen(server, host, port);
  } catch (error) {
    const reason = error instanceof Error ? strerror(error) : String(error);
    throw new DaemonError(`${where}: could not listen there (${reason})`);
  }
  return {
    address: formatListenAddress(server),
    close: () => {
      server.close();
      for (const socket of connections) socket.destroy();
    },
  };
}

/** @throws DaemonError if it is none */
function parseAddress(where: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, port = ""] = /^(?:\[([^\]]+)\]:|([^:]*):)?(\d{1,5})$/.exec(where) ?? [];
  if (port !== "" && Number(port) <= 65535)
    return { host: bracketed ?? (plain || "127.0.0.1"), port: Number(port) };
  throw new DaemonError(`"${where}": expected PORT, ADDRESS:PORT or [ADDRESS]:PORT`);
}

/**
 * Whether only this machine can reach it.
 *
 * @throws DaemonError if it is no address to listen at
 */
export function isLoopback(where: string): boolean {
  const { host } = parseAddress(where);
  return host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));
}

/** Sends an answer, after which the connection ends. */
export function sendResponse(
  socket: Socket,
  method: string,
  { status, type, body, headers = [] }: HttpResponse,
): void {
  if (socket.destroyed) return;
  const bytes = typeof body === "string" ? Buffer.from(body) : body;
  socket.cork();
  socket.write(formatResponseHead(status, type, [`Content-Length: ${bytes.length}`, ...headers]));
  socket.end(method === "HEAD" ? "" : bytes);
  socket.uncork();
}

/** The head of an answer, with the empty line behind it. */
export function formatResponseHead(status: number, type: string, headers: readonly string[]): string {
  return [
    `HTTP/1.1 ${status} ${STATUS_TEXTS[status] ?? ""}`,
    `Content-Type: ${type}`,
    ...headers,
    "Cache-Control: no-store",
    "X-Content-Type-Options: nosniff",
    "Connection: close",
    `Date: ${new Date().toUTCString()}`,
    "\r\n",
  ].join("\r\n");
}

/** Reads one request, and answers it, unless it gets null: then somebody else does. */
function serveConnection(
  socket: Socket,
  handle: (request: HttpRequest) => Promise<HttpResponse | null>,
): void {
  const timer = setTimeout(() => socket.destroy(), CONNECTION_TIMEOUT_MS);
  let head: Buffer | null = Buffer.alloc(0);
  let surplus = 0;
  const received = (text: string) => {
    let request: HttpRequest;
    try {
      request = parseHttpRequest(text);
    } catch (error) {
      return sendResponse(
        socket,
        "",
        textResponse(400, `${error instanceof Error ? error.message : String(error)}\n`),
      );
    }
    void handle(request).then((answer) => {
      if (answer === null) clearTimeout(timer);
      else sendResponse(socket, request.method, answer);
    });
  };
  socket.on("data", (chunk) => {
    if (head === null) {
      // To throw away what comes is to let a client finish that sends a body; one that goes on is left to its
      // timeout.
      surplus += chunk.length;
      if (surplus > MAX_HEADER_BYTES) stopReading(socket);
      return;
    }
    head = Buffer.concat([head, chunk.subarray(0, MAX_HEADER_BYTES - head.length)]);
    const end = findHeaderEnd(head);
    if (end === -1 && head.length < MAX_HEADER_BYTES) return;
    const text = end === -1 ? null : head.toString("latin1", 0, end);
    surplus = chunk.length;
    head = null;
    if (surplus > MAX_HEADER_BYTES) stopReading(socket);
    if (text === null)
      sendResponse(socket, "", textResponse(431, `the head has more than ${MAX_HEADER_BYTES} bytes\n`));
    else received(text);
  });
  // Who ends in the middle of a request gets no answer.
  socket.once("end", () => {
    if (head !== null) socket.destroy();
  });
  socket.on("error", () => socket.destroy());
  socket.once("close", () => clearTimeout(timer));
}

/**
 * Has what a peer sends wait at the peer. A stream that is only paused takes one more chunk of 64 KiB; one
 * that is full to its mark takes none. To be called while a chunk is handed over.
 */
function stopReading(socket: Socket): void {
  socket.pause();
  socket.unshift(Buffer.alloc(1));
}

export function textResponse(status: number, body: string): HttpResponse {
  return { status, type: "text/plain; charset=utf-8", body };
}

async function routeRequest(
  request: HttpRequest,
  routes: HttpRoutes,
  names: ReadonlySet<string>,
  { allowedHostsFlag, fallback }: HttpServerOptions,
  socket: Socket,
): Promise<HttpResponse | null> {
  const { method, path, host } = request;
  if (!isAllowedHost(host, names)) {
    return textResponse(
      421,
      `"${host}" is no name of this server: ask for its address, or start it with ${allowedHostsFlag}=${host}\n`,
    );
  }
  if (method !== "GET" && method !== "HEAD") return textResponse(405, "only GET\n");
  const reply = Object.hasOwn(routes, path) ? routes[path] : undefined;
  if (reply === undefined && fallback !== undefined) return fallback(request, socket);
  if (reply === undefined) return textResponse(404, `${Object.keys(routes).join("\n")}\n`);
  try {
    return await reply();
  } catch (error) {
    return textResponse(500, `${error instanceof Error ? error.message : String(error)}\n`);
  }
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ host, port }, () => {
      server.off("error", reject);
      resolve();
    });
  });
}

function formatListenAddress(server: Server): string {
  const address = server.address();
  if (address === null || typeof address === "string") return String(address);
  return address.family === "IPv6"
    ? `[${address.address}]:${address.port}`
    : `${address.address}:${address.port}`;
}
