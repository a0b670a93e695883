import { setKeyPairWarningHandler } from "ovsdb-client-ts/internal";
import type { TlsSettingName } from "#core/connection/tls-settings";
import type { Logger } from "#daemon/logger";
import type { OptionSpec } from "./getopt.ts";

/** The TLS options of all programs, in the order in which `--options` prints them. */
export const TLS_OPTIONS = [
  { name: "private-key", short: "p", value: "required" },
  { name: "certificate", short: "c", value: "required" },
  { name: "ca-cert", short: "C", value: "required" },
  { name: "ssl-protocols", value: "required" },
  { name: "ssl-ciphers", value: "required" },
  { name: "ssl-ciphersuites", value: "required" },
  { name: "ssl-server-name", value: "required" },
  { name: "bootstrap-ca-cert", value: "required" },
  { name: "ssl-groups", value: "required", isExtension: true },
  { name: "ssl-check-name", value: "none", isExtension: true },
] as const satisfies readonly (OptionSpec & { readonly name: TlsSettingName })[];

/** Logs a warning whenever the last valid key and certificate stay in use in place of their files. */
export function logKeyPairWarnings(log: Logger): void {
  setKeyPairWarningHandler((text) => log.warn("stream_ssl", text));
}

/** Warns about `--ca-cert=none`, even if no remote uses TLS. */
export function warnIfPeerValidationDisabled(
  log: Logger,
  ...caCertificates: readonly (string | undefined)[]
): void {
  if (!caCertificates.includes("none")) return;
  log.warn("stream_ssl", "Peer certificate validation disabled (this is a security risk)");
}
