/**
 * How this very program is started again, since no runtime can fork: by the runtime and a script, or, where
 * all is one executable (`npm run build:native`), by that alone. Which program that is it knows by its name.
 */

/** For `spawn` and `spawnSync`. */
export interface Itself {
  readonly file: string;
  readonly args: readonly string[];
  readonly options: { readonly argv0?: string };
}

/** Whether the program is one executable, with its runtime in it. */
export const IS_ONE_FILE = "bun" in process.versions;

/**
 * @param words the command line; default: the same again
 * @example const { file, args, options } = itself(); spawn(file, args, { ...options, detached: true });
 */
export function itself(words: readonly string[] = process.argv.slice(2)): Itself {
  return IS_ONE_FILE
    ? { file: process.execPath, args: words, options: { argv0: process.argv0 } }
    : { file: process.execPath, args: [...process.execArgv, process.argv[1] ?? "", ...words], options: {} };
}
