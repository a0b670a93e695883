import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import type { Logger } from "#daemon/logger";
import type { OptionSpec } from "./getopt.ts";

interface TlsOption extends OptionSpec {
  /** The corresponding property of the OVSDB client's options. */
  readonly member: keyof TlsOptions;
}

/** The TLS options of all programs, in the order in which `--options` prints them. */
export const TLS_OPTIONS = [
  { name: "private-key", short: "p", value: "required", member: "privateKey" },
  { name: "certificate", short: "c", value: "required", member: "certificate" },
  { name: "ca-cert", short: "C", value: "required", member: "caCert" },
  { name: "ssl-protocols", value: "required", member: "protocols" },
  { name: "ssl-ciphers", value: "required", member: "ciphers" },
  { name: "ssl-ciphersuites", value: "required", member: "ciphersuites" },
  { name: "ssl-server-name", value: "required", member: "serverName" },
  { name: "bootstrap-ca-cert", value: "required", member: "bootstrapCaCert" },
  { name: "ssl-check-name", value: "none", member: "checkName", isExtension: true },
] as const satisfies readonly TlsOption[];

export type TlsOptionName = (typeof TLS_OPTIONS)[number]["name"];

/** Stores the value of a command-line option in `tls`. */
export function setTlsOption(tls: TlsOptions, { member }: Pick<TlsOption, "member">, value: string): void {
  if (member === "checkName") tls.checkName = true;
  else tls[member] = value;
}

/**
 * Returns a copy of the TLS settings in which all paths are absolute. The CA certificate value "none" is left
 * unchanged, because it disables verification and is not a path.
 *
 * @param directory the base of relative paths; by default, the working directory
 */
export function resolveTlsPaths(tls: Readonly<TlsOptions>, directory = "."): TlsOptions {
  const absolute = { ...tls };
  for (const member of ["privateKey", "certificate", "caCert", "bootstrapCaCert"] as const) {
    const path = tls[member];
    if (path !== undefined && !(member === "caCert" && path === "none"))
      absolute[member] = resolve(directory, path);
  }
  return absolute;
}

/** Warns about `--ca-cert=none`, even if no remote uses TLS. */
export function warnIfPeerValidationDisabled(
  log: Logger,
  ...caCertificates: readonly (string | undefined)[]
): void {
  if (!caCertificates.includes("none")) return;
  log.warn("stream_ssl", "Peer certificate validation disabled (this is a security risk)");
}
