/**
 * Parses and formats remotes (ovsdb(7), "Connection Methods"). Invariant: `parseRemote(formatRemote(r))`
 * equals `r`.
 */
import { ConnectionError } from "../support/errors.ts";

/** The port that IANA assigned to OVSDB (RFC 7047 §6). */
const DEFAULT_PORT = 6640;

/** An active remote, for which the client initiates the connection. */
export type ActiveRemote =
  | { readonly method: "command"; readonly name: string }
  | { readonly method: "unix"; readonly path: string }
  | { readonly method: "tcp" | "ssl"; readonly host: string; readonly port: number };

/**
 * A passive remote, for which the client listens for connections. `host` is the local address, or null for
 * all addresses. Port 0 selects a free port.
 */
export type PassiveRemote =
  | { readonly method: "punix"; readonly path: string }
  | { readonly method: "ptcp" | "pssl"; readonly port: number; readonly host: string | null };

export type Remote = ActiveRemote | PassiveRemote;

const REMOTE_SYNTAX =
  "unix:PATH, tcp:HOST[:PORT], ssl:HOST[:PORT], punix:PATH, ptcp:[PORT][:HOST] or pssl:[PORT][:HOST]";

/**
 * Parses a remote. The host is an IPv4 address, a bracketed IPv6 address with optional `%SCOPE`, or a DNS
 * name. The port defaults to 6640. `command:NAME` is an extension that refers to the `commands` option.
 *
 * @throws ConnectionError for an invalid remote.
 * @example
 *   parseRemote("tcp:[fe80::1%eth0]"); // { method: "tcp", host: "fe80::1%eth0", port: 6640 }
 */
export function parseRemote(text: string): Remote {
  const colon = text.indexOf(":");
  const method = colon < 0 ? "" : text.slice(0, colon);
  const rest = text.slice(colon + 1);
  switch (method) {
    case "command":
      if (rest === "") throwInvalidRemote(text, "the name is missing");
      return { method, name: rest };
    case "unix":
    case "punix":
      if (rest === "") throwInvalidRemote(text, "the path is missing", "No such file or directory");
      return { method, path: rest };
    case "tcp":
    case "ssl":
      return { method, ...parseHostAndPort(text, rest) };
    case "ptcp":
    case "pssl":
      return { method, ...parsePortAndHost(text, rest) };
    default:
      return throwInvalidRemote(text, colon < 0 ? "missing connection method" : `unknown method "${method}"`);
  }
}

/**
 * Parses one or more comma-separated lists of remotes, skipping empty entries.
 *
 * @throws ConnectionError if a remote is invalid or the list is empty.
 * @example
 *   parseRemotes("tcp:10.0.0.1:6641,tcp:10.0.0.2:6641").length; // 2
 */
export function parseRemotes(remotes: string | readonly string[]): Remote[] {
  const texts = (typeof remotes === "string" ? [remotes] : remotes).flatMap((list) => list.split(","));
  const parsed = texts
    .map((text) => text.trim())
    .filter((text) => text !== "")
    .map(parseRemote);
  if (parsed.length === 0) throwInvalidRemote(String(remotes), "the list is empty");
  return parsed;
}

/**
 * Formats a remote, always including the port.
 * @example
 *   formatRemote({ method: "ssl", host: "::1", port: 6640 }); // "ssl:[::1]:6640"
 */
export function formatRemote(remote: Remote): string {
  switch (remote.method) {
    case "command":
      return `command:${remote.name}`;
    case "unix":
    case "punix":
      return `${remote.method}:${remote.path}`;
    case "tcp":
    case "ssl":
      return `${remote.method}:${formatHost(remote.host)}:${remote.port}`;
    case "ptcp":
    case "pssl":
      return `${remote.method}:${remote.port}${remote.host === null ? "" : `:${formatHost(remote.host)}`}`;
  }
}

/**
 * Checks whether a remote is passive, meaning that the client listens for connections.
 * @example
 *   isPassive(parseRemote("ptcp:6640")); // true
 */
export function isPassive(remote: Remote): remote is PassiveRemote {
  return remote.method.startsWith("p");
}

function formatHost(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

function parseHostAndPort(text: string, rest: string): { host: string; port: number } {
  const bracketed = /^\[([^\]]*)\](?::(.*))?$/.exec(rest);
  // As in Open vSwitch, an IPv6 address without brackets cannot have a port, because the port would look like
  // the last group of the address.
  const bare = rest.split(":").length > 2 ? [rest, rest, undefined] : /^([^:]*)(?::(.*))?$/.exec(rest);
  const [, host, port] = bracketed ?? bare ?? [];
  return { host: parseHost(text, host), port: port === undefined ? DEFAULT_PORT : parsePort(text, port, 1) };
}

function parsePortAndHost(text: string, rest: string): { port: number; host: string | null } {
  const colon = rest.indexOf(":");
  const port = colon < 0 ? rest : rest.slice(0, colon);
  const host = colon < 0 ? null : rest.slice(colon + 1).replace(/^\[(.*)\]$/, "$1");
  return {
    port: port === "" ? DEFAULT_PORT : parsePort(text, port, 0),
    host: host === null ? null : parseHost(text, host),
  };
}

function parseHost(text: string, host: string | undefined): string {
  if (host === undefined || host === "") return throwInvalidRemote(text, "the host is missing");
  // Allow DNS names (including IDNs), IPv4 addresses, and IPv6 addresses with a scope.
  if (!/^[\p{L}\p{N}\-_.:%]+$/u.test(host))
    throwInvalidRemote(text, `"${host}" is not a valid address or host name`);
  return host;
}

function parsePort(text: string, port: string, min: number): number {
  const number = /^[0-9]{1,5}$/.test(port) ? Number(port) : Number.NaN;
  if (!(number >= min && number <= 65535))
    throwInvalidRemote(text, `"${port}" is not a valid port (${min}-65535)`);
  return number;
}

/**
 * Throws the error for an invalid remote.
 *
 * @param reason the text that Open vSwitch tools print for this error
 */
function throwInvalidRemote(
  text: string,
  problem: string,
  reason = "Address family not supported by protocol",
): never {
  throw new ConnectionError(`remote "${text}": ${problem}; expected ${REMOTE_SYNTAX}`, {
    remote: text,
    reason,
  });
}
