// Compares the RBAC configuration of a database with the policy.

import { isDeepStrictEqual } from "node:util";
import type { OvsSchema } from "ovsdb-client-ts";
import type { PermissionRow } from "#core/model/rbac/index";
import { extendSchema, listPermissionRows, reduceSchema, ZONE_ROLE } from "#core/model/rbac/index";
import type { Listener, RbacState } from "./database.ts";

const listColumns = ({ tables }: OvsSchema): string[] =>
  Object.entries(tables).flatMap(([table, { columns }]) =>
    Object.keys(columns).map((name) => `${table}.${name}`),
  );

/** Reports whether a schema has every table and column that RBAC needs. */
export function isExtended(schema: OvsSchema): boolean {
  const present = new Set(listColumns(schema));
  return listColumns(extendSchema(schema)).every((column) => present.has(column));
}

/** Reports whether a schema has none of the tables and columns that RBAC adds. */
export function isStock(schema: OvsSchema): boolean {
  return listColumns(reduceSchema(schema)).length === listColumns(schema).length;
}

/** Reports whether the database has exactly one zone role, with the permissions of the policy. */
export function hasCorrectRole({ schema, roles }: RbacState): boolean {
  const normalize = (rows: readonly PermissionRow[]) =>
    new Map(
      rows.map((row) => [row.table, [new Set(row.authorization), row.insert_delete, new Set(row.update)]]),
    );
  const installed = roles.map(({ permissions }) => normalize(permissions));
  return isDeepStrictEqual(installed, [normalize(listPermissionRows(schema))]);
}

/** Reports whether `rbac enable` added a listener that no longer has the zone role. */
export function hasLostRole({ isManaged, role }: Listener): boolean {
  return isManaged && role !== ZONE_ROLE;
}

/** Reports whether the server applies the zone role to the clients of a listener. */
export function isRestricted({ schema }: RbacState, { role }: Listener): boolean {
  return role === ZONE_ROLE && "RBAC_Role" in schema.tables;
}

/** The state of RBAC in one database or in both. */
export type RbacVerdict = "enabled" | "disabled" | "lost" | "drifted";

/** Determines the state of RBAC in a database, and lists the differences from the policy. */
export function assessDatabase(state: RbacState): { verdict: RbacVerdict; findings: string[] } {
  const { schema, hasOption, listeners } = state;
  const exposed = listeners
    .filter(hasLostRole)
    .map(({ target }) => `listener ${target} no longer has the role ${ZONE_ROLE}`);
  if (!("RBAC_Role" in schema.tables)) {
    if (!hasOption && exposed.length === 0) return { verdict: "disabled", findings: [] };
    return { verdict: "lost", findings: ["the schema no longer has the RBAC tables", ...exposed] };
  }
  const findings = [
    ...(isExtended(schema) ? [] : ["the schema lacks some of the RBAC columns"]),
    ...(hasCorrectRole(state) ? [] : [`the role ${ZONE_ROLE} is missing or differs from the policy`]),
    ...(hasOption ? [] : ["RBAC is not recorded as enabled, so its loss would not be detected"]),
    ...(listeners.some(({ role }) => role === ZONE_ROLE) ? [] : ["no listener is restricted"]),
    ...exposed,
  ];
  return { verdict: findings.length === 0 ? "enabled" : "drifted", findings };
}
