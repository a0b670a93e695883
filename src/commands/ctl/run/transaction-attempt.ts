/** One attempt to run a command line, with its transaction, row ids and buffered output. */
import type { DatabaseSchema, OvsSchema, Transaction, Uuid } from "ovsdb-client-ts";
import type { OutputTable } from "#commands/shared/datum/index";
import { formatTable } from "#commands/shared/datum/index";
import type { CommandContext } from "../command/index.ts";
import { SymbolTable, TryAgain } from "../command/index.ts";
import { findTable } from "../lookup/index.ts";
import type { ParsedCommandLine } from "./command-line.ts";
import { withCommandIndex } from "./command-line.ts";

/** A command's buffered output, and the values that the command saved for its `after` method. */
interface CommandOutput {
  text: string;
  table: OutputTable | null;
  readonly remembered: string[];
}

export class TransactionAttempt {
  readonly txn: Transaction<OvsSchema>;
  readonly #line: ParsedCommandLine;
  readonly #schema: DatabaseSchema;
  readonly #outputs: CommandOutput[];
  readonly #symbols: SymbolTable;
  readonly #destroyed = new Set<Uuid>();
  #forceIncrement = false;

  constructor(line: ParsedCommandLine, schema: DatabaseSchema, txn: Transaction<OvsSchema>) {
    this.txn = txn;
    this.#line = line;
    this.#schema = schema;
    this.#outputs = line.commands.map(() => ({ text: "", table: null, remembered: [] }));
    this.#symbols = new SymbolTable((name) => this.#insertForwardReference(name));
  }

  /** Runs the commands in order. Returns "wait" if a command must wait for a database change. */
  execute(): "ran" | "wait" {
    const { program, words, commands, log } = this.#line;
    const { globalTable, logModule } = program;
    this.txn.comment([program.name, ...words].join(" ").replace(" ", ": "));
    const [global] = this.txn.rows(globalTable);
    if (global === undefined) this.txn.insert(globalTable, {});
    try {
      for (const [index, { command }] of commands.entries()) {
        withCommandIndex(index, () => command.handler?.run?.(this.#createContext(index)));
      }
    } catch (error) {
      if (error instanceof TryAgain) return "wait";
      throw error;
    }
    // The transaction omits a write if the column already has the requested value. Add a `verify` for each
    // such column, so that the command line is retried if another client changes the column.
    this.txn.verifySkippedWrites();
    this.#incrementSequenceNumber();
    for (const warning of this.#symbols.check()) log.warn(logModule, warning);
    return "ran";
  }

  /**
   * Whether the output includes the UUIDs of inserted rows, which are not known until the server replies to
   * the commit.
   */
  get needsUuids(): boolean {
    return this.#outputs.some(({ remembered }) => remembered.length > 0);
  }

  /** Formats the output, given the permanent UUIDs of the inserted rows. */
  formatOutput(uuids: ReadonlyMap<Uuid, Uuid>): string {
    const { settings, commands } = this.#line;
    let result = "";
    let tables = 0;
    for (const [index, { command }] of commands.entries()) {
      const output = this.#outputs[index];
      if (output === undefined) continue;
      command.handler?.after?.({
        remembered: output.remembered,
        committedUuid: (temporary) => uuids.get(temporary) ?? temporary,
        print: (text) => {
          output.text += text;
        },
      });
      if (output.table !== null) {
        result += formatTable(output.table, settings.style, tables === 0);
        tables += 1;
      } else {
        result += settings.oneline ? `${escapeLine(output.text)}\n` : output.text;
      }
    }
    return result;
  }

  /** Increments nb_ic_cfg if --wait=sb was given. */
  #incrementSequenceNumber(): void {
    const { program, settings } = this.#line;
    if (!settings.wait) return;
    for (const row of this.txn.rows(program.globalTable)) {
      this.txn.increment(program.globalTable, row._uuid, "nb_ic_cfg", { force: this.#forceIncrement });
    }
  }

  #createContext(index: number): CommandContext {
    const { program, commands, log, settings } = this.#line;
    const { globalTable, recordNames, logModule } = program;
    const output = this.#outputs[index];
    const line = commands[index];
    if (output === undefined || line === undefined)
      throw new RangeError(`command index ${index} is out of range`);
    return {
      args: line.args,
      options: line.options,
      schema: this.#schema,
      recordNames,
      globalTable,
      txn: this.txn,
      symbols: this.#symbols,
      destroyed: this.#destroyed,
      print: (text) => {
        output.text += text;
      },
      printTable: (table) => {
        output.table = table;
      },
      warn: (message, module = logModule) => log.warn(module, message),
      inform: (message) => log.info(logModule, message),
      forceIncrement: () => {
        this.#forceIncrement = true;
        return settings.wait;
      },
      remember: (key) => output.remembered.push(key),
    };
  }

  /** Inserts an empty row for an `@name` that is used before a `create` command defines it. */
  #insertForwardReference(name: string): Uuid | null {
    const line = this.#line.commands.find(
      ({ command, options }) => command.name === "create" && options.get("id") === name,
    );
    if (line === undefined) return null;
    return this.txn.insert(findTable(this.#schema, line.args[0] ?? "").name, {});
  }
}

/** Formats output for `--oneline`: drops the final newline, and escapes other newlines and backslashes. */
function escapeLine(text: string): string {
  return text.replace(/\n$/, "").replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}
