// Files named on the command line. Output may contain database rows, so it is written with mode 0600.

import { existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { describeErrno } from "#core/util/system-error";
import { CommandError } from "./index.ts";

/** Reads a file, or standard input if `file` is 0. @throws CommandError */
export function readInputFile(file: string | 0): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new CommandError(
      `${file === 0 ? "standard input" : file}: could not be read (${describeErrno(error)})`,
    );
  }
}

/** @throws CommandError if a file is there, and must not be written over. */
export function checkOverwrite(file: string, force: boolean): void {
  if (!force && existsSync(file))
    throw new CommandError(`${file}: it is there already: --force writes over it`);
}

/**
 * Writes a file, or where a link leads. What is no file, as /dev/null or a pipe, is written to, and never
 * replaced.
 *
 * @throws CommandError
 */
export function writeFileAtomically(file: string, content: Buffer | string): void {
  try {
    const target = existsSync(file) ? realpathSync(file) : file;
    if (existsSync(target) && !statSync(target).isFile()) writeFileSync(target, content);
    else replaceFile(target, content);
  } catch (error) {
    throw new CommandError(`${file}: could not be written (${describeErrno(error)})`);
  }
}

function replaceFile(file: string, content: Buffer | string): void {
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    writeFileSync(temporary, content, { mode: 0o600, flag: "wx" });
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
