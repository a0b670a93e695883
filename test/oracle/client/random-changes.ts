/** Random schemas and transactions for the Zoo database. */
import type {
  BaseType,
  ColumnSchema,
  DatabaseFile,
  JsonObject,
  JsonValue,
  OvsSchema,
  OvsTable,
} from "ovsdb-client-ts";
import { parseSchema } from "ovsdb-client-ts";
import { zoo } from "#client/test/fixtures/zoo";
import { pickRandom } from "#test/harness/random";

/** The schema and the rows of a database. */
export type State = Pick<DatabaseFile, "schema" | "tables">;

/** There are few values of each type, so that differences often remove elements. */
const ATOMS: Record<BaseType["type"], JsonValue[]> = {
  integer: [0, 1, 7, -3, 2n ** 63n - 1n, -(2n ** 53n) - 1n],
  real: [0, 0.5, -2, 1e100],
  boolean: [false, true],
  string: ["", "a", "b", 'quote " and\nline', "é😀", "OVSDB JSON 1"],
  uuid: [0, 1, 2].map((digit) => ["uuid", `00000000-0000-0000-0000-00000000000${digit}`]),
};

/** Returns a variant of the schema, with other tables, columns and root tables. */
export function generateSchema(random: () => number): OvsSchema {
  const { Keeper, Animal, Cage, Oddity } = zoo.tables;
  const dropColumns = (columns: OvsTable["columns"]) =>
    Object.fromEntries(Object.entries(columns).filter((_, index) => index === 0 || random() < 0.8));
  const { pair, onePair, named } = Oddity.columns;
  // Random values would mostly violate the range of `small`. Open vSwitch 3.1 misreads its own differences for
  // `few`, a set whose default is not empty, so that column has a separate test.
  const { small, few, ...cageColumns } = Cage.columns;
  const tables = {
    Keeper: { isRoot: true, columns: dropColumns(Keeper.columns) },
    Animal: { isRoot: random() < 0.3, columns: { name: Animal.columns.name } },
    Cage: { isRoot: true, columns: dropColumns(cageColumns) },
    ...(random() < 0.7 && { Oddity: { isRoot: true, columns: dropColumns({ pair, onePair, named }) } }),
  };
  return { ...zoo, tables };
}

/** Returns the operations of a transaction. The server may reject it for violating a constraint. */
export function generateOperations(random: () => number, { schema, tables }: State): JsonObject[] {
  const listUuids = (table: string) => (tables[table] ?? []).map((row) => row._uuid ?? null);
  const animal = generateUuid(random);
  const animals = [["uuid", animal], ...listUuids("Animal")];
  const operations: JsonObject[] = [{ op: "insert", table: "Animal", row: {}, uuid: animal }];
  for (const { name: table, columns } of parseSchema(schema).tables.values()) {
    const written = [...columns.values()].filter(() => random() < 0.5);
    const row = Object.fromEntries(
      written.map((column) => [column.name, generateValue(random, column, animals)]),
    );
    const uuid = pickRandom(random, [null, ...listUuids(table)]);
    const where = [["_uuid", "==", uuid]];
    if (uuid === null) operations.push({ op: "insert", table, row, uuid: generateUuid(random) });
    else if (random() < 0.1) return [{ op: "delete", table, where }];
    else operations.push({ op: "update", table, where, row });
  }
  return [...operations, { op: "comment", comment: "random\nchange" }];
}

/** UUIDs determine the order of rows, so they must depend only on the seed. */
function generateUuid(random: () => number): string {
  return "xxxxxxxx-xxxx-4000-8000-000000000000".replaceAll("x", () => Math.floor(random() * 16).toString(16));
}

function generateValue(random: () => number, column: ColumnSchema, animals: JsonValue[]): JsonValue {
  const { key, value, min, max } = column;
  const pickAtom = (base: BaseType) =>
    pickRandom(random, base.refTable === null ? ATOMS[base.type] : animals);
  const length = Math.min(max, min + Math.floor(random() * 4));
  const keys = [...new Set(Array.from({ length }, () => pickAtom(key)))];
  return value === null ? ["set", keys] : ["map", keys.map((atom) => [atom, pickAtom(value)])];
}
