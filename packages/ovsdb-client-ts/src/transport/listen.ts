/** Accepts connections on punix, ptcp and pssl remotes (ovsdb(7), "Passive Database Connection Methods"). */
import { lstatSync, unlinkSync } from "node:fs";
import type { ListenOptions, Server, Socket } from "node:net";
import { createServer } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { ConnectionError } from "../support/errors.ts";
import { findCaFileToBootstrap } from "./bootstrap-ca.ts";
import type { ByteStream } from "./byte-stream.ts";
import type { PassiveRemote } from "./remote.ts";
import { formatRemote } from "./remote.ts";
import { describeSocketError } from "./socket-errors.ts";
import type { TlsOptions } from "./tls.ts";
import { checkCredentials, findNameMismatch, loadCredentials } from "./tls.ts";

export interface ListenHandlers {
  /**
   * Called when a server has connected and, if TLS is used, has been authenticated. `peer` is the name to use
   * for the server in messages.
   */
  accepted(stream: ByteStream, peer: string): void;
  /** Called when a TLS connection is rejected. Listening continues. */
  refused(error: ConnectionError): void;
}

export interface Listener {
  /**
   * The remote on which the socket is actually listening. If port 0 was requested, this remote contains the
   * assigned port.
   */
  readonly remote: PassiveRemote;
  /** Stops listening. Resolves when all accepted connections have closed. */
  close(): Promise<void>;
}

/**
 * Listens on a passive remote. A stale punix socket is replaced.
 *
 * With TLS, each peer must present a certificate signed by the configured CA. The key and certificate files
 * are reread for each connection. If the `bootstrapCaCert` file does not exist yet, all peers are rejected,
 * because an inbound peer must not be able to choose the trusted CA.
 *
 * @throws ConnectionError if listening fails.
 * @example
 *   const listener = await listen({ method: "ptcp", port: 6640, host: null }, {}, { accepted, refused });
 */
export async function listen(
  remote: PassiveRemote,
  options: { tls?: TlsOptions },
  handlers: ListenHandlers,
): Promise<Listener> {
  const name = formatRemote(remote);
  const server = createServer({ noDelay: true });
  /** Connections whose TLS handshake is in progress. */
  const handshaking = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    const peer = formatPeer(remote, socket);
    if (remote.method === "pssl") acceptTls(socket, peer, options.tls ?? {}, handshaking, handlers);
    else handlers.accepted(socket, peer);
  });
  if (remote.method === "pssl") checkListenerTlsOptions(name, options.tls ?? {});
  await startListening(
    server,
    name,
    remote.method === "punix" ? prepareUnixListen(remote.path) : toTcpListenOptions(remote),
  );
  const address = server.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  return {
    remote: remote.method === "punix" ? remote : { ...remote, port },
    close: () => {
      for (const socket of handshaking) socket.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/**
 * Checks for TLS options that would cause every peer to be rejected.
 *
 * @throws ConnectionError
 */
function checkListenerTlsOptions(name: string, tls: TlsOptions): void {
  checkCredentials(name, tls);
  if (tls.checkName === true && tls.serverName === undefined) {
    const reason = "to check peer certificate names, a passive remote requires a server name";
    throw new ConnectionError(`${name}: ${reason}`, { remote: name, reason });
  }
}

function prepareUnixListen(path: string): ListenOptions {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSocket()) unlinkSync(path);
  return { path };
}

function toTcpListenOptions(remote: PassiveRemote & { method: "ptcp" | "pssl" }): ListenOptions {
  return { port: remote.port, host: remote.host ?? undefined };
}

function startListening(server: Server, name: string, where: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (error) => {
      const reason = describeSocketError(error);
      reject(new ConnectionError(`${name}: ${reason}`, { remote: name, reason, cause: error }));
    });
    server.listen(where, resolve);
  });
}

function formatPeer(remote: PassiveRemote, socket: Socket): string {
  if (remote.method === "punix") return `unix:${remote.path}`;
  const host = socket.remoteAddress ?? "";
  return formatRemote({
    method: remote.method === "pssl" ? "ssl" : "tcp",
    host: host.replace(/^::ffff:(?=[0-9.]+$)/, ""),
    port: socket.remotePort ?? 0,
  });
}

function acceptTls(
  socket: Socket,
  peer: string,
  options: TlsOptions,
  handshaking: Set<Socket>,
  handlers: ListenHandlers,
): void {
  handshaking.add(socket);
  const refuse = (error: Error) => {
    handshaking.delete(socket);
    socket.destroy();
    const reason = error instanceof ConnectionError ? error.reason : describeSocketError(error);
    handlers.refused(new ConnectionError(`${peer}: ${reason}`, { remote: peer, reason, cause: error }));
  };
  try {
    const missing = findCaFileToBootstrap(peer, options);
    if (missing !== null)
      throw new Error(`cannot accept peers until the CA certificate file ${missing} exists`);
    // Create a new TLS server for each connection, so that every connection uses the current certificate
    // files.
    const tls = createTlsServer({ ...loadCredentials(peer, options), requestCert: true });
    tls.on("secureConnection", (stream) => {
      const reason = findNameMismatch(options, "", stream.getPeerCertificate());
      if (reason !== null) {
        stream.on("error", () => {}).destroy();
        refuse(new Error(`the peer's certificate is not trusted: ${reason}`));
        return;
      }
      handshaking.delete(socket);
      handlers.accepted(stream, peer);
    });
    tls.on("tlsClientError", refuse);
    tls.emit("connection", socket);
  } catch (error) {
    refuse(error instanceof Error ? error : new Error(String(error)));
  }
}
