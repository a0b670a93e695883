/**
 * Reads batch input one line at a time, because the program that supplies the input may wait for each result
 * before it sends the next line.
 */
import { createReadStream } from "node:fs";
import { BoundedBuffer, decodeText, InputError } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { describeErrno } from "#core/util/system-error";

/** An input line without its LF, and its 1-based line number. */
export interface InputLine {
  readonly number: number;
  readonly bytes: Buffer;
}

/** Returns the text of a line, without a final CR. @throws CommandError if the line is not UTF-8 */
export function decodeLine({ bytes }: InputLine): string {
  try {
    return decodeText(bytes).replace(/\r$/, "");
  } catch (cause) {
    throw new CommandError(`could not be read (${describeErrno(cause)})`, { cause });
  }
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
 * @throws CommandError if the input cannot be read, or exceeds a limit.
 * @example for await (const line of readLines("-", false)) console.log(decodeLine(line));
 */
export async function* readLines(
  file: string,
  isTransaction: boolean,
): AsyncGenerator<InputLine, void, void> {
  let number = 0;
  const line = new BoundedBuffer(INPUT_LIMITS.batchLine);
  const takeLine = (): InputLine => ({ bytes: line.take(), number: number++ });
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
