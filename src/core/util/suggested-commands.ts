// Builds the `ovn-icctl` commands that messages suggest. A suggested command must use the same config file as the
// running one, or it would read or change another deployment.

import { shellQuote } from "./printable.ts";

/** A process runs one command, so this is a property of the process. It stays null in a program that uses the library. */
let configPath: string | null = null;

/** Adds a config file to all later suggestions. Do not cache a suggestion in a module-level constant. */
export function setSuggestedConfig(path: string | null): void {
  configPath = path;
}

/**
 * Returns the arguments of a suggested command, including the program.
 * @example suggestArgv("az", "drain", "az1"); // ["ovn-icctl", "az", "drain", "az1"]
 */
export function suggestArgv(...words: readonly string[]): string[] {
  return ["ovn-icctl", ...words, ...(configPath === null ? [] : ["--config", configPath])];
}

/** Like `suggestArgv`, but quoted for a shell. */
export function suggestCommand(...words: readonly string[]): string {
  return shellQuote(suggestArgv(...words));
}
