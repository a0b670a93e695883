// Reads and writes the files specified on the command line. Output files have mode 0600 by default, because
// they may contain database rows.

import { createReadStream, existsSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { BoundedBuffer, decodeText, readTextFile } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import { describeErrno } from "#core/util/system-error";
import { replaceFile } from "./replace-file.ts";

/** The file name that stands for standard input or standard output. */
export const STANDARD_STREAM = "-";

/** Reads a text file. @throws CommandError */
export function readInputFile(file: string, maxBytes: number): string {
  try {
    return readTextFile(file, maxBytes);
  } catch (error) {
    throw createReadError(file, error);
  }
}

let hasReadStandardInput = false;

/**
 * Reads a file, or standard input for "-". It does not block, so that signal handlers can run meanwhile.
 *
 * @param inspect receives each chunk, and can throw a `CommandError` to end the read
 * @throws CommandError
 */
export async function readInputBytes(
  file: string,
  maxBytes: number,
  inspect?: (chunk: Buffer) => void,
): Promise<Buffer> {
  if (file === STANDARD_STREAM && hasReadStandardInput)
    throw new CommandError("standard input can be read only once", {
      hints: ["pass a file instead of one -"],
    });
  hasReadStandardInput ||= file === STANDARD_STREAM;
  const bytes = new BoundedBuffer(maxBytes);
  try {
    for await (const chunk of file === STANDARD_STREAM ? process.stdin : createReadStream(file)) {
      inspect?.(chunk);
      bytes.push(chunk);
    }
    return bytes.take();
  } catch (error) {
    throw error instanceof CommandError ? error : createReadError(file, error);
  }
}

/** Like `readInputBytes`, but returns text. */
export async function readInputText(file: string, maxBytes: number): Promise<string> {
  const bytes = await readInputBytes(file, maxBytes);
  try {
    return decodeText(bytes);
  } catch (error) {
    throw createReadError(file, error);
  }
}

/** Returns the name of an input file for messages. */
export function nameInputFile(file: string): string {
  return file === STANDARD_STREAM ? "standard input" : file;
}

export function createReadError(file: string, error: unknown): CommandError {
  return new CommandError(`${nameInputFile(file)}: could not be read (${describeErrno(error)})`);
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
export async function writeFileAtomically(
  file: string,
  content: Buffer | string,
  mode?: number,
  prepare?: (path: string) => void,
): Promise<void> {
  try {
    const target = existsSync(file) ? realpathSync(file) : file;
    if (existsSync(target) && !statSync(target).isFile()) writeFileSync(target, content);
    else await replaceFile(target, content, mode, prepare);
  } catch (error) {
    throw new CommandError(`${file}: could not be written (${describeErrno(error)})`);
  }
}
