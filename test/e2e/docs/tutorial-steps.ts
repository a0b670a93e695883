import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "#test/harness/programs/built-programs";

export interface TutorialStep {
  /** The host in the prompt. */
  readonly host: string;
  readonly command: string;
  /** The parts of the documented output, which an ellipsis separates. */
  readonly excerpts: readonly string[];
}

const STEP_PATTERN = /^(\w+)# (.*)\n((?:(?!\w+# |```).*\n)*)/gm;

/** Returns the commands of "Using real hosts" in docs/tutorial.md. */
export function readTutorialSteps(): TutorialStep[] {
  const page = readFileSync(join(ROOT, "docs/tutorial.md"), "utf8");
  return [...page.matchAll(STEP_PATTERN)].map(([, host = "", command = "", output = ""]) => ({
    host,
    command,
    excerpts: output.split("…\n"),
  }));
}
