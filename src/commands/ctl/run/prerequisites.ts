/** What a line's commands need of the database: asked of each one, once the schema is known. */
import type { ColumnSchema, Condition, DatabaseSchema } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { PrerequisiteContext } from "../command/index.ts";
import type { LoadedCommandLine } from "./load-handlers.ts";
import { withCommandIndex } from "./load-handlers.ts";

/** What is needed of a table. */
export interface TablePrerequisites {
  readonly columns: Set<string>;
  where: Condition[] | boolean;
}

/** What is needed, by table. */
export type Prerequisites = ReadonlyMap<string, TablePrerequisites>;

/**
 * Collects what a line needs.
 *
 * @throws CommandError for tables and columns that there aren't.
 */
export function collectPrerequisites(
  line: Pick<LoadedCommandLine, "program" | "commands" | "log" | "settings">,
  schema: DatabaseSchema,
): Prerequisites {
  const { program, log, settings } = line;
  const { globalTable, recordNames, logModule } = program;
  if (!schema.tables.has(globalTable)) {
    throw new CommandError(
      `database ${schema.name} of the server lacks table ${globalTable}; it is not the one for ${program.name}`,
    );
  }
  // No column of it unless a command asks: only whether there is a row.
  const requests = new Map<string, TablePrerequisites>([[globalTable, { columns: new Set(), where: true }]]);
  const monitor: PrerequisiteContext["monitor"] = (table, columns = [], where = true) => {
    const request = requests.get(table.name) ?? { columns: new Set(), where: false };
    for (const column of columns) request.columns.add(column.name);
    if (where === true || request.where === true) request.where = true;
    else if (where !== false) request.where = appendConditions(request.where, where);
    requests.set(table.name, request);
  };
  const warn: PrerequisiteContext["warn"] = (message, module = logModule) => log.warn(module, message);
  for (const [index, { handler, args, options }] of line.commands.entries()) {
    withCommandIndex(index, () =>
      handler.prerequisites?.({ args, options, schema, recordNames, globalTable, monitor, warn }),
    );
  }
  if (settings.wait) {
    for (const column of requireSequenceColumns(schema, globalTable))
      requests.get(globalTable)?.columns.add(column.name);
  }
  return requests;
}

/** Not a new list each time: a line may name 10,000 rows. */
function appendConditions(known: Condition[] | false, more: readonly Condition[]): Condition[] {
  const all = known || [];
  for (const condition of more) all.push(condition);
  return all;
}

/** By these columns changes are counted, for `--wait=sb`. */
const SEQUENCE_COLUMNS = ["nb_ic_cfg", "sb_ic_cfg"];

/**
 * The columns by which changes are counted.
 *
 * @throws CommandError if the server is too old to have them.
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
