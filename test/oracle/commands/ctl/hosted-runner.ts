// Runs the ctl programs in command hosts, which is much faster than starting a process for each command.

import { runCtlInHost } from "#test/harness/programs/ic-daemon";
import { databases } from "./fixture.ts";
import type { CtlRunner } from "./implementation.ts";
import { builtProgramRunner } from "./implementation.ts";

/** Matches the option that ends the process with a signal. */
const TIMEOUT_OPTION = /^(-t|--timeout)/;

/** Runs a command in a command host, unless it has a timeout. */
export const hostedRunner: CtlRunner = async (which, args, environment) => {
  const hasTimeout = "OVS_CTL_TIMEOUT" in environment || args.some((word) => TIMEOUT_OPTION.test(word));
  if (hasTimeout) return builtProgramRunner(which, args, environment);
  const { stdout, stderr, status } = await runCtlInHost(databases[which].program, args, environment);
  if (status === null) throw new Error(`${JSON.stringify(args)} was ended by a signal: ${stderr}`);
  return { stdout, stderr, status };
};

/** Creates a runner that starts the built program for one of every `oneIn` commands. The choice is deterministic. */
export function createSamplingRunner(oneIn: number): CtlRunner {
  return (which, args, environment) =>
    (args.join(" ").length % oneIn === 0 ? builtProgramRunner : hostedRunner)(which, args, environment);
}
