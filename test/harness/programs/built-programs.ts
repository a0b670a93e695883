/**
 * Our programs as tests start them: as scripts that Node runs, or with OVSDB_TEST_NATIVE=1 as the executable
 * of `npm run build:native`.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";

export type BuiltProgram = "ovn-ic" | "ovn-icctl" | "ovn-ic-nbctl" | "ovn-ic-sbctl";

/** The repository: this file lies in it, or the bundle of a benchmark in dist/run. */
export const ROOT = join(
  import.meta.dirname,
  import.meta.dirname.endsWith("dist/run") ? "../.." : "../../..",
);
/** Whether they are the executable. */
export const IS_NATIVE = process.env.OVSDB_TEST_NATIVE === "1";

/** The directory in which they lie by their names, for a PATH. */
export const BIN_DIRECTORY = join(ROOT, IS_NATIVE ? "dist/native" : "bin");

/**
 * The words that start a program.
 *
 * @example await runProgram([...ours("ovn-ic"), "status"]);
 */
export function programCommand(program: BuiltProgram): readonly [file: string, ...words: string[]] {
  const path = join(BIN_DIRECTORY, program);
  return IS_NATIVE ? [path] : [process.execPath, path];
}

/** The same for a line of a shell, whatever is in the paths. */
export function programShellCommand(program: BuiltProgram): string {
  return programCommand(program)
    .map((word) => `'${word}'`)
    .join(" ");
}

/** Installs the Node.js build of a program in `directory`, without koffi. Returns the command that starts it. */
export function installProgram(program: BuiltProgram, directory: string): [file: string, script: string] {
  for (const path of ["bin", `dist/${program === "ovn-icctl" ? "ovn-ic" : program}`])
    cpSync(join(ROOT, path), join(directory, path), { recursive: true });
  return [process.execPath, join(directory, "bin", program)];
}
