/** A minimal parser for the request line and headers of an HTTP request (RFC 9112), for a GET-only server. */
import { isIP } from "node:net";

export interface HttpRequest {
  readonly method: string;
  /** Request path, without the query. */
  readonly path: string;
  /** Query string without the "?", or "" if absent. */
  readonly query: string;
  /**
   * The value of the Host header, in lower case and without the port. The value is null if the header is
   * absent, which HTTP/1.0 allows.
   */
  readonly host: string | null;
  /** The header fields, keyed by lower-case name. If a field is repeated, the last value is used. */
  readonly fields: ReadonlyMap<string, string>;
}

/** Maximum size of the request line and headers. Typical monitoring clients send a few hundred bytes. */
export const MAX_HEADER_BYTES = 8192;

/**
 * Returns the offset just past the blank line that ends the HTTP headers, or -1 if the headers are
 * incomplete.
 */
export function findHeaderEnd(bytes: Buffer): number {
  const crlf = bytes.indexOf("\r\n\r\n");
  return crlf === -1 ? -1 : crlf + 4;
}

const REQUEST_LINE = /^([A-Z]{1,20}) (\/[\x21-\x7e]*) HTTP\/1\.([01])$/;
const HEADER_LINE = /^([!#$%&'*+\-.^_`|~0-9A-Za-z]+):[ \t]*(.*?)[ \t]*$/;
const HOST = /^(?:\[([0-9a-f:.]+)\]|([a-z0-9._-]+))(?::\d{1,5})?$/;

/**
 * Parses the request line and headers of an HTTP request.
 *
 * @throws SyntaxError if the request is malformed.
 */
export function parseHttpRequest(text: string): HttpRequest {
  const [first = "", ...lines] = text.trimEnd().split("\r\n");
  const [, method, target, minor] = REQUEST_LINE.exec(first) ?? [];
  if (method === undefined || target === undefined) {
    throw new SyntaxError("invalid request line: expected METHOD /PATH HTTP/1.1");
  }
  const hosts: string[] = [];
  const fields = new Map<string, string>();
  for (const line of lines) {
    const [, name, value] = HEADER_LINE.exec(line) ?? [];
    if (name === undefined || value === undefined) throw new SyntaxError("malformed header line");
    fields.set(name.toLowerCase(), value);
    if (name.toLowerCase() === "host") hosts.push(value.toLowerCase());
  }
  if (hosts.length > 1 || (hosts.length === 0 && minor === "1")) {
    throw new SyntaxError("expected exactly one Host header");
  }
  const [path = ""] = target.split("?", 1);
  const host = hosts[0] === undefined ? null : parseHostHeader(hosts[0]);
  return { method, path, query: target.slice(path.length + 1), host, fields };
}

function parseHostHeader(host: string): string {
  const [, bracketed, plain] = HOST.exec(host) ?? [];
  const name = bracketed ?? plain?.replace(/\.$/, "");
  if (name === undefined) throw new SyntaxError("invalid Host header");
  return name;
}

/**
 * Checks whether a Host header is an IP address, `localhost` or one of `names`. Rejecting all other hosts
 * protects against DNS rebinding.
 */
export function isAllowedHost(host: string | null, names: ReadonlySet<string>): boolean {
  return host === null || isIP(host) !== 0 || host === "localhost" || names.has(host);
}
