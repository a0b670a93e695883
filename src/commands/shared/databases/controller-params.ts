// Reads the databases of this host's controller from the file that ovn-ctl(8) appends to its command line.

import type { TlsOptions } from "ovsdb-client-ts";
import { readTextFile } from "ovsdb-client-ts/internal";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { requireValidRemotes } from "#core/connection/remotes";
import { resolveTlsPaths, setTlsSetting } from "#core/connection/tls-settings";
import type { DatabaseName, Environment } from "#core/util/default-remotes";
import { getRunDirectory, getSysconfDirectory, resolveRemotePaths } from "#core/util/default-remotes";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { ProblemError } from "#core/util/problem";
import { describeErrno, getErrno } from "#core/util/system-error";
import { CommandError, readOptions, TLS_OPTIONS } from "../index.ts";
import { REMOTE_OPTIONS } from "../remote-options.ts";

/**
 * Returns the remotes and TLS settings with which the controller reaches a database, or undefined if the file does
 * not name the database.
 *
 * @throws ProblemError if the file is unreadable or invalid. The local sockets may lead to other databases.
 */
export function findControllerEndpoint(
  database: DatabaseName,
  environment: Environment,
): DatabaseEndpoint | undefined {
  if (environment.OVN_IC_SANDBOX !== undefined) return undefined;
  const source = `${getSysconfDirectory(environment)}/ovn/ovn-ic-db-params.conf`;
  try {
    const { remotes, tls } = parseParams(readTextFile(source, INPUT_LIMITS.params), database);
    if (remotes === undefined) return undefined;
    requireValidRemotes([remotes]);
    // Resolve relative TLS paths against "/", because that is the working directory of a service.
    return {
      remotes: resolveRemotePaths(remotes, getRunDirectory(environment)),
      tls: resolveTlsPaths(tls, "/"),
      source,
    };
  } catch (error) {
    if (getErrno(error) === "ENOENT") return undefined;
    const reason =
      error instanceof ProblemError ? error.message : `could not be read (${describeErrno(error)})`;
    throw new CommandError(`${source}: ${reason}`, {
      hints: [
        ...(getErrno(error) === "EACCES"
          ? ["run the command as the owner of the file, for example with sudo"]
          : []),
        "to use other databases than the controller's, name them in the config file; see ovn-ic-config(5)",
      ],
    });
  }
}

/** Splits the text at white space, as ovn-ctl does. Quotes, variables and commands have no meaning. */
function parseParams(text: string, database: DatabaseName) {
  // Unknown words are skipped, so the file would appear to name no database.
  if (text.includes("\0")) throw new CommandError("contains a NUL character; it must be UTF-8 text");
  const words = text.trim().split(/\s+/);
  const tls: TlsOptions = {};
  let remotes: string | undefined;
  for (const index of words.keys()) {
    const { spec, value } = readFirstOption(words.slice(index, index + 2)) ?? {};
    if (spec === undefined) continue;
    if (!("database" in spec)) setTlsSetting(tls, spec.name, value ?? "");
    else if (spec.database === database) remotes = value ?? "";
    if (remotes === "") throw new CommandError(`the value of --${spec.name} is empty`);
  }
  return { remotes, tls };
}

/** Returns undefined for the controller's other options, which depend on its release. */
function readFirstOption(words: readonly string[]) {
  try {
    const [option] = readOptions(words, [...REMOTE_OPTIONS, ...TLS_OPTIONS]);
    return option;
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}
