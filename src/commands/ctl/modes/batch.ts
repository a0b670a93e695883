/**
 * `--batch FILE` runs each line of a file or of stdin. All lines share one connection and one replica. Each
 * line is a separate transaction, unless --single-transaction is given.
 *
 * A line starts only after the previous line has committed, so each line sees the changes made by the
 * previous line.
 */

import type { OvsdbClient } from "ovsdb-client-ts";
import { formatError } from "#commands/shared/hints";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { ProgressLine } from "#commands/shared/progress";
import type { Command } from "../command/index.ts";
import type { BatchSettings, OptionTable, ParsedCommand } from "../command-line/index.ts";
import { buildOptionTable, parseBatchOptions, parseCommands } from "../command-line/index.ts";
import type { OutputWriter, ParsedCommandLine } from "../run/index.ts";
import { connectToDatabase, executeCommandLine, ReplicaCache } from "../run/index.ts";
import type { InputLine } from "./batch/input.ts";
import { BatchInputError, decodeLine, formatInputName, readLines } from "./batch/input.ts";
import { splitShellWords } from "./batch/shell-words.ts";
import { runOneShot } from "./one-shot.ts";

/** State shared by all lines of a batch. */
export type CtlBatchContext = Omit<ParsedCommandLine, "commands">;

/**
 * Runs a batch. Each line's output is printed after the line's transaction commits. Errors are reported as
 * `PROGRAM: FILE:LINE: message`. The first error stops the batch unless --keep-going is given.
 *
 * @param commands the program's commands by name.
 * @param print writes to stdout.
 * @returns the exit status: 1 if any line failed.
 * @throws CommandError if the input cannot be read.
 */
export async function runBatch(
  context: CtlBatchContext,
  { file, singleTransaction, keepGoing }: Readonly<BatchSettings>,
  commands: ReadonlyMap<string, Command>,
  print: OutputWriter,
): Promise<number> {
  const batch = new BatchRunner(context, commands, print, formatInputName(file));
  const lines = readLines(file, singleTransaction);
  try {
    if (singleTransaction) return await batch.runInSingleTransaction(lines);
    let status = 0;
    for await (const line of lines) {
      if (await batch.run(line)) continue;
      status = 1;
      if (!keepGoing) break;
    }
    return status;
  } finally {
    await batch.end();
  }
}

class BatchRunner {
  readonly #context: CtlBatchContext;
  readonly #commands: ReadonlyMap<string, Command>;
  readonly #write: OutputWriter;
  readonly #name: string;
  readonly #options: OptionTable;
  readonly #progress: ProgressLine;
  #completedLines = 0;
  #connection: { readonly client: OvsdbClient; readonly replica: ReplicaCache } | null = null;

  constructor(
    context: CtlBatchContext,
    commands: ReadonlyMap<string, Command>,
    print: OutputWriter,
    name: string,
  ) {
    this.#context = context;
    this.#commands = commands;
    this.#write = print;
    this.#name = name;
    this.#options = buildOptionTable(context.program.database, commands.values());
    this.#progress = new ProgressLine(
      process.stderr,
      true,
      () => `${name}: ${this.#completedLines} lines done`,
    );
  }

  /** Runs one input line. On failure, reports the error and returns false. */
  async run(line: InputLine): Promise<boolean> {
    const { number } = line;
    try {
      const words = splitBatchLine(line);
      const commands = this.#parse(words);
      if (commands.length > 0) await this.#execute({ ...this.#context, commands, words });
    } catch (error) {
      this.#report(number, error);
      return false;
    }
    this.#completedLines = number;
    this.#progress.update();
    return true;
  }

  /** Runs all lines in one transaction, and returns the exit status. */
  async runInSingleTransaction(lines: AsyncIterable<InputLine>): Promise<number> {
    const commands: ParsedCommand[] = [];
    /** Line number of each command. */
    const numbers: number[] = [];
    let number = 0;
    try {
      for await (const line of lines) {
        number = line.number;
        for (const command of this.#parse(splitBatchLine(line))) {
          commands.push(command);
          numbers.push(number);
        }
      }
      number = 0;
      if (commands.length > 0) await runOneShot({ ...this.#context, commands }, this.#print);
      return 0;
    } catch (error) {
      if (error instanceof BatchInputError) throw error;
      const command = error instanceof CommandError ? error.command : null;
      this.#report(command === null ? number : (numbers[command] ?? 0), error);
      return 1;
    }
  }

  async end(): Promise<void> {
    this.#progress.clear();
    await this.#connection?.client.close();
  }

  readonly #print = (text: string): void => {
    if (text === "") return;
    this.#progress.clear();
    this.#write(text);
  };

  #parse(words: readonly string[]): ParsedCommand[] {
    if (words.length === 0) return [];
    const { first, rest } = parseBatchOptions(words, this.#options);
    return parseCommands(rest, this.#commands, first);
  }

  async #execute(line: ParsedCommandLine): Promise<void> {
    const { client, replica } = await this.#connect(line);
    await executeCommandLine({ client, acquireReplica: replica.acquire }, line, this.#print);
  }

  /**
   * Returns the connection. Reconnects if the connection was lost, so that each batch line behaves like a
   * separate invocation.
   */
  async #connect(line: ParsedCommandLine) {
    if (this.#connection === null || this.#connection.client.session.state === "closed") {
      const client = await connectToDatabase(line);
      this.#connection = { client, replica: new ReplicaCache(client) };
    }
    return this.#connection;
  }

  /** Reports an error for the given line number. If `number` is 0, the error applies to the whole batch. */
  #report(number: number, error: unknown): void {
    if (!(error instanceof CommandError)) throw error;
    this.#progress.clear();
    const where = number === 0 ? this.#name : `${this.#name}:${number}`;
    if (error.message !== "")
      writeEscaped(2, `${this.#context.program.name}: ${where}: ${formatError(error)}\n`);
  }
}

function splitBatchLine(line: InputLine): string[] {
  const text = decodeLine(line);
  if (text.includes("\0")) throw new CommandError("line contains a NUL character");
  return splitShellWords(text);
}
