// Runs the ctl programs in the test process, which is much faster than spawning them. Test files must replace
// the stdio module:
//
//   vi.mock("#daemon/stdio", () => import("./captured-output.ts"));

import { runProgram } from "#commands/ctl/main";
import { nbctl } from "#commands/nbctl/program";
import { sbctl } from "#commands/sbctl/program";
import { IS_NATIVE } from "#test/harness/programs/built-programs";
import { outputCapture } from "./captured-output.ts";
import type { CtlRunner } from "./implementation.ts";
import { builtProgramRunner } from "./implementation.ts";

/** Runs a command in this process. The command must not block forever, because it cannot be killed. */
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

/** Matches the arguments that can make a command block forever or inspect the process. */
const NEEDS_PROCESS = /^(-t|--timeout|wait-until|--wait|sync)/;

/**
 * Creates a runner that runs commands in this process where possible. One out of every `oneIn` commands is
 * run with the built programs instead. The choice is deterministic.
 */
export function createSamplingRunner(oneIn: number): CtlRunner {
  return (which, args, environment) => {
    const published =
      IS_NATIVE || args.some((word) => NEEDS_PROCESS.test(word)) || args.join(" ").length % oneIn === 0;
    return (published ? builtProgramRunner : inProcessRunner)(which, args, environment);
  };
}
