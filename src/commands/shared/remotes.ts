import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { checkCredentials, formatRemote, parseRemotes } from "ovsdb-client-ts/internal";

/** Resolves relative socket paths in `remotes` against `directory`. */
export function resolveRemotePaths(remotes: string, directory: string): string {
  return remotes.replace(
    /(^|,)(\s*p?unix:)([^,]+)/g,
    (_, comma: string, method: string, path: string) => `${comma}${method}${resolve(directory, path)}`,
  );
}

/**
 * Validates the remotes. If any remote uses TLS, also validates the key and certificate files. Call this
 * function at startup, because an unreadable file is not treated as a fatal error later.
 *
 * @throws ConnectionError if a remote or a file is invalid
 */
export function validateRemotes(remotes: Iterable<string | undefined>, tls: Readonly<TlsOptions> = {}): void {
  for (const list of remotes) {
    for (const remote of list === undefined ? [] : parseRemotes(list))
      if (remote.method === "ssl" || remote.method === "pssl") checkCredentials(formatRemote(remote), tls);
  }
}
