import type { Uuid } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { OvsSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { ReplicaTable, TableStore } from "./table.ts";

/** An immutable point-in-time copy of a replica. It can serve as the source of a `MemoryDatabase`. */
export class Snapshot<S extends OvsSchema = OvsSchema> {
  /**
   * ID of the last transaction included in the snapshot. A transaction has the same ID on all cluster
   * members. Null for standalone servers and Open vSwitch before 2.12. May also be null if the replica has
   * never received a row.
   */
  readonly transaction: Uuid | null;
  readonly #database: string;
  readonly #tables: ReadonlyMap<string, TableStore>;

  /** Do not call this constructor directly. Use `Replica.snapshot`. */
  constructor(database: string, transaction: Uuid | null, tables: ReadonlyMap<string, TableStore>) {
    this.transaction = transaction;
    this.#database = database;
    this.#tables = new Map([...tables].map(([name, table]) => [name, table.copy()]));
  }

  /**
   * Returns a table.
   *
   * @throws SchemaError if the replica did not include the table.
   */
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    const table = this.#tables.get(name);
    if (table === undefined)
      throw new SchemaError(`the snapshot of database ${this.#database} does not include table ${name}`);
    // The cast is safe because `RowLayout` decodes the rows with the columns and types of Row<S, T>.
    return table as unknown as ReplicaTable<Row<S, T>, ColumnName<S, T>>;
  }
}
