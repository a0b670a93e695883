/**
 * The interfaces that commands and programs implement.
 *
 * A command line runs in three steps. First, each command's `prerequisites` method declares the rows and
 * columns to monitor. Next, the `run` methods execute in one transaction, and their output is buffered. This
 * step is repeated if the transaction conflicts. Finally, after the commit, the `after` methods may change
 * the output.
 */
import type {
  ColumnSchema,
  DatabaseSchema,
  OvsSchema,
  Row,
  TableSchema,
  Transaction,
  Uuid,
  Where,
} from "ovsdb-client-ts";
import type { OutputTable } from "#commands/shared/datum/index";
import type { IcDatabaseName } from "#core/model/tables/databases";
import type { SymbolTable } from "./symbol-table.ts";

/** A row of any table. */
export type AnyRow = Row<OvsSchema, string>;

/** The transaction in which a command line runs. */
export type LineTransaction = Transaction<OvsSchema>;

/**
 * A command's options, keyed by name without the leading dashes. An option that was given without a value
 * maps to null.
 */
export type CommandOptions = ReadonlyMap<string, string | null>;

/**
 * The columns that hold record names, for each table. A command can identify a record by the value of one of
 * these columns instead of by UUID (see `lookup/records.ts`).
 */
export type RecordNames = Readonly<Record<string, readonly string[]>>;

/** Context in which a command declares the rows and columns that it needs. */
export interface PrerequisiteContext {
  readonly args: readonly string[];
  readonly options: CommandOptions;
  readonly schema: DatabaseSchema;
  readonly recordNames: RecordNames;
  readonly globalTable: string;
  /** Whether the command line has very many commands. */
  readonly isBulk: boolean;
  /**
   * Requests that the given columns of a table be monitored. `where` selects the rows, and defaults to all
   * rows. The replica contains all the data that any command has requested.
   */
  monitor(table: TableSchema, columns?: Iterable<ColumnSchema>, where?: Where): void;
  /** Logs a warning in OVS log format. `module` defaults to the program's log module. */
  warn(message: string, module?: string): void;
}

/** Context in which a command runs. */
export interface CommandContext extends Omit<PrerequisiteContext, "isBulk" | "monitor"> {
  /**
   * The transaction. Each command sees the changes that earlier commands made in this transaction.
   * If a column that was passed to `verify` has changed at commit time, the command line is retried. This keeps
   * its output, conditions and writes consistent with each other.
   */
  readonly txn: LineTransaction;
  readonly symbols: SymbolTable;
  /**
   * The rows of non-root tables that were passed to `destroy`. Later commands do not see these rows. However,
   * the server deletes these rows only if they are no longer referenced.
   */
  readonly destroyed: Set<Uuid>;
  /** Appends to the command's output. */
  print(text: string): void;
  /** Sets the command's output to a table, formatted according to the output options. */
  printTable(table: OutputTable): void;
  /**
   * Forces nb_ic_cfg to be incremented even if the transaction makes no other change. Returns false if --wait
   * was not given.
   */
  forceIncrement(): boolean;
  inform(message: string): void;
  /** Saves a value for the command's `after` method. */
  remember(key: string): void;
}

/** Context in which a command runs after the commit. */
export interface AfterContext {
  readonly remembered: readonly string[];
  /** Returns the permanent UUID of an inserted row. */
  committedUuid(temporary: string): string;
  /** Appends to the command's output. */
  print(text: string): void;
}

/** Definition of an `ovn-ic-nbctl` or `ovn-ic-sbctl` command. */
export interface Command {
  readonly name: string;
  /** The command's implementation. If omitted, the command does nothing. */
  readonly handler?: CommandHandler;
  /** Minimum and maximum number of arguments, excluding the command name. */
  readonly args: readonly [min: number, max: number];
  /** The arguments in the notation of `--commands`: `!REQUIRED ?OPTIONAL *ANY +SOME`. */
  readonly usage: string;
  /**
   * The options that the command accepts, such as `--may-exist`. An option that ends in `=`, such as `--id=`,
   * requires a value.
   */
  readonly options?: readonly string[];
  /** Whether the command never writes. */
  readonly readOnly?: boolean;
  /** The command's lines in `--help`. If omitted, the command is not listed. */
  readonly help?: readonly HelpLine[];
}

/** Implementation of a command. Each step is optional and must be safe to repeat. */
export interface CommandHandler {
  /** Declares the rows and columns that the command needs. */
  prerequisites?(context: PrerequisiteContext): void;
  run?(context: CommandContext): void;
  /** Runs after a successful commit. */
  after?(context: AfterContext): void;
}

/**
 * A line of `--help` output. It is either literal text, or a synopsis followed by a description. The
 * description starts at `column` (default 29).
 */
export type HelpLine = string | readonly [synopsis: string, text: string, column?: number];

/** Commands under one `--help` heading. A group without a heading is not listed. */
export interface CommandGroup {
  readonly heading: string | null;
  readonly commands: readonly Command[];
}

/** Properties that distinguish `ovn-ic-nbctl` from `ovn-ic-sbctl`. */
export interface Program {
  readonly name: string;
  /** Description in the first line of `--help`. */
  readonly title: string;
  readonly database: IcDatabaseName;
  /** Name of the database on the server. */
  readonly databaseName: string;
  /** The version of the newest supported schema. `loadSchema` returns that schema. */
  readonly schemaVersion: string;
  readonly loadSchema: () => Promise<OvsSchema>;
  /**
   * The tables of the newest supported schema, for `--help`. `singleton` is true for a table that holds at
   * most one row.
   */
  readonly tables: readonly (readonly [table: string, singleton: boolean])[];
  /**
   * The name of the single-row global table, such as IC_NB_Global. Every command line creates this row if it
   * is missing.
   */
  readonly globalTable: string;
  /** The module name under which warnings are logged. It is the same as in the corresponding OVN utility. */
  readonly logModule: string;
  readonly recordNames: RecordNames;
  readonly groups: readonly CommandGroup[];
}

/** Thrown by a command to rerun the command line after the next database change. */
export class TryAgain extends Error {
  override readonly name = "TryAgain";
}
