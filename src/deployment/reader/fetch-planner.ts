/**
 * Decides how the rows that a search lacks are fetched. This affects only the cost, because the search selects the same
 * rows from any superset.
 *
 * A table starts with monitor conditions, one clause for each lookup. It is replicated in full if it is small, or if the
 * lookups cover a large part of it. Its size must be known before that, so that a large table is loaded in parts.
 */
import type { DatabaseName } from "#core/model/index";
import { groupByKeys, joinKey } from "#core/model/index";
import { NEUTRON_PORT_NAME_KEY } from "#core/schema/keys/index";
import { isMacBindingTable } from "../ports/mac-bindings.ts";
import type { FetchedRows, MissingLookup } from "../scope/scoped-database.ts";
import { DATAPATH_TABLES, DOMAIN_TABLES, PARENT_COLUMNS } from "../scope/scoped-database.ts";
import type { DatabaseLookups, RowLookup } from "../state/row-lookups.ts";
import { toClause } from "../state/row-lookups.ts";

/** A table with at most this many rows costs less than the round trips of a search. */
const MAX_SMALL_TABLE_ROWS = 500;
/** The same for switches and routers. Each of their rows lists all of its ports or routes. */
const MAX_SMALL_TABLE_DATAPATHS = 64;
/** A row costs the server about twice as much with a clause of its own. */
const MAX_LOOKUPS_PER_ROW = 0.5;
/** Each change of a condition resends all clauses. Unless all are `==`, the server compares each row with each clause. */
const MAX_LOOKUPS = { hashed: 10_000, unhashed: 500 };
/**
 * The maximum number of new lookups per table in one request, which keeps each reply small. A lookup by UUID
 * matches one row, whereas other lookups can match several.
 */
const MAX_NEW_LOOKUPS = { byUuid: 2000, other: 250 };
/** The rows of whole tables in one request. Further tables are loaded in parts. */
const MAX_ROWS_PER_REQUEST = 5000;

/** The next requests to one database. */
export interface FetchPlan {
  /** The new conditions. Other tables are replicated in full. */
  readonly lookups: DatabaseLookups;
  /** The tables whose UUIDs must be listed. */
  readonly counted: readonly string[];
  /** The tables that must be loaded in parts. */
  readonly large: readonly string[];
}

/** Lists the tables that start without rows. IC-NB is small, and `followTransitBindings` selects the MAC bindings. */
export function listPlannedTables(database: DatabaseName): readonly string[] {
  return database === "icNb" ? [] : DOMAIN_TABLES[database].filter((table) => !isMacBindingTable(table));
}

/** Plans the requests to one database. It has no connection. */
export class FetchPlanner implements FetchedRows {
  readonly listUuids: FetchedRows["listUuids"];
  pendingDatapaths: readonly string[] | null = null;
  readonly #database: DatabaseName;
  /** The lookups of each table that is not replicated in full. */
  readonly #tables: Map<string, Map<string, RowLookup>>;
  /** The lookups that searches have used since the end of the last full search. */
  readonly #used = new Set<RowLookup | undefined>();
  /** The tables that will be replicated in full as soon as their size is known. */
  readonly #wanted = new Set<string>();
  #restrictions: DatabaseLookups = {};
  #hasNewRestrictions = false;

  constructor(database: DatabaseName, listUuids: FetchedRows["listUuids"]) {
    this.#database = database;
    this.listUuids = listUuids;
    this.#tables = new Map(listPlannedTables(database).map((table) => [table, new Map()]));
  }

  /** Whether a later plan will replicate a whole table, even without further lookups. */
  get hasWantedTables(): boolean {
    return this.#wanted.size > 0 || this.#hasNewRestrictions;
  }

  covers(table: string, lookup: RowLookup | null): boolean {
    const known = this.#tables.get(table);
    if (known === undefined || table in this.#restrictions) return true;
    const found = lookup === null ? undefined : known.get(getLookupKey(lookup));
    this.#used.add(found);
    return found !== undefined;
  }

  /** Requests only these rows of some tables, and lets a search take them for the whole tables. */
  restrict(restrictions: DatabaseLookups): void {
    this.#restrictions = restrictions;
    this.#hasNewRestrictions = Object.keys(restrictions).length > 0;
  }

  /** Requests a whole table, and the table that lists its rows. */
  requestTable(table: string): void {
    if (this.covers(table, null)) return;
    this.#wanted.add(table);
    const [parent] = PARENT_COLUMNS[table] ?? [];
    if (parent !== undefined) this.requestTable(parent);
  }

  /** Records that a search is complete. After a full search, later conditions omit the lookups of deleted rows. */
  endSearch(isFull: boolean): void {
    this.pendingDatapaths = null;
    if (!isFull) return;
    for (const known of this.#tables.values())
      for (const [key, lookup] of known) if (!this.#used.has(lookup)) known.delete(key);
    this.#used.clear();
  }

  /**
   * Plans the requests for some of `missing`; the next search reports the others again. Returns null if there is
   * nothing to request.
   *
   * @param hasAllPorts whether the switch ports of the zone are replicated in full, as its other tables will probably be
   */
  plan(missing: readonly MissingLookup[], hasAllPorts: boolean): FetchPlan | null {
    const byTable = groupByKeys(missing, ({ table }) => [table]);
    const tables = [...this.#tables].flatMap(([name, known]) => {
      if (name in this.#restrictions) return [];
      const size = this.listUuids(name)?.length;
      return { name, known, size, added: this.#selectLookups(name, known, size, byTable.get(name) ?? []) };
    });
    if (hasAllPorts) this.requestTable("Port_Binding");
    const countsAll = hasAllPorts || this.#wanted.has("Logical_Switch_Port");
    const wanted = new Set(this.#wanted);
    const lookups = { ...this.#restrictions };
    const [counted, large]: [string[], string[]] = [[], []];
    let rowCount = 0;
    for (const { name, known, size, added } of tables) {
      if (wanted.has(name) && size !== undefined) {
        this.#tables.delete(name);
        this.#wanted.delete(name);
        if (rowCount + size > MAX_ROWS_PER_REQUEST) large.push(name);
        else rowCount += size;
        continue;
      }
      const [parent] = PARENT_COLUMNS[name] ?? [];
      // The bindings of a zone are too many to count only for a comparison.
      const hasManyLookups = added.size > MAX_NEW_LOOKUPS.other && name !== "Port_Binding";
      const isCounted = size === undefined && !parent && (wanted.has(name) || countsAll || hasManyLookups);
      if (isCounted) counted.push(name);
      // Postpone the new lookups if this request reveals the size of the table, because the size decides
      // whether reading the whole table is cheaper.
      lookups[name] = addLookups(known, isCounted || wanted.has(parent ?? name) ? new Map() : added);
    }
    const isEmpty = missing.length + wanted.size + counted.length === 0 && !this.#hasNewRestrictions;
    this.#hasNewRestrictions = false;
    return isEmpty ? null : { lookups, counted, large };
  }

  /** Returns the distinct new lookups of a table, and requests the whole table if that is cheaper. */
  #selectLookups(
    table: string,
    known: ReadonlyMap<string, RowLookup>,
    size: number | undefined,
    missing: readonly MissingLookup[],
  ): ReadonlyMap<string, RowLookup> {
    const added = new Map<string, RowLookup>();
    for (const { lookup } of missing) {
      if (lookup === null) this.requestTable(table);
      else if (added.size <= MAX_LOOKUPS.hashed) added.set(getLookupKey(lookup), lookup);
    }
    const all = [...known.values(), ...added.values()].filter(isRepeated);
    const isHashed = all.every((lookup) => toClause(this.#database, table, lookup)[1] === "==");
    const maxSmall = DATAPATH_TABLES.some((name) => name === table)
      ? MAX_SMALL_TABLE_DATAPATHS
      : MAX_SMALL_TABLE_ROWS;
    const isCheaper = size !== undefined && (size <= maxSmall || all.length >= size * MAX_LOOKUPS_PER_ROW);
    const isTooLong = all.length > MAX_LOOKUPS[isHashed ? "hashed" : "unhashed"];
    // A lookup without a value can match the rows of many others, as that for learned routes does, so it goes first.
    const broad = [...added].filter(([, { value }]) => value === undefined);
    if (isTooLong && !isCheaper && broad.length > 0 && added.size <= MAX_ROWS_PER_REQUEST)
      return new Map(broad);
    if (isCheaper || isTooLong) this.requestTable(table);
    return added;
  }
}

/** Adds as many lookups to `known` as one request allows, and returns the clauses of that request. */
function addLookups(known: Map<string, RowLookup>, added: ReadonlyMap<string, RowLookup>): RowLookup[] {
  const clauses = [...known.values()].filter(isRepeated);
  const room = { ...MAX_NEW_LOOKUPS };
  for (const [key, lookup] of added) {
    if (known.has(key) || room[lookup.column === "_uuid" ? "byUuid" : "other"]-- <= 0) continue;
    known.set(key, lookup);
    clauses.push(lookup);
  }
  return clauses;
}

/** A search for a Neutron name is not hashed, so it is left out of the later, longer conditions. */
function isRepeated({ key }: RowLookup): boolean {
  return key !== NEUTRON_PORT_NAME_KEY.name;
}

function getLookupKey({ column, key = "", value }: RowLookup): string {
  return column === "_uuid" ? String(value) : joinKey(joinKey(column, key), String(value));
}
