/** Generates every kind of write from a schema, and checks which writes a server accepts from a zone. */
import { randomUUID } from "node:crypto";
import type { JsonObject, JsonValue, OvsdbClient, OvsSchema, OvsTable } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect } from "vitest";
import { reduceSchema } from "#core/model/rbac/index";
import { getRowUuid, getSelectedRows, selectAll, transact } from "#test/harness/databases/transact";
import type { TableAccess } from "./expected-access.ts";
import { EXPECTED_ACCESS } from "./expected-access.ts";

/** The zone whose credentials are tested. */
export const TESTED_ZONE = "az1";

/** The kinds of row that each table is given. OVN's controller writes rows without an owner. */
const ROW_KINDS = [
  { name: "own", owner: TESTED_ZONE, target: "az2" },
  { name: "foreign", owner: "az2", target: "az3" },
  { name: "unowned", owner: "", target: "az3" },
  { name: "targeting", owner: "az3", target: TESTED_ZONE },
] as const;
type RowKind = (typeof ROW_KINDS)[number];

/** The tables whose rows configure the server. The test uses their existing rows. */
const CONFIGURED_TABLES = /^(IC_.B_Global|Connection|RBAC_.*)$/;

type ColumnType = OvsTable["columns"][string]["type"];
type BaseType = Exclude<ColumnType, string>["key"];

interface Write {
  readonly title: string;
  readonly operation: JsonObject;
  readonly isAllowed: boolean;
}

/** The UUIDs of each table's rows, in the order of `ROW_KINDS`. */
type RowUuids = ReadonlyMap<string, readonly string[]>;

/** Returns the tables and columns of a schema that `EXPECTED_ACCESS` does not classify. */
export function listUnclassified({ tables }: OvsSchema): string[] {
  return Object.entries(tables).flatMap(([table, { columns }]) => {
    const access = EXPECTED_ACCESS[table];
    if (access === undefined) return [table];
    if (access === "read-only") return [];
    return Object.keys(columns)
      .filter((column) => access.updatable.includes(column) === access.fixed.includes(column))
      .map((column) => `${table}.${column}`);
  });
}

function getAccess(table: string): TableAccess | undefined {
  const access = EXPECTED_ACCESS[table];
  return access === "read-only" ? undefined : access;
}

/** Returns a valid atom. Different values of `n` give different atoms, unless the type has too few values. */
function createAtom(type: BaseType, n: number, uuids: RowUuids): JsonValue {
  const base = typeof type === "string" ? { type } : type;
  const choices: unknown = "enum" in base ? base.enum : undefined;
  if (Array.isArray(choices)) return choices[1][n % choices[1].length];
  if (base.type === "string") return `value${n}`;
  if (base.type === "boolean") return n % 2 === 0;
  if (base.type !== "uuid") return 1000 + n;
  const rows = ("refTable" in base && uuids.get(base.refTable ?? "")) || [randomUUID()];
  return ["uuid", rows[n % rows.length] ?? ""];
}

function createValue(type: ColumnType, n: number, uuids: RowUuids): JsonValue {
  if (typeof type === "string") return createAtom(type, n, uuids);
  const key = createAtom(type.key, n, uuids);
  return type.value === undefined ? key : ["map", [[key, createAtom(type.value, n, uuids)]]];
}

function createRow(schema: OvsSchema, table: string, kind: RowKind, n: number, uuids: RowUuids): JsonObject {
  const columns = Object.entries(schema.tables[table]?.columns ?? {});
  const row = Object.fromEntries(columns.map(([column, { type }]) => [column, createValue(type, n, uuids)]));
  const access = getAccess(table);
  if (access?.owner) row[access.owner] = kind.owner;
  if (access?.target) row[access.target] = kind.target;
  return row;
}

/** Returns the mutators that apply to a type. RFC 7047 defines none for a single string, boolean or UUID. */
function listMutators(type: ColumnType): string[] {
  const { key, min = 1, max = 1 } = typeof type === "string" ? { key: type } : type;
  if (max !== 1) return ["insert", "delete"];
  if (min === 0) return ["delete"];
  return (typeof key === "string" ? key : key.type) === "integer" ? ["+="] : [];
}

/** Gives each table one row of each kind, or one row in total if the table has a row limit. */
async function insertRows(admin: OvsdbClient, schema: OvsSchema): Promise<RowUuids> {
  const uuids = new Map<string, string[]>();
  for (const [table, { maxRows }] of Object.entries(schema.tables)) {
    const [existing] = await transact(admin, [selectAll(table)]);
    const created = ROW_KINDS.slice(0, maxRows).map(() => randomUUID());
    uuids.set(table, CONFIGURED_TABLES.test(table) ? getSelectedRows(existing).map(getRowUuid) : created);
  }
  const operations = [...uuids].flatMap(([table, rows]): JsonObject[] => {
    // The server deletes an SSL row that the global row does not refer to.
    const ssl = ["uuid", uuids.get("SSL")?.[0] ?? ""];
    if (table.endsWith("_Global")) return [{ op: "update", table, where: [], row: { ssl } }];
    if (CONFIGURED_TABLES.test(table)) return [];
    return ROW_KINDS.slice(0, rows.length).map((kind, n) => {
      return { op: "insert", table, uuid: rows[n] ?? "", row: createRow(schema, table, kind, n, uuids) };
    });
  });
  await transact(admin, operations);
  return uuids;
}

function* generateWrites(schema: OvsSchema, table: string, uuids: RowUuids): Generator<Write> {
  const access = getAccess(table);
  const isShared = access?.owner === null;
  const rows = uuids.get(table) ?? [];
  for (const [n, kind] of ROW_KINDS.slice(0, rows.length).entries()) {
    const ownsRow =
      typeof access?.owner === "string" &&
      (kind.owner === TESTED_ZONE || (access.target !== undefined && kind.target === TESTED_ZONE));
    const where = [["_uuid", "==", ["uuid", rows[n] ?? ""]]];
    const write = (op: string, detail: string, members: JsonObject, isAllowed: boolean): Write => ({
      title: `${op} ${kind.name} ${table} ${detail}`.trim(),
      operation: { op, table, ...members },
      isAllowed,
    });
    const fresh = n + ROW_KINDS.length + 1;
    yield write("insert", "", { row: createRow(schema, table, kind, fresh, uuids) }, ownsRow);
    yield write("delete", "", { where }, ownsRow);
    // An update of the owner column tries to give an own row away, or to take over any other row.
    const changed = createRow(schema, table, ROW_KINDS[n === 0 ? 1 : 0], fresh, uuids);
    for (const [column, { type }] of Object.entries(schema.tables[table]?.columns ?? {})) {
      const isAllowed = (ownsRow || isShared) && access?.updatable.includes(column) === true;
      const value = changed[column] ?? null;
      yield write("update", column, { where, row: { [column]: value } }, isAllowed);
      if (n === 0 && !isShared)
        yield write("update", `${column} and all other rows`, { where: [], row: { [column]: value } }, false);
      for (const mutator of listMutators(type))
        yield write(
          "mutate",
          `${column} ${mutator}`,
          { where, mutations: [[column, mutator, value]] },
          isAllowed,
        );
    }
    if (n === 0) yield write("delete", "and all other rows", { where: [] }, false);
  }
}

/**
 * Sends a write, and returns `allowed` or the server's error. A write that should be allowed is rolled back,
 * so that all writes see the same rows.
 */
async function attemptWrite(zone: OvsdbClient, { operation, isAllowed }: Write): Promise<string> {
  const rollback = isAllowed ? [{ op: "abort" }] : [];
  const reply = await zone.session.request("transact", [zone.database, operation, ...rollback]);
  const [result] = Array.isArray(reply) ? reply.filter(isJsonObject) : [];
  if (result?.count === 1 || result?.uuid !== undefined) return "allowed";
  return result?.error === "permission error" ? "refused" : JSON.stringify(result);
}

/** Returns all rows, except for the connection status that the server maintains. */
async function dumpRows(admin: OvsdbClient, schema: OvsSchema): Promise<string[]> {
  const selects = Object.entries(schema.tables).map(([table, { columns }]) => {
    const stored = Object.keys(columns).filter((column) => !columns[column]?.ephemeral);
    return { op: "select", table, where: [], columns: ["_uuid", ...stored] };
  });
  const rows = (await transact(admin, selects)).flatMap(getSelectedRows);
  return rows.map((row) => JSON.stringify(Object.entries(row).sort())).sort();
}

/**
 * Asserts that a server accepts exactly the writes in `EXPECTED_ACCESS` from `TESTED_ZONE`, and refuses a
 * schema conversion.
 *
 * @param admin a client on an unrestricted listener of a database that has only its configuration rows
 * @param zone a client on the restricted listener of the same server
 */
export async function expectPermissionMatrix(
  admin: OvsdbClient,
  zone: OvsdbClient,
  schema: OvsSchema,
): Promise<void> {
  const uuids = await insertRows(admin, schema);
  const before = await dumpRows(admin, schema);
  const writes = Object.keys(schema.tables).flatMap((table) => [...generateWrites(schema, table, uuids)]);
  expect(new Set(writes.map(({ operation }) => operation.table))).toEqual(
    new Set(Object.keys(schema.tables)),
  );
  const outcomes = await Promise.all(writes.map((write) => attemptWrite(zone, write)));
  const unexpected = writes.flatMap(({ title, isAllowed }, i) =>
    outcomes[i] === (isAllowed ? "allowed" : "refused") ? [] : [`${title}: ${outcomes[i]}`],
  );
  expect(unexpected).toEqual([]);

  const stockSchema: JsonValue = JSON.parse(JSON.stringify(reduceSchema(schema)));
  await expect(zone.session.request("convert", [schema.name, stockSchema])).rejects.toThrow(
    /permission error/,
  );
  expect(await dumpRows(admin, schema)).toEqual(before);

  // The writes above were rolled back. Check that an allowed write can also be committed.
  const deletion = writes.find(({ title }) => title === "delete own Route");
  if (deletion === undefined) return;
  await transact(zone, [deletion.operation]);
  expect(await dumpRows(admin, schema)).toHaveLength(before.length - 1);
}
