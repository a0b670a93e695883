// Builds the `ovn-icctl` commands that messages suggest. A suggested command must use the same config file and
// the same `--from` as the running one, or it would read or change another deployment.

import { shellQuote } from "./printable.ts";

/** A process runs one command, so this is a property of the process. It stays null in a program that uses the library. */
let configPath: string | null = null;

let sources: readonly string[] = [];
let tokenPath: string | undefined;

/** The subcommands that have `--from`, except for those that write, which are meant for the live databases. */
const READS_FILES =
  /^((az|gateway|ipam) list|doctor(?! unmute)|export|reachability|route|status|topology|trace)( |$)/;
/** The options with which those subcommands need the servers, or read no database. */
const EXCLUDES_FILES = /^--(explain|fix|ovn-trace|probe|watch)(=|$)/;

/** The options that `status` and `doctor` accept together with the URL of a monitor. */
export const MONITOR_OPTIONS =
  /^(-v|--(config|fail-on|from|history|http-token-file|json|switch|timeout|verbose|zone))(=|$)/;

/** Checks whether a value of `--from` names a monitor instead of a file. */
export function isMonitorUrl(source: string): boolean {
  return /^https?:\/\//i.test(source);
}

/** Adds `--from`, and the token file of a monitor, to all later suggestions that accept them. */
export function setSuggestedSources(from: readonly string[], tokenFile?: string): void {
  sources = from;
  // `monitor` has a token file too, which its suggestions must not name.
  tokenPath = from.some(isMonitorUrl) ? tokenFile : undefined;
}

/** Adds a config file to all later suggestions. Do not cache a suggestion in a module-level constant. */
export function setSuggestedConfig(path: string | null): void {
  configPath = path;
}

/**
 * Returns the arguments of a suggested command, including the program.
 * @example suggestArgv("az", "drain", "az1"); // ["ovn-icctl", "az", "drain", "az1"]
 */
export function suggestArgv(...words: readonly string[]): string[] {
  const sourceOptions = sources.map((source) => `--from=${source}`);
  if (tokenPath !== undefined) sourceOptions.push(`--http-token-file=${tokenPath}`);
  const configOptions = configPath === null ? [] : ["--config", configPath];
  return ["ovn-icctl", ...words, ...(acceptsSources(words) ? sourceOptions : []), ...configOptions];
}

function acceptsSources(words: readonly string[]): boolean {
  if (!sources.some(isMonitorUrl))
    return READS_FILES.test(words.join(" ")) && !words.some((word) => EXCLUDES_FILES.test(word));
  const [name = "", ...options] = words;
  return ["status", "doctor"].includes(name) && options.every((word) => MONITOR_OPTIONS.test(word));
}

/** Like `suggestArgv`, but quoted for a shell. */
export function suggestCommand(...words: readonly string[]): string {
  return shellQuote(suggestArgv(...words));
}
