/** Copies of live replicas that change only on request, so that a suspended analysis keeps a consistent state. */
import type { Change, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { AnyChange } from "ovsdb-client-ts/internal";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { AnyRowSource } from "../state/deployment-state.ts";
import { getTable } from "../state/deployment-state.ts";
import type { ReplicaReader } from "./deployment-replicas.ts";
import type { ReplicatedDatabase } from "./replicated-database.ts";

/** The copies share their rows with the sources. Unlike snapshots, they keep their indexes after a change. */
export class BufferedRows implements ReplicaReader {
  readonly #copies = new Map<ReplicatedDatabase, MemoryDatabase>();
  readonly #sources = new Map<ReplicatedDatabase, AnyRowSource>();

  /** Makes the copy of a database equal to `rows`, which must not change. Passes each difference to `onChange`. */
  update(database: ReplicatedDatabase, rows: AnyRowSource, onChange: (change: Change) => void): void {
    const [previous, copy] = [this.#sources.get(database) ?? rows, this.#copies.get(database)];
    this.#sources.set(database, rows);
    for (const name of Object.keys(SCHEMAS[database.database].tables)) {
      const [before, after] = [getTable(previous, name), getTable(rows, name)];
      if (before === after) continue;
      for (const old of before) {
        if (after.get(old._uuid) !== undefined) continue;
        copy?.unload(name, [old._uuid]);
        onChange(new AnyChange(name, old._uuid, old, null));
      }
      for (const row of after) {
        const old = before.get(row._uuid) ?? null;
        if (old === row) continue;
        copy?.loadDecoded(name, [row]);
        onChange(new AnyChange(name, row._uuid, old, row));
      }
    }
  }

  /** Makes `read` copy a database again, because its schema may have changed. Earlier results of `read` stay valid. */
  reset(database: ReplicatedDatabase): void {
    this.#copies.delete(database);
  }

  /** Returns the rows of the last `update`, which do not change until the next one. */
  read<D extends DatabaseName>(replicated: ReplicatedDatabase): RowSource<Schemas[D]> {
    const rows = this.#sources.get(replicated) ?? (replicated.rows(replicated.database) as AnyRowSource);
    const copy = getOrCreate(this.#copies, replicated, () => copyRows(SCHEMAS[replicated.database], rows));
    // The cast is safe because the copy was created from this database's schema.
    return copy as unknown as RowSource<Schemas[D]>;
  }
}

function copyRows(schema: OvsSchema, rows: AnyRowSource): MemoryDatabase {
  const copy = new MemoryDatabase(schema, rows.serverSchema ?? undefined);
  for (const name of Object.keys(schema.tables)) copy.loadDecoded(name, getTable(rows, name));
  return copy;
}
