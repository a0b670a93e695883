/** Lets real shells parse command lines. */
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";

export const SHELLS = ["bash", "dash", "zsh", "fish"];

/** A command that prints each of its arguments, followed by a null character. */
export const PRINT_WORDS = ["printf", "%s\\0"];

/** Runs a line that starts with `PRINT_WORDS`, and returns the arguments that the shell passed. */
export function readPrintedWords(shell: string, line: string): string[] {
  // fish creates its configuration directory at startup. If it is unpacked, it also warns about its assets.
  const env = { ...process.env, LC_ALL: "C.UTF-8", XDG_CONFIG_HOME: tmpdir() };
  return execFileSync(shell, ["-c", line], { encoding: "utf8", env, stdio: "pipe" }).split("\0").slice(0, -1);
}
