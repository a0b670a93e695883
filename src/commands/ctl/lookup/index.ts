/** What the words of a command stand for: tables, columns, records, conditions. What others may use of it. */
export { parseColumnKey, parseColumnKeyValue, parseColumnName } from "./column-argument.ts";
export { buildWhereClause, createRowPredicate } from "./conditions.ts";
export {
  findRecord,
  getVisibleRows,
  monitorRecords,
  requireRecord,
  requireVerifiedRecord,
  verifyColumns,
  verifyNameColumns,
} from "./records.ts";
export { getColumnText, getGlobalRow, monitorTable, sortRowsBy } from "./table-access.ts";
export { findColumn, findTable } from "./tables.ts";
