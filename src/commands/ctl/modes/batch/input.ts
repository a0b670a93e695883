/**
 * Reads batch input one line at a time, because the program that supplies the input may wait for each result
 * before it sends the next line.
 */
import { createReadStream } from "node:fs";
import type { Readable } from "node:stream";
import { CommandError } from "#commands/shared/index";
import { describeErrno } from "#core/util/system-error";

/** An input line and its 1-based line number. The text does not include the line terminator. */
export interface InputLine {
  readonly number: number;
  readonly text: string;
}

/** Returns the name of the input for use in messages. */
export function formatInputName(file: string): string {
  return file === "-" ? "<stdin>" : file;
}

/**
 * Reads the lines of a file. If the file name is "-", reads stdin.
 *
 * @throws CommandError if the input cannot be read.
 * @example for await (const { number, text } of readLines("-")) console.log(number, text);
 */
export async function* readLines(file: string): AsyncGenerator<InputLine, void, void> {
  try {
    yield* splitLines(file === "-" ? process.stdin : createReadStream(file));
  } catch (error) {
    if (!(error instanceof Error) || !("syscall" in error)) throw error;
    throw new CommandError(`${formatInputName(file)}: could not be read (${describeErrno(error)})`, {
      cause: error,
    });
  }
}

const NEWLINE = 0x0a;

/** Splits input at LF or CRLF. */
async function* splitLines(input: Readable): AsyncGenerator<InputLine, void, void> {
  let number = 0;
  let partialLine: Buffer[] = [];
  const finish = (end: Buffer): InputLine => {
    number += 1;
    const text = Buffer.concat([...partialLine, end]).toString("utf8");
    partialLine = [];
    return { number, text: text.endsWith("\r") ? text.slice(0, -1) : text };
  };
  for await (const chunk of input) {
    if (!Buffer.isBuffer(chunk)) throw new TypeError("expected a binary input stream");
    let at = 0;
    for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, at)) {
      yield finish(chunk.subarray(at, end));
      at = end + 1;
    }
    if (at < chunk.length) partialLine.push(chunk.subarray(at));
  }
  if (partialLine.length > 0) yield finish(Buffer.alloc(0));
}
