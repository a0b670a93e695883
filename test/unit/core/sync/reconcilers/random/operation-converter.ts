/** Applies planned operations to fixture databases. */
import type { DatumInput } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import type { PlannedOperation } from "#core/sync/plan/index";
import { isPlaceholder } from "#core/sync/plan/index";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { FixtureDatabases } from "#test/harness/memory/memory-zone";

export class OperationConverter {
  readonly #databases: FixtureDatabases;
  #insertCount = 0;
  /**
   * A cache of each parent row's references to its child rows. The cache includes the edits that have been
   * converted so far.
   */
  readonly #children = new Map<string, readonly unknown[]>();

  constructor(databases: FixtureDatabases) {
    this.#databases = databases;
  }

  /** Converts operations to fixture changes. */
  toEdits(database: DatabaseName, operations: readonly PlannedOperation[]): AnyEdit[] {
    const insertedUuids = new Map<string, string>();
    this.#children.clear();
    const resolve = (value: DatumInput): DatumInput => {
      if (isPlaceholder(value)) return insertedUuids.get(value) ?? value;
      return Array.isArray(value)
        ? value.map((element) => (isPlaceholder(element) ? (insertedUuids.get(element) ?? element) : element))
        : value;
    };
    const toEdits = (operation: PlannedOperation): AnyEdit[] => {
      const { table } = operation;
      switch (operation.kind) {
        case "absent":
          return [];
        case "insert": {
          const uuid = labelToUuid(database, table, `planned ${++this.#insertCount}`);
          insertedUuids.set(operation.uuid, uuid);
          const columns = Object.entries(operation.columns).map(([column, value]) => [
            column,
            resolve(value),
          ]);
          const row = { ...Object.fromEntries(columns), _uuid: uuid };
          return [
            { insert: table, row },
            ...this.#updateParent(database, operation, (held) => [...held, uuid]),
          ];
        }
        case "delete":
          if (operation.parent === null) return [{ delete: table, uuid: operation.old._uuid }];
          return this.#updateParent(database, operation, (held) =>
            held.filter((heldUuid) => heldUuid !== operation.old._uuid),
          );
        case "update": {
          const uuid = operation.old._uuid;
          const columns = Object.entries(operation.columns).map(([column, value]) => [
            column,
            resolve(value),
          ]);
          const maps = Object.entries(operation.keys).map(([column, keys]) => {
            const now = this.#databases[database].store(table).get(uuid)?.[column];
            const map = new Map<unknown, unknown>(now instanceof Map ? now : []);
            for (const [key, value] of Object.entries(keys))
              if (value === null) map.delete(key);
              else map.set(key, value);
            return [column, map];
          });
          return [{ update: table, uuid, row: Object.fromEntries([...columns, ...maps]) }];
        }
      }
    };
    return operations.flatMap(toEdits);
  }

  #updateParent(
    database: DatabaseName,
    { parent }: Extract<PlannedOperation, { kind: "insert" | "delete" }>,
    held: (now: readonly unknown[]) => readonly unknown[],
  ): AnyEdit[] {
    if (parent === null) return [];
    const { table, uuid, column } = parent;
    const stored = this.#databases[database].store(table).get(uuid)?.[column];
    const now = this.#children.get(`${uuid} ${column}`) ?? (Array.isArray(stored) ? stored : []);
    const next = held(now);
    this.#children.set(`${uuid} ${column}`, next);
    return [{ update: table, uuid, row: { [column]: next } }];
  }
}
