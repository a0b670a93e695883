/**
 * Records exactly which columns, map keys and index entries a reconciler reads, including lookups that find
 * nothing. The recorder wraps the view's row sources, so every read is recorded.
 */
import type {
  Atom,
  ColumnName,
  Datum,
  Index,
  IndexKey,
  JsonObject,
  OvsSchema,
  ReplicaTable,
  Row,
  TableName,
  Uuid,
} from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import type { KeyExtractor } from "#client/src/replica/row-index";
import { createColumnKeyExtractor, createComputedKeyExtractor } from "#client/src/replica/row-index";
import type { AnyRow } from "#client/src/replica/row-layout";
import type { RowSource } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { FixtureDatabase } from "#test/harness/memory/fixture-database";
import type { AppliedChanges, FixtureDatabases } from "#test/harness/memory/memory-zone";

type KeyFunction = (row: AnyRow) => IndexKey | readonly IndexKey[] | undefined;

/**
 * The location of a value, such as the table `nb.Logical_Router`, then a UUID, `options` and `ic-route-adv`. Each
 * location has exactly one object, so paths are compared by identity. The name `*` stands for all rows or all keys.
 */
export class ValuePath {
  /** The database and the table, such as `nb.Logical_Router`. */
  readonly table: string;
  readonly #children = new Map<string, ValuePath>();

  constructor(table: string) {
    this.table = table;
  }

  /** Returns the path of a row, index, column or key within this path. */
  getChild(name: string): ValuePath {
    return getOrCreate(this.#children, name, () => new ValuePath(this.table));
  }
}

/** Records the reads that occur during a call to `record`. */
export class ReadRecorder {
  readonly #tables = new Map<string, RecordingTable>();
  #reads: Set<ValuePath> | null = null;
  /**
   * A cache of wrapped rows. It ensures that the same wrapper object is returned for a row throughout a
   * recording.
   */
  #rows = new Map<AnyRow, AnyRow>();

  /** The row sources to pass to a view. */
  readonly wrapSources = ({ nb, sb, icNb, icSb }: FixtureDatabases) => ({
    nb: this.#source(nb),
    sb: this.#source(sb),
    icNb: this.#source(icNb),
    icSb: this.#source(icSb),
  });

  /** Runs `work` and records its reads. */
  record(work: () => void): ReadonlySet<ValuePath> {
    const reads = new Set<ValuePath>();
    this.#reads = reads;
    this.#rows = new Map();
    try {
      work();
    } finally {
      this.#reads = null;
    }
    return reads;
  }

  /** Returns the path of each value that was changed. */
  listChangedPaths({ database, changes }: AppliedChanges): Set<ValuePath> {
    const found = new Set<ValuePath>();
    // The table is identified only by its name.
    for (const { table, old, new: now } of changes)
      this.#tables.get(`${database}.${table}`)?.compare(old as AnyRow | null, now as AnyRow | null, found);
    return found;
  }

  read(path: ValuePath): void {
    this.#reads?.add(path);
  }

  wrap(row: AnyRow | undefined, table: ValuePath): AnyRow | undefined {
    if (row === undefined || this.#reads === null) return row;
    const known = this.#rows.get(row);
    if (known !== undefined) return known;
    const wrapped = this.#createProxy(row, table.getChild(row._uuid));
    this.#rows.set(row, wrapped);
    return wrapped;
  }

  #createProxy(row: AnyRow, path: ValuePath): AnyRow {
    const maps = new Map<string, RecordingMap>();
    return new Proxy(row, {
      get: (target, column) => {
        if (typeof column !== "string" || column === "_uuid") return Reflect.get(target, column);
        const value = target[column];
        if (!(value instanceof Map)) {
          this.read(path.getChild(column));
          return value;
        }
        const map =
          maps.get(column) ??
          new RecordingMap(value, (key) => this.read(path.getChild(column).getChild(key)));
        maps.set(column, map);
        return map;
      },
    });
  }

  #source<S extends OvsSchema>(database: FixtureDatabase<S>): RowSource<S> {
    const tables = new Map<string, RecordingTable>();
    for (const store of database.stores) {
      const path = new ValuePath(`${database.name}.${store.name}`);
      const table = new RecordingTable(this, path, store);
      tables.set(store.name, table);
      this.#tables.set(path.table, table);
    }
    return {
      serverSchema: database.serverSchema,
      // The wrapper has the same type as the named table.
      table: <T extends TableName<S>>(name: T) =>
        tables.get(name) as unknown as ReplicaTable<Row<S, T>, ColumnName<S, T>>,
    };
  }
}

class RecordingTable implements ReplicaTable<AnyRow> {
  readonly #path: ValuePath;
  readonly #recorder: ReadRecorder;
  readonly #table: ReplicaTable<AnyRow>;
  readonly #indexes = new Map<string, KeyExtractor<AnyRow>>();

  constructor(recorder: ReadRecorder, path: ValuePath, table: ReplicaTable<AnyRow>) {
    this.#path = path;
    this.#recorder = recorder;
    this.#table = table;
  }

  get name(): string {
    return this.#table.name;
  }

  get exists(): boolean {
    return this.#table.exists;
  }

  get size(): number {
    this.#recorder.read(this.#path.getChild("*"));
    return this.#table.size;
  }

  get(uuid: Uuid): AnyRow | undefined {
    this.#recorder.read(this.#path.getChild(uuid));
    return this.#recorder.wrap(this.#table.get(uuid), this.#path);
  }

  has(column: string): boolean {
    return this.#table.has(column);
  }

  *[Symbol.iterator](): Iterator<AnyRow> {
    this.#recorder.read(this.#path.getChild("*"));
    for (const row of this.#table) yield this.#recorder.wrap(row, this.#path) ?? row;
  }

  index(columns: readonly string[]): Index<AnyRow> {
    this.#indexes.set(columns.join(), createColumnKeyExtractor(columns));
    return this.#recording(columns.join(), this.#table.index(columns));
  }

  indexBy(name: string, key: KeyFunction): Index<AnyRow> {
    this.#indexes.set(name, createComputedKeyExtractor(key));
    return this.#recording(name, this.#table.indexBy(name, key));
  }

  encode(row: AnyRow): JsonObject {
    return this.#table.encode(row);
  }

  #getIndexPath(name: string): ValuePath {
    return this.#path.getChild(`[${name}]`);
  }

  #recording(name: string, index: Index<AnyRow>): Index<AnyRow> {
    const path = this.#getIndexPath(name);
    const read = (values: readonly IndexKey[]) => this.#recorder.read(path.getChild(joinIndexPath(values)));
    return {
      get: (...values) => {
        read(values);
        return this.#recorder.wrap(index.get(...values), this.#path);
      },
      find: (...values) => {
        read(values);
        return index.find(...values).flatMap((row) => this.#recorder.wrap(row, this.#path) ?? []);
      },
      count: (...values) => {
        read(values);
        return index.count(...values);
      },
      keys: () => {
        this.#recorder.read(path.getChild("*"));
        return index.keys();
      },
    };
  }

  /** Adds the differences between two versions of a row to `found`. */
  compare(old: AnyRow | null, now: AnyRow | null, found: Set<ValuePath>): void {
    const row = this.#path.getChild((old ?? now)?._uuid ?? "");
    if (old === null || now === null) found.add(row).add(this.#path.getChild("*"));
    for (const column of Object.keys(old ?? now ?? {})) {
      const [before, after] = [old?.[column] ?? null, now?.[column] ?? null];
      if (datumEquals(before, after)) continue;
      found.add(row.getChild(column));
      for (const key of diffMapKeys(before, after)) found.add(row.getChild(column).getChild(key));
    }
    for (const [name, keys] of this.#indexes) {
      const index = this.#getIndexPath(name);
      const [before, after] = [listIndexPaths(keys, old), listIndexPaths(keys, now)];
      for (const path of [...before, ...after])
        if (before.has(path) !== after.has(path)) found.add(index.getChild(path)).add(index.getChild("*"));
    }
  }
}

/** Returns the index keys of a row. */
function listIndexPaths(keys: KeyExtractor<AnyRow>, row: AnyRow | null): Set<string> {
  const found = row === null ? undefined : keys.of(row);
  if (found === undefined) return new Set();
  if (!Array.isArray(found)) return new Set([String(found)]);
  return new Set(keys.isPath ? [joinIndexPath(found)] : found.map(String));
}

function joinIndexPath(values: readonly IndexKey[]): string {
  return values.map(String).join("\u0001");
}

/**
 * Returns the keys that differ between two maps. The result also includes `*`, which represents reading the
 * whole map.
 */
function diffMapKeys(before: Datum, after: Datum): string[] {
  const [old, now] = [before instanceof Map ? before : new Map(), after instanceof Map ? after : new Map()];
  const keys = [...new Set([...old.keys(), ...now.keys()])].filter((key) => old.get(key) !== now.get(key));
  return ["*", ...keys.map(String)];
}

class RecordingMap extends Map<Atom, Atom> {
  readonly #inner: ReadonlyMap<Atom, Atom>;
  readonly #read: (key: string) => void;

  constructor(inner: ReadonlyMap<Atom, Atom>, read: (key: string) => void) {
    super();
    this.#inner = inner;
    this.#read = read;
  }

  override get(key: Atom): Atom | undefined {
    this.#read(String(key));
    return this.#inner.get(key);
  }

  override has(key: Atom): boolean {
    this.#read(String(key));
    return this.#inner.has(key);
  }

  override get size(): number {
    this.#read("*");
    return this.#inner.size;
  }

  override forEach(callback: (value: Atom, key: Atom, map: Map<Atom, Atom>) => void): void {
    this.#read("*");
    this.#inner.forEach((value, key) => {
      callback(value, key, this);
    });
  }

  override keys(): MapIterator<Atom> {
    this.#read("*");
    return this.#inner.keys();
  }

  override values(): MapIterator<Atom> {
    this.#read("*");
    return this.#inner.values();
  }

  override entries(): MapIterator<[Atom, Atom]> {
    this.#read("*");
    return this.#inner.entries();
  }

  override [Symbol.iterator](): MapIterator<[Atom, Atom]> {
    return this.entries();
  }
}
