/** What a replica held at one moment. */

import type { Uuid } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { OvsSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { ReplicaTable, TableStore } from "./table.ts";

/** A copy that stays as it is while the replica goes on. It can be the original of a `MemoryDatabase`. */
export class Snapshot<S extends OvsSchema = OvsSchema> {
  /**
   * The last transaction that is in it, by its id, which is the same at all members of a cluster. Null with
   * servers that tell none: standalone ones, and those before Open vSwitch 2.12. It may be null, too,
   * as long as there has never been a row.
   */
  readonly transaction: Uuid | null;
  readonly #database: string;
  readonly #tables: ReadonlyMap<string, TableStore>;

  /** Snapshots are made by `Replica.snapshot`. */
  constructor(database: string, transaction: Uuid | null, tables: ReadonlyMap<string, TableStore>) {
    this.transaction = transaction;
    this.#database = database;
    this.#tables = new Map([...tables].map(([name, table]) => [name, table.copy()]));
  }

  /** @throws SchemaError if the replica was made without it. */
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    const table = this.#tables.get(name);
    if (table === undefined)
      throw new SchemaError(`the snapshot of database ${this.#database} was made without table ${name}`);
    // As in a replica: a store's rows have the columns that the description of this table gave them.
    return table as unknown as ReplicaTable<Row<S, T>, ColumnName<S, T>>;
  }
}
