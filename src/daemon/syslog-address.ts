import { isIPv6 } from "node:net";

/** The port of syslog over UDP (RFC 5426 §3.3). */
export const SYSLOG_PORT = 514;

/**
 * Parses `HOST[:PORT]`. An IPv6 address needs brackets if a port follows.
 *
 * @param defaultPort null if the port is required
 * @example parseSyslogAddress("[::1]", SYSLOG_PORT); // { host: "::1", port: 514 }
 */
export function parseSyslogAddress(
  address: string,
  defaultPort: number | null,
): { readonly host: string; readonly port: number } | { readonly error: string } {
  const text = isIPv6(address) ? `[${address}]` : address;
  const [, bracketed, name = "", digits = ""] = /^(?:\[(.*)\]|([^:]*))(?::(.*))?$/s.exec(text) ?? [];
  const host = bracketed ?? name;
  if (host === "") return { error: `${address}: host must be specified` };
  if (digits === "" && defaultPort !== null) return { host, port: defaultPort };
  const port = Number(digits);
  const isValid = /^\d+$/.test(digits) && port > 0 && port < 65_536;
  return isValid ? { host, port } : { error: `${address}: bad port number "${digits}"` };
}
