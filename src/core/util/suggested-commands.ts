// Builds the `ovn-icctl` commands that messages suggest. A suggested command must use the same config file and
// the same `--from` as the running one, or it would read or change another deployment.

import { shellQuote } from "./printable.ts";

/** A process runs one command, so this is a property of the process. It stays null in a program that uses the library. */
let configPath: string | null = null;

let sourceFiles: readonly string[] = [];

/** The subcommands that have `--from`. */
const READS_FILES = /^(doctor(?! unmute)|export|gateway list|reachability|route|status|topology|trace)( |$)/;
/** The options with which those subcommands need the servers, or read no database. */
const EXCLUDES_FILES = /^--(explain|fix|ovn-trace|probe|watch)(=|$)/;

/** Adds `--from` to all later suggestions that can read files. */
export function setSuggestedFiles(paths: readonly string[]): void {
  sourceFiles = paths;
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
  const readsFiles = READS_FILES.test(words.join(" ")) && !words.some((word) => EXCLUDES_FILES.test(word));
  const sources = readsFiles ? sourceFiles.map((path) => `--from=${path}`) : [];
  return ["ovn-icctl", ...words, ...sources, ...(configPath === null ? [] : ["--config", configPath])];
}

/** Like `suggestArgv`, but quoted for a shell. */
export function suggestCommand(...words: readonly string[]): string {
  return shellQuote(suggestArgv(...words));
}
