/**
 * Reads batch input one line at a time, because the program that supplies the input may wait for each result
 * before it sends the next line.
 */
import { createReadStream } from "node:fs";
import { BoundedBuffer, decodeText, INPUT_LIMITS, InputError } from "ovsdb-client-ts/internal";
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

const NEWLINE = 0x0a;

/**
 * Reads the lines of a file, which end with LF or CRLF. If the file name is "-", reads stdin.
 *
 * @param isTransaction reads the whole input first, because a single transaction must fit into memory
 * @throws CommandError if the input cannot be read, is not UTF-8, or exceeds a limit.
 * @example for await (const { number, text } of readLines("-", false)) console.log(number, text);
 */
export async function* readLines(
  file: string,
  isTransaction: boolean,
): AsyncGenerator<InputLine, void, void> {
  let number = 0;
  const line = new BoundedBuffer(INPUT_LIMITS.batchLine);
  const takeLine = (): InputLine => ({ text: decodeText(line.take()).replace(/\r$/, ""), number: number++ });
  try {
    const input: AsyncIterable<Buffer> = file === "-" ? process.stdin : createReadStream(file);
    const chunks = isTransaction ? [await readWhole(input)] : input;
    number = 1;
    for await (const chunk of chunks) {
      let at = 0;
      for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, at)) {
        line.push(chunk.subarray(at, end));
        yield takeLine();
        at = end + 1;
      }
      line.push(chunk.subarray(at));
    }
    if (line.size > 0) yield takeLine();
  } catch (cause) {
    if (!(cause instanceof InputError || (cause instanceof Error && "syscall" in cause))) throw cause;
    const where = formatInputName(file) + (cause instanceof InputError && number > 0 ? `:${number}` : "");
    throw new BatchInputError(`${where}: could not be read (${describeErrno(cause)})`, { cause });
  }
}

async function readWhole(input: AsyncIterable<Buffer>): Promise<Buffer> {
  const bytes = new BoundedBuffer(INPUT_LIMITS.transaction);
  for await (const chunk of input) bytes.push(chunk);
  return bytes.take();
}

/** An error whose message already names the input. */
export class BatchInputError extends CommandError {}
