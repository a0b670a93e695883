/**
 * A minimal GET-only HTTP server for metrics and health probes. Each connection serves one request and
 * discards further input, unless the fallback handler takes over the connection.
 *
 * The server buffers only the request headers, shares response bodies between connections, and closes each
 * connection after a timeout. At the connection limit, it drops the oldest connection. The memory for clients
 * is therefore bounded, and idle connections cannot block a health probe.
 */

import { once } from "node:events";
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
  /** Additional header lines. */
  readonly headers?: readonly string[];
}

/** The request handlers, keyed by path. */
export type HttpRoutes = Readonly<Record<string, () => HttpResponse | Promise<HttpResponse>>>;

export interface HttpServerOptions {
  /**
   * Additional host names to accept in the Host header. IP addresses, `localhost` and the machine's host name
   * are always accepted.
   */
  readonly allowedHosts?: readonly string[];
  /**
   * Handles requests for paths that have no registered handler. Returns null if it takes ownership of the
   * connection.
   */
  readonly fallback?: (request: HttpRequest, socket: Socket) => HttpResponse | null;
}

/** Maximum lifetime of a connection. */
const CONNECTION_TIMEOUT_MS = 5000;

/**
 * The maximum number of open connections. If the limit is too low, a flood of new connections can evict a
 * legitimate client before the client has sent its request.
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
  /** Listening address, such as `127.0.0.1:9476`. */
  readonly address: string;
  close(): void;
}

/**
 * Listens on ADDRESS:PORT. If only PORT is given, listens on the loopback interface.
 *
 * @throws DaemonError if the address is invalid or unavailable.
 * @example await listenHttp("9476", routes, {});
 */
export async function listenHttp(
  where: string,
  routes: HttpRoutes,
  options: HttpServerOptions,
): Promise<HttpServer> {
  const { host, port } = parseAddress(where);
  const known = new Set([hostname(), ...(options.allowedHosts ?? [])].map((name) => name.toLowerCase()));
  const connections = new Set<Socket>();
  // `allowHalfOpen` lets the server reply after the client has sent a FIN. The low `highWaterMark` lets
  // `stopReading` apply backpressure immediately.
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
    await once(server.listen({ host, port }), "listening");
  } catch (error) {
    const reason = error instanceof Error ? strerror(error) : String(error);
    throw new DaemonError(`${where}: cannot listen (${reason})`);
  }
  return {
    address: formatListenAddress(server),
    close: () => {
      server.close();
      for (const socket of connections) socket.destroy();
    },
  };
}

/** Splits a listen address. @throws DaemonError if the address is invalid. */
export function parseAddress(where: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, port = ""] = /^(?:\[([^\]]+)\]:|([^:]*):)?(\d{1,5})$/.exec(where) ?? [];
  if (port !== "" && Number(port) <= 65535)
    return { host: bracketed ?? (plain || "127.0.0.1"), port: Number(port) };
  throw new DaemonError(`"${where}": expected PORT, ADDRESS:PORT or [ADDRESS]:PORT`);
}

/**
 * Returns whether a listen address is a loopback address.
 *
 * @throws DaemonError if the address is invalid.
 */
export function isLoopback(where: string): boolean {
  const { host } = parseAddress(where);
  return host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));
}

/** Sends a response and ends the connection. */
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

/** Formats the status line and headers of an HTTP response, including the terminating blank line. */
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

/** Reads one request and sends the response. `handle` returns null if it has taken over the connection. */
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
      // Read and discard a small request body, so that the client can finish sending. If the body is larger,
      // the server stops reading and the connection eventually times out.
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
      sendResponse(socket, "", textResponse(431, `request headers exceed ${MAX_HEADER_BYTES} bytes\n`));
    else received(text);
  });
  // An incomplete request gets no response.
  socket.once("end", () => {
    if (head !== null) socket.destroy();
  });
  socket.on("error", () => socket.destroy());
  socket.once("close", () => clearTimeout(timer));
}

/**
 * Stops reading from a socket. Pausing alone is not enough, because a paused stream still reads another 64
 * KiB unless its buffer has reached the high-water mark. This function must be called from a "data" handler.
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
  { fallback }: HttpServerOptions,
  socket: Socket,
): Promise<HttpResponse | null> {
  const { method, path, host } = request;
  if (!isAllowedHost(host, names)) {
    return textResponse(
      421,
      `host "${host}" is not allowed: use the server's IP address, or start the server with --metrics-host=${host}\n`,
    );
  }
  if (method !== "GET" && method !== "HEAD") return textResponse(405, "only GET and HEAD are supported\n");
  const reply = Object.hasOwn(routes, path) ? routes[path] : undefined;
  if (reply === undefined && fallback !== undefined) return fallback(request, socket);
  if (reply === undefined) return textResponse(404, `${Object.keys(routes).join("\n")}\n`);
  try {
    return await reply();
  } catch (error) {
    return textResponse(500, `${error instanceof Error ? error.message : String(error)}\n`);
  }
}

function formatListenAddress(server: Server): string {
  const address = server.address();
  if (address === null || typeof address === "string") return String(address);
  return address.family === "IPv6"
    ? `[${address.address}]:${address.port}`
    : `${address.address}:${address.port}`;
}
