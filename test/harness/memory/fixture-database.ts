/**
 * An in-memory database whose rows are identified by labels. It enforces the same constraints as a real
 * server, so that reconcilers are not tested on impossible states. It also rejects orphaned rows and rows
 * with two parents.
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
import { getOrCreate } from "#core/util/maps";

/** The error thrown for a change that a real server would reject. */
export class FixtureError extends Error {}

export type AnyColumns = { readonly [column: string]: unknown };

/** An operation that inserts, updates or deletes a row. Updates and deletions identify the row by UUID. */
export type AnyEdit =
  | { readonly insert: string; readonly row: AnyColumns }
  | { readonly update: string; readonly uuid: string; readonly row: AnyColumns }
  | { readonly delete: string; readonly uuid: string };

const labelsByUuid = new Map<string, string>();
const uuidsByKey = new Map<string, Uuid>();

/** Returns the deterministic UUID for a label. If the label is already a UUID, it is returned unchanged. */
export function labelToUuid(database: DatabaseName, table: string, label: string): Uuid {
  if (isUuid(label)) return label;
  const key = `${database} ${table} ${label}`;
  const known = uuidsByKey.get(key);
  if (known !== undefined) return known;
  const hex = createHash("sha1").update(key).digest("hex");
  const uuid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  labelsByUuid.set(uuid, label);
  uuidsByKey.set(key, uuid);
  return uuid;
}

/** Returns the label of a row. */
export function uuidToLabel(uuid: string): string {
  return labelsByUuid.get(uuid) ?? uuid;
}

const schemas = new Map<OvsSchema, DatabaseSchema>();

function parseSchemaCached(schema: OvsSchema): DatabaseSchema {
  const known = schemas.get(schema) ?? parseSchema(schema);
  schemas.set(schema, known);
  return known;
}

export class FixtureDatabase<S extends OvsSchema> implements RowSource<S> {
  readonly name: DatabaseName;
  /** The server's schema in wire format. */
  readonly serverSchemaJson: OvsSchema;
  readonly #rows: MemoryDatabase<S>;
  readonly #description: S;
  readonly #described: DatabaseSchema;
  /** The layouts of the edited tables. Most fixtures use only a few tables. */
  readonly #layouts = new Map<string, RowLayout>();
  readonly #references: ReferenceColumns;
  #inserted = 0;

  /**
   * Creates an empty database.
   * @param server the schema of the simulated server. This parameter is needed only if the server's schema is
   * older than the client's schema (`description`).
   */
  constructor(name: DatabaseName, description: S, server: OvsSchema = description) {
    this.name = name;
    this.serverSchemaJson = server;
    this.#description = description;
    this.#described = parseSchemaCached(description);
    this.#rows = new MemoryDatabase(description, parseSchemaCached(server));
    this.#references = getReferenceColumns(this.#described);
  }

  get serverSchema(): DatabaseSchema {
    return this.#rows.serverSchema;
  }

  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    return this.#rows.table(name);
  }

  /** Returns a table with untyped rows. */
  store(name: string): ReplicaTable<AnyRow> {
    if (!this.#described.tables.has(name)) throw new FixtureError(`${this.name} has no table ${name}`);
    return getUntypedTable(this.#rows, name);
  }

  get stores(): Iterable<ReplicaTable<AnyRow>> {
    return [...this.#described.tables.keys()].map((name) => this.store(name));
  }

  /**
   * Applies edits and their side effects atomically.
   *
   * @throws FixtureError if a constraint is violated. The database is then unchanged.
   */
  edit(edits: readonly AnyEdit[]): ChangeSet<OvsSchema> {
    const pending = new Map<Uuid, RowEdit>();
    for (const edit of edits) this.#edit(pending, edit);
    this.#check([...pending.values()]);
    return this.#rows.change(pending.values()) as unknown as ChangeSet<OvsSchema>;
  }

  #edit(pending: Map<Uuid, RowEdit>, edit: AnyEdit): void {
    const table = getEditedTable(edit);
    const now = (uuid: Uuid) =>
      pending.has(uuid) ? pending.get(uuid)?.row : (this.store(table).get(uuid) ?? null);
    if ("insert" in edit) {
      const { _uuid, ...columns } = edit.row;
      const uuid = this.#uuid(table, _uuid ?? this.#defaultLabel(table, columns));
      if (now(uuid) !== null) throw new FixtureError(`${table} row ${uuidToLabel(uuid)} already exists`);
      pending.set(uuid, { table, uuid, row: this.#layout(table).decode(uuid, this.#json(table, columns)) });
      return;
    }
    const uuid = this.#uuid(table, edit.uuid);
    const old = now(uuid) ?? null;
    if (old === null) throw new FixtureError(`${table} row ${edit.uuid} does not exist`);
    const row = "update" in edit ? this.#layout(table).replace(old, this.#json(table, edit.row)) : null;
    pending.set(uuid, { table, uuid, row });
  }

  #layout(table: string): RowLayout {
    const described = this.#described.tables.get(table);
    if (described === undefined) throw new FixtureError(`${this.name} has no table ${table}`);
    return getOrCreate(
      this.#layouts,
      table,
      () => new RowLayout(described, this.serverSchema.tables.get(table)),
    );
  }

  #uuid(table: string, label: unknown): Uuid {
    if (typeof label !== "string") throw new FixtureError(`invalid ${table} row label: ${String(label)}`);
    return labelToUuid(this.name, table, label);
  }

  /** Returns the row's name, or the table name for a single-row table. */
  #defaultLabel(table: string, columns: AnyColumns): unknown {
    if (this.#described.tables.get(table)?.maxRows === 1) return table;
    return columns.name ?? columns.logical_port ?? `${table} ${++this.#inserted}`;
  }

  #json(table: string, columns: AnyColumns): Record<string, unknown> {
    const entries = Object.entries(columns).map(([name, value]) => {
      const column = this.#described.tables.get(table)?.columns.get(name);
      if (column === undefined) throw new FixtureError(`${this.name} table ${table} has no column ${name}`);
      return [name, encodeDatum(normalizeDatum(this.#resolve(value, column), column), column)];
    });
    return Object.fromEntries(entries);
  }

  /** Replaces the row labels in a reference column with UUIDs. */
  #resolve(value: unknown, { key }: ColumnSchema): unknown {
    const { refTable } = key;
    if (refTable === null) return value;
    const uuid = (label: unknown) => (label === null ? null : this.#uuid(refTable, label));
    return Array.isArray(value) || value instanceof Set ? [...value].map(uuid) : uuid(value);
  }

  /**
   * Validates the edits by applying them to a copy of the database.
   * @throws FixtureError if a constraint is violated.
   */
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

  /**
   * Returns an error message if a row is orphaned or has more than one parent. Servers accept such changes,
   * but they do not occur in practice.
   */
  #findOwnershipViolation(
    trial: MemoryDatabase<S>,
    edits: readonly RowEdit[],
    changes: ChangeSet<OvsSchema>,
  ): string | null {
    const lost = edits.find(
      ({ table, uuid, row }) => row !== null && !getUntypedTable(trial, table).get(uuid),
    );
    if (lost !== undefined) return `${lost.table} row ${uuidToLabel(lost.uuid)} is not referenced by any row`;
    // If a row had two parents, neither northd nor a reconciler could determine which switch or router owns
    // the row. Check only NB and IC-NB, because other zones may cause rows with two parents to appear in SB
    // and IC-SB.
    if (this.name !== "nb" && this.name !== "icNb") return null;
    for (const { table, new: row } of changes) {
      for (const referring of this.#references.byTable.get(table) ?? []) {
        if (this.#described.tables.get(referring.to)?.isRoot !== false) continue;
        // Several routers may share a static route. The route then applies to all of those routers.
        if (referring.to === "Logical_Router_Static_Route") continue;
        const countReferrers = (uuid: Atom) => {
          let count = 0;
          for (const reference of this.#references.byTarget.get(referring.to) ?? []) {
            if (!reference.strong) continue;
            count += getReferrerIndex(getUntypedTable(trial, reference.table), reference).count(uuid);
          }
          return count;
        };
        const twice = getReferencedUuids(row, referring).find((uuid) => countReferrers(uuid) > 1);
        if (twice !== undefined)
          return `${referring.to} row ${uuidToLabel(String(twice))} is referenced by more than one row`;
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

function getEditedTable(edit: AnyEdit): string {
  if ("insert" in edit) return edit.insert;
  return "update" in edit ? edit.update : edit.delete;
}
