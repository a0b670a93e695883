import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { checkCredentials, formatRemote, parseRemotes } from "ovsdb-client-ts";

/** Resolves relative socket paths in `remotes` against `directory`. */
export function resolveRemotePaths(remotes: string, directory: string): string {
  return remotes.replace(
    /(^|,)(\s*p?unix:)([^,]+)/g,
    (_, comma: string, method: string, path: string) => `${comma}${method}${resolve(directory, path)}`,
  );
}

/**
 * Validates remotes and, if any uses TLS, the key and certificate files. Call it at startup: later failures
 * to read the files are not fatal.
 *
 * @throws ConnectionError
 */
export function validateRemotes(remotes: Iterable<string | undefined>, tls: Readonly<TlsOptions> = {}): void {
  for (const list of remotes) {
    for (const remote of list === undefined ? [] : parseRemotes(list))
      if (remote.method === "ssl" || remote.method === "pssl") checkCredentials(formatRemote(remote), tls);
  }
}
