/** Plans the IC-NB edits for manifests: global options, transit switches, transit routers and their ports. */
import type { AnyRow, Transaction } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { Schemas } from "#core/model/index";
import { joinKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import { CREATOR_KEY, SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import { applyAssertions, hasOnlyAssertions } from "./apply-assertions.ts";
import { claimColumn, findColumnRecord, releaseColumn } from "./column-records.ts";
import { ManifestError } from "./location.ts";
import type { KeyValues, Manifest, TransitRouterManifest } from "./manifest.ts";
import { getManifestName, listAttachedSwitches, listsObjects } from "./manifest.ts";
import type { AnyTransaction, DeclaredKeys, ManifestObject } from "./ownership.ts";
import {
  applyKeys,
  findPlatform,
  getCreator,
  getRecordColumn,
  KeyDeclarations,
  toAnyTransaction,
} from "./ownership.ts";
import type { ZoneSelection } from "./zone-part.ts";

/** Transit switches and transit routers are handled by the same code. */
export const TRANSIT_KINDS = [
  {
    table: "Transit_Switch",
    section: "transit_switches",
    portTable: "Transit_Switch_Port",
    deleteCommand: "tsp-del",
  },
  {
    table: "Transit_Router",
    section: "transit_routers",
    portTable: "Transit_Router_Port",
    deleteCommand: "trp-del",
  },
] as const;

type TransitKind = (typeof TRANSIT_KINDS)[number];

/** The columns that a manifest declares for a port of a transit switch or transit router. */
export type PortColumns = Readonly<Record<string, string | readonly string[] | KeyValues>>;

/** The columns of a port that return to their earlier values. Addresses stay when a manifest no longer lists them. */
const RESTORED_COLUMNS = ["type", "peer", "chassis"];

function createIcNbEdit(
  fill: (txn: AnyTransaction, typed: Transaction<Schemas["icNb"]>) => void,
): DatabaseEdit<"icNb"> {
  return { database: "icNb", zone: null, fill: (txn) => fill(toAnyTransaction(txn), txn) };
}

/** The manifests of a change, and the `RESTORED_COLUMNS` that they list, by row and column. */
interface ListedColumns {
  readonly owners: ReadonlySet<string>;
  readonly adopts: boolean;
  readonly keys: Set<string>;
}

/**
 * Plans everything in IC-NB except the deletion of rows.
 *
 * @param adopts whether the manifests adopt the ports that they list, and take over their records. Default: false.
 */
export function planIcApply(
  manifests: readonly Manifest[],
  selection: ZoneSelection,
  adopts = false,
): DatabaseEdit<"icNb"> {
  const owners = new Set(manifests.map(getManifestName));
  return createIcNbEdit((txn, typed) => {
    const declared = new KeyDeclarations();
    const listed: ListedColumns = { owners, adopts, keys: new Set() };
    for (const kind of TRANSIT_KINDS) createTransits(txn, manifests, kind);
    applyAssertions(typed, manifests, selection);
    for (const manifest of manifests) {
      if (manifest.options !== undefined || manifest.zones !== undefined || listsObjects(manifest))
        for (const { _uuid } of txn.rows("IC_NB_Global"))
          declared.add(_uuid, [getManifestName(manifest)], { options: manifest.options });
      for (const kind of TRANSIT_KINDS) applyTransits(txn, manifest, kind, declared, listed);
    }
    for (const table of ["IC_NB_Global", ...TRANSIT_KINDS.flatMap((kind) => [kind.table, kind.portTable])])
      for (const row of [...txn.rows(table)]) {
        const declarations = declared.list(row._uuid);
        // If a manifest created a row that is no longer listed, leave the row's keys unchanged until the row
        // is pruned.
        const retaining = declarations.length === 0 ? getCreator(table, row) : undefined;
        const isReleasing = (owner: string) => owners.has(owner) && owner !== retaining;
        const target = { table, uuid: row._uuid, location: "IC-NB" };
        applyKeys(txn, target, declarations, isReleasing);
        for (const column of RESTORED_COLUMNS) {
          const record = findColumnRecord(table, row, column);
          if (
            record === undefined ||
            !isReleasing(record.owner) ||
            listed.keys.has(joinKey(row._uuid, column))
          )
            continue;
          releaseColumn(txn, target, column);
          txn.update(table, row._uuid, { [column]: record.earlierValue });
        }
      }
  });
}

/**
 * Creates the missing transit switches or transit routers. If several manifests list a new row, the first
 * manifest that declares it as `shared` becomes its owner. If none does, the first manifest becomes the
 * owner.
 */
function createTransits(
  txn: AnyTransaction,
  manifests: readonly Manifest[],
  { table, section }: TransitKind,
): void {
  const entries = manifests.flatMap((manifest) =>
    Object.entries(manifest[section] ?? {})
      .filter(([name, spec]) => !hasOnlyAssertions(spec) || listAttachedSwitches(manifest).includes(name))
      .map(([name, spec]) => ({ name, owner: getManifestName(manifest), shared: spec?.shared })),
  );
  for (const { name, owner } of [...entries.filter(({ shared }) => shared), ...entries]) {
    const [existing] = txn.find(table, "name", name);
    if (existing === undefined) txn.insert(table, { name, external_ids: { [CREATOR_KEY.name]: owner } });
  }
}

/** Checks whether a key of `external_ids` stores `shared` or `assertions`. */
export function isTransitSettingKey(key: string): boolean {
  return key === SHARED_TRANSIT_KEY.name || key.startsWith(ASSERTIONS_KEY_PREFIX);
}

/**
 * Returns the keys of `other_config` and `external_ids` that a manifest's entry declares. The setting
 * `shared` is stored as one of these keys.
 *
 * @param isForeign whether another manifest owns the row. `shared` is then ignored.
 */
export function selectTransitKeys(
  spec: Omit<TransitRouterManifest, "ports"> | null,
  isForeign = false,
): DeclaredKeys {
  const { other_config, external_ids, shared } = spec ?? {};
  const sharing = shared === undefined || isForeign ? null : { [SHARED_TRANSIT_KEY.name]: shared || null };
  return { other_config, external_ids: { ...external_ids, ...sharing } };
}

/**
 * Creates the missing ports and writes all columns except map columns. The map columns are added to
 * `declared`.
 */
function applyTransits(
  txn: AnyTransaction,
  manifest: Manifest,
  { table, section, portTable, deleteCommand }: TransitKind,
  declared: KeyDeclarations,
  listed: ListedColumns,
): void {
  const owner = getManifestName(manifest);
  const creator = { [CREATOR_KEY.name]: owner };
  for (const [name, spec] of Object.entries(manifest[section] ?? {})) {
    const [existing] = txn.find(table, "name", name);
    const location = [owner, section, name] as const;
    if (existing === undefined)
      throw new ManifestError(location, `unknown transit switch "${name}"`, {
        code: "unknown-transit-switch",
        hints: ["check the name; assertions alone do not create a transit switch"],
      });
    const uuid = existing._uuid;
    const { ports = {}, external_ids = {} } = spec ?? {};
    const reserved = Object.keys(external_ids).find(isTransitSettingKey);
    if (reserved !== undefined)
      throw new ManifestError(
        [...location, "external_ids", reserved],
        `cannot set external_ids:${reserved} of ${name}: the key is reserved`,
        { code: "invalid-argument", hints: ["use `shared` or `assertions` instead"] },
      );
    declared.add(uuid, location, selectTransitKeys(spec, (getCreator(table, existing) ?? owner) !== owner));
    const portUuids = new Set(listPorts(txn, portTable, existing).map(({ _uuid }) => _uuid));
    for (const [portName, columns] of Object.entries<PortColumns | null>(ports)) {
      const [existingPort] = txn.find(portTable, "name", portName);
      if (existingPort !== undefined && !portUuids.has(existingPort._uuid))
        throw new ManifestError(
          [...location, "ports", portName],
          `port ${portName} already exists but is not on ${name}`,
          {
            code: "already-exists",
            hints: [{ text: "remove it", argv: ["ovn-ic-nbctl", deleteCommand, portName] }],
          },
        );
      const parent = table === "Transit_Router" ? { tr_uuid: uuid } : {};
      const port =
        existingPort?._uuid ??
        txn.insert(portTable, { name: portName, [getRecordColumn(portTable)]: creator, ...parent });
      if (existingPort === undefined) txn.mutate(table, uuid, "ports", "insert", [port]);
      const source = [...location, "ports", portName] as const;
      const isAdopted =
        listed.adopts && (findPlatform(existingPort ?? {}) ?? findPlatform(existing)) === undefined;
      for (const [column, value] of Object.entries(columns ?? {})) {
        if (RESTORED_COLUMNS.includes(column)) {
          const current = String(existingPort?.[column] ?? "");
          const change = { column, sources: [source], current, isChanged: value !== current };
          const target = { table: portTable, uuid: port, location: "IC-NB" };
          claimColumn(txn, target, change, (holder) => isAdopted || listed.owners.has(holder));
          listed.keys.add(joinKey(port, column));
        }
        if (!isMap(value)) txn.update(portTable, port, { [column]: value });
      }
      declared.add(port, source, selectMapColumns(columns));
    }
  }
}

/** Selects the map columns of a transit port's declaration. */
export function selectMapColumns(columns: PortColumns | null): DeclaredKeys {
  return Object.fromEntries(
    Object.entries(columns ?? {}).flatMap(([column, value]) => (isMap(value) ? [[column, value]] : [])),
  );
}

function isMap(value: PortColumns[string]): value is KeyValues {
  return isJsonObject(value);
}

function listPorts(txn: AnyTransaction, portTable: string, transit: AnyRow): AnyRow[] {
  const uuids = transit["ports"];
  return Array.isArray(uuids) ? uuids.flatMap((uuid) => txn.get(portTable, String(uuid)) ?? []) : [];
}

/**
 * Plans the deletion of rows that belong to the manifests but are no longer listed in them. Apply this edit
 * after detaching the routers.
 */
export function planIcPrune(manifests: readonly Manifest[]): DatabaseEdit<"icNb"> {
  return createIcNbEdit((txn) => {
    for (const kind of TRANSIT_KINDS)
      for (const { row, isObsolete, ports, obsoletePorts } of inspectTransits(txn, manifests, kind)) {
        const foreign = ports.find((port) => !obsoletePorts.includes(port));
        if (isObsolete && foreign !== undefined)
          throw new PreconditionError(
            `cannot prune ${String(row["name"])}: its port ${String(foreign["name"])} does not belong to this manifest`,
            { code: "failed-precondition" },
          );
        const uuids = obsoletePorts.map(({ _uuid }) => _uuid);
        if (isObsolete) txn.delete(kind.table, row._uuid);
        else if (uuids.length > 0) txn.mutate(kind.table, row._uuid, "ports", "delete", uuids);
      }
  });
}

/** Returns the IC-NB rows that belong to the manifests but are no longer listed in them. */
export function listObsoleteIcObjects(
  transaction: Transaction<Schemas["icNb"]>,
  manifests: readonly Manifest[],
): ManifestObject[] {
  const describe = (kind: ManifestObject["kind"], table: string, row: AnyRow): ManifestObject => ({
    kind,
    name: String(row["name"]),
    owner: getCreator(table, row),
  });
  return TRANSIT_KINDS.flatMap((kind) =>
    inspectTransits(toAnyTransaction(transaction), manifests, kind).flatMap(
      ({ row, isObsolete, obsoletePorts }) => [
        ...(isObsolete
          ? [describe(kind.table === "Transit_Switch" ? "switches" : "routers", kind.table, row)]
          : []),
        ...obsoletePorts.map((port) => describe("ports", kind.portTable, port)),
      ],
    ),
  );
}

/**
 * Finds the obsolete rows among the transit switches or transit routers and their ports. A row is obsolete if it
 * belongs to one of the manifests, none of them lists it, and no platform has taken it over.
 */
function inspectTransits(
  txn: AnyTransaction,
  manifests: readonly Manifest[],
  { table, section, portTable }: TransitKind,
) {
  const owners = new Set<string | undefined>(manifests.map(getManifestName));
  const specs = manifests.flatMap((manifest) => Object.entries(manifest[section] ?? {}));
  const listed = new Set(specs.map(([name]) => name));
  const listedPorts = new Set(specs.flatMap(([, spec]) => Object.keys(spec?.ports ?? {})));
  const isObsolete = (rowTable: string, row: AnyRow, names: ReadonlySet<string>) =>
    owners.has(getCreator(rowTable, row)) &&
    !names.has(String(row["name"])) &&
    findPlatform(row) === undefined;
  return [...txn.rows(table)].map((row) => {
    const ports = listPorts(txn, portTable, row);
    const obsoletePorts = ports.filter((port) => isObsolete(portTable, port, listedPorts));
    return { row, isObsolete: isObsolete(table, row, listed), ports, obsoletePorts };
  });
}
