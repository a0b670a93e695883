/**
 * How this very program is started again, since no runtime can fork: by the runtime and a script, or, where
 * all is one executable (`npm run build:native`), by that alone. Which program that is it knows by its name.
 */

/** For `spawn` and `spawnSync`. */
export interface SelfExecCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly options: { readonly argv0?: string };
}

/** Whether the program is one executable, with its runtime in it. */
export const IS_STANDALONE_EXECUTABLE = "bun" in process.versions;

/**
 * @param args the command line; default: the same again
 * @example const { file, args, options } = itself(); spawn(file, args, { ...options, detached: true });
 */
export function selfExecCommand(args: readonly string[] = process.argv.slice(2)): SelfExecCommand {
  return IS_STANDALONE_EXECUTABLE
    ? { file: process.execPath, args: args, options: { argv0: process.argv0 } }
    : { file: process.execPath, args: [...process.execArgv, process.argv[1] ?? "", ...args], options: {} };
}
