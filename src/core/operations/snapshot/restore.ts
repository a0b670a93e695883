/**
 * Restores an IC database from a snapshot. Existing rows keep their UUIDs. Missing rows are recreated with
 * their original UUIDs, because the tunnel keys of transit routers depend on those UUIDs.
 *
 * IC-NB holds configuration and is restored exactly. In IC-SB, the rows of registered zones are not touched,
 * because their controllers maintain them. Each unregistered zone is restored in a single transaction, so
 * that it never appears incomplete.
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
import { isUuid, makeMap, parseConstantSchema } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/model/database-edit";
import { isOwnedByZone, SCHEMAS, SERVER_CONFIG_TABLES, ZONE_OWNED_TABLES } from "#core/model/index";
import { OWNER_COLUMN, RBAC_ENABLED_OPTION } from "#core/model/rbac/index";

export interface RestoreSource {
  readonly database: "icNb" | "icSb";
  /** The rows of the snapshot. */
  readonly rows: MemoryDatabase<OvsSchema>;
  /** Whether to restore a table. */
  readonly isWanted: (table: string) => boolean;
  /** The server's schema. */
  readonly server: DatabaseSchema | null;
  /** Whether inserts can specify their UUID, which requires Open vSwitch 3.1 or later. */
  readonly keepUuids: boolean;
}

const ZONE_TABLE = "Availability_Zone";
const ENCAP_TABLE = "Encap";

/** Whether a table's rows are restored together with their zone. */
export function isZoneOwnedTable(table: string): boolean {
  return RESTORED_WITH_ZONE.has(table);
}

const RESTORED_WITH_ZONE: ReadonlySet<string> = new Set([ENCAP_TABLE, ...ZONE_OWNED_TABLES]);

/** Plans the restore of the tables that do not belong to a zone. */
export function planSharedRestore(source: RestoreSource): DatabaseEdit {
  const { database, isWanted } = source;
  const shared = Object.keys(SCHEMAS[database].tables).filter(
    (name) =>
      !SERVER_CONFIG_TABLES.has(name) && name !== ZONE_TABLE && !isZoneOwnedTable(name) && isWanted(name),
  );
  return createRestoreEdit(source, (one) => one.restore(shared));
}

/**
 * Plans one edit for each zone in the snapshot. The edit restores the zone if the zone is missing from the
 * database.
 */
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
    // Cast away the schema-specific types, because `Restorer` accesses tables by name.
    fill: (transaction) => work(new Restorer(transaction as unknown as Transaction<OvsSchema>, source)),
  };
}

class Restorer {
  readonly #txn: Transaction<OvsSchema>;
  readonly #source: RestoreSource;
  readonly #schema: DatabaseSchema;
  /** Maps UUIDs in the snapshot to the UUIDs of the same rows in the database. */
  readonly #uuidMap = new Map<Uuid, Uuid>();
  readonly #usedTunnelKeys = new Set<string>();
  /** The RBAC owner of restored rows that have no owner in the snapshot. */
  #defaultOwner = "";

  constructor(txn: Transaction<OvsSchema>, source: RestoreSource) {
    this.#txn = txn;
    this.#source = source;
    this.#schema = parseConstantSchema(SCHEMAS[source.database]);
  }

  restore(tables: readonly string[]): void {
    const { database, rows } = this.#source;
    for (const { name } of this.#schema.tables.values())
      if (!isZoneOwnedTable(name)) this.#matchExisting(name);
    for (const name of tables) this.#insertMissing(name, [...rows.table(name)]);
    for (const table of database === "icNb" ? tables : []) {
      const kept = new Set(this.#uuidMap.values());
      for (const row of rows.table(table)) this.#write(table, row);
      // Never delete the row of a single-row table such as IC_NB_Global, because its sequence number must not
      // decrease.
      if (this.#schema.tables.get(table)?.maxRows === 1) continue;
      for (const { _uuid } of [...this.#txn.rows(table)])
        if (!kept.has(_uuid)) this.#txn.delete(table, _uuid);
    }
  }

  /** Restores a zone and its rows, unless the zone is already registered, possibly under a different name. */
  restoreZone(zone: AnyRow): void {
    const { rows } = this.#source;
    const { _uuid: uuid, name } = zone;
    if ([...this.#txn.rows(ZONE_TABLE)].some((one) => one._uuid === uuid || one["name"] === name)) return;
    // The snapshot may be older than RBAC, and a restricted zone cannot change rows that have no owner.
    this.#defaultOwner = String(name);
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

  #insertMissing(table: string, rows: readonly AnyRow[]): void {
    // Skip the table if the server has an older schema that lacks it.
    if (this.#source.server?.tables.has(table) !== true) return;
    const missing = rows.filter((row) => !this.#uuidMap.has(row._uuid) && !this.#isKeyTaken(table, row));
    for (const { _uuid } of missing)
      this.#uuidMap.set(_uuid, this.#txn.insert(table, {}, this.#source.keepUuids ? { uuid: _uuid } : {}));
    for (const row of missing) this.#write(table, row);
  }

  /** Matches snapshot rows to existing rows, by UUID or else by `#identityKey`. */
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

  /** Returns a key that identifies a row independently of its UUID. */
  #identityKey(table: string, row: AnyRow): string {
    const { indexes = [], maxRows = 0 } = this.#schema.tables.get(table) ?? {};
    // Identify a datapath by its transit switch, not by its tunnel key.
    const columns =
      maxRows === 1 ? [] : table === "Datapath_Binding" ? ["transit_switch", "nb_ic_uuid"] : indexes.at(-1);
    return JSON.stringify(
      (columns ?? ["_uuid"]).map((column) => String(this.#remapUuids(row[column] ?? null))),
    );
  }

  /**
   * Returns whether the tunnel key of a snapshot row is already in use in the database. Such a row is not
   * restored, and a controller later recreates it with a new key.
   */
  #isKeyTaken(table: string, { transit_switch: transitSwitch, tunnel_key: key }: AnyRow): boolean {
    return key !== undefined && this.#usedTunnelKeys.has(tunnelKeyId(table, transitSwitch, key));
  }

  #write(table: string, row: AnyRow): void {
    const uuid = this.#uuidMap.get(row._uuid);
    const now = uuid === undefined ? undefined : this.#txn.get(table, uuid);
    if (uuid === undefined || now === undefined) return;
    const served = this.#source.server?.tables.get(table)?.columns;
    const columns = [...(this.#schema.tables.get(table)?.columns.values() ?? [])].flatMap(
      ({ name, key }): (readonly [string, Datum])[] => {
        if (SERVER_CONFIG_TABLES.has(key.refTable ?? "") || served?.has(name) !== true) return [];
        if (name === OWNER_COLUMN) return [[name, row[name] || this.#defaultOwner] as const];
        if (name === "options" && table.endsWith("_Global"))
          return [[name, keepRbacOption(row[name], now[name])]];
        const value = this.#remapUuids(row[name] ?? null);
        // Never decrease a sequence number, because clients wait for it to reach a given value. When nb_ic_cfg
        // is restored, it is also incremented, so that the controllers treat it as a new request.
        const isSequence = typeof value === "number" && name.endsWith("_ic_cfg");
        if (isSequence && Number(now[name]) >= value) return [];
        const isAsked = isSequence && table === "IC_NB_Global" && name === "nb_ic_cfg";
        return [[name, isAsked ? value + 1 : value] as const];
      },
    );
    this.#txn.update(table, uuid, Object.fromEntries(columns));
  }

  /** Replaces snapshot UUIDs in a value with the UUIDs of the corresponding database rows. */
  #remapUuids(value: Datum): Datum {
    const one = (atom: Datum): Datum =>
      typeof atom === "string" && isUuid(atom) ? (this.#uuidMap.get(atom) ?? atom) : atom;
    return Array.isArray(value) ? value.map((atom) => one(atom) as string) : one(value);
  }
}

/** Returns the snapshot's global options with the live RBAC marker, because a restore does not change RBAC. */
function keepRbacOption(saved: Datum | undefined, live: Datum | undefined): Datum {
  const listEntries = (options: Datum | undefined, isMarker: boolean) =>
    options instanceof Map ? [...options].filter(([key]) => (key === RBAC_ENABLED_OPTION) === isMarker) : [];
  return makeMap([...listEntries(saved, false), ...listEntries(live, true)]);
}

/**
 * Returns an ID for detecting tunnel key conflicts. Datapath keys must be globally unique, and port keys must
 * be unique per transit switch.
 */
function tunnelKeyId(table: string, transitSwitch: Datum | undefined, key: Datum | undefined): string {
  return JSON.stringify([table, table === "Port_Binding" ? transitSwitch : null, String(key)]);
}
