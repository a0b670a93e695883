import { resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { ConnectionError } from "ovsdb-client-ts";
import {
  checkCredentials,
  formatRemote,
  getCipherOptions,
  getGroupOptions,
  parseRemotes,
} from "ovsdb-client-ts/internal";
import type { DatabaseName } from "../util/default-remotes.ts";
import { DATABASE_NAMES } from "../util/default-remotes.ts";
import { ProblemError } from "../util/problem.ts";

/** Checks whether two valid lists of remotes have a server in common. */
export function shareRemote(a: string, b: string): boolean {
  const normalize = (list: string) =>
    parseRemotes(list).map((remote) =>
      formatRemote("path" in remote ? { ...remote, path: resolve(remote.path) } : remote),
    );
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
  requireValidSettings(() => {
    for (const list of lists) {
      for (const remote of list === undefined ? [] : parseRemotes(list))
        if (tls !== undefined && (remote.method === "ssl" || remote.method === "pssl"))
          checkCredentials(formatRemote(remote), tls);
    }
  });
}

/** Validates the ciphers and groups, which no later connection attempt could use. @throws ProblemError */
export function requireValidAlgorithms(tls: Readonly<TlsOptions>): void {
  requireValidSettings(() => {
    getCipherOptions(tls);
    getGroupOptions(tls);
  });
}

function requireValidSettings(validate: () => void): void {
  try {
    validate();
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    throw new ProblemError(error.message, { code: "invalid-config", cause: error });
  }
}

/** The TLS settings of each database, which also apply to its relays. */
export type TlsByDatabase = Readonly<Record<DatabaseName, TlsOptions>>;

/** Uses the same TLS settings for all databases, as the daemon's options do. */
export function shareTls(tls: TlsOptions = {}): TlsByDatabase {
  return { nb: tls, sb: tls, icNb: tls, icSb: tls };
}

/** Calls `requireValidRemotes` for the databases of a controller and for their relays. */
export function requireValidControllerRemotes({
  remotes,
  readFrom = {},
  tls,
}: {
  readonly remotes: Readonly<Record<DatabaseName, string>>;
  readonly readFrom?: Readonly<Partial<Record<DatabaseName, string>>> | undefined;
  readonly tls: TlsByDatabase;
}): void {
  for (const name of DATABASE_NAMES) requireValidRemotes([remotes[name], readFrom[name]], tls[name]);
}
