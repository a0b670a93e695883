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
import type { ReferenceColumns } from "#client/src/memory/reference-columns";
import {
  getReferenceColumns,
  getReferencedUuids,
  getReferrerIndex,
} from "#client/src/memory/reference-columns";
import { RowLayout } from "#client/src/replica/row-layout";
import { encodeDatum, normalizeDatum } from "#client/src/wire/datum";
import type { DatabaseName, RowSource } from "#core/model/index";

/** A change that a server would refuse. */
export class FixtureError extends Error {}

export type AnyColumns = { readonly [column: string]: unknown };

/** A row that comes, one that changes, or one that goes; the latter two by their uuid. */
export type AnyEdit =
  | { readonly insert: string; readonly row: AnyColumns }
  | { readonly update: string; readonly uuid: string; readonly row: AnyColumns }
  | { readonly delete: string; readonly uuid: string };

const labelsByUuid = new Map<string, string>();

/** The uuid of a row that tests call by a name: always the same one. A uuid is itself. */
export function labelToUuid(database: DatabaseName, table: string, label: string): Uuid {
  if (isUuid(label)) return label;
  const hex = createHash("sha1").update(`${database} ${table} ${label}`).digest("hex");
  const uuid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  labelsByUuid.set(uuid, label);
  return uuid;
}

/** What tests call a row. */
export function uuidToLabel(uuid: string): string {
  return labelsByUuid.get(uuid) ?? uuid;
}

const schemas = new Map<OvsSchema, DatabaseSchema>();

/** A schema, parsed once for all databases that have it. */
function parseSchemaCached(schema: OvsSchema): DatabaseSchema {
  const known = schemas.get(schema) ?? parseSchema(schema);
  schemas.set(schema, known);
  return known;
}

export class FixtureDatabase<S extends OvsSchema> implements RowSource<S> {
  readonly name: DatabaseName;
  /** The server's schema, as it would send it. */
  readonly serverSchemaJson: OvsSchema;
  readonly #rows: MemoryDatabase<S>;
  readonly #description: S;
  readonly #described: DatabaseSchema;
  readonly #layouts: ReadonlyMap<string, RowLayout>;
  readonly #references: ReferenceColumns;
  #inserted = 0;

  /** @param server what the server has: the description, unless it is an older one's */
  constructor(name: DatabaseName, description: S, server: OvsSchema = description) {
    this.name = name;
    this.serverSchemaJson = server;
    this.#description = description;
    this.#described = parseSchemaCached(description);
    this.#rows = new MemoryDatabase(description, parseSchemaCached(server));
    this.#references = getReferenceColumns(this.#described);
    this.#layouts = new Map(
      [...this.#described.tables.values()].map((table) => [
        table.name,
        new RowLayout(table, parseSchemaCached(server).tables.get(table.name)),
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
    if (!this.#layouts.has(name)) throw new FixtureError(`${this.name} has no table ${name}`);
    return getUntypedTable(this.#rows, name);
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
      const uuid = this.#uuid(table, _uuid ?? this.#defaultLabel(table, columns));
      if (now(uuid) !== null) throw new FixtureError(`there is a ${table} ${uuidToLabel(uuid)}`);
      pending.set(uuid, { table, uuid, row: this.#layout(table).decode(uuid, this.#json(table, columns)) });
      return;
    }
    const uuid = this.#uuid(table, edit.uuid);
    const old = now(uuid) ?? null;
    if (old === null) throw new FixtureError(`there is no ${table} ${edit.uuid}`);
    const row = "update" in edit ? this.#layout(table).replace(old, this.#json(table, edit.row)) : null;
    pending.set(uuid, { table, uuid, row });
  }

  #layout(table: string): RowLayout {
    const layout = this.#layouts.get(table);
    if (layout === undefined) throw new FixtureError(`${this.name} has no table ${table}`);
    return layout;
  }

  #uuid(table: string, label: unknown): Uuid {
    if (typeof label !== "string") throw new FixtureError(`${table}: ${String(label)} is no row's name`);
    return labelToUuid(this.name, table, label);
  }

  /** Rows that have a name are called by it, and the only row of a table by that table's. */
  #defaultLabel(table: string, columns: AnyColumns): unknown {
    if (this.#described.tables.get(table)?.maxRows === 1) return table;
    return columns.name ?? columns.logical_port ?? `${table} ${++this.#inserted}`;
  }

  #json(table: string, columns: AnyColumns): Record<string, unknown> {
    const entries = Object.entries(columns).map(([name, value]) => {
      const column = this.#described.tables.get(table)?.columns.get(name);
      if (column === undefined) throw new FixtureError(`${this.name} ${table} has no column ${name}`);
      return [name, encodeDatum(normalizeDatum(this.#resolve(value, column), column), column)];
    });
    return Object.fromEntries(entries);
  }

  /** References are written by the names of rows. */
  #resolve(value: unknown, { key }: ColumnSchema): unknown {
    const { refTable } = key;
    if (refTable === null) return value;
    const uuid = (label: unknown) => (label === null ? null : this.#uuid(refTable, label));
    return Array.isArray(value) || value instanceof Set ? [...value].map(uuid) : uuid(value);
  }

  /** Tries it on a copy. @throws Refused */
  #check(edits: readonly RowEdit[]): void {
    const trial = new MemoryDatabase(this.#description, this.serverSchema, this.#rows);
    try {
      const changes = trial.change(edits) as unknown as ChangeSet<OvsSchema>;
      const violation = this.#findOwnershipViolation(trial, edits, changes);
      if (violation !== null) throw new FixtureError(violation);
    } catch (error) {
      if (!(error instanceof TransactionError)) throw error;
      throw new FixtureError(error.message.replace(/[0-9a-f]{8}(?:-[0-9a-f]+){4}/g, uuidToLabel));
    }
  }

  /** What servers don't mind, and can't be all the same. */
  #findOwnershipViolation(
    trial: MemoryDatabase<S>,
    edits: readonly RowEdit[],
    changes: ChangeSet<OvsSchema>,
  ): string | null {
    const lost = edits.find(
      ({ table, uuid, row }) => row !== null && !getUntypedTable(trial, table).get(uuid),
    );
    if (lost !== undefined) return `${lost.table} ${uuidToLabel(lost.uuid)} is held by no row`;
    // Nobody would know on which switch or router such a row is: not northd, and no planner. That can be
    // relied on where only this zone, or its administrator, writes.
    if (this.name !== "nb" && this.name !== "icNb") return null;
    for (const { table, new: row } of changes) {
      for (const referring of this.#references.byTable.get(table) ?? []) {
        if (this.#described.tables.get(referring.to)?.isRoot !== false) continue;
        // It counts for each router that has it.
        if (referring.to === "Logical_Router_Static_Route") continue;
        const countReferrers = (uuid: Atom) =>
          (this.#references.byTarget.get(referring.to) ?? []).reduce(
            (sum, one) => sum + getReferrerIndex(getUntypedTable(trial, one.table), one).count(uuid),
            0,
          );
        const twice = getReferencedUuids(row, referring).find((uuid) => countReferrers(uuid) > 1);
        if (twice !== undefined) return `${referring.to} ${uuidToLabel(String(twice))} is held by two rows`;
      }
    }
    return null;
  }
}

function getUntypedTable<S extends OvsSchema>(
  database: MemoryDatabase<S>,
  table: string,
): ReplicaTable<AnyRow> {
  return database.table(table as TableName<S>) as unknown as ReplicaTable<AnyRow>;
}
