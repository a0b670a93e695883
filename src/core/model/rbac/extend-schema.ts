/** Adds the RBAC tables and columns to an IC database schema, and removes them again. */
import type { OvsSchema, OvsTable } from "ovsdb-client-ts";
import { OWNER_COLUMN, RBAC_POLICIES } from "./policy.ts";

const STRING_SET = { key: "string", min: 0, max: "unlimited" } as const;

/** The tables that ovsdb-server reads to enforce RBAC (ovsdb-server(7), section 3.2). */
const RBAC_TABLES = {
  RBAC_Role: {
    columns: {
      name: { type: "string" },
      permissions: {
        type: { ...STRING_SET, value: { type: "uuid", refTable: "RBAC_Permission", refType: "weak" } },
      },
    },
    isRoot: true,
  },
  RBAC_Permission: {
    columns: {
      table: { type: "string" },
      authorization: { type: STRING_SET },
      insert_delete: { type: "boolean" },
      update: { type: STRING_SET },
    },
    isRoot: true,
  },
} as const satisfies Record<string, OvsTable>;

/** Returns the name of the column that RBAC adds to a table, if any. */
function findAddedColumn(database: string, table: string): string | undefined {
  if (table === "Connection") return "role";
  return RBAC_POLICIES[database]?.[table]?.authorization.find((column) => column === OWNER_COLUMN);
}

/**
 * Returns a schema with the RBAC tables, `Connection.role` and the owner columns. The checksum is omitted,
 * because it would no longer match. Extending a schema twice has no further effect.
 */
export function extendSchema({ name, version, tables }: OvsSchema): OvsSchema {
  const extended = Object.entries(tables).map(([table, definition]): [string, OvsTable] => {
    const added = findAddedColumn(name, table);
    if (added === undefined) return [table, definition];
    return [table, { ...definition, columns: { ...definition.columns, [added]: { type: "string" } } }];
  });
  return { name, version, tables: { ...Object.fromEntries(extended), ...RBAC_TABLES } };
}

/** Removes everything that `extendSchema` adds. */
export function reduceSchema({ name, version, tables }: OvsSchema): OvsSchema {
  const reduced = Object.entries(tables)
    .filter(([table]) => !(table in RBAC_TABLES))
    .map(([table, definition]): [string, OvsTable] => {
      const added = findAddedColumn(name, table);
      const columns = Object.entries(definition.columns).filter(([column]) => column !== added);
      return [table, { ...definition, columns: Object.fromEntries(columns) }];
    });
  return { name, version, tables: Object.fromEntries(reduced) };
}
