/** Generates random insertions, deletions, moves and column updates, singly or in batches. */
import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/index";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import { uuidToLabel } from "#test/harness/memory/fixture-database";
import type { MemoryZone } from "#test/harness/memory/memory-zone";
import type { RandomSource } from "./random-source.ts";
import type { ValueGenerators } from "./value-generators.ts";
import { VALUE_GENERATORS } from "./value-generators.ts";

export interface RandomChange {
  readonly database: DatabaseName;
  readonly edits: readonly AnyEdit[];
}

type AnyValueGenerator = (rng: RandomSource, now: unknown) => unknown;

/**
 * The parent table of each non-root table, together with the parent's column that references the child rows.
 */
const PARENT_COLUMNS: Readonly<Record<string, { readonly table: string; readonly column: string }>> = {
  "nb.Logical_Switch_Port": { table: "Logical_Switch", column: "ports" },
  "nb.Logical_Router_Port": { table: "Logical_Router", column: "ports" },
  "nb.Logical_Router_Static_Route": { table: "Logical_Router", column: "static_routes" },
  "sb.Encap": { table: "Chassis", column: "encaps" },
  "icNb.Transit_Switch_Port": { table: "Transit_Switch", column: "ports" },
  "icNb.Transit_Router_Port": { table: "Transit_Router", column: "ports" },
  "icSb.Encap": { table: "Gateway", column: "encaps" },
};

/** Tables that always have exactly one row. */
const SINGLETON_TABLES = ["NB_Global", "SB_Global", "IC_NB_Global", "IC_SB_Global", "Availability_Zone"];

/** Small tables that affect many work items. */
const HIGH_FANOUT_TABLES = ["NB_Global", "Chassis", "Transit_Switch", "Transit_Switch_Port", "Gateway"];

export class ChangeGenerator {
  readonly #rng: RandomSource;
  readonly #memoryZone: MemoryZone;
  readonly #generators: ValueGenerators;
  #insertCount = 0;

  constructor(rng: RandomSource, memoryZone: MemoryZone, generators = VALUE_GENERATORS) {
    this.#generators = generators;
    this.#rng = rng;
    this.#memoryZone = memoryZone;
  }

  /** Returns a random change, which may be invalid. */
  next(): RandomChange {
    const rng = this.#rng;
    if (rng.withProbability(0.01)) return { database: "icSb", edits: this.#takeName() };
    const database = rng.pickOne(DATABASE_NAMES);
    const count = rng.withProbability(0.7) ? 1 : 2 + rng.below(3);
    return { database, edits: Array.from({ length: count }, () => this.#edits(database)).flat() };
  }

  /** Renames the local zone's row, and assigns the previous name to another zone's row. */
  #takeName(): readonly AnyEdit[] {
    const table = "Availability_Zone";
    return [
      { update: table, uuid: "az1", row: { name: "rome" } },
      { update: table, uuid: this.#rng.pickOne(["az2", "az3"]), row: { name: "az1" } },
    ];
  }

  #edits(database: DatabaseName): readonly AnyEdit[] {
    const rng = this.#rng;
    // Generators are looked up by table and column name.
    const tables = Object.entries(this.#generators[database]) as [
      string,
      Readonly<Record<string, AnyValueGenerator>>,
    ][];
    const [table, columns] = rng.pickOne(
      rng.withProbability(0.2) ? tables.filter(([name]) => HIGH_FANOUT_TABLES.includes(name)) : tables,
    );
    const what = SINGLETON_TABLES.includes(table) ? 0 : rng.below(10);
    const uuid = this.#row(database, table);
    if (uuid === null || what === 9) return this.#insert(database, table, columns);
    if (what === 8) return this.#delete(database, table, uuid);
    if (what === 7) return this.#move(database, table, uuid);
    const column = rng.pickOne(Object.keys(columns));
    const now: unknown = this.#memoryZone.databases[database].store(table).get(uuid)?.[column];
    return [{ update: table, uuid, row: { [column]: columns[column]?.(rng, now) } }];
  }

  /** Picks a row. Recent rows are preferred because they are more likely to cause conflicts. */
  #row(database: DatabaseName, table: string): string | null {
    const all = [...this.#memoryZone.databases[database].store(table)];
    if (all.length === 0) return null;
    return this.#rng.pickOne(this.#rng.withProbability(0.3) ? all.slice(-2) : all)._uuid;
  }

  #insert(
    database: DatabaseName,
    table: string,
    columns: Readonly<Record<string, AnyValueGenerator>>,
  ): readonly AnyEdit[] {
    const uuid = `made ${++this.#insertCount}`;
    const values = Object.entries(columns).map(([column, value]) => [column, value(this.#rng, undefined)]);
    const row = { ...Object.fromEntries(values), _uuid: uuid };
    return [{ insert: table, row }, ...this.#attach(database, table, uuid)];
  }

  /** Adds a child row to a random parent. */
  #attach(database: DatabaseName, table: string, uuid: string): readonly AnyEdit[] {
    const parentColumn = PARENT_COLUMNS[`${database}.${table}`];
    const parent = parentColumn === undefined ? null : this.#row(database, parentColumn.table);
    if (parentColumn === undefined || parent === null) return [];
    const held = this.#listChildren(database, parentColumn.table, parentColumn.column, parent);
    return [{ update: parentColumn.table, uuid: parent, row: { [parentColumn.column]: [...held, uuid] } }];
  }

  #listChildren(database: DatabaseName, table: string, column: string, uuid: string): readonly string[] {
    const held = this.#memoryZone.databases[database].store(table).get(uuid)?.[column];
    return Array.isArray(held) ? held.map(String) : [];
  }

  #delete(database: DatabaseName, table: string, uuid: string): readonly AnyEdit[] {
    return PARENT_COLUMNS[`${database}.${table}`] === undefined
      ? [{ delete: table, uuid }]
      : this.#detach(database, table, uuid);
  }

  #detach(database: DatabaseName, table: string, uuid: string): readonly AnyEdit[] {
    const parentColumn = PARENT_COLUMNS[`${database}.${table}`];
    if (parentColumn === undefined) return [];
    return [...this.#memoryZone.databases[database].store(parentColumn.table)].flatMap((row) => {
      const held = this.#listChildren(database, parentColumn.table, parentColumn.column, row._uuid);
      const left = held.filter((heldUuid) => heldUuid !== uuid);
      // A chassis or gateway needs at least one encap.
      if (left.length === held.length || (left.length === 0 && parentColumn.column === "encaps")) return [];
      return [{ update: parentColumn.table, uuid: row._uuid, row: { [parentColumn.column]: left } }];
    });
  }

  /** Moves a child row to another parent. A static route may also remain in its old parent. */
  #move(database: DatabaseName, table: string, uuid: string): readonly AnyEdit[] {
    const released = this.#detach(database, table, uuid);
    const held = this.#attach(database, table, uuid);
    const [from, to] = [released[0], held[0]];
    if (from === undefined || to === undefined || !("update" in from && "update" in to)) return [];
    if (released.some((edit) => "update" in edit && edit.uuid === to.uuid)) return [];
    const isShared = table === "Logical_Router_Static_Route" && this.#rng.withProbability(0.5);
    return isShared ? held : [...released, ...held];
  }
}

export function describeChange({ database, edits }: RandomChange): string {
  const lines = edits.map((edit) => {
    const { row } = "row" in edit ? edit : { row: {} };
    const values = Object.entries(row).map(([column, value]) => `${column}=${formatValue(value)}`);
    if ("insert" in edit) return `+ ${edit.insert} ${values.join(" ")}`;
    const uuid = uuidToLabel(edit.uuid);
    return "update" in edit ? `~ ${edit.update} ${uuid}: ${values.join(" ")}` : `- ${edit.delete} ${uuid}`;
  });
  return `${database} ${lines.join("; ")}`;
}

function formatValue(value: unknown): string {
  if (value instanceof Map)
    return `{${[...value].map(([key, mapValue]) => `${key}=${uuidToLabel(String(mapValue))}`).join(" ")}}`;
  if (Array.isArray(value)) return `[${value.map((element) => uuidToLabel(String(element))).join(" ")}]`;
  return typeof value === "string" ? uuidToLabel(value) : String(value);
}
