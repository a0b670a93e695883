// Tests a listener by connecting to it. Connection.status is not sufficient: clustered servers do not write
// it, and a server without TLS keys reports a bound port but rejects every client.

import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";
import { ConnectionError } from "ovsdb-client-ts";
import type { PassiveRemote } from "ovsdb-client-ts/internal";
import { parseRemotes } from "ovsdb-client-ts/internal";
import type { Problem } from "#core/util/problem";
import type { IcDatabase } from "./database.ts";

const PROBE_TIMEOUT_MS = 3000;
/** How long a server may take to open or close a listener after the commit. */
const RECONFIGURE_TIMEOUT_MS = 3000;
const RETRY_INTERVAL_MS = 100;

/** The result of a connection attempt. `noTls` means that the port is open but the handshake failed. */
export type ProbeResult = "tls" | "noTls" | "closed" | "unreachable";

/** An address at which a server is expected to listen. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses a `pssl:` or `ptcp:` target. Returns null for any other text. */
export function parseListener(target: string): Extract<PassiveRemote, { port: number }> | null {
  try {
    const [remote, ...others] = parseRemotes(target);
    return others.length === 0 && (remote?.method === "pssl" || remote?.method === "ptcp") ? remote : null;
  } catch (error) {
    if (error instanceof ConnectionError) return null;
    throw error;
  }
}

const isLoopback = (host: string): boolean => /^(127\.|::1$|localhost$)/.test(host);

/**
 * Lists the addresses at which this host can probe a listener on the configured servers. The list is empty in
 * these cases:
 * - The listener is bound to the loopback address of another machine.
 * - The listener is bound to all addresses, but the remotes are commands, which name no server address.
 */
export function listAddresses({ endpoint }: IcDatabase, target: string): ListenAddress[] {
  const listener = parseListener(target);
  if (listener === null) return [];
  const { host, port } = listener;
  const loopback = host === "::" ? "::1" : "127.0.0.1";
  const servers = parseRemotes(endpoint.remotes)
    .filter(({ method }) => method !== "command")
    .map((remote) => (remote.method === "tcp" || remote.method === "ssl" ? remote.host : loopback));
  if (host === null || host === "0.0.0.0" || host === "::")
    return [...new Set(servers)].map((server) => ({ host: server, port }));
  return isLoopback(host) && !servers.some(isLoopback) ? [] : [{ host, port }];
}

/** Starts a TLS handshake without a client certificate, and sends no data. */
export function probeAddress(address: ListenAddress): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const socket = connect({ ...address, rejectUnauthorized: false, timeout: PROBE_TIMEOUT_MS });
    let isOpen = false;
    const finish = (result: ProbeResult) => {
      socket.destroy();
      resolve(result);
    };
    socket.once("connect", () => {
      isOpen = true;
    });
    socket.once("secureConnect", () => finish("tls"));
    socket.once("timeout", () => finish(isOpen ? "noTls" : "unreachable"));
    socket.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      // With TLS 1.2, a working server rejects the missing client certificate during the handshake.
      if (isOpen) finish(/alert handshake failure/.test(message) ? "tls" : "noTls");
      else finish(code === "ECONNREFUSED" ? "closed" : "unreachable");
    });
  });
}

/** Reports whether a probe found an open port. */
export const isOpenPort = (result: ProbeResult): boolean => result === "tls" || result === "noTls";

/** Probes an address until the result is accepted or the server has had enough time. Returns the last result. */
export async function waitForAddress(
  address: ListenAddress,
  accept: (result: ProbeResult) => boolean,
): Promise<ProbeResult> {
  const deadline = performance.now() + RECONFIGURE_TIMEOUT_MS;
  for (;;) {
    const result = await probeAddress(address);
    if (accept(result) || performance.now() > deadline) return result;
    await delay(RETRY_INTERVAL_MS);
  }
}

/** Returns a problem for each server on which a `pssl:` listener does not complete a TLS handshake. */
export async function verifyListener(database: IcDatabase, target: string): Promise<Problem[]> {
  const { label, name, globalTable } = database;
  const addresses = listAddresses(database, target);
  const unreachable = [
    "cannot be reached from this machine",
    "run the command again on the database server",
  ] as const;
  const failures = {
    closed: [
      "is not open",
      `start ovsdb-server with --remote=db:${name},${globalTable},connections, and check its log`,
    ],
    noTls: [
      "does not complete a TLS handshake",
      "give ovsdb-server a private key, a certificate and a CA certificate",
    ],
    unreachable,
  } as const;
  if (addresses.length === 0)
    return [{ zone: null, text: `${label}: ${target} ${unreachable[0]}`, hints: [unreachable[1]] }];
  const problems = addresses.map(async (address): Promise<Problem[]> => {
    const result = await waitForAddress(address, (probed) => probed === "tls");
    if (result === "tls") return [];
    const [text, hint] = failures[result];
    return [{ zone: null, text: `${label}: port ${address.port} on ${address.host} ${text}`, hints: [hint] }];
  });
  return (await Promise.all(problems)).flat();
}
