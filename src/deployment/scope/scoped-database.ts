/** Tracks which rows of one database are available, and which of them belong to the selected routing domains. */
import type { AnyRow, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowOf, RowSource, Schemas, TableOf } from "#core/model/index";
import { joinKey, SCHEMAS } from "#core/model/index";
import { NEUTRON_PORT_NAME_KEY, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import type { DatabaseLookups, RowLookup } from "../state/row-lookups.ts";
import { findMatchingRows, toClause } from "../state/row-lookups.ts";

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
 * ovsdb-server evaluates a monitor condition with one hash lookup per row only if all of its clauses are `==`. The
 * largest table therefore gets this clause instead of one `includes` for each `options:router-port`.
 */
export const ROUTER_LINKS: RowLookup = { column: "type", value: "router" };
/** If a condition has another clause, the server compares each row with each clause. Above this, it reads the table. */
const MAX_UNHASHED_LOOKUPS = 500;
/** The new lookups per table and request, so that no reply is large. One by UUID matches one row, and others several. */
const MAX_NEW_LOOKUPS = { byUuid: 2000, other: 250 };

/** The rows that are requested from one database. */
class RequestedRows {
  readonly #database: DatabaseName;
  /** The lookups of each table that is not read in full. */
  readonly #tables = new Map<string, Map<string, RowLookup>>();
  /** The lookups that searches have used since the last `forgetUnused`. */
  readonly #used = new Set<RowLookup | undefined>();
  /** The lookups that the server evaluates. */
  lookups: DatabaseLookups = {};
  /** See `ReplicatedDatabase.switchUuids`. */
  switchUuids: readonly string[] = [];
  /** See `ScopedDatabase.keepPendingDatapaths`. */
  pendingDatapaths: readonly string[] | null = null;

  /** Starts with no row of any domain. IC-NB is small, and is read in full. */
  constructor(database: DatabaseName) {
    this.#database = database;
    if (database !== "icNb") for (const table of DOMAIN_TABLES[database]) this.#tables.set(table, new Map());
    this.add([]);
  }

  /** Checks whether the requested rows include all matches of a lookup. Null stands for the whole table. */
  covers(table: string, lookup: RowLookup | null): boolean {
    const known = this.#tables.get(table);
    const found = lookup === null ? undefined : known?.get(getLookupKey(lookup));
    this.#used.add(found);
    return known === undefined || found !== undefined;
  }

  /** Leaves the lookups of deleted rows out of later conditions. Call it after a complete search. */
  forgetUnused(): void {
    for (const known of this.#tables.values())
      for (const [key, lookup] of known) if (!this.#used.has(lookup)) known.delete(key);
    this.#used.clear();
    this.pendingDatapaths = null;
  }

  /** Also requests the matches of some of `missing`. The next search reports the others again. */
  add(missing: readonly MissingLookup[]): void {
    for (const { table, lookup } of missing) if (lookup === null) this.#tables.delete(table);
    const lookups: Record<string, RowLookup[]> = {};
    for (const [table, known] of this.#tables) {
      // A search for a Neutron name is not hashed, so it is left out of the later, longer conditions.
      const clauses = [...known.values()].filter(({ key }) => key !== NEUTRON_PORT_NAME_KEY.name);
      const room = { ...MAX_NEW_LOOKUPS };
      for (const { lookup } of missing.filter((one) => one.table === table)) {
        if (lookup === null || known.has(getLookupKey(lookup))) continue;
        if (room[lookup.column === "_uuid" ? "byUuid" : "other"]-- <= 0) continue;
        known.set(getLookupKey(lookup), lookup);
        clauses.push(lookup);
      }
      const isHashed = clauses.every((one) => toClause(this.#database, table, one)[1] === "==");
      if (isHashed || clauses.length <= MAX_UNHASHED_LOOKUPS) lookups[table] = clauses;
      else this.#tables.delete(table);
    }
    this.lookups = lookups;
  }
}

/** Returns the rows that were requested from a database. `zone` is an index into `DeploymentDumps.zones`, or null. */
export type RequestedRowsSource = (database: DatabaseName, zone: number | null) => RequestedRows;

/** Creates the record of the rows that a reader has requested from each database. */
export function createRequestedRows(): RequestedRowsSource {
  const all = new Map<string, RequestedRows>();
  return (database, zone) =>
    getOrCreate(all, joinKey(database, String(zone)), () => new RequestedRows(database));
}

function getLookupKey({ column, key = "", value }: RowLookup): string {
  return joinKey(joinKey(column, key), String(value));
}

/** A lookup whose matches have not been requested. A null `lookup` stands for the whole table. */
export interface MissingLookup {
  readonly table: string;
  readonly lookup: RowLookup | null;
}

/** One database during the search for the rows of routing domains. */
export class ScopedDatabase<D extends DatabaseName> {
  readonly name: D;
  /** The lookups that `find` could not evaluate. */
  readonly missing: MissingLookup[] = [];
  readonly #rows: RowSource<Schemas[D]>;
  readonly #requested: RequestedRows | undefined;
  readonly #selected = new Map<string, Set<AnyRow>>();

  /** @param requested the rows that `rows` contains; default: all */
  constructor(name: D, rows: RowSource<Schemas[D]>, requested?: RequestedRows) {
    this.name = name;
    this.#rows = rows;
    this.#requested = requested;
  }

  /** Returns the matching rows, or all rows for a null `lookup`. Returns null if they have yet to be read. */
  find<T extends TableOf<D>>(table: T, lookup: RowLookup | null): readonly RowOf<D, T>[] | null {
    const request = lookup?.key === ROUTER_PORT_OPTION.name ? ROUTER_LINKS : lookup;
    const rows = this.#getTable(table);
    // A row that another lookup has matched needs no clause of its own.
    const isPresent = () => lookup?.column === "_uuid" && rows.get(String(lookup.value)) !== undefined;
    if (this.#requested?.covers(table, request) === false && !isPresent()) {
      this.missing.push({ table, lookup: request });
      return null;
    }
    // The cast is safe because the rows come from `table`.
    return (lookup === null ? [...rows] : findMatchingRows(rows, lookup)) as readonly RowOf<D, T>[];
  }

  /** Like `find`, but returns no rows if they have yet to be read. */
  list<T extends TableOf<D>>(table: T, column: string, value: string | number | boolean, key?: string) {
    return this.find(table, key === undefined ? { column, value } : { column, key, value }) ?? [];
  }

  /** Returns all rows of a table, or none if they have yet to be read. */
  listAll<T extends TableOf<D>>(table: T) {
    return this.find(table, null) ?? [];
  }

  /** Lists the UUIDs of all switches, including those that have not been read. */
  listSwitchUuids(this: ScopedDatabase<"nb">): readonly string[] {
    return this.#requested?.switchUuids ?? this.listAll("Logical_Switch").map(({ _uuid }) => _uuid);
  }

  /**
   * Returns the first list that was passed since the last complete search. A search that followed each new switch
   * would not end while ovn-northd lags behind a busy CMS.
   */
  keepPendingDatapaths(uuids: readonly string[]): readonly string[] {
    if (this.#requested === undefined) return uuids;
    this.#requested.pendingDatapaths ??= uuids;
    return this.#requested.pendingDatapaths;
  }

  /** Adds a row to the scope. Returns false if the row was already selected. */
  select(table: TableOf<D>, row: AnyRow): boolean {
    const rows = getOrCreate(this.#selected, table, () => new Set<AnyRow>());
    return rows.size < rows.add(row).size;
  }

  isSelected(table: TableOf<D>, row: AnyRow): boolean {
    return this.#selected.get(table)?.has(row) === true;
  }

  listSelectedIn<T extends TableOf<D>>(table: T): RowOf<D, T>[] {
    // The cast is safe because the rows come from `table`.
    return [...(this.#selected.get(table) ?? [])] as RowOf<D, T>[];
  }

  /** Lists the selected rows of all tables. */
  listSelected(): AnyRow[] {
    return [...this.#selected.values()].flatMap((rows) => [...rows]);
  }

  /** Returns the selected rows, and the tables of `shared` that belong to no domain. */
  toRowSource(keepsOrder: boolean, shared = this.#rows): RowSource<Schemas[D]> {
    const { serverSchema } = this.#rows;
    if (serverSchema === null) return this.#rows;
    const copy = new MemoryDatabase<Schemas[D]>(SCHEMAS[this.name], serverSchema);
    for (const [name, selected] of this.#selected) {
      const table = this.#getTable(name);
      const rows =
        selected.size === 1 || !keepsOrder ? [...selected] : [...table].filter((row) => selected.has(row));
      copy.loadDecoded(name, rows);
    }
    return {
      serverSchema,
      table: (name) => (isDomainTable(this.name, name) ? copy : shared).table(name),
    };
  }

  #getTable(name: string) {
    return (this.#rows as RowSource<OvsSchema>).table(name);
  }
}
