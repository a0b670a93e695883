/** Tracks which rows of one database are available, and which of them belong to the selected routing domains. */

import type { AnyRow, OvsSchema, ReplicaTable } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowOf, RowSource, Schemas, TableOf } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import type { DatabaseId } from "../state/database-id.ts";
import type { AnyRowSource, DeploymentRows } from "../state/deployment-state.ts";
import { findRows, getTable } from "../state/deployment-state.ts";
import type { RowLookup } from "../state/row-lookups.ts";
import { findMatchingRows } from "../state/row-lookups.ts";

/** The tables whose rows belong to routing domains. The rows of any other table are part of every scope. */
export const DOMAIN_TABLES: { readonly [D in DatabaseName]: readonly TableOf<D>[] } = {
  icNb: ["Transit_Switch", "Transit_Switch_Port", "Transit_Router", "Transit_Router_Port"],
  icSb: ["Datapath_Binding", "Port_Binding", "Route", "Service_Monitor"],
  nb: [
    "ACL",
    "Address_Set",
    "BFD",
    "Forwarding_Group",
    "Gateway_Chassis",
    "HA_Chassis",
    "HA_Chassis_Group",
    "Load_Balancer",
    "Load_Balancer_Group",
    "Load_Balancer_Health_Check",
    "Logical_Router",
    "Logical_Router_Policy",
    "Logical_Router_Port",
    "Logical_Router_Static_Route",
    "Logical_Switch",
    "Logical_Switch_Port",
    "NAT",
    "Port_Group",
    "QoS",
  ],
  sb: [
    "Address_Set",
    "Datapath_Binding",
    "HA_Chassis_Group",
    "Learned_Route",
    "MAC_Binding",
    "Port_Binding",
    "Service_Monitor",
    "Static_MAC_Binding",
  ],
};

/** Checks whether the rows of a table belong to routing domains. */
export function isDomainTable(database: DatabaseName, table: string): boolean {
  return DOMAIN_TABLES[database].some((name) => name === table);
}

/**
 * The lookup of all switch ports of type `router`. It is sent instead of each lookup by
 * `options:router-port`, which would need an `includes` clause on NB's largest table. ovsdb-server evaluates
 * a monitor condition with one hash lookup per row only if all of its clauses are `==`.
 */
export const ROUTER_LINKS: RowLookup = { column: "type", value: "router" };

/** The tables of NB whose rows have a datapath in SB. */
export const DATAPATH_TABLES = ["Logical_Switch", "Logical_Router"] as const;

/**
 * Maps non-root tables of NB to the parent table and column that refer to their rows. A non-root row exists
 * only while it is referenced, so the parent table lists the UUIDs of all rows.
 */
export const PARENT_COLUMNS: Readonly<Record<string, readonly [table: TableOf<"nb">, column: string]>> = {
  Gateway_Chassis: ["Logical_Router_Port", "gateway_chassis"],
  HA_Chassis: ["HA_Chassis_Group", "ha_chassis"],
  Logical_Router_Policy: ["Logical_Router", "policies"],
  Logical_Router_Port: ["Logical_Router", "ports"],
  Logical_Router_Static_Route: ["Logical_Router", "static_routes"],
  Logical_Switch_Port: ["Logical_Switch", "ports"],
  NAT: ["Logical_Router", "nat"],
};

/** Describes which rows a partly read database contains. */
export interface FetchedRows {
  /** Checks whether the rows include all matches of a lookup. Null stands for the whole table. */
  covers(table: string, lookup: RowLookup | null): boolean;
  /** Lists all rows of a table, including those that were not read. Returns null if they are unknown. */
  listUuids(table: string): readonly string[] | null;
  /** See `ScopedDatabase.keepPendingDatapaths`. */
  pendingDatapaths: readonly string[] | null;
}

/** The rows of partly read databases. */
export interface PartialRows {
  readonly rows: DeploymentRows;
  /** Returns undefined if no more rows can be read. `zone` is an index into `DeploymentDumps.zones`, or null. */
  findFetched(database: DatabaseName, zone: number | null): FetchedRows | undefined;
  /** The result of an earlier search for the interconnection. Only the domains of the changed rows are searched again. */
  readonly earlier?:
    | { readonly rows: DeploymentRows; readonly changes: readonly TrackedRowChange[] }
    | undefined;
}

/** A row that was inserted, modified or deleted. */
export interface TrackedRowChange extends DatabaseId {
  readonly table: string;
  readonly uuid: string;
  /** The current version, or null after a deletion. */
  readonly row: AnyRow | null;
}

/** A lookup whose matches have not been requested. A null `lookup` stands for the whole table. */
export interface MissingLookup {
  readonly table: string;
  readonly lookup: RowLookup | null;
  /** The number of links that the search has followed from its starting rows to this lookup. */
  readonly depth: number;
}

/** One database during the search for the rows of routing domains. */
export class ScopedDatabase<D extends DatabaseName> {
  readonly name: D;
  /** The lookups that `find` could not evaluate. */
  readonly missing: MissingLookup[] = [];
  /** The `MissingLookup.depth` of the running step, which the search advances. */
  depth = 0;
  readonly #rows: RowSource<Schemas[D]>;
  readonly #fetched: FetchedRows | undefined;
  readonly #earlier: AnyRowSource | undefined;
  readonly #changes: readonly TrackedRowChange[];
  readonly #selected = new Map<string, Set<AnyRow>>();

  /** @param zone an index into `DeploymentDumps.zones`, or null for an IC database */
  constructor(name: D, zone: number | null, rows: RowSource<Schemas[D]>, partial?: PartialRows) {
    this.name = name;
    this.#rows = rows;
    this.#fetched = partial?.findFetched(name, zone);
    this.#earlier = partial?.earlier && findRows(partial.earlier.rows, { database: name, zone });
    this.#changes =
      partial?.earlier?.changes.filter((change) => change.database === name && change.zone === zone) ?? [];
  }

  /** Checks whether the earlier search has selected a row. */
  wasSelected(table: string, uuid: string): boolean {
    return this.#earlier !== undefined && getTable(this.#earlier, table).get(uuid) !== undefined;
  }

  /** Lists the rows of routing domains that were inserted or modified since the earlier search. */
  listChanged(): { readonly table: TableOf<D>; readonly row: AnyRow }[] {
    // The cast is safe because `isDomainTable` checks the name.
    return this.#changes.flatMap(({ table, row }) =>
      row !== null && isDomainTable(this.name, table) ? { table: table as TableOf<D>, row } : [],
    );
  }

  /**
   * Requests the selected rows that have left the replica, to confirm that they were deleted. A row also
   * leaves the replica when it stops matching the monitor condition.
   */
  confirmDeletions(): void {
    for (const { table, uuid, row } of this.#changes)
      if (row === null && this.wasSelected(table, uuid))
        this.request(table, { column: "_uuid", value: uuid });
  }

  /**
   * Adds a lookup to `missing` unless its rows were already fetched. Unlike `find`, it reads no rows, so it
   * does not make the result of the search depend on them.
   */
  request(table: string, lookup: RowLookup): void {
    if (this.#fetched?.covers(table, lookup) === false)
      this.missing.push({ table, lookup, depth: this.depth });
  }

  /** Returns the matching rows, or all rows for a null `lookup`. Returns null if they have yet to be read. */
  find<T extends TableOf<D>>(table: T, lookup: RowLookup | null): readonly RowOf<D, T>[] | null {
    const request = lookup?.key === ROUTER_PORT_OPTION.name ? ROUTER_LINKS : lookup;
    const rows = this.#getTable(table);
    // A row that another lookup has matched needs no clause of its own.
    const isPresent = () => lookup?.column === "_uuid" && rows.get(String(lookup.value)) !== undefined;
    if (this.#fetched?.covers(table, request) === false && !isPresent()) {
      this.missing.push({ table, lookup: request, depth: this.depth });
      return null;
    }
    // The cast is safe because the rows come from `table`.
    return (lookup === null ? [...rows] : findMatchingRows(rows, lookup)) as readonly RowOf<D, T>[];
  }

  /** Like `find`, but returns no rows if they have yet to be read. */
  list<T extends TableOf<D>>(table: T, column: string, value: string | number | boolean, key?: string) {
    return this.find(table, key === undefined ? { column, value } : { column, key, value }) ?? [];
  }

  /** Like `list` with the column `_uuid`, for all references of a row. */
  follow<T extends TableOf<D>>(table: T, uuids: readonly string[]): RowOf<D, T>[] {
    const rows = this.#getTable(table);
    const isWhole = this.#fetched?.covers(table, null) !== false;
    const found = uuids.map((uuid) => (isWhole ? rows.get(uuid) : this.list(table, "_uuid", uuid)[0]));
    // The cast is safe because the rows come from `table`.
    return found.filter((row) => row !== undefined) as RowOf<D, T>[];
  }

  /** Returns all rows of a table, or none if they have yet to be read. */
  listAll<T extends TableOf<D>>(table: T) {
    return this.find(table, null) ?? [];
  }

  /**
   * Returns the rows that were read so far and satisfy a predicate. `index` names the predicate. The table keeps
   * `matches`, so declare it at module level: a closure would keep its search in memory.
   */
  filterFetched<T extends TableOf<D>>(table: T, index: string, matches: (row: RowOf<D, T>) => boolean) {
    // The casts are safe because the rows come from `table`.
    const getKey = (row: AnyRow) => matches(row as RowOf<D, T>) || undefined;
    return this.#getTable(table).indexBy(index, getKey).find(true) as readonly RowOf<D, T>[];
  }

  /** Like `filterFetched`, for the rows for which `listKeys` returns `key`. */
  findFetched<T extends TableOf<D>>(
    table: T,
    index: string,
    listKeys: (row: RowOf<D, T>) => string[],
    key: string,
  ) {
    // The casts are safe because the rows come from `table`.
    const getKeys = listKeys as (row: AnyRow) => string[];
    return this.#getTable(table).indexBy(index, getKeys).find(key) as readonly RowOf<D, T>[];
  }

  /** Lists the UUIDs of all switches, including those that have not been read. */
  listSwitchUuids(this: ScopedDatabase<"nb">): readonly string[] {
    return (
      this.#fetched?.listUuids("Logical_Switch") ?? this.listAll("Logical_Switch").map(({ _uuid }) => _uuid)
    );
  }

  /**
   * Freezes the list of switches and routers that have no SB datapath yet. The first call stores `uuids`, and
   * later calls return that list until the search is complete. Otherwise, new tenants outside the interconnection
   * would make the reader replicate most tables whenever ovn-northd lags behind.
   */
  keepPendingDatapaths(uuids: readonly string[]): readonly string[] {
    if (this.#fetched === undefined) return uuids;
    this.#fetched.pendingDatapaths ??= uuids;
    return this.#fetched.pendingDatapaths;
  }

  /** Adds a row to the scope. Returns false if the row was already selected. */
  select(table: TableOf<D>, row: AnyRow): boolean {
    const rows = getOrCreate(this.#selected, table, () => new Set<AnyRow>());
    if (rows.has(row)) return false;
    rows.add(row);
    return true;
  }

  isSelected(table: TableOf<D>, row: AnyRow): boolean {
    return this.#selected.get(table)?.has(row) === true;
  }

  listSelectedIn<T extends TableOf<D>>(table: T): RowOf<D, T>[] {
    // The cast is safe because the rows come from `table`.
    return [...(this.#selected.get(table) ?? [])] as RowOf<D, T>[];
  }

  /** Lists the selected keys of `positions`, sorted by their values. It visits only the smaller of the two collections. */
  listSelectedAmong<Row extends AnyRow>(table: TableOf<D>, positions: ReadonlyMap<Row, number>): Row[] {
    const selected = this.#selected.get(table) ?? new Set<AnyRow>();
    const known: ReadonlyMap<AnyRow, number> = positions;
    const rows =
      selected.size < positions.size
        ? [...selected].filter((row): row is Row => known.has(row))
        : [...positions.keys()].filter((row) => selected.has(row));
    return rows.sort((left, right) => (known.get(left) ?? 0) - (known.get(right) ?? 0));
  }

  /** Lists the selected rows of all tables. */
  listSelected(): AnyRow[] {
    return [...this.#selected.values()].flatMap((rows) => [...rows]);
  }

  /**
   * Returns the rows that this or the earlier search has selected, and the tables that belong to no domain.
   *
   * @param source the same rows as in the search. The result shares its tables.
   */
  toRowSource(keepsOrder: boolean, source = this.#rows): RowSource<Schemas[D]> {
    const { serverSchema } = source;
    if (serverSchema === null) return source;
    const copy = new MemoryDatabase<OvsSchema>(SCHEMAS[this.name], serverSchema);
    const buildTable = (name: string) => {
      const table = getTable(source as AnyRowSource, name);
      const selected = this.#selected.get(name) ?? new Set<AnyRow>();
      const earlier = this.#earlier && getTable(this.#earlier, name);
      const isChanged = this.#changes.some((change) => change.table === name);
      if (earlier && !isChanged && [...selected].every((row) => earlier.get(row._uuid))) return earlier;
      const needsScan = earlier !== undefined || (keepsOrder && selected.size > 1);
      const rows = needsScan
        ? [...table].filter((row) => selected.has(row) || earlier?.get(row._uuid))
        : [...selected];
      if (needsScan && rows.length === table.size) return table;
      copy.loadDecoded(name, rows);
      return copy.table(name);
    };
    const tables = new Map<string, ReplicaTable>(
      DOMAIN_TABLES[this.name].map((name) => [name, buildTable(name)]),
    );
    return replaceTables(source, tables);
  }

  #getTable(name: string) {
    return (this.#rows as RowSource<OvsSchema>).table(name);
  }
}

/**
 * Returns `source` with some tables replaced. This is not a method of `ScopedDatabase`, because the returned
 * closure would then keep that search and all earlier searches in memory.
 */
function replaceTables<S extends OvsSchema>(
  source: RowSource<S>,
  tables: ReadonlyMap<string, ReplicaTable>,
): RowSource<S> {
  const table = (name: string) => tables.get(name) ?? (source as RowSource<OvsSchema>).table(name);
  // The cast is safe because each of `tables` has rows of the table of `source` with the same name.
  return { serverSchema: source.serverSchema, table } as RowSource<S>;
}
