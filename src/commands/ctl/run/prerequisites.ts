import type { ColumnSchema, Condition, DatabaseSchema } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { PrerequisiteContext } from "../command/index.ts";
import type { ParsedCommandLine } from "./command-line.ts";
import { isBulkCommandLine, withCommandIndex } from "./command-line.ts";

/** Columns and rows to monitor in one table. */
export interface TablePrerequisites {
  readonly columns: Set<string>;
  where: Condition[] | boolean;
}

/** Columns and rows to monitor, by table name. */
export type Prerequisites = ReadonlyMap<string, TablePrerequisites>;

/**
 * Collects the prerequisites of all commands.
 *
 * @throws CommandError for an unknown table or column.
 */
export function collectPrerequisites(
  line: Pick<ParsedCommandLine, "program" | "commands" | "log" | "settings">,
  schema: DatabaseSchema,
): Prerequisites {
  const { program, log, settings } = line;
  const { globalTable, recordNames, logModule } = program;
  if (!schema.tables.has(globalTable)) {
    throw new CommandError(`wrong database for ${program.name}: ${schema.name} has no table ${globalTable}`);
  }
  // Always monitor the global table, to detect whether its row exists.
  const requests = new Map<string, TablePrerequisites>([[globalTable, { columns: new Set(), where: true }]]);
  const monitor: PrerequisiteContext["monitor"] = (table, columns = [], where = true) => {
    const request = requests.get(table.name) ?? { columns: new Set(), where: false };
    for (const column of columns) request.columns.add(column.name);
    if (where === true || request.where === true) request.where = true;
    else if (where !== false) request.where = appendConditions(request.where, where);
    requests.set(table.name, request);
  };
  const warn: PrerequisiteContext["warn"] = (message, module = logModule) => log.warn(module, message);
  const isBulk = isBulkCommandLine(line);
  for (const [index, { command, args, options }] of line.commands.entries()) {
    withCommandIndex(index, () =>
      command.handler?.prerequisites?.({
        args,
        options,
        schema,
        recordNames,
        globalTable,
        isBulk,
        monitor,
        warn,
      }),
    );
  }
  if (settings.wait) {
    for (const column of requireSequenceColumns(schema, globalTable))
      requests.get(globalTable)?.columns.add(column.name);
  }
  return requests;
}

/**
 * Appends to the array in place. Copying the array would be slow, because a command line may refer to 10,000
 * rows.
 */
function appendConditions(known: Condition[] | false, more: readonly Condition[]): Condition[] {
  const all = known || [];
  for (const condition of more) all.push(condition);
  return all;
}

const SEQUENCE_COLUMNS = ["nb_ic_cfg", "sb_ic_cfg"];

/**
 * Returns the columns that hold the sequence numbers for `--wait=sb`.
 *
 * @throws CommandError if the server's schema lacks these columns.
 */
function requireSequenceColumns(schema: DatabaseSchema, globalTable: string): ColumnSchema[] {
  return SEQUENCE_COLUMNS.map((name) => {
    const column = schema.tables.get(globalTable)?.columns.get(name);
    if (column !== undefined) return column;
    throw new CommandError(
      `--wait=sb: the database (${schema.name} ${schema.version}) lacks column ${name} of table ${globalTable}; ` +
        "upgrade its schema",
    );
  });
}
