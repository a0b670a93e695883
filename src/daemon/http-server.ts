/**
 * A minimal GET-only HTTP server for metrics and health probes. Each connection serves one request. A client that
 * sends a second request, or closes its side of the connection, can lose the response.
 *
 * The server reads no request body, shares response bodies between connections, and closes each connection after a
 * timeout, unless the fallback handler takes it over. At the connection limit, it drops the oldest connection. The
 * memory for clients is therefore bounded, and idle connections cannot block a health probe.
 */

import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import type { Server, Socket } from "node:net";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { Readable } from "node:stream";
import { DaemonError } from "./daemon-error.ts";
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

/** Maximum lifetime of a connection. The timeouts of `node:http` do not limit the duration of a response. */
const CONNECTION_TIMEOUT_MS = 5000;

/**
 * The maximum number of open connections. If the limit is too low, a flood of new connections can evict a
 * legitimate client before the client has sent its request. `server.maxConnections` would refuse the newest
 * connection instead, such as a health probe.
 */
const MAX_CONNECTIONS = 1024;

/** Maximum size of the request line and headers. Typical monitoring clients send a few hundred bytes. */
export const MAX_HEADER_BYTES = 8192;

/** Maximum input that the parser receives at once. It limits the number of pipelined requests that are parsed. */
const READ_SLICE_BYTES = 128;

/** Maximum part of a response body that is written at once. Bun copies the part that the client has not read. */
const WRITE_SLICE_BYTES = 65_536;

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
  /** The connections whose request has arrived. `maxRequestsPerSocket` would not count HTTP/1.0 requests. */
  const served = new WeakSet<Socket>();
  const serve = async (request: IncomingMessage, response: ServerResponse) => {
    const { socket } = request;
    if (served.has(socket)) return void socket.destroy();
    served.add(socket);
    const reply = await routeRequest(request, response, routes, known, options);
    if (reply !== null) return sendResponse(response, reply);
    release(socket);
    // A client can keep the connection open after the handler has finished its response.
    response.once("close", () => track(socket));
  };
  const { createServer } = await import("node:http");
  // `serve` must count every request, so `node:http` must not reject one for its Host or Expect header.
  const server = createServer({ maxHeaderSize: MAX_HEADER_BYTES, requireHostHeader: false }, serve);
  server.on("checkExpectation", serve);
  server.on("connection", (socket) => {
    track(socket);
    socket.once("close", () => release(socket));
    socket.on("readable", () => readUntil(socket, () => served.has(socket)));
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

/**
 * Passes the buffered input of a socket to `node:http` until `hasRequest` returns true. A socket with a "readable"
 * listener emits only the data that `read` returns. Node.js would otherwise parse all pipelined requests that it has
 * received, whatever `maxRequestsPerSocket` is.
 */
function readUntil(socket: Socket, hasRequest: () => boolean): void {
  while (!socket.destroyed && !hasRequest()) {
    if (socket.read(Math.min(socket.readableLength, READ_SLICE_BYTES)) !== null) continue;
    // `maxHeaderSize` does not count separators.
    if (socket.bytesRead > 2 * MAX_HEADER_BYTES) socket.destroy();
    return;
  }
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

/** Sends a response and ends the connection. Slow clients share a body only if it is a buffer. */
export function sendResponse(response: ServerResponse, { status, type, body, headers }: HttpResponse): void {
  if (response.destroyed || response.headersSent) return;
  const bytes = typeof body === "string" ? Buffer.from(body) : body;
  writeResponseHead(response, status, type, { "Content-Length": `${bytes.length}`, ...headers });
  if (bytes.length <= WRITE_SLICE_BYTES) response.end(bytes);
  else Readable.from(sliceBody(bytes)).pipe(response);
}

function* sliceBody(body: Buffer): Generator<Buffer> {
  for (let start = 0; start < body.length; start += WRITE_SLICE_BYTES)
    yield body.subarray(start, start + WRITE_SLICE_BYTES);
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
  // Only HTTP/1.0 can omit the header.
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
