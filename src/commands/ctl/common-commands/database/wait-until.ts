import type { CommandHandler } from "#commands/ctl/command/index";
import { TryAgain } from "#commands/ctl/command/index";
import {
  createRowPredicate,
  findRecord,
  findTable,
  monitorRecords,
  parseColumnName,
  verifyColumns,
  verifyNameColumns,
} from "#commands/ctl/lookup/index";

export const waitUntil: CommandHandler = {
  prerequisites: (context) => {
    const [name = "", record = "", ...conditions] = context.args;
    const table = findTable(context.schema, name);
    monitorRecords(context, table, [record]);
    context.monitor(
      table,
      conditions.map((condition) => parseColumnName(condition, table)),
      false,
    );
  },
  run: (context) => {
    const [name = "", record = "", ...conditions] = context.args;
    const table = findTable(context.schema, name);
    const row = findRecord(context, table, record);
    if (row === undefined) throw new TryAgain(`no row "${record}" in table ${table.name} yet`);
    for (const condition of conditions) {
      if (!createRowPredicate(condition, table, context.symbols.resolve)(row)) throw new TryAgain(condition);
    }
    // The conditions must still be true when the transaction commits.
    verifyNameColumns(context, table, row);
    const columns = conditions.map((condition) => parseColumnName(condition, table).name);
    verifyColumns(context, table.name, row, columns);
  },
};
