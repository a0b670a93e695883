import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { ConnectionError } from "ovsdb-client-ts";
import { checkCredentials, formatRemote, parseRemotes } from "ovsdb-client-ts/internal";
import { ProblemError } from "../util/problem.ts";

/** Resolves relative socket paths in `remotes` against `directory`. */
export function resolveRemotePaths(remotes: string, directory: string): string {
  return remotes.replace(
    /(^|,)(\s*p?unix:)([^,]+)/g,
    (_, comma: string, method: string, path: string) => `${comma}${method}${resolve(directory, path)}`,
  );
}

/** Checks whether two valid lists of remotes have a server in common. */
export function shareRemote(a: string, b: string): boolean {
  const normalize = (list: string) => parseRemotes(resolveRemotePaths(list, ".")).map(formatRemote);
  const servers = new Set(normalize(a));
  return normalize(b).some((remote) => servers.has(remote));
}

/**
 * Validates lists of remotes. If `tls` is given and a remote uses TLS, also validates the key and certificate
 * files. Do that at startup, because an unreadable file is not treated as a fatal error later.
 *
 * @throws ProblemError if a remote or a file is invalid
 */
export function requireValidRemotes(lists: Iterable<string | undefined>, tls?: Readonly<TlsOptions>): void {
  try {
    for (const list of lists) {
      for (const remote of list === undefined ? [] : parseRemotes(list))
        if (tls !== undefined && (remote.method === "ssl" || remote.method === "pssl"))
          checkCredentials(formatRemote(remote), tls);
    }
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    throw new ProblemError(error.message, { code: "invalid-config", cause: error });
  }
}

/** Calls `requireValidRemotes` for the databases of a controller and for their relays. */
export function requireValidControllerRemotes({
  remotes,
  readFrom = {},
  tls,
}: {
  readonly remotes: Readonly<Record<string, string>>;
  readonly readFrom?: Readonly<Record<string, string | undefined>> | undefined;
  readonly tls: Readonly<TlsOptions>;
}): void {
  requireValidRemotes([...Object.values(remotes), ...Object.values(readFrom)], tls);
}
