import type { CommandHandler } from "#commands/ctl/command/index";
import { TryAgain } from "#commands/ctl/command/index";
import {
  createRowPredicate,
  findRecord,
  findTable,
  monitorRecordColumns,
  parseColumnName,
  verifyNameColumns,
} from "#commands/ctl/lookup/index";

export const waitUntil: CommandHandler = {
  prerequisites: (context) =>
    monitorRecordColumns(context, (table, conditions) =>
      conditions.map((condition) => parseColumnName(condition, table)),
    ),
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
    context.txn.verify(table.name, row._uuid, columns);
  },
};
