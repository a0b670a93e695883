/** Resolves command arguments to tables, columns, records and conditions. */
export { parseColumnKey, parseColumnKeyValue, parseColumnName } from "./column-argument.ts";
export { buildWhereClause, createRowPredicate } from "./conditions.ts";
export {
  findRecord,
  listVisibleRows,
  monitorRecordColumns,
  monitorRecords,
  requireRecord,
  requireVerifiedRecord,
  verifyNameColumns,
} from "./records.ts";
export { getColumnText, getGlobalRow, monitorTable, sortRowsBy } from "./table-access.ts";
export { findColumn, findTable } from "./tables.ts";
