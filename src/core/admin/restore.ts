/**
 * Bringing a global database back to what a snapshot has of it. Rows that are there stay the rows that they
 * are, and others come back with their uuids: tunnel keys of transit routers hang on these.
 *
 * The northbound database is what people have asked for, and becomes as it was. The southbound one belongs to
 * the zones: what those have that are registered stays, for their controllers know better. A zone that isn't
 * comes back whole, in one transaction: whoever finds it there knows that nothing of it is missing.
 */
import type {
  AnyRow,
  DatabaseSchema,
  Datum,
  MemoryDatabase,
  OvsSchema,
  Transaction,
  Uuid,
} from "ovsdb-client-ts";
import { isUuid, parseConstantSchema } from "ovsdb-client-ts";
import { isOwnedByZone, SCHEMAS, SERVER_CONFIG_TABLES, ZONE_OWNED_TABLES } from "../model/index.ts";
import type { DatabaseEdit } from "./edit.ts";
import { PreconditionError } from "./edit.ts";

export interface RestoreSource {
  readonly database: "icNb" | "icSb";
  /** The rows of the snapshot. */
  readonly rows: MemoryDatabase<OvsSchema>;
  /** Whether a table is to be restored. */
  readonly isWanted: (table: string) => boolean;
  /** What the server has. */
  readonly server: DatabaseSchema | null;
  /** Whether new rows can have the uuids that they had: servers before Open vSwitch 3.1 choose them. */
  readonly keepUuids: boolean;
  /** Who has ports on a transit switch or router; null: nobody, or it doesn't matter. */
  readonly findUser: (name: string) => string | null;
}

const ZONE_TABLE = "Availability_Zone";
const ENCAP_TABLE = "Encap";

/** Whether rows of a table come and go with the zone that has them. */
export function isZoneOwnedTable(table: string): boolean {
  return RESTORED_WITH_ZONE.has(table);
}

const RESTORED_WITH_ZONE: ReadonlySet<string> = new Set([ENCAP_TABLE, ...ZONE_OWNED_TABLES]);

/** What all zones share. */
export function planSharedRestore(source: RestoreSource): DatabaseEdit {
  const { database, isWanted } = source;
  const shared = Object.keys(SCHEMAS[database].tables).filter(
    (name) =>
      !SERVER_CONFIG_TABLES.has(name) && name !== ZONE_TABLE && !isZoneOwnedTable(name) && isWanted(name),
  );
  return createRestoreEdit(source, (one) => one.restore(shared));
}

/** The zones of a snapshot, each with what brings it back if it is gone: one transaction for each. */
export function planZoneRestores(source: RestoreSource): Map<string, DatabaseEdit> {
  const { database, rows, isWanted } = source;
  const zones = database === "icSb" && isWanted(ZONE_TABLE) ? [...rows.table(ZONE_TABLE)] : [];
  return new Map(
    zones.map((zone) => [String(zone["name"]), createRestoreEdit(source, (one) => one.restoreZone(zone))]),
  );
}

function createRestoreEdit(source: RestoreSource, work: (restoration: Restorer) => void): DatabaseEdit {
  return {
    database: source.database,
    zone: null,
    // A snapshot's tables are taken as they come.
    fill: (transaction) => work(new Restorer(transaction as unknown as Transaction<OvsSchema>, source)),
  };
}

class Restorer {
  readonly #txn: Transaction<OvsSchema>;
  readonly #source: RestoreSource;
  readonly #schema: DatabaseSchema;
  /** From uuids in the snapshot to those of the same rows now. */
  readonly #uuidMap = new Map<Uuid, Uuid>();
  /** Tunnel keys that are taken. */
  readonly #usedTunnelKeys = new Set<string>();

  constructor(txn: Transaction<OvsSchema>, source: RestoreSource) {
    this.#txn = txn;
    this.#source = source;
    this.#schema = parseConstantSchema(SCHEMAS[source.database]);
  }

  restore(tables: readonly string[]): void {
    const { database, rows, findUser } = this.#source;
    for (const { name } of this.#schema.tables.values())
      if (!isZoneOwnedTable(name)) this.#matchExisting(name);
    for (const name of tables) this.#insertMissing(name, [...rows.table(name)]);
    for (const table of database === "icNb" ? tables : []) {
      const kept = new Set(this.#uuidMap.values());
      for (const row of rows.table(table)) this.#write(table, row);
      // The row about the database itself stays: its sequence number must not go back.
      if (this.#schema.tables.get(table)?.maxRows === 1) continue;
      for (const { _uuid, name } of [...this.#txn.rows(table)]) {
        if (kept.has(_uuid)) continue;
        const user = table.endsWith("_Port") ? null : findUser(String(name));
        if (user !== null)
          throw new PreconditionError(
            `the snapshot lacks ${name}, and ${user} has ports on it: --force removes it`,
          );
        this.#txn.delete(table, _uuid);
      }
    }
  }

  /** A zone with all that it had, unless it is registered, or lives on under another name. */
  restoreZone(zone: AnyRow): void {
    const { rows } = this.#source;
    const { _uuid: uuid, name } = zone;
    if ([...this.#txn.rows(ZONE_TABLE)].some((one) => one._uuid === uuid || one["name"] === name)) return;
    const ownIn = (table: string): AnyRow[] =>
      [...rows.table(table)].filter((row) => isOwnedByZone(row, { _uuid: uuid, name: String(name) }));
    const gateways = ownIn("Gateway");
    const taken = new Set([...this.#txn.rows("Gateway")].map((gateway) => gateway["name"]));
    if (gateways.some((gateway) => taken.has(gateway["name"]))) return;
    for (const table of [ENCAP_TABLE, "Port_Binding"]) this.#matchExisting(table);
    const encaps = new Set(gateways.flatMap(({ encaps: all }) => (Array.isArray(all) ? all : [])));
    this.#insertMissing(ZONE_TABLE, [zone]);
    this.#insertMissing(
      ENCAP_TABLE,
      [...rows.table(ENCAP_TABLE)].filter((encap) => encaps.has(encap._uuid)),
    );
    for (const table of RESTORED_WITH_ZONE)
      if (table !== ENCAP_TABLE) this.#insertMissing(table, ownIn(table));
  }

  /** Inserts those of some rows that are missing. */
  #insertMissing(table: string, rows: readonly AnyRow[]): void {
    // An older server has no place for it.
    if (this.#source.server?.tables.has(table) !== true) return;
    const missing = rows.filter((row) => !this.#uuidMap.has(row._uuid) && !this.#isKeyTaken(table, row));
    for (const { _uuid } of missing)
      this.#uuidMap.set(_uuid, this.#txn.insert(table, {}, this.#source.keepUuids ? { uuid: _uuid } : {}));
    for (const row of missing) this.#write(table, row);
  }

  /** Finds the rows that are there still: by uuid, or by what they are. */
  #matchExisting(table: string): void {
    const live = [...this.#txn.rows(table)];
    for (const { transit_switch: transitSwitch, tunnel_key: key } of live)
      this.#usedTunnelKeys.add(tunnelKeyId(table, transitSwitch, key));
    const uuids = new Set(live.map(({ _uuid }) => _uuid));
    const byKey = new Map(live.map((row) => [this.#identityKey(table, row), row._uuid]));
    for (const row of this.#source.rows.table(table)) {
      const uuid = uuids.has(row._uuid) ? row._uuid : byKey.get(this.#identityKey(table, row));
      if (uuid !== undefined) this.#uuidMap.set(row._uuid, uuid);
    }
  }

  /** Two rows with one key are one thing. */
  #identityKey(table: string, row: AnyRow): string {
    const { indexes = [], maxRows = 0 } = this.#schema.tables.get(table) ?? {};
    // A transit switch has one key, whichever that is.
    const columns =
      maxRows === 1 ? [] : table === "Datapath_Binding" ? ["transit_switch", "nb_ic_uuid"] : indexes.at(-1);
    return JSON.stringify(
      (columns ?? ["_uuid"]).map((column) => String(this.#remapUuids(row[column] ?? null))),
    );
  }

  /** A key that somebody else has by now is chosen anew by whoever needs it. */
  #isKeyTaken(table: string, { transit_switch: transitSwitch, tunnel_key: key }: AnyRow): boolean {
    return key !== undefined && this.#usedTunnelKeys.has(tunnelKeyId(table, transitSwitch, key));
  }

  #write(table: string, row: AnyRow): void {
    const uuid = this.#uuidMap.get(row._uuid);
    const now = uuid === undefined ? undefined : this.#txn.get(table, uuid);
    if (uuid === undefined || now === undefined) return;
    const served = this.#source.server?.tables.get(table)?.columns;
    const columns = [...(this.#schema.tables.get(table)?.columns.values() ?? [])].flatMap(({ name, key }) => {
      if (SERVER_CONFIG_TABLES.has(key.refTable ?? "") || served?.has(name) !== true) return [];
      const value = this.#remapUuids(row[name] ?? null);
      // Somebody may wait for a higher number: it never goes back, and is another one than before.
      const isSequence = typeof value === "number" && name.endsWith("_ic_cfg");
      if (isSequence && Number(now[name]) >= value) return [];
      const isAsked = isSequence && table === "IC_NB_Global" && name === "nb_ic_cfg";
      return [[name, isAsked ? value + 1 : value] as const];
    });
    this.#txn.update(table, uuid, Object.fromEntries(columns));
  }

  /** References to the rows as they are called now. */
  #remapUuids(value: Datum): Datum {
    const one = (atom: Datum): Datum =>
      typeof atom === "string" && isUuid(atom) ? (this.#uuidMap.get(atom) ?? atom) : atom;
    return Array.isArray(value) ? value.map((atom) => one(atom) as string) : one(value);
  }
}

/** Those of datapaths are theirs alone; those of ports only on their switch. */
function tunnelKeyId(table: string, transitSwitch: Datum | undefined, key: Datum | undefined): string {
  return JSON.stringify([table, table === "Port_Binding" ? transitSwitch : null, String(key)]);
}
