/**
 * A minimal GET-only HTTP server for metrics and health probes. Each connection serves one request and
 * discards further input, unless the fallback handler takes over the connection.
 *
 * The server buffers only the request headers, shares response bodies between connections, and closes each
 * connection after a timeout. At the connection limit, it drops the oldest connection. The memory for clients
 * is therefore bounded, and idle connections cannot block a health probe.
 */

import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import type { Server, Socket } from "node:net";
import { createServer, isIP } from "node:net";
import { hostname } from "node:os";
import type { Duplex } from "node:stream";
import { DaemonError } from "./daemon-error.ts";
import { acceptOneRequest } from "./http-connection.ts";
import { strerror } from "./unixctl-client.ts";

/** A GET or HEAD request for an allowed host. */
export interface HttpRequest {
  /** Request path, without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
}

export interface HttpResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
  /** Additional header fields. */
  readonly headers?: Readonly<Record<string, string>>;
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
   * response, and then enforces its own limits until the response closes.
   */
  readonly fallback?: (request: HttpRequest, response: ServerResponse) => HttpResponse | null;
}

/** Maximum lifetime of a connection. */
const CONNECTION_TIMEOUT_MS = 5000;

/**
 * The maximum number of open connections. If the limit is too low, a flood of new connections can evict a
 * legitimate client before the client has sent its request.
 */
const MAX_CONNECTIONS = 1024;

const HOST_PATTERN = /^(?:\[([0-9a-f:.]+)\]|([a-z0-9._-]+))(?::\d{1,5})?$/;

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
  const known = new Set(
    ["localhost", hostname(), ...(options.allowedHosts ?? [])].map((name) => name.toLowerCase()),
  );
  /** The timeout of each connection that the fallback handler has not taken over, oldest first. */
  const connections = new Map<Socket, NodeJS.Timeout>();
  const track = (socket: Socket) => {
    if (socket.destroyed) return;
    const timer = setTimeout(() => socket.destroy(), CONNECTION_TIMEOUT_MS);
    connections.set(socket, timer);
    const [oldest] = connections.keys();
    if (oldest !== undefined && connections.size > MAX_CONNECTIONS) release(oldest.destroy());
  };
  const release = (socket: Socket) => {
    clearTimeout(connections.get(socket));
    connections.delete(socket);
  };
  const sockets = new WeakMap<Duplex, Socket>();
  const http = (await import("node:http")).createServer(async (request, response) => {
    const reply = await routeRequest(request, response, routes, known, options);
    if (reply !== null) return sendResponse(response, reply);
    const socket = sockets.get(request.socket);
    if (socket === undefined) return;
    release(socket);
    // A client can keep the connection open after the handler has finished its response.
    response.once("close", () => track(socket));
  });
  // The HTTP server does not listen itself, because in Bun it would not report a connection that sends nothing.
  // The half-open options let it reply after the client has sent a FIN. The low `highWaterMark` lets
  // `acceptOneRequest` apply backpressure immediately.
  Object.assign(http, { httpAllowHalfOpen: true });
  const server = createServer({ allowHalfOpen: true, highWaterMark: 1 }, (socket) => {
    track(socket);
    socket.once("close", () => release(socket));
    acceptOneRequest(socket, (stream) => {
      sockets.set(stream, socket);
      http.emit("connection", stream);
    });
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
      for (const socket of connections.keys()) socket.destroy();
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
export function sendResponse(response: ServerResponse, { status, type, body, headers }: HttpResponse): void {
  if (response.destroyed || response.headersSent) return;
  writeResponseHead(response, status, type, { "Content-Length": `${Buffer.byteLength(body)}`, ...headers });
  response.end(body);
}

/** Starts a response. Without a `Content-Length` in `headers`, its body ends when the connection closes. */
export function writeResponseHead(
  response: ServerResponse,
  status: number,
  type: string,
  headers: HttpResponse["headers"] = {},
): void {
  response.removeHeader("Transfer-Encoding");
  response.writeHead(status, {
    "Content-Type": type,
    ...headers,
    "Cache-Control": "no-store",
    "X-Content-Type-Options": "nosniff",
    Connection: "close",
  });
}

export function textResponse(status: number, body: string): HttpResponse {
  return { status, type: "text/plain; charset=utf-8", body };
}

async function routeRequest(
  { method, url = "", httpVersion, headers, headersDistinct }: IncomingMessage,
  response: ServerResponse,
  routes: HttpRoutes,
  names: ReadonlySet<string>,
  { fallback }: HttpServerOptions,
): Promise<HttpResponse | null> {
  if (!url.startsWith("/"))
    return textResponse(400, "invalid request line: expected METHOD /PATH HTTP/1.1\n");
  // Only HTTP/1.0 can omit the header. Bun does not check that.
  const [hostHeader = httpVersion === "1.0" ? "localhost" : "", ...repeated] = headersDistinct["host"] ?? [];
  const [, bracketed, plain] = HOST_PATTERN.exec(hostHeader.toLowerCase()) ?? [];
  const host = bracketed ?? plain?.replace(/\.$/, "");
  if (host === undefined || repeated.length > 0) return textResponse(400, "invalid Host header\n");
  // Rejecting unknown names protects against DNS rebinding.
  if (isIP(host) === 0 && !names.has(host)) {
    return textResponse(
      421,
      `host "${host}" is not allowed: use the server's IP address, or start the server with --metrics-host=${host}\n`,
    );
  }
  if (method !== "GET" && method !== "HEAD") return textResponse(405, "only GET and HEAD are supported\n");
  const [path = ""] = url.split("?", 1);
  const reply = Object.hasOwn(routes, path) ? routes[path] : undefined;
  if (reply === undefined && fallback !== undefined)
    return fallback({ path, query: new URLSearchParams(url.slice(path.length)), headers }, response);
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
