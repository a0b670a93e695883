/** Entry point shared by `ovn-ic-nbctl` and `ovn-ic-sbctl`. */

import { formatError } from "#commands/shared/hints";
import type { Environment } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import { formatInternalError, writeEscaped } from "../shared/index.ts";
import type { Command, Program } from "./command/index.ts";
import type { EndpointFinder } from "./command-line/index.ts";
import { parseGlobalOptions } from "./command-line/index.ts";
import type { CtlInvocation } from "./modes/dispatch.ts";
import { dispatchMode } from "./modes/dispatch.ts";

/**
 * Runs a program.
 *
 * @param words arguments, excluding the program name.
 * @param findEndpoint omitted by the replacements for OVN's programs, which must ignore the config file.
 * @returns the exit status: 0, or 1 with a message on stderr. A timeout terminates the process with SIGALRM.
 * @example process.exit(await runProgram(nbctl, process.argv.slice(2), process.env));
 */
export async function runProgram(
  program: Program,
  words: readonly string[],
  environment: Environment,
  findEndpoint?: EndpointFinder,
  checkEndpoint?: CtlInvocation["checkEndpoint"],
): Promise<number> {
  try {
    const commands = new Map<string, Command>();
    for (const group of program.groups)
      for (const command of group.commands) commands.set(command.name, command);
    const global = parseGlobalOptions(words, program.database, commands.values(), environment, findEndpoint);
    return await dispatchMode({ program, commands, words, environment, checkEndpoint }, global);
  } catch (error) {
    const text = error instanceof ProblemError ? formatError(error) : formatInternalError(error);
    if (text !== "") writeEscaped(2, `${program.name}: ${text}\n`);
    return 1;
  }
}
