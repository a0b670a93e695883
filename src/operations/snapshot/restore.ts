/**
 * Restores an IC database from a snapshot, in one transaction. The schemas determine the tables, columns and
 * references. Existing rows keep their UUIDs. Missing rows are recreated with their original UUIDs, because the
 * tunnel keys of transit routers depend on those UUIDs. A missing global row gets a new UUID, so that the zones
 * detect a recreated database, and keep the rows that are newer than the snapshot.
 *
 * IC-NB holds configuration and is restored exactly. In IC-SB, only missing rows are restored, and the gateways,
 * ports and routes of registered zones are left to their controllers.
 */
import type {
  AnyRow,
  Atom,
  ColumnSchema,
  DatabaseSchema,
  Datum,
  OvsSchema,
  TableSchema,
  Transaction,
  Uuid,
} from "ovsdb-client-ts";
import { isUuid, stringifyJson } from "ovsdb-client-ts";
import { makeMap, parseConstantSchema } from "ovsdb-client-ts/internal";
import { IC_GLOBAL_TABLES, isOwnedByZone, SCHEMAS, ZONE_OWNED_TABLES } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION } from "#core/schema/keys/index";
import { isDefaultValue } from "../pipeline/index.ts";
import type { SavedDatabase } from "./saved-database.ts";
import { ACCESS_TABLES } from "./server-access.ts";

/** The rows to restore, and the properties of the server that receives them. */
export interface RestoreSource {
  readonly saved: SavedDatabase;
  /** Whether to restore a table. */
  readonly isWanted: (table: string) => boolean;
  /** The zones that are not restored. */
  readonly except: readonly string[];
  /** The rows of `ACCESS_TABLES` to insert. Existing rows of those tables are never changed. */
  readonly accessRows: ReadonlySet<Uuid>;
  /** The server's schema. */
  readonly server: DatabaseSchema;
  /** Whether inserts can specify their UUID, which requires Open vSwitch 3.1 or later. */
  readonly keepUuids: boolean;
  /** Returns the UUID that the zones' copies of a transit switch record. With another UUID, they would withdraw their ports. */
  readonly findSwitchUuid?: (name: string) => Uuid | undefined;
}

/** The outcome of `restoreDatabase`. */
export interface RestoreSummary {
  /** The saved rows of the zones that are recreated. */
  readonly zones: readonly AnyRow[];
  /** The number of rows per table that are skipped because they require a row that is not restored. */
  readonly skipped: ReadonlyMap<string, number>;
}

const ZONE_TABLE = "Availability_Zone";
const RESTORED_WITH_ZONE: ReadonlySet<string> = new Set(["Encap", ...ZONE_OWNED_TABLES]);

/** Whether a table's rows are restored together with their zone. */
export function isZoneOwnedTable(table: string): boolean {
  return RESTORED_WITH_ZONE.has(table);
}

/**
 * Adds the writes that restore a database to a transaction.
 *
 * @param description the tables and columns that the transaction can access
 */
export function restoreDatabase(
  txn: Transaction<OvsSchema>,
  description: OvsSchema,
  source: RestoreSource,
): RestoreSummary {
  return new Restorer(txn, description, source).restore();
}

/** A table, reduced to the columns that the snapshot, the server and the transaction have in common. */
interface CommonTable extends Omit<TableSchema, "columns"> {
  readonly columns: readonly ColumnSchema[];
}

class Restorer {
  readonly #txn: Transaction<OvsSchema>;
  readonly #source: RestoreSource;
  readonly #tables: readonly CommonTable[];
  /** Maps UUIDs in the snapshot to the UUIDs of the same rows in the database. */
  readonly #uuidMap = new Map<Uuid, Uuid>();
  readonly #usedTunnelKeys = new Set<string>();

  constructor(txn: Transaction<OvsSchema>, description: OvsSchema, source: RestoreSource) {
    this.#txn = txn;
    this.#source = source;
    this.#tables = listCommonTables(parseConstantSchema(description), source);
  }

  restore(): RestoreSummary {
    const { saved, isWanted, keepUuids } = this.#source;
    // A key that contains a reference can be compared only after the referenced row has been matched.
    const countReferences = (table: CommonTable) => listIdentityColumns(table).filter(isReference).length;
    for (const table of this.#tables.toSorted((a, b) => countReferences(a) - countReferences(b)))
      this.#matchExisting(table);
    const zones = this.#listMissingZones();
    const missing = new Map(this.#tables.map((table) => [table, this.#listMissingRows(table, zones)]));
    const skipped = this.#skipUnresolvableRows(missing);
    for (const [{ name }, rows] of missing) {
      const keepsUuid = keepUuids && name !== IC_GLOBAL_TABLES[saved.database];
      for (const row of rows)
        this.#uuidMap.set(
          row._uuid,
          this.#txn.insert(name, {}, keepsUuid ? { uuid: this.#selectUuid(name, row) } : {}),
        );
    }
    for (const table of this.#tables) {
      const isReverted = isWanted(table.name) && !ACCESS_TABLES.has(table.name);
      for (const row of saved.rows.table(table.name)) this.#write(table, row, isReverted);
      if (isReverted && saved.database === "icNb") this.#deleteNewerRows(table);
    }
    if (zones.length > 0) this.#setMissingOwners(zones);
    this.#linkAccessRows();
    return { zones, skipped };
  }

  /** Returns the UUID with which a missing row is recreated. */
  #selectUuid(table: string, row: AnyRow): Uuid {
    const { saved, findSwitchUuid } = this.#source;
    const recorded = table === "Transit_Switch" ? findSwitchUuid?.(String(row["name"])) : undefined;
    if (recorded === undefined || !isUuid(recorded)) return row._uuid;
    // The recorded row may have been renamed.
    const holder = this.#txn.get(table, recorded) ?? saved.rows.table(table).get(recorded);
    return holder === undefined ? recorded : row._uuid;
  }

  /** Matches snapshot rows to existing rows, by UUID or else by `listIdentityColumns`. */
  #matchExisting(table: CommonTable): void {
    const saved = this.#source.saved.rows.table(table.name);
    const columns = listIdentityColumns(table);
    const getKey = (row: AnyRow, mapUuid: (uuid: Uuid) => Uuid) =>
      stringifyJson(columns.map((column) => listElements(mapUuids(row[column.name], column, mapUuid))));
    const byKey = new Map<string, Uuid>();
    for (const row of this.#txn.rows(table.name)) {
      if (row["tunnel_key"] !== undefined) this.#usedTunnelKeys.add(getTunnelKeyId(table.name, row));
      if (saved.get(row._uuid) === undefined)
        byKey.set(
          getKey(row, (uuid) => uuid),
          row._uuid,
        );
      else this.#uuidMap.set(row._uuid, row._uuid);
    }
    for (const row of byKey.size === 0 ? [] : saved) {
      if (this.#uuidMap.has(row._uuid)) continue;
      const key = getKey(row, (uuid) => this.#uuidMap.get(uuid) ?? uuid);
      const uuid = byKey.get(key);
      if (uuid !== undefined) this.#uuidMap.set(row._uuid, uuid);
      byKey.delete(key);
    }
  }

  /** Lists the zones to restore. A zone is skipped if it is registered, possibly under a different name. */
  #listMissingZones(): AnyRow[] {
    const { saved, isWanted, except } = this.#source;
    if (saved.database !== "icSb" || !isWanted(ZONE_TABLE)) return [];
    const listNames = (table: string) => new Set([...this.#txn.rows(table)].map((row) => row["name"]));
    const [zoneNames, gatewayNames] = [listNames(ZONE_TABLE), listNames("Gateway")];
    const takenGateways = [...saved.rows.table("Gateway")].filter((row) => gatewayNames.has(row["name"]));
    return [...saved.rows.table(ZONE_TABLE)].filter(
      (zone) =>
        !this.#uuidMap.has(zone._uuid) &&
        !zoneNames.has(zone["name"]) &&
        !except.includes(String(zone["name"])) &&
        !takenGateways.some((gateway) => belongsTo(gateway, zone)),
    );
  }

  #listMissingRows({ name, isRoot }: CommonTable, zones: readonly AnyRow[]): AnyRow[] {
    const { saved, isWanted, accessRows } = this.#source;
    const isSelected = (row: AnyRow) => {
      if (ACCESS_TABLES.has(name)) return accessRows.has(row._uuid);
      // The server discards the rows of a non-root table unless another row refers to them.
      if (!isRoot) return true;
      if (name === ZONE_TABLE) return zones.includes(row);
      return isZoneOwnedTable(name) ? zones.some((zone) => belongsTo(row, zone)) : isWanted(name);
    };
    // A controller recreates a port or datapath whose tunnel key is taken, with a new key.
    const isKeyTaken = (row: AnyRow) =>
      TUNNEL_KEY_TABLES.has(name) && this.#usedTunnelKeys.has(getTunnelKeyId(name, row));
    return [...saved.rows.table(name)].filter(
      (row) => !this.#uuidMap.has(row._uuid) && isSelected(row) && !isKeyTaken(row),
    );
  }

  /** Removes the rows that have a mandatory reference to a row that will not exist, and counts them by table. */
  #skipUnresolvableRows(missing: Map<CommonTable, AnyRow[]>): Map<string, number> {
    const skipped = new Map<string, number>();
    const available = new Set([
      ...this.#uuidMap.keys(),
      ...[...missing.values()].flat().map((row) => row._uuid),
    ]);
    const resolve = (uuid: Uuid) => (available.has(uuid) ? uuid : undefined);
    for (let before = -1; before !== available.size; ) {
      before = available.size;
      for (const [table, rows] of missing) {
        const mandatory = table.columns.filter((column) => column.min > 0 && isReference(column));
        for (const row of rows)
          if (mandatory.some((column) => isDefaultValue(mapUuids(row[column.name], column, resolve))))
            available.delete(row._uuid);
        const kept = rows.filter(({ _uuid }) => available.has(_uuid));
        missing.set(table, kept);
        if (kept.length < rows.length && table.isRoot)
          skipped.set(table.name, (skipped.get(table.name) ?? 0) + rows.length - kept.length);
      }
    }
    return skipped;
  }

  #deleteNewerRows({ name }: CommonTable): void {
    // The sequence number in the global row must not decrease.
    if (name === IC_GLOBAL_TABLES.icNb) return;
    const saved = [...this.#source.saved.rows.table(name)];
    const kept = new Set(saved.map(({ _uuid }) => this.#uuidMap.get(_uuid)));
    for (const { _uuid } of [...this.#txn.rows(name)]) if (!kept.has(_uuid)) this.#txn.delete(name, _uuid);
  }

  /** @param isReverted whether an existing row may be changed */
  #write(table: CommonTable, row: AnyRow, isReverted: boolean): void {
    const uuid = this.#uuidMap.get(row._uuid);
    const now = uuid === undefined ? undefined : this.#txn.get(table.name, uuid);
    if (uuid === undefined || now === undefined) return;
    const isInserted = this.#txn.isInserted(uuid);
    if (!isInserted && !isReverted) return;
    const columns = isInserted ? table.columns : this.#listRevertedColumns(table, row, now);
    const isGlobal = table.name === IC_GLOBAL_TABLES[this.#source.saved.database];
    const values = columns.flatMap((column): (readonly [string, Datum])[] => {
      const { name, key, min } = column;
      if (isGlobal && ACCESS_TABLES.has(key.refTable ?? "")) return [];
      if (isGlobal && name === "options") return [[name, keepRbacOption(row[name], now[name])]];
      const value = mapUuids(row[name], column, (saved) => this.#uuidMap.get(saved));
      if (min > 0 && isReference(column) && isDefaultValue(value)) return [];
      // Never decrease a sequence number, because clients wait for it to reach a given value. When nb_ic_cfg
      // is restored, it is also incremented, so that the controllers treat it as a new request.
      const isSequence = typeof value === "number" && name.endsWith("_ic_cfg");
      if (isSequence && Number(now[name]) >= value) return [];
      const isRequest = isSequence && table.name === IC_GLOBAL_TABLES.icNb && name === "nb_ic_cfg";
      return [[name, isRequest ? value + 1 : value]];
    });
    if (values.length > 0) this.#txn.update(table.name, uuid, Object.fromEntries(values));
  }

  /** Lists the columns of an existing row that get their saved values. */
  #listRevertedColumns({ name, columns }: CommonTable, row: AnyRow, now: AnyRow): readonly ColumnSchema[] {
    if (this.#source.saved.database === "icNb") return columns;
    if (name === IC_GLOBAL_TABLES.icSb) return columns.filter((column) => column.name !== "nb_ic_cfg");
    // In the other tables of IC-SB, restore only empty columns that this package does not declare, and the
    // owner. A column can be empty because a controller that does not support it has recreated the row, or
    // because the server lacked the column during an earlier restore.
    const declared = parseConstantSchema(SCHEMAS.icSb).tables.get(name)?.columns;
    // Other zones would ignore the row if its owner were the former name of a renamed zone.
    const isOwnerValid = () =>
      row._uuid === now._uuid &&
      [...this.#txn.rows(ZONE_TABLE)].some((zone) => zone["name"] === row[OWNER_COLUMN]);
    return columns.filter(
      ({ name: column }) =>
        isDefaultValue(now[column] ?? null) &&
        !isDefaultValue(row[column] ?? null) &&
        (column === OWNER_COLUMN ? isOwnerValid() : declared?.has(column) !== true),
    );
  }

  /** The snapshot may be older than RBAC, and a restricted zone cannot change rows that have no owner. */
  #setMissingOwners(zones: readonly AnyRow[]): void {
    const setOwner = (table: string, savedUuid: Uuid, owner: string) => {
      const uuid = this.#uuidMap.get(savedUuid);
      if (uuid === undefined || !this.#txn.isInserted(uuid)) return;
      if (this.#txn.get(table, uuid)?.[OWNER_COLUMN] === "")
        this.#txn.update(table, uuid, { [OWNER_COLUMN]: owner });
    };
    for (const table of ZONE_OWNED_TABLES) {
      if (this.#source.server.tables.get(table)?.columns.has(OWNER_COLUMN) !== true) continue;
      for (const row of this.#source.saved.rows.table(table)) {
        const owner = String(zones.find((zone) => belongsTo(row, zone))?.["name"] ?? "");
        setOwner(table, row._uuid, owner);
        for (const encap of listElements(row["encaps"] ?? null)) setOwner("Encap", String(encap), owner);
      }
    }
  }

  /** Adds the restored listeners and TLS settings to the global row, and records there that RBAC is enabled. */
  #linkAccessRows(): void {
    const { saved, accessRows } = this.#source;
    const table = this.#tables.find(({ name }) => name === IC_GLOBAL_TABLES[saved.database]);
    if (table === undefined || accessRows.size === 0) return;
    const [[row], [now]] = [saved.rows.table(table.name), this.#txn.rows(table.name)];
    if (row === undefined || now === undefined) return;
    const resolve = (uuid: Uuid) => (accessRows.has(uuid) ? this.#uuidMap.get(uuid) : undefined);
    for (const column of table.columns.filter(({ key }) => ACCESS_TABLES.has(key.refTable ?? ""))) {
      const added = listElements(mapUuids(row[column.name], column, resolve));
      if (added.length > 0) this.#txn.mutate(table.name, now._uuid, column.name, "insert", added);
    }
    const roles = this.#tables.some(({ name }) => name === "RBAC_Role") ? saved.rows.table("RBAC_Role") : [];
    const marker = row["options"] instanceof Map ? row["options"].get(RBAC_ENABLED_OPTION.name) : undefined;
    if (marker !== undefined && [...roles].some(({ _uuid }) => accessRows.has(_uuid)))
      this.#txn.setKey(table.name, now._uuid, "options", RBAC_ENABLED_OPTION.name, marker);
  }
}

function listCommonTables(description: DatabaseSchema, { saved, server }: RestoreSource): CommonTable[] {
  const isCommon = (table: string) =>
    [description, saved.schema, server].every(({ tables }) => tables.has(table));
  return [...description.tables.values()].flatMap((table) => {
    const served = server.tables.get(table.name);
    if (served === undefined || !isCommon(table.name)) return [];
    const columns = [...table.columns.values()].filter(
      ({ name, key, value }) =>
        served.columns.has(name) &&
        saved.schema.tables.get(table.name)?.columns.has(name) === true &&
        [key.refTable, value?.refTable].every((target) => target == null || isCommon(target)),
    );
    return { ...served, columns };
  });
}

/** Lists the columns that identify a row independently of its UUID. Without an index, all columns do. */
function listIdentityColumns({ name, columns, indexes, maxRows }: CommonTable): readonly ColumnSchema[] {
  if (maxRows === 1) return [];
  // Identify a datapath by its transit switch, not by its tunnel key.
  const isUsable = (index: readonly string[]) =>
    index.every((key) => columns.some((column) => column.name === key));
  const names = name === "Datapath_Binding" ? ["transit_switch", "nb_ic_uuid"] : indexes.findLast(isUsable);
  return columns.filter((column) => names?.includes(column.name) ?? true);
}

const isReference = ({ key, value }: ColumnSchema): boolean =>
  (key.refTable ?? value?.refTable ?? null) !== null;

const belongsTo = (row: AnyRow, { _uuid, name }: AnyRow): boolean =>
  isOwnedByZone(row, { _uuid, name: String(name) });

/** Returns the atoms of a value. A map yields its keys and values alternately. */
function listElements(value: Datum): readonly Atom[] {
  if (value === null) return [];
  return typeof value === "object" ? [...value].flat() : [value];
}

/**
 * Replaces the UUIDs in a value. If `mapUuid` returns undefined, a reference is removed, and any other UUID is kept.
 */
function mapUuids(
  datum: Datum | undefined,
  { key, value }: ColumnSchema,
  mapUuid: (uuid: Uuid) => Uuid | undefined,
): Datum {
  if (datum === undefined || datum === null) return null;
  if (key.type !== "uuid" && value?.type !== "uuid") return datum;
  const mapAtom = (atom: Atom, type: ColumnSchema["value"]): Atom | null => {
    if (type?.type !== "uuid") return atom;
    const isReference = type.refTable !== null;
    return mapUuid(String(atom)) ?? (isReference ? null : atom);
  };
  if (typeof datum !== "object") return mapAtom(datum, key);
  if (!(datum instanceof Map))
    return listElements(datum)
      .flatMap((atom) => mapAtom(atom, key) ?? [])
      .sort();
  return makeMap(
    [...datum].flatMap(([savedKey, savedValue]): [Atom, Atom][] => {
      const [newKey, newValue] = [mapAtom(savedKey, key), mapAtom(savedValue, value)];
      return newKey === null || newValue === null ? [] : [[newKey, newValue]];
    }),
  );
}

/** Returns the snapshot's global options with the live RBAC marker, which changes only together with the role. */
function keepRbacOption(saved: Datum | undefined, live: Datum | undefined): Datum {
  const listEntries = (options: Datum | undefined, isMarker: boolean) =>
    options instanceof Map
      ? [...options].filter(([key]) => (key === RBAC_ENABLED_OPTION.name) === isMarker)
      : [];
  return makeMap([...listEntries(saved, false), ...listEntries(live, true)]);
}

const TUNNEL_KEY_TABLES: ReadonlySet<string> = new Set(["Datapath_Binding", "Port_Binding"]);

/**
 * Returns an ID for detecting tunnel key conflicts. Datapath keys must be globally unique, and port keys must
 * be unique per transit switch.
 */
function getTunnelKeyId(table: string, { transit_switch: transitSwitch, tunnel_key: key }: AnyRow): string {
  return JSON.stringify([table, table === "Port_Binding" ? transitSwitch : null, String(key)]);
}
