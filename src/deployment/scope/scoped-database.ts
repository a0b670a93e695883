/** Tracks which rows of one database are available, and which of them belong to the selected routing domains. */
import type { AnyRow, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowOf, RowSource, Schemas, TableOf } from "#core/model/index";
import { joinKey, SCHEMAS } from "#core/model/index";
import type { DatabaseLookups, RowLookup } from "../state/row-lookups.ts";
import { findMatchingRows } from "../state/row-lookups.ts";

/** The tables whose rows belong to routing domains. The rows of any other table are part of every scope. */
export const DOMAIN_TABLES: { readonly [D in DatabaseName]: readonly TableOf<D>[] } = {
  icNb: ["Transit_Switch", "Transit_Switch_Port", "Transit_Router", "Transit_Router_Port"],
  icSb: ["Datapath_Binding", "Port_Binding", "Route", "Service_Monitor"],
  nb: [
    "ACL",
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
    "QoS",
  ],
  sb: [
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

/** With more lookups by UUID, it is cheaper to read the whole table. */
const MAX_UUID_LOOKUPS = 2000;
/** The same limit for other lookups. The server scans the table for each of them. */
const MAX_SCAN_LOOKUPS = 64;

/** The rows that are requested from one database. The set only grows. */
class RequestedRows {
  /** The lookups of each table that is not read in full. */
  readonly #tables = new Map<string, Map<string, RowLookup>>();

  /** Starts with no row of any domain. IC-NB is small, and is read in full. */
  constructor(database: DatabaseName) {
    if (database !== "icNb") for (const table of DOMAIN_TABLES[database]) this.#tables.set(table, new Map());
  }

  /** Checks whether the requested rows include all matches of a lookup. Null stands for the whole table. */
  covers(table: string, lookup: RowLookup | null): boolean {
    const known = this.#tables.get(table);
    return known === undefined || (lookup !== null && known.has(getLookupKey(lookup)));
  }

  /** Also requests the matches of `lookups`. */
  add(lookups: readonly MissingLookup[]): void {
    for (const { table, lookup } of lookups)
      if (lookup === null) this.#tables.delete(table);
      else this.#tables.get(table)?.set(getLookupKey(lookup), lookup);
    for (const [table, known] of this.#tables) {
      const scans = [...known.values()].filter(({ column }) => column !== "_uuid").length;
      if (scans > MAX_SCAN_LOOKUPS || known.size - scans > MAX_UUID_LOOKUPS) this.#tables.delete(table);
    }
  }

  get lookups(): DatabaseLookups {
    return Object.fromEntries([...this.#tables].map(([table, known]) => [table, [...known.values()]]));
  }
}

/** Returns the rows that were requested from a database. `zone` is an index into `DeploymentDumps.zones`, or null. */
export type RequestedRowsSource = (database: DatabaseName, zone: number | null) => RequestedRows;

/** Creates the record of the rows that a reader has requested from each database. */
export function createRequestedRows(): RequestedRowsSource {
  const all = new Map<string, RequestedRows>();
  return (database, zone) => {
    const key = joinKey(database, String(zone));
    const rows = all.get(key) ?? new RequestedRows(database);
    all.set(key, rows);
    return rows;
  };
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
    if (this.#requested?.covers(table, lookup) === false) {
      this.missing.push({ table, lookup });
      return null;
    }
    const rows = this.#getTable(table);
    // The cast is safe because the rows come from `table`.
    return (lookup === null ? [...rows] : findMatchingRows(rows, lookup)) as readonly RowOf<D, T>[];
  }

  /** Like `find`, but returns no rows if they have yet to be read. */
  list<T extends TableOf<D>>(table: T, column: string, value: string | number, key?: string) {
    return this.find(table, key === undefined ? { column, value } : { column, key, value }) ?? [];
  }

  /** Adds a row to the scope. Returns false if the row was already selected. */
  select(table: TableOf<D>, row: AnyRow): boolean {
    const rows = this.#selected.get(table) ?? new Set();
    this.#selected.set(table, rows);
    return rows.size < rows.add(row).size;
  }

  isSelected(table: TableOf<D>, row: AnyRow): boolean {
    return this.#selected.get(table)?.has(row) === true;
  }

  hasSelected(table: TableOf<D>): boolean {
    return this.#selected.has(table);
  }

  /** Lists the selected rows of all tables. */
  listSelected(): AnyRow[] {
    return [...this.#selected.values()].flatMap((rows) => [...rows]);
  }

  /** Returns the selected rows, and the tables that belong to no domain. */
  toRowSource(keepsOrder: boolean): RowSource<Schemas[D]> {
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
      table: (name) => (isDomainTable(this.name, name) ? copy : this.#rows).table(name),
    };
  }

  #getTable(name: string) {
    return (this.#rows as RowSource<OvsSchema>).table(name);
  }
}
