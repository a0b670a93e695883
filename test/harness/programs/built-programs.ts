/**
 * The commands that start the built programs. By default, the commands run the Node.js scripts. If
 * OVSDB_TEST_NATIVE=1 is set, they run the executable built by `node scripts/build/native.mjs`.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { listProductionPackages } from "./dependencies.ts";

export type BuiltProgram = "ovn-ic" | "ovn-icctl" | "ovn-ic-nbctl" | "ovn-ic-sbctl";

/** The repository root. This code runs from the source tree, or from a benchmark bundle in dist/run. */
export const ROOT = join(
  import.meta.dirname,
  import.meta.dirname.endsWith("dist/run") ? "../.." : "../../..",
);
/** Whether tests use the native executable. */
export const IS_NATIVE = process.env.OVSDB_TEST_NATIVE === "1";

/** The directory that contains the programs. It is meant to be added to PATH. */
export const BIN_DIRECTORY = join(ROOT, IS_NATIVE ? "dist/native" : "bin");

/**
 * Returns the argv prefix that starts a program.
 *
 * @example await runProgram([...programCommand("ovn-ic"), "status"]);
 */
export function programCommand(program: BuiltProgram): readonly [file: string, ...words: string[]] {
  const path = join(BIN_DIRECTORY, program);
  return IS_NATIVE ? [path] : [process.execPath, path];
}

/** Returns `programCommand`, quoted for a shell. */
export function programShellCommand(program: BuiltProgram): string {
  return programCommand(program)
    .map((word) => `'${word}'`)
    .join(" ");
}

/**
 * Installs the Node.js build of a program in `directory`, without the optional koffi package. Returns the
 * command that starts the program.
 */
export function installProgram(program: BuiltProgram, directory: string): [file: string, script: string] {
  const packages = listProductionPackages(ROOT)
    .filter(({ isOptional }) => !isOptional)
    .map(({ path }) => path);
  // Most files are type declarations and source maps, which the program does not need.
  const filter = (path: string) => !/\.(ts|map)$/.test(path);
  const bundles = program.endsWith("bctl") ? [`dist/${program}`] : ["dist/ovn-ic", "dist/ovn-ic-daemon"];
  for (const path of ["bin", ...bundles, ...packages])
    cpSync(join(ROOT, path), join(directory, path), { recursive: true, dereference: true, filter });
  return [process.execPath, join(directory, "bin", program)];
}
