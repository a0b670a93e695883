/** Derives the rows of RBAC_Permission from the policy. */
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { RBAC_POLICIES, ZONE_ROLE } from "./policy.ts";

/** The columns of one RBAC_Permission row. */
export interface PermissionRow {
  readonly table: string;
  readonly authorization: readonly string[];
  readonly insert_delete: boolean;
  readonly update: readonly string[];
}

/**
 * Returns the permissions of the zone role for an IC database. Tables and columns that the schema lacks are
 * omitted. A read-only table has no row, because the server refuses writes to a table without a permission.
 */
export function listPermissionRows({ name, tables }: OvsSchema): PermissionRow[] {
  return Object.entries(RBAC_POLICIES[name] ?? {}).flatMap(([table, permission]) => {
    const columns = tables[table]?.columns;
    if (permission === null || columns === undefined) return [];
    const { authorization, insertDelete } = permission;
    const update = permission.update.filter((column) => column in columns);
    return [{ table, authorization, insert_delete: insertDelete, update }];
  });
}

/** Builds the operations that insert the zone role and its permissions. */
export function buildRoleInsertion(schema: OvsSchema): JsonObject[] {
  const permissions = listPermissionRows(schema);
  const references = permissions.map(({ table }) => [table, ["named-uuid", table]]);
  return [
    ...permissions.map(({ authorization, update, ...row }) => ({
      op: "insert",
      table: "RBAC_Permission",
      "uuid-name": row.table,
      row: { ...row, authorization: ["set", [...authorization]], update: ["set", [...update]] },
    })),
    { op: "insert", table: "RBAC_Role", row: { name: ZONE_ROLE, permissions: ["map", references] } },
  ];
}
