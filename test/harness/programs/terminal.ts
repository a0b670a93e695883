/** Runs programs on a pseudoterminal, with script(1). */
import { runProgram } from "./ic-daemon.ts";

const ERASE_LINE_PATTERN = "\r\u001b\\[K";

/** One or more drawings of the progress line, and the sequence that erases the last one. */
const ERASED_PROGRESS = new RegExp(`(?:${ERASE_LINE_PATTERN}[ -~]*)+${ERASE_LINE_PATTERN}`, "g");

/**
 * Removes the progress lines that a program has erased. Any command shows progress if the machine is slow enough.
 * A line that has not been erased, or that contains control characters, remains in the output.
 */
export function removeErasedProgress(output: string): string {
  return output.replace(ERASED_PROGRESS, "");
}

/**
 * Runs a shell command on a terminal. Returns stdout and stderr with their original line endings, and without
 * erased progress lines. The command is killed after `timeout` milliseconds.
 */
export async function runOnTerminal(
  line: string,
  env?: NodeJS.ProcessEnv,
  timeout?: number,
): Promise<string> {
  const { stdout } = await runProgram(["script", "-qec", line, "/dev/null"], env, timeout);
  return removeErasedProgress(stdout).replaceAll("\r\n", "\n");
}
