// Reads and writes the files specified on the command line. Output files have mode 0600 by default, because
// they may contain database rows.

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

/** @throws CommandError if the file exists and `overwrite` is false */
export function checkOverwrite(file: string, overwrite: boolean): void {
  if (!overwrite && existsSync(file))
    throw new CommandError(`${file} already exists; use --overwrite to replace it`);
}

/**
 * Replaces a file atomically, following symbolic links. Special files such as /dev/null and pipes are written
 * in place.
 *
 * @throws CommandError
 */
export function writeFileAtomically(file: string, content: Buffer | string, mode = 0o600): void {
  try {
    const target = existsSync(file) ? realpathSync(file) : file;
    if (existsSync(target) && !statSync(target).isFile()) writeFileSync(target, content);
    else replaceFile(target, content, mode);
  } catch (error) {
    throw new CommandError(`${file}: could not be written (${describeErrno(error)})`);
  }
}

function replaceFile(file: string, content: Buffer | string, mode: number): void {
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    writeFileSync(temporary, content, { mode, flag: "wx", flush: true });
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
