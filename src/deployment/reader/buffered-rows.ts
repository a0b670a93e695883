/** Copies of live replicas that change only on request, so that a suspended analysis keeps a consistent state. */
import type { Change, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { AnyChange } from "ovsdb-client-ts/internal";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { AnyRowSource } from "../state/deployment-state.ts";
import { getTable } from "../state/deployment-state.ts";
import type { ReplicaReader, ReplicatedDatabase } from "./deployment-replicas.ts";

/**
 * The copies share the rows with the replicas. Unlike snapshots, they keep their indexes, so the cost of an update
 * depends only on the number of changes.
 */
export class BufferedRows implements ReplicaReader {
  readonly #copies = new Map<ReplicatedDatabase, MemoryDatabase>();
  readonly #sources = new Map<ReplicatedDatabase, AnyRowSource>();
  #queue: (readonly [ReplicatedDatabase, Change])[] = [];

  /** Queues a change of a replica for the next `flush`. */
  add(database: ReplicatedDatabase, change: Change): void {
    this.#queue.push([database, change]);
  }

  /** Queues the changes since the previous call. From then on, the copies have these rows instead of a replica's. */
  follow(database: ReplicatedDatabase, rows: AnyRowSource): void {
    const previous = this.#sources.get(database);
    this.#sources.set(database, rows);
    if (previous === undefined || previous === rows) return;
    for (const name of Object.keys(SCHEMAS[database.database].tables)) {
      const [before, after] = [getTable(previous, name), getTable(rows, name)];
      for (const uuid of new Set([...before, ...after].map(({ _uuid }) => _uuid))) {
        const [old, row] = [before.get(uuid) ?? null, after.get(uuid) ?? null];
        if (old !== row) this.add(database, new AnyChange(name, uuid, old, row));
      }
    }
  }

  /** Makes `read` copy a replica again, because its schema may have changed. Earlier results of `read` stay valid. */
  reset(database: ReplicatedDatabase): void {
    this.#copies.delete(database);
  }

  /** Applies the queued changes to the copies, and passes each of them to `onChange`. */
  flush(onChange: (database: ReplicatedDatabase, change: Change) => void): void {
    for (const [database, change] of this.#queue) {
      const copy = this.#copies.get(database);
      if (change.new === null) copy?.unload(change.table, [change.uuid]);
      else copy?.loadDecoded(change.table, [change.new]);
      onChange(database, change);
    }
    this.#queue = [];
  }

  /** Returns the rows of a replica, which do not change until the next `flush`. Call it directly after `flush`. */
  read<D extends DatabaseName>(replicated: ReplicatedDatabase): RowSource<Schemas[D]> {
    const copy = getOrCreate(this.#copies, replicated, () =>
      copyRows(replicated, this.#sources.get(replicated)),
    );
    // The cast is safe because the copy was created from this database's schema.
    return copy as unknown as RowSource<Schemas[D]>;
  }
}

function copyRows(
  replicated: ReplicatedDatabase,
  rows = replicated.rows(replicated.database) as AnyRowSource,
): MemoryDatabase {
  const schema: OvsSchema = SCHEMAS[replicated.database];
  const copy = new MemoryDatabase(schema, rows.serverSchema ?? undefined);
  for (const name of Object.keys(schema.tables)) copy.loadDecoded(name, getTable(rows, name));
  return copy;
}
