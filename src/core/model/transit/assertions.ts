/** The assertions that manifests store in `Transit_Switch.external_ids`. Any client of IC-NB can write them. */

import type { JsonValue } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { parsePrefix } from "../../net/prefix.ts";
import { memoizeByIdentity } from "../tables/memoize.ts";

/**
 * A statement about the traffic from the networks of one router to those of another router.
 *
 * @example const web: Assertion = { from: "az1/red", to: "az2/web", protocol: "tcp", port: 443, expect: "reachable" };
 */
export type Assertion = {
  /** The source, as `ZONE/ROUTER`. */
  readonly from: string;
  /** The destination, as `ZONE/ROUTER`. */
  readonly to: string;
  /** The source addresses. Default: the router's connected and advertised networks. */
  readonly from_prefix?: string;
  /** The destination addresses. Default: the router's connected and advertised networks. */
  readonly to_prefix?: string;
  /** Default: all three for `reachable`, and every IP protocol for `unreachable`. */
  readonly protocol?: "tcp" | "udp" | "icmp";
  /** The destination port of TCP or UDP. Default: all. */
  readonly port?: number;
  /** `reachable` needs every request and its reply to arrive. `unreachable` needs every request to be stopped. */
  readonly expect: "reachable" | "unreachable";
};

/** The start of a key. The owner follows, and the value is a JSON array. */
export const ASSERTIONS_KEY_PREFIX = "ovn-ic-assertions-";
/** The limit on the length of one value. */
const MAX_VALUE_LENGTH = 65_536;
const KEYS = ["from", "to", "from_prefix", "to_prefix", "protocol", "port", "expect"];

/** The assertions of one manifest on one transit switch. */
export interface StoredAssertions {
  /** The owner: the name of the manifest, or `default@ZONE` for a manifest without a name. */
  readonly manifest: string;
  /** The valid entries. */
  readonly assertions: readonly Assertion[];
  /** Why the value or one of its entries is invalid, or null. */
  readonly error: string | null;
}

/** Reads the assertions of all manifests from the `external_ids` of a transit switch. */
export const listStoredAssertions = memoizeByIdentity(
  (ids: ReadonlyMap<string, string>): StoredAssertions[] =>
    [...ids]
      .filter(([key]) => key.startsWith(ASSERTIONS_KEY_PREFIX))
      .map(([key, text]) => ({
        manifest: key.slice(ASSERTIONS_KEY_PREFIX.length),
        ...parseAssertions(text),
      })),
);

/** Parses and validates one stored value. */
export function parseAssertions(text: string): Omit<StoredAssertions, "manifest"> {
  if (text.length > MAX_VALUE_LENGTH)
    return { assertions: [], error: `the value is longer than ${MAX_VALUE_LENGTH} characters` };
  let entries: JsonValue;
  try {
    entries = parseJson(text);
  } catch {
    return { assertions: [], error: "the value is not valid JSON" };
  }
  if (!Array.isArray(entries)) return { assertions: [], error: "the value is not a list" };
  const errors = entries.map(findAssertionError);
  const first = errors.findIndex((error) => error !== null);
  return {
    assertions: entries.filter((_, i): _ is Assertion => errors[i] === null),
    error: first < 0 ? null : `assertion ${first + 1}: ${errors[first]}`,
  };
}

/** Returns why a value is not a valid `Assertion`, or null. */
export function findAssertionError(value: JsonValue): string | null {
  if (!isJsonObject(value)) return "expected an object";
  if (Object.keys(value).some((key) => !KEYS.includes(key)))
    return `expected only the keys ${KEYS.join(", ")}`;
  const { from, to, from_prefix, to_prefix, protocol, port, expect } = value;
  if (!isEnd(from) || !isEnd(to)) return "from and to must have the form ZONE/ROUTER";
  if (from === to) return "from and to must be different routers";
  const families = [from_prefix, to_prefix]
    .filter((prefix) => prefix !== undefined)
    .map((prefix) => (typeof prefix === "string" ? parsePrefix(prefix)?.family : undefined));
  if (families.includes(undefined) || new Set(families).size > 1)
    return "from_prefix and to_prefix must be valid prefixes of one address family";
  const hasPorts = protocol === "tcp" || protocol === "udp";
  if (!hasPorts && protocol !== "icmp" && protocol !== undefined) return "protocol must be tcp, udp or icmp";
  const isPort = typeof port === "number" && Number.isInteger(port) && port >= 1 && port <= 65_535;
  if (port !== undefined && !(hasPorts && isPort))
    return "port must be from 1 to 65535, and needs protocol tcp or udp";
  return expect === "reachable" || expect === "unreachable"
    ? null
    : "expect must be reachable or unreachable";
}

function isEnd(value: JsonValue | undefined): value is string {
  return typeof value === "string" && /^[^/]{1,255}\/.{1,255}$/.test(value);
}

/** Splits `ZONE/ROUTER`. The name of a router can contain a slash. */
export function splitEnd(end: string): { readonly zone: string; readonly router: string } {
  const slash = end.indexOf("/");
  return { zone: end.slice(0, slash), router: end.slice(slash + 1) };
}

/** Returns a clause such as `az1/red must reach az2/web 10.2.0.0/24 on TCP port 443`. */
export function describeAssertion({
  from,
  to,
  from_prefix,
  to_prefix,
  protocol,
  port,
  expect,
}: Assertion): string {
  const verb = expect === "reachable" ? "must reach" : "must not reach";
  const service = [protocol && `on ${protocol.toUpperCase()}`, port && `port ${port}`];
  return [from, from_prefix, verb, to, to_prefix, ...service].filter(Boolean).join(" ");
}
