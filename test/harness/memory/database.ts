/**
 * A database in memory whose rows are called by names. It keeps what a server keeps: else planners would be
 * tested with what can't be. And a little more: no row that nobody holds, and none that two rows hold.
 */
import { createHash } from "node:crypto";
import type {
  AnyRow,
  Atom,
  ChangeSet,
  ColumnName,
  ColumnSchema,
  DatabaseSchema,
  OvsSchema,
  ReplicaTable,
  Row,
  RowEdit,
  TableName,
  Uuid,
} from "ovsdb-client-ts";
import { isUuid, MemoryDatabase, parseSchema, TransactionError } from "ovsdb-client-ts";
import type { References } from "../../../packages/ovsdb-client-ts/src/memory/referring.ts";
import {
  referencesOf,
  referred,
  referringRows,
} from "../../../packages/ovsdb-client-ts/src/memory/referring.ts";
import { Layout } from "../../../packages/ovsdb-client-ts/src/replica/layout.ts";
import { encodeDatum, normalizeDatum } from "../../../packages/ovsdb-client-ts/src/wire/datum.ts";
import type { DatabaseName, RowSource } from "../../../src/core/model/index.ts";

/** A change that a server would refuse. */
export class Refused extends Error {}

export type AnyColumns = { readonly [column: string]: unknown };

/** A row that comes, one that changes, or one that goes; the latter two by their uuid. */
export type AnyEdit =
  | { readonly insert: string; readonly row: AnyColumns }
  | { readonly update: string; readonly uuid: string; readonly row: AnyColumns }
  | { readonly delete: string; readonly uuid: string };

const tokens = new Map<string, string>();

/** The uuid of a row that tests call by a name: always the same one. A uuid is itself. */
export function uuidFor(database: DatabaseName, table: string, token: string): Uuid {
  if (isUuid(token)) return token;
  const hex = createHash("sha1").update(`${database} ${table} ${token}`).digest("hex");
  const uuid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  tokens.set(uuid, token);
  return uuid;
}

/** What tests call a row. */
export function tokenOf(uuid: string): string {
  return tokens.get(uuid) ?? uuid;
}

const schemas = new Map<OvsSchema, DatabaseSchema>();

/** A schema, parsed once for all databases that have it. */
function parsed(schema: OvsSchema): DatabaseSchema {
  const known = schemas.get(schema) ?? parseSchema(schema);
  schemas.set(schema, known);
  return known;
}

export class NamedDatabase<S extends OvsSchema> implements RowSource<S> {
  readonly name: DatabaseName;
  /** The server's schema, as it would send it. */
  readonly served: OvsSchema;
  readonly #rows: MemoryDatabase<S>;
  readonly #description: S;
  readonly #described: DatabaseSchema;
  readonly #layouts: ReadonlyMap<string, Layout>;
  readonly #references: References;
  #inserted = 0;

  /** @param server what the server has: the description, unless it is an older one's */
  constructor(name: DatabaseName, description: S, server: OvsSchema = description) {
    this.name = name;
    this.served = server;
    this.#description = description;
    this.#described = parsed(description);
    this.#rows = new MemoryDatabase(description, parsed(server));
    this.#references = referencesOf(this.#described);
    this.#layouts = new Map(
      [...this.#described.tables.values()].map((table) => [
        table.name,
        new Layout(table, parsed(server).tables.get(table.name)),
      ]),
    );
  }

  get serverSchema(): DatabaseSchema {
    return this.#rows.serverSchema;
  }

  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    return this.#rows.table(name);
  }

  /** A table whose columns are not known at compile time. */
  store(name: string): ReplicaTable<AnyRow> {
    if (!this.#layouts.has(name)) throw new Refused(`${this.name} has no table ${name}`);
    return untyped(this.#rows, name);
  }

  /** All tables. */
  get stores(): Iterable<ReplicaTable<AnyRow>> {
    return [...this.#layouts.keys()].map((name) => this.store(name));
  }

  /**
   * Makes some changes at once, and what follows from them.
   *
   * @throws Refused, and then nothing has changed.
   */
  edit(edits: readonly AnyEdit[]): ChangeSet<OvsSchema> {
    const pending = new Map<Uuid, RowEdit>();
    for (const edit of edits) this.#edit(pending, edit);
    this.#check([...pending.values()]);
    return this.#rows.change(pending.values()) as unknown as ChangeSet<OvsSchema>;
  }

  #edit(pending: Map<Uuid, RowEdit>, edit: AnyEdit): void {
    const table = "insert" in edit ? edit.insert : "update" in edit ? edit.update : edit.delete;
    const now = (uuid: Uuid) =>
      pending.has(uuid) ? pending.get(uuid)?.row : (this.store(table).get(uuid) ?? null);
    if ("insert" in edit) {
      const { _uuid, ...columns } = edit.row;
      const uuid = this.#uuid(table, _uuid ?? this.#tokenFor(table, columns));
      if (now(uuid) !== null) throw new Refused(`there is a ${table} ${tokenOf(uuid)}`);
      pending.set(uuid, { table, uuid, row: this.#layout(table).decode(uuid, this.#json(table, columns)) });
      return;
    }
    const uuid = this.#uuid(table, edit.uuid);
    const old = now(uuid) ?? null;
    if (old === null) throw new Refused(`there is no ${table} ${edit.uuid}`);
    const row = "update" in edit ? this.#layout(table).replace(old, this.#json(table, edit.row)) : null;
    pending.set(uuid, { table, uuid, row });
  }

  #layout(table: string): Layout {
    const layout = this.#layouts.get(table);
    if (layout === undefined) throw new Refused(`${this.name} has no table ${table}`);
    return layout;
  }

  #uuid(table: string, token: unknown): Uuid {
    if (typeof token !== "string") throw new Refused(`${table}: ${String(token)} is no row's name`);
    return uuidFor(this.name, table, token);
  }

  /** Rows that have a name are called by it, and the only row of a table by that table's. */
  #tokenFor(table: string, columns: AnyColumns): unknown {
    if (this.#described.tables.get(table)?.maxRows === 1) return table;
    return columns.name ?? columns.logical_port ?? `${table} ${++this.#inserted}`;
  }

  #json(table: string, columns: AnyColumns): Record<string, unknown> {
    const entries = Object.entries(columns).map(([name, value]) => {
      const column = this.#described.tables.get(table)?.columns.get(name);
      if (column === undefined) throw new Refused(`${this.name} ${table} has no column ${name}`);
      return [name, encodeDatum(normalizeDatum(this.#resolve(value, column), column), column)];
    });
    return Object.fromEntries(entries);
  }

  /** References are written by the names of rows. */
  #resolve(value: unknown, { key }: ColumnSchema): unknown {
    const { refTable } = key;
    if (refTable === null) return value;
    const uuid = (token: unknown) => (token === null ? null : this.#uuid(refTable, token));
    return Array.isArray(value) || value instanceof Set ? [...value].map(uuid) : uuid(value);
  }

  /** Tries it on a copy. @throws Refused */
  #check(edits: readonly RowEdit[]): void {
    const trial = new MemoryDatabase(this.#description, this.serverSchema, this.#rows);
    try {
      const changes = trial.change(edits) as unknown as ChangeSet<OvsSchema>;
      const wrong = this.#findWrong(trial, edits, changes);
      if (wrong !== null) throw new Refused(wrong);
    } catch (error) {
      if (!(error instanceof TransactionError)) throw error;
      throw new Refused(error.message.replace(/[0-9a-f]{8}(?:-[0-9a-f]+){4}/g, tokenOf));
    }
  }

  /** What servers don't mind, and can't be all the same. */
  #findWrong(
    trial: MemoryDatabase<S>,
    edits: readonly RowEdit[],
    changes: ChangeSet<OvsSchema>,
  ): string | null {
    const lost = edits.find(({ table, uuid, row }) => row !== null && !untyped(trial, table).get(uuid));
    if (lost !== undefined) return `${lost.table} ${tokenOf(lost.uuid)} is held by no row`;
    // Nobody would know on which switch or router such a row is: not northd, and no planner. That can be
    // relied on where only this zone, or its administrator, writes.
    if (this.name !== "nb" && this.name !== "icNb") return null;
    for (const { table, new: row } of changes) {
      for (const referring of this.#references.in.get(table) ?? []) {
        if (this.#described.tables.get(referring.to)?.isRoot !== false) continue;
        // It counts for each router that has it.
        if (referring.to === "Logical_Router_Static_Route") continue;
        const holders = (uuid: Atom) =>
          (this.#references.to.get(referring.to) ?? []).reduce(
            (sum, one) => sum + referringRows(untyped(trial, one.table), one).count(uuid),
            0,
          );
        const twice = referred(row, referring).find((uuid) => holders(uuid) > 1);
        if (twice !== undefined) return `${referring.to} ${tokenOf(String(twice))} is held by two rows`;
      }
    }
    return null;
  }
}

function untyped<S extends OvsSchema>(database: MemoryDatabase<S>, table: string): ReplicaTable<AnyRow> {
  return database.table(table as TableName<S>) as unknown as ReplicaTable<AnyRow>;
}
