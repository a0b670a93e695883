/** The syntax of the examples in the guides. `test/integration/docs/run-examples.ts` describes it. */
import { execFileSync } from "node:child_process";

/** Matches a command block, its output filter and its documented output. */
export const EXAMPLE_PATTERN =
  /^(?:<!-- filter: (?<filter>[^\n]+) -->\n+)?```sh\n(?<commands>.*?)^```\n(?:\n```text\n(?<output>.*?)^```\n)?/gms;

/**
 * Returns the part of a block's output that the guide shows.
 *
 * @param filter a shell pipeline, or undefined to keep all output
 * @throws Error if the filter fails, for example if `grep` finds no line
 */
export function filterOutput(output: string, filter: string | undefined): string {
  if (filter === undefined) return output;
  try {
    // A here-string, unlike a pipe, lets a filter such as `head` exit before it has read everything.
    return execFileSync("bash", ["-c", `output=$(cat); { ${filter}; } <<<"$output"`], {
      input: output,
      encoding: "utf8",
    });
  } catch (cause) {
    throw new Error(`the filter "${filter}" failed on this output:\n${output}`, { cause });
  }
}
