/**
 * Converts the cipher options of Open vSwitch to the cipher list of the runtime. Node.js uses OpenSSL. Bun uses
 * BoringSSL, which has no security levels and always offers all of its TLS 1.3 suites.
 */
import { createSecureContext, DEFAULT_CIPHERS } from "node:tls";
import { ConnectionError } from "../support/errors.ts";

/** The members of `TlsOptions` that select ciphers. */
interface CipherOptions {
  readonly ciphers?: string;
  readonly ciphersuites?: string;
}

const IS_BORINGSSL = "bun" in process.versions;

/** The default level of Open vSwitch. A higher level is a deliberate policy, which must not be ignored. */
const MAX_IGNORED_SECURITY_LEVEL = 2;

const isSuite = (name: string) => name.startsWith("TLS_");

/** Splits a list at the separators of openssl-ciphers(1). */
const splitList = (text: string) => text.split(/[:,\s]/).filter((name) => name !== "");

/**
 * Combines the TLS 1.3 cipher suites and the ciphers for older TLS versions into one list, as Node.js
 * expects. If only one of the two settings is configured, the other setting keeps its default.
 *
 * @throws ConnectionError if a setting is unusable.
 * @example tls.connect({ host, port, ...getCipherOptions({ ciphers: "DEFAULT:@SECLEVEL=2" }) });
 */
export function getCipherOptions({ ciphers, ciphersuites }: CipherOptions): { ciphers?: string } {
  if (ciphers === undefined && ciphersuites === undefined) return {};
  const defaults = splitList(DEFAULT_CIPHERS);
  const suites = ciphersuites === undefined ? defaults.filter(isSuite) : parseSuites(ciphersuites);
  const older = ciphers === undefined ? defaults.filter((name) => !isSuite(name)) : parseCiphers(ciphers);
  return { ciphers: [...suites, ...older].join(":") };
}

function parseSuites(text: string): string[] {
  const isOffered = (name: string) => !IS_BORINGSSL || splitList(DEFAULT_CIPHERS).includes(name);
  return requireUsable("ssl-ciphersuites", text, splitList(text).filter(isSuite).filter(isOffered));
}

function parseCiphers(text: string): string[] {
  const supported = text.replace(/@SECLEVEL=(\d+)/g, (command, level: string) => {
    if (!IS_BORINGSSL) return command;
    if (Number(level) <= MAX_IGNORED_SECURITY_LEVEL) return "";
    throw createError(
      "ssl-ciphers",
      text,
      `only the Node.js build supports security levels above ${MAX_IGNORED_SECURITY_LEVEL}`,
    );
  });
  return requireUsable("ssl-ciphers", text, splitList(supported));
}

/** Returns `names` if the runtime accepts them. */
function requireUsable(option: string, text: string, names: string[]): string[] {
  // As in OpenSSL, an empty list is valid.
  if (text === "" || (names.length > 0 && isAccepted(names))) return names;
  throw createError(option, text, "the list is malformed, or selects no supported cipher");
}

function isAccepted(names: readonly string[]): boolean {
  try {
    createSecureContext({ ciphers: names.join(":"), ca: [] });
    return true;
  } catch {
    return false;
  }
}

function createError(option: string, text: string, problem: string): ConnectionError {
  const reason = `invalid ${option} "${text}": ${problem}`;
  return new ConnectionError(reason, { reason });
}
