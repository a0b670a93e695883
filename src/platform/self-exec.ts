/**
 * Re-executes this program, because JavaScript runtimes cannot fork. The standalone executable (`npm run
 * package:bin`) selects the program by argv[0].
 */

/** Arguments for `spawn` and `spawnSync`. */
export interface SelfExecCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly options: { readonly argv0?: string };
}

/** Whether the program is a single executable with an embedded runtime. */
export const IS_STANDALONE_EXECUTABLE = "bun" in process.versions;

/**
 * Returns the command that runs this program again.
 *
 * @param args defaults to the current arguments.
 * @example const { file, args, options } = selfExecCommand(); spawn(file, args, options);
 */
export function selfExecCommand(args: readonly string[] = process.argv.slice(2)): SelfExecCommand {
  return IS_STANDALONE_EXECUTABLE
    ? { file: process.execPath, args: args, options: { argv0: process.argv0 } }
    : { file: process.execPath, args: [...process.execArgv, process.argv[1] ?? "", ...args], options: {} };
}
