// Reads and writes the files specified on the command line. Output files have mode 0600 by default, because
// they may contain database rows.

import { existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { CommandError } from "#commands/shared/index";
import { describeErrno } from "#core/util/system-error";

/** Reads a file. @throws CommandError */
export function readInputFile(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw createReadError(file, error);
  }
}

/** Reads standard input without blocking, so that signal handlers can run meanwhile. @throws CommandError */
export function readStandardInput(): Promise<Buffer> {
  return buffer(process.stdin).catch((error: unknown) => {
    throw createReadError("standard input", error);
  });
}

export function createReadError(source: string, error: unknown): CommandError {
  return new CommandError(`${source}: could not be read (${describeErrno(error)})`);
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
 * @param prepare called with the path of the new file, before it replaces the old one
 * @throws CommandError
 */
export function writeFileAtomically(
  file: string,
  content: Buffer | string,
  mode = 0o600,
  prepare?: (path: string) => void,
): void {
  try {
    const target = existsSync(file) ? realpathSync(file) : file;
    if (existsSync(target) && !statSync(target).isFile()) writeFileSync(target, content);
    else replaceFile(target, content, mode, prepare);
  } catch (error) {
    throw new CommandError(`${file}: could not be written (${describeErrno(error)})`);
  }
}

function replaceFile(
  file: string,
  content: Buffer | string,
  mode: number,
  prepare?: (path: string) => void,
): void {
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    writeFileSync(temporary, content, { mode, flag: "wx", flush: true });
    prepare?.(temporary);
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
