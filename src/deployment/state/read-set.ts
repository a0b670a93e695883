/** Records the lookups of a computation, to determine later whether a changed row can affect its result. */
import type { AnyRow, Index, IndexKey, OvsSchema, ReplicaTable } from "ovsdb-client-ts";
import type { RowSource } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { DatabaseId } from "./database-id.ts";
import type { DeploymentRows } from "./deployment-state.ts";

type ZoneRows = DeploymentRows["zones"][number];
type KeyFunction = (row: AnyRow) => unknown;

interface TableReads {
  isScanned: boolean;
  /** The keys that were looked up, by the name of their index. */
  readonly lookups: Map<string, { readonly getKeys: KeyFunction; readonly keys: Set<unknown> }>;
}

/**
 * The lookups that were made through the result of `track`. A lookup without a result counts too, so an inserted
 * row matches if the computation would have found it.
 *
 * @example
 * const result = compute(reads.track(deployment.rows));
 * const isOutdated = reads.match(database, change.table, [change.old, change.new]) !== null;
 */
export class ReadSet {
  readonly #tables = new Map<string, TableReads>();
  readonly #included = new Set<ReadSet>();

  /** Returns the same rows, but records every access to them. */
  track({ icNb, icSb, zones }: DeploymentRows): DeploymentRows {
    return {
      icNb: this.#trackDatabase({ database: "icNb", zone: null }, icNb),
      icSb: this.#trackDatabase({ database: "icSb", zone: null }, icSb),
      zones: zones.map((rows, zone) => this.trackZone(zone, rows)),
    };
  }

  /** Like `track`, for the zone at one position of `DeploymentRows.zones`. */
  trackZone(zone: number, { nb, sb }: ZoneRows): ZoneRows {
    return {
      nb: this.#trackDatabase({ database: "nb", zone }, nb),
      sb: this.#trackDatabase({ database: "sb", zone }, sb),
    };
  }

  /** Adds the past and future lookups of a computation whose result this one uses. They are shared, not copied. */
  include(other: ReadSet): void {
    this.#included.add(other);
  }

  /** Returns `key` if a lookup matches any version of a row, `scan` if its whole table was read, and otherwise null. */
  match(database: DatabaseId, table: string, versions: readonly (AnyRow | null)[]): "key" | "scan" | null {
    const reads = this.#tables.get(getTableKey(database, table));
    for (const { getKeys, keys } of reads?.lookups.values() ?? [])
      if (versions.some((row) => row !== null && hasAnyKey(keys, getKeys(row)))) return "key";
    let isScanned = reads?.isScanned;
    for (const other of this.#included) {
      const match = other.match(database, table, versions);
      if (match === "key") return match;
      isScanned ||= match === "scan";
    }
    return isScanned ? "scan" : null;
  }

  #trackDatabase<S extends OvsSchema>(database: DatabaseId, source: RowSource<S>): RowSource<S> {
    const tables = new Map<string, ReplicaTable>();
    const table = (name: string) =>
      getOrCreate(tables, name, () => {
        const reads = getOrCreate(this.#tables, getTableKey(database, name), () => ({
          isScanned: false,
          lookups: new Map(),
        }));
        return trackTable((source as RowSource<OvsSchema>).table(name), reads);
      });
    // The cast is safe because each tracked table returns the rows of `source`.
    return { serverSchema: source.serverSchema, table } as RowSource<S>;
  }
}

function getTableKey({ database, zone }: DatabaseId, table: string): string {
  return `${database} ${zone} ${table}`;
}

/** A set is indexed by its elements, and a map by its keys. */
function hasAnyKey(keys: ReadonlySet<unknown>, value: unknown): boolean {
  if (value instanceof Map) return hasAnyKey(keys, [...value.keys()]);
  return Array.isArray(value) ? value.some((element) => keys.has(element)) : keys.has(value);
}

function readColumn(column: string): KeyFunction {
  return (row) => row[column];
}

function trackTable(table: ReplicaTable, reads: TableReads): ReplicaTable {
  const scan = <T>(result: T): T => {
    reads.isScanned = true;
    return result;
  };
  const record = (name: string, getKeys: KeyFunction, key: unknown) =>
    getOrCreate(reads.lookups, name, () => ({ getKeys, keys: new Set() })).keys.add(key);
  const trackIndex = (index: Index<AnyRow>, name: string, getKeys: KeyFunction): Index<AnyRow> => {
    // For an index of several columns, record only the key of the first column. That key matches every row
    // that the full lookup matches, so no relevant change is missed.
    const use = ([key]: readonly IndexKey[]) => {
      record(name, getKeys, key);
      return index;
    };
    return {
      get: (...keys) => use(keys).get(...keys),
      find: (...keys) => use(keys).find(...keys),
      count: (...keys) => use(keys).count(...keys),
      keys: () => scan(index.keys()),
    };
  };
  const getUuid = readColumn("_uuid");
  return {
    name: table.name,
    exists: table.exists,
    get size() {
      return scan(table.size);
    },
    get(uuid) {
      record("_uuid", getUuid, uuid);
      return table.get(uuid);
    },
    has: (column) => table.has(column),
    index: (columns) => trackIndex(table.index(columns), columns[0] ?? "", readColumn(columns[0] ?? "")),
    indexBy: (name, getKeys) => trackIndex(table.indexBy(name, getKeys), `computed ${name}`, getKeys),
    encode: (row) => table.encode(row),
    [Symbol.iterator]: () => scan(table[Symbol.iterator]()),
  };
}
