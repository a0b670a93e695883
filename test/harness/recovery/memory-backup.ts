/** Backups of in-memory databases. */
import type { AnyRow, Atom, Datum, MemoryDatabase, OvsSchema, RowEdit, Uuid } from "ovsdb-client-ts";
import { makeSet } from "#client/src/schema/atom";
import { newSequentialUuid } from "#client/src/txn/uuids";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { MemoryDatabases } from "#core/sync/simulation/simulated-zone";

type TableRow = RowEdit & { readonly row: AnyRow };

export class MemoryBackup {
  readonly #database: MemoryDatabase;
  readonly #tables: readonly string[];
  /** Rows are immutable, so the backup shares them with the database. */
  readonly #rows: readonly TableRow[];

  constructor(name: DatabaseName, database: MemoryDatabases[DatabaseName]) {
    // The cast is safe, because a backup does not depend on the schema.
    this.#database = database as unknown as MemoryDatabase<OvsSchema>;
    this.#tables = Object.keys(SCHEMAS[name].tables);
    this.#rows = this.#listRows();
  }

  /** Restores the rows with their UUIDs, like a copy of the database file. */
  copyBack(): void {
    this.#replaceRows(this.#rows);
  }

  /** Restores the rows like `ovsdb-client restore`, which replaces every UUID, except inside strings and maps. */
  restore(): void {
    const uuids = new Map<Atom, Uuid>(this.#rows.map(({ uuid }) => [uuid, newSequentialUuid()]));
    const { tables } = this.#database.serverSchema;
    const rows = this.#rows.map(({ table, uuid: oldUuid, row }) => {
      const uuid = uuids.get(oldUuid) ?? oldUuid;
      const references = [...(tables.get(table)?.columns.values() ?? [])]
        .filter(({ name, key }) => key.refTable !== null && name in row)
        .map(({ name }) => [name, replaceUuids(row[name] ?? null, uuids)]);
      return { table, uuid, row: { ...row, ...Object.fromEntries(references), _uuid: uuid } };
    });
    this.#replaceRows(rows);
  }

  #listRows(): TableRow[] {
    return this.#tables.flatMap((table) =>
      // The cast is safe, because every row has the form of `AnyRow`.
      Array.from(this.#database.table(table) as Iterable<AnyRow>, (row) => ({ table, uuid: row._uuid, row })),
    );
  }

  #replaceRows(rows: readonly TableRow[]): void {
    const kept = new Set(rows.map(({ uuid }) => uuid));
    const deleted = this.#listRows().filter(({ uuid }) => !kept.has(uuid));
    this.#database.change([...deleted.map((edit) => ({ ...edit, row: null })), ...rows]);
  }
}

function replaceUuids(datum: Datum, uuids: ReadonlyMap<Atom, Uuid>): Datum {
  if (typeof datum === "string") return uuids.get(datum) ?? datum;
  return Array.isArray(datum) ? makeSet(datum.map((atom: Atom) => uuids.get(atom) ?? atom)) : datum;
}
