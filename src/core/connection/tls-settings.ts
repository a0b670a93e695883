// The TLS settings that the config file and the command line have in common.

import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { findKeyMaterialError } from "ovsdb-client-ts/internal";
import { ProblemError } from "../util/problem.ts";

/** The property of the OVSDB client's options for each setting. The names are those of OVN's options. */
export const TLS_SETTINGS = {
  "private-key": "privateKey",
  certificate: "certificate",
  "ca-cert": "caCert",
  "ssl-protocols": "protocols",
  "ssl-ciphers": "ciphers",
  "ssl-ciphersuites": "ciphersuites",
  "ssl-groups": "groups",
  "ssl-server-name": "serverName",
  "bootstrap-ca-cert": "bootstrapCaCert",
  "ssl-check-name": "checkName",
} as const satisfies Record<string, keyof TlsOptions>;

export type TlsSettingName = keyof typeof TLS_SETTINGS;

/**
 * Stores a setting in `tls`. `ssl-check-name` is a flag, so its value is ignored.
 *
 * @throws ProblemError if the value is a key or a certificate
 */
export function setTlsSetting(tls: TlsOptions, name: TlsSettingName, value: string): void {
  const error = findKeyMaterialError(value, name);
  if (error !== undefined) throw new ProblemError(error, { code: "invalid-config" });
  const property = TLS_SETTINGS[name];
  if (property === "checkName") tls.checkName = true;
  else tls[property] = value;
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
