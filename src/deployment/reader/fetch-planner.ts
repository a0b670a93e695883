/**
 * Decides how the rows that a search lacks are fetched. This affects only the cost, because the search selects the same
 * rows from any superset.
 *
 * A table starts with monitor conditions, one clause for each lookup. It is replicated in full if it is small, or if the
 * lookups cover a large part of it. Its size must be known before that, so that a large table is loaded in parts.
 *
 * A table is also replicated in full if it is *busy*: new rows appear faster than they can be requested. For example,
 * each reply of a distant server can name another new port of a switch. This rule bounds the number of requests.
 */
import type { DatabaseName } from "#core/model/index";
import { groupByKeys, joinKey } from "#core/model/index";
import { NEUTRON_PORT_NAME_KEY } from "#core/schema/keys/index";
import { isMacBindingTable } from "../ports/mac-bindings.ts";
import type { FetchedRows, MissingLookup } from "../scope/scoped-database.ts";
import { DATAPATH_TABLES, DOMAIN_TABLES, PARENT_COLUMNS } from "../scope/scoped-database.ts";
import type { DatabaseLookups, RowLookup } from "../state/row-lookups.ts";
import { toClause } from "../state/row-lookups.ts";

/**
 * A table with at most this many rows is replicated in full, which costs less than the round trips of a
 * search.
 */
const MAX_SMALL_TABLE_ROWS = 500;
/**
 * Replaces `MAX_SMALL_TABLE_ROWS` for switches and routers. Their rows are large, because each lists all of
 * its ports or routes.
 */
const MAX_SMALL_TABLE_DATAPATHS = 64;
/**
 * The ratio of lookups to rows at which a table is replicated in full. A row that has its own clause costs
 * the server about twice as much as a row of a whole table.
 */
const MAX_LOOKUPS_PER_ROW = 0.5;
/**
 * The number of lookups above which a table is replicated in full, because each change of a condition resends
 * all clauses. `hashed` applies if all clauses use `==`. Otherwise, the limit is lower, because the server
 * compares each row with each clause.
 */
const MAX_LOOKUPS = { hashed: 10_000, unhashed: 500 };
/**
 * The maximum number of new lookups per table in one request, which keeps each reply small. A lookup by UUID
 * matches one row, whereas other lookups can match several.
 */
const MAX_NEW_LOOKUPS = { byUuid: 2000, other: 250 };
/**
 * The maximum total number of rows of the tables that one request fetches in full. A table that does not fit
 * is loaded in parts.
 */
const MAX_ROWS_PER_REQUEST = 5000;
/**
 * The number of rounds in which a search can lack rows at the same place before the table counts as busy. Even if no
 * row changes, several paths of the search can reach a place in different rounds.
 */
const MAX_ROUNDS_PER_PLACE = 3;

/** The next requests to one database. */
export interface FetchPlan {
  /** The new conditions. Other tables are replicated in full. */
  readonly lookups: DatabaseLookups;
  /** The tables whose UUIDs must be listed. */
  readonly counted: readonly string[];
  /** The tables that must be loaded in parts. */
  readonly large: readonly string[];
}

/** Lists the tables that start without rows. IC-NB is small, and `followRows` selects the MAC bindings. */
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
  /** The number of rounds in which the current search has lacked rows at each place. See `getPlace`. */
  readonly #rounds = new Map<string, number>();
  #areSwitchPortsBusy = false;
  #restrictions: DatabaseLookups = {};
  #hasNewRestrictions = false;

  /** @param tables the tables that start without rows */
  constructor(
    database: DatabaseName,
    listUuids: FetchedRows["listUuids"],
    tables = listPlannedTables(database),
  ) {
    this.#database = database;
    this.listUuids = listUuids;
    this.#tables = new Map(tables.map((table) => [table, new Map()]));
  }

  /** Whether a later plan will replicate a whole table, even without further lookups. */
  get hasWantedTables(): boolean {
    return this.#wanted.size > 0 || this.#hasNewRestrictions;
  }

  /** Whether Logical_Switch_Port is replicated in full, and not merely because it is busy. */
  get needsMostPorts(): boolean {
    return this.covers("Logical_Switch_Port", null) && !this.#areSwitchPortsBusy;
  }

  covers(table: string, lookup: RowLookup | null): boolean {
    const known = this.#tables.get(table);
    if (known === undefined || table in this.#restrictions) return true;
    const found = lookup === null ? undefined : known.get(getLookupKey(lookup));
    this.#used.add(found);
    return found !== undefined;
  }

  /**
   * Limits some tables to the rows that match the given lookups. A search treats those tables as complete,
   * and so requests no other rows from them.
   */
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

  /** Requests every table that `restrict` has not limited. */
  requestAllTables(): void {
    for (const table of this.#tables.keys()) this.requestTable(table);
  }

  /**
   * Records that a search is complete. After a full search, the lookups that are no longer used, such as
   * those of deleted rows, are dropped from later monitor conditions.
   */
  endSearch(isFull: boolean): void {
    this.pendingDatapaths = null;
    this.#rounds.clear();
    if (!isFull) return;
    for (const known of this.#tables.values())
      for (const [key, lookup] of known) if (!this.#used.has(lookup)) known.delete(key);
    this.#used.clear();
  }

  /**
   * Plans the next requests. They may cover only some of `missing`, and the next search then reports the rest
   * again. Returns null if there is nothing to request.
   *
   * @param needsMostPorts that property of the zone's NB. If it is true, the other tables will probably be needed in
   * full too, so their sizes are requested at once.
   */
  plan(missing: readonly MissingLookup[], needsMostPorts: boolean): FetchPlan | null {
    this.#requestBusyTables(missing);
    const byTable = groupByKeys(missing, ({ table }) => [table]);
    const tables = [...this.#tables].flatMap(([name, known]) => {
      if (name in this.#restrictions) return [];
      const size = this.listUuids(name)?.length;
      return { name, known, size, added: this.#selectLookups(name, known, size, byTable.get(name) ?? []) };
    });
    if (needsMostPorts) this.requestTable("Port_Binding");
    const countsAll = needsMostPorts || this.#wanted.has("Logical_Switch_Port");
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
      // With many lookups, count the table's rows to find out whether a full read is cheaper. Port_Binding is
      // exempt, because it is too large to list only for that decision.
      const hasManyLookups = added.size > MAX_NEW_LOOKUPS.other && name !== "Port_Binding";
      const isCounted = size === undefined && !parent && (wanted.has(name) || countsAll || hasManyLookups);
      if (isCounted) counted.push(name);
      // Postpone the new lookups if this request reveals the size of the table, because the size decides
      // whether reading the whole table is cheaper.
      lookups[name] = addLookups(known, isCounted || wanted.has(parent ?? name) ? new Map() : added);
    }
    this.#countRound(missing);
    const isEmpty = missing.length + wanted.size + counted.length === 0 && !this.#hasNewRestrictions;
    this.#hasNewRestrictions = false;
    return isEmpty ? null : { lookups, counted, large };
  }

  #requestBusyTables(missing: readonly MissingLookup[]): void {
    for (const lookup of missing) {
      if ((this.#rounds.get(getPlace(lookup)) ?? 0) < MAX_ROUNDS_PER_PLACE) continue;
      this.#areSwitchPortsBusy ||= lookup.table === "Logical_Switch_Port";
      this.requestTable(lookup.table);
    }
  }

  /** Counts a round only if it requests all missing rows. Otherwise, further rounds are expected even without new rows. */
  #countRound(missing: readonly MissingLookup[]): void {
    const isPostponed = ({ table, lookup }: MissingLookup) =>
      lookup !== null && this.#tables.get(table)?.has(getLookupKey(lookup)) === false;
    if (missing.some(isPostponed)) return;
    for (const place of new Set(missing.map(getPlace)))
      this.#rounds.set(place, (this.#rounds.get(place) ?? 0) + 1);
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
    // Before falling back to the whole table, try the lookups without a value on their own. Such a lookup can
    // make many others unnecessary. For example, one lookup matches all learned routes.
    const broad = [...added].filter(([, { value }]) => value === undefined);
    if (isTooLong && !isCheaper && broad.length > 0 && added.size <= MAX_ROWS_PER_REQUEST)
      return new Map(broad);
    if (isCheaper || isTooLong) this.requestTable(table);
    return added;
  }
}

/**
 * Identifies the place in a search at which rows are missing. New rows cause lookups at the same places again, whereas
 * each router of a chain is at a greater depth than the previous one.
 */
function getPlace({ table, lookup, depth }: MissingLookup): string {
  return `${table} ${lookup?.column} ${depth}`;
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

/**
 * Checks whether a lookup stays in later monitor conditions. A lookup by Neutron port name is sent only once.
 * Its clause does not use `==`, so it would slow down the whole condition (see `MAX_LOOKUPS`).
 */
function isRepeated({ key }: RowLookup): boolean {
  return key !== NEUTRON_PORT_NAME_KEY.name;
}

function getLookupKey({ column, key = "", value }: RowLookup): string {
  return column === "_uuid" ? String(value) : joinKey(joinKey(column, key), String(value));
}
