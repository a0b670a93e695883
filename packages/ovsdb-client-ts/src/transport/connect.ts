/** Opens the byte stream to an active remote: a unix socket, TCP, TLS over TCP, or a command. */

import { Buffer } from "node:buffer";
import type { X509Certificate } from "node:crypto";
import { closeSync, constants, openSync } from "node:fs";
import type { Socket } from "node:net";
import { connect as connectNet } from "node:net";
import { basename, dirname } from "node:path";
import type { TLSSocket } from "node:tls";
import { connect as connectTls } from "node:tls";
import { ConnectionError } from "../support/errors.ts";
import { waitFor } from "../support/wait.ts";
import { findCaFileToBootstrap, saveBootstrapCa } from "./bootstrap-ca.ts";
import type { SocketAddress } from "./bun-socket.ts";
import type { ByteStream } from "./byte-stream.ts";
import { closeStream, linger } from "./byte-stream.ts";
import { getPeerCertificateChain } from "./certificate-chain.ts";
import type { RemoteCommands } from "./command.ts";
import type { ActiveRemote } from "./remote.ts";
import { formatRemote, parseRemote } from "./remote.ts";
import { describeSocketError, END_OF_FILE, setCertificateFiles } from "./socket-errors.ts";
import type { Credentials, TlsOptions } from "./tls.ts";
import { findNameMismatch, getSniName, loadCredentials, loadCredentialsToBootstrap } from "./tls.ts";

export interface ConnectOptions {
  tls?: TlsOptions;
  /** The commands of `command:NAME` remotes. */
  commands?: RemoteCommands;
  /** Cancels the attempt; the promise is rejected with `signal.reason`. */
  signal?: AbortSignal;
  /** Receives informational messages, such as "successfully bootstrapped CA cert to …". */
  notice?: (text: string) => void;
}

const IS_BUN = "bun" in process.versions;

/** Maximum portable socket path length: 107 bytes on Linux, 103 on macOS and BSD. */
const MAX_SOCKET_PATH_BYTES = 103;

/**
 * Connects to a remote. If a CA certificate must be bootstrapped, this function connects twice. The first
 * connection is used only to fetch and save the certificate. The second connection is verified and returned.
 *
 * @throws ConnectionError; `signal.reason`.
 * @example
 *   const stream = await connect({ method: "unix", path: "/run/ovn/ovn_ic_nb_db.sock" });
 */
export async function connect(remote: ActiveRemote, options: ConnectOptions = {}): Promise<ByteStream> {
  options.signal?.throwIfAborted();
  try {
    return await openStream(remote, options);
  } catch (error) {
    if (options.signal?.aborted) throw error;
    // Node.js throws synchronously for some invalid paths and options.
    throw error instanceof ConnectionError ? error : toConnectionError(formatRemote(remote), asError(error));
  }
}

async function openStream(remote: ActiveRemote, options: ConnectOptions): Promise<ByteStream> {
  if (remote.method === "command")
    return (await import("./command.ts")).connectCommand(remote.name, options.commands, options.signal);
  if (remote.method === "unix") return connectUnix(remote.path, formatRemote(remote), options.signal);
  if (remote.method === "tcp") {
    const { host, port } = remote;
    return connectPlain({ host, port }, formatRemote(remote), options.signal);
  }
  const { tls = {}, signal } = options;
  const peer = formatRemote(remote);
  const missing = findCaFileToBootstrap(peer, tls);
  if (missing !== null) {
    // This is the only unverified connection. It is used only to fetch the CA certificate and never carries
    // data, even if the CA file changes in the meantime.
    const unnamed = { ...tls, checkName: false };
    const first = await connectOverTls(remote, unnamed, loadCredentialsToBootstrap(peer, tls), signal);
    try {
      if (saveBootstrapCa(peer, first, missing))
        options.notice?.(`successfully bootstrapped CA cert to ${missing}`);
    } finally {
      closeStream(first);
    }
  }
  return connectOverTls(remote, tls, loadCredentials(peer, tls), signal);
}

/**
 * Fetches a server's certificate chain, leaf first, without verifying it or sending any request. Useful for
 * checking expiry dates. Returns an empty array for non-TLS remotes.
 *
 * @throws ConnectionError; `signal.reason`.
 * @example (await fetchPeerCertificates("ssl:10.0.0.1:6640", { tls }))[0]?.validTo;
 */
export async function fetchPeerCertificates(
  remote: string,
  options: ConnectOptions = {},
): Promise<X509Certificate[]> {
  const { tls = {}, signal } = options;
  const parsed = parseRemote(remote);
  if (parsed.method !== "ssl") return [];
  const peer = formatRemote(parsed);
  const socket = openTls(parsed, { ...tls, checkName: false }, loadCredentialsToBootstrap(peer, tls));
  try {
    return getPeerCertificateChain(await waitForSocketEvent(socket, "secureConnect", peer, signal));
  } finally {
    closeStream(socket);
  }
}

/**
 * In TLS 1.3, the client finishes the handshake before the server has checked the client certificate (RFC 8446 §2),
 * so a rejection is an error on the returned socket. The caller must write its first requests immediately: a later
 * write could fail with a broken pipe before the alert has been read.
 */
function connectOverTls(
  remote: TlsRemote,
  options: TlsOptions,
  credentials: Credentials,
  signal: AbortSignal | undefined,
): Promise<TLSSocket> {
  const socket = openTls(remote, options, credentials);
  socket.setNoDelay(true);
  const files = { certificate: options.certificate, ca: options.caCert ?? options.bootstrapCaCert };
  socket.on("error", (error: Error) => setCertificateFiles(error, files));
  return waitForSocketEvent(socket, "secureConnect", formatRemote(remote), signal);
}

type TlsRemote = ActiveRemote & { readonly method: "tcp" | "ssl" };

/**
 * Opens a TLS connection to a remote.
 *
 * @throws ConnectionError
 */
function openTls(remote: TlsRemote, options: TlsOptions, credentials: Credentials): TLSSocket {
  try {
    return connectTls({
      host: remote.host,
      port: remote.port,
      servername: getSniName(options, remote.host),
      checkServerIdentity: (_, certificate) => {
        const reason = findNameMismatch(options, remote.host, certificate);
        return reason === null ? undefined : new Error(`the server's certificate is not trusted: ${reason}`);
      },
      ...credentials,
    });
  } catch (error) {
    throw toConnectionError(formatRemote(remote), asError(error));
  }
}

async function connectPlain(
  address: SocketAddress,
  peer: string,
  signal: AbortSignal | undefined,
): Promise<ByteStream> {
  // Bun's native sockets load much faster than node:net.
  if (IS_BUN) return (await import("./bun-socket.ts")).connectWithBun(address, signal);
  return waitForSocketEvent(connectNet({ ...address, noDelay: true }), "connect", peer, signal);
}

async function connectUnix(path: string, peer: string, signal: AbortSignal | undefined): Promise<ByteStream> {
  if (Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES || process.platform !== "linux") {
    return connectPlain({ path }, peer, signal);
  }
  // If the socket path is too long, open the parent directory and connect through that directory's file
  // descriptor. Open vSwitch does the same.
  let directory: number;
  try {
    directory = openSync(dirname(path), constants.O_DIRECTORY | constants.O_RDONLY);
  } catch (error) {
    throw toConnectionError(peer, asError(error));
  }
  try {
    const short = `/proc/self/fd/${directory}/${basename(path)}`;
    return await connectPlain({ path: short }, peer, signal);
  } finally {
    closeSync(directory);
  }
}

function waitForSocketEvent<S extends Socket>(
  socket: S,
  event: "connect" | "secureConnect",
  peer: string,
  signal: AbortSignal | undefined,
): Promise<S> {
  const discard = () => {
    if (event === "connect") socket.on("error", () => {}).destroy();
    else abandonHandshake(socket);
  };
  if (signal?.aborted) discard();
  return waitFor<S>(
    { signal },
    {
      listen: (resolve, reject) => {
        let isUp = false;
        const onError = (error: Error) => reject(toConnectionError(peer, error));
        const onClose = () => reject(toConnectionError(peer, new Error(END_OF_FILE)));
        const onConnect = () => {
          isUp = true;
          resolve(socket);
        };
        socket.on("error", onError).on("close", onClose).on(event, onConnect);
        return () => {
          socket.off("error", onError).off("close", onClose).off(event, onConnect);
          if (!isUp) discard();
        };
      },
    },
  );
}

/** Finishes a TLS handshake in the background, because ovsdb-server logs an unfinished one as a protocol error. */
function abandonHandshake(socket: Socket): void {
  linger(socket.once("secureConnect", () => socket.end()));
  // Only the next turn of the event loop shows whether the server has already accepted the TCP connection.
  setImmediate(() => setImmediate(() => socket.connecting && socket.destroy()));
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

function toConnectionError(remote: string, error: Error): ConnectionError {
  // If the host name has several addresses and connecting fails for all of them (RFC 8305), report the last
  // error.
  const last: unknown = error instanceof AggregateError ? error.errors.at(-1) : error;
  const reason = describeSocketError(last instanceof Error ? last : error);
  const isDenied = remote.startsWith("unix:") && "code" in error && error.code === "EACCES";
  const kind = isDenied ? "socket-denied" : "other";
  return new ConnectionError(`${remote}: ${reason}`, { remote, reason, kind, cause: error });
}
