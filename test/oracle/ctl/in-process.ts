// Our programs within the process of the test, which is many times faster than a process each. A test file
// that uses it replaces the module that writes to stdout and stderr:
//
//   vi.mock("#daemon/stdio", () => import("./captured-output.ts"));

import { runProgram } from "#commands/ctl/main";
import { nbctl } from "#commands/nbctl/program";
import { sbctl } from "#commands/sbctl/program";
import { IS_NATIVE } from "#test/harness/programs/built-programs";
import { outputCapture } from "./captured-output.ts";
import type { CtlRunner } from "./implementation.ts";
import { builtProgramRunner } from "./implementation.ts";

/** Runs our programs in this process. A line must not wait for what never comes: there is nothing to kill. */
export const inProcessRunner: CtlRunner = async (which, args, environment) => {
  const texts = { 1: "", 2: "" };
  const status = await outputCapture.run(texts, async () => {
    try {
      return await runProgram(which === "nb" ? nbctl : sbctl, args, environment);
    } catch (error) {
      texts[2] += `CRASH ${error instanceof Error ? error.stack : error}`;
      return 70;
    }
  });
  return { stdout: texts[1], stderr: texts[2], status };
};

/** Waits for what may never come, or looks at the process. */
const NEEDS_PROCESS = /^(-t|--timeout|wait-until|--wait|sync)/;

/**
 * Runs lines in this process where nothing has to end it, but one in so many as our programs are published:
 * always the same ones.
 */
export function createSamplingRunner(oneIn: number): CtlRunner {
  return (which, args, environment) => {
    const published =
      IS_NATIVE || args.some((word) => NEEDS_PROCESS.test(word)) || args.join(" ").length % oneIn === 0;
    return (published ? builtProgramRunner : inProcessRunner)(which, args, environment);
  };
}
