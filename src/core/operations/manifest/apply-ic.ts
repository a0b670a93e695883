/** Plans the IC-NB edits for a manifest: global options, transit switches, transit routers and their ports. */
import type { AnyRow, Transaction, Uuid } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/model/database-edit";
import { PreconditionError } from "#core/model/database-edit";
import type { Schemas } from "#core/model/index";
import type { KeyValues, Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import type { AnyTransaction, DeclaredKeys } from "./ownership.ts";
import { applyKeys, CREATOR_KEY, getCreator, getRecordColumn } from "./ownership.ts";

/** Transit switches and transit routers are handled by the same code. */
const TRANSIT_KINDS = [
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
type PortColumns = Readonly<Record<string, string | readonly string[] | KeyValues>>;

function createIcNbEdit(fill: (txn: AnyTransaction) => void): DatabaseEdit<"icNb"> {
  return { database: "icNb", zone: null, fill: (txn) => fill(txn as unknown as AnyTransaction) };
}

/** Plans everything in IC-NB except the deletion of rows. */
export function planIcApply(manifest: Manifest): DatabaseEdit<"icNb"> {
  const owner = getManifestName(manifest);
  return createIcNbEdit((txn) => {
    const declared = new Map<Uuid, DeclaredKeys>();
    for (const { _uuid } of txn.rows("IC_NB_Global")) declared.set(_uuid, { options: manifest.options });
    for (const kind of TRANSIT_KINDS) applyTransits(txn, manifest, kind, declared);
    for (const table of ["IC_NB_Global", ...TRANSIT_KINDS.flatMap((kind) => [kind.table, kind.portTable])])
      for (const row of [...txn.rows(table)]) {
        const keys = declared.get(row._uuid);
        // If the manifest created a row but no longer lists it, leave the row's keys unchanged until the row
        // is pruned.
        if (keys !== undefined || getCreator(table, row) !== owner)
          applyKeys(txn, { table, uuid: row._uuid, location: "IC-NB" }, owner, keys ?? {});
      }
  });
}

/**
 * Creates the missing rows and writes all columns except map columns. The map columns are added to
 * `declared`.
 */
function applyTransits(
  txn: AnyTransaction,
  manifest: Manifest,
  { table, section, portTable, deleteCommand }: TransitKind,
  declared: Map<Uuid, DeclaredKeys>,
): void {
  const creator = { [CREATOR_KEY]: getManifestName(manifest) };
  for (const [name, spec] of Object.entries(manifest[section] ?? {})) {
    const [existing] = txn.find(table, "name", name);
    const uuid = existing?._uuid ?? txn.insert(table, { name, external_ids: creator });
    const { ports = {}, other_config, external_ids } = spec ?? {};
    declared.set(uuid, { other_config, external_ids });
    const portUuids = new Set(listPorts(txn, portTable, existing).map(({ _uuid }) => _uuid));
    for (const [portName, columns] of Object.entries<PortColumns | null>(ports)) {
      const [existingPort] = txn.find(portTable, "name", portName);
      if (existingPort !== undefined && !portUuids.has(existingPort._uuid))
        throw new PreconditionError(
          `port ${portName} already exists but is not on ${name}; remove it with: ovn-ic-nbctl ${deleteCommand} ${portName}`,
        );
      const parent = table === "Transit_Router" ? { tr_uuid: uuid } : {};
      const port =
        existingPort?._uuid ??
        txn.insert(portTable, { name: portName, [getRecordColumn(portTable)]: creator, ...parent });
      if (existingPort === undefined) txn.mutate(table, uuid, "ports", "insert", [port]);
      const maps: Record<string, KeyValues> = {};
      for (const [column, value] of Object.entries(columns ?? {}))
        if (typeof value === "string" || isList(value)) txn.update(portTable, port, { [column]: value });
        else maps[column] = value;
      declared.set(port, maps);
    }
  }
}

function isList(value: object): value is readonly string[] {
  return Array.isArray(value);
}

function listPorts(txn: AnyTransaction, portTable: string, transit: AnyRow | undefined): AnyRow[] {
  const uuids = transit?.["ports"];
  return Array.isArray(uuids) ? uuids.flatMap((uuid) => txn.get(portTable, String(uuid)) ?? []) : [];
}

/**
 * Plans the deletion of rows that were created by the manifest but are no longer listed in it. Apply this
 * edit after detaching the routers.
 */
export function planIcPrune(manifest: Manifest): DatabaseEdit<"icNb"> {
  const owner = getManifestName(manifest);
  return createIcNbEdit((txn) => {
    for (const { table, section, portTable } of TRANSIT_KINDS) {
      const specs = new Map(Object.entries(manifest[section] ?? {}));
      for (const row of [...txn.rows(table)]) {
        const name = String(row["name"]);
        const ports = listPorts(txn, portTable, row);
        if (!specs.has(name) && getCreator(table, row) === owner) {
          const foreign = ports.find((port) => getCreator(portTable, port) !== owner);
          if (foreign !== undefined)
            throw new PreconditionError(
              `cannot prune ${name}: its port ${String(foreign["name"])} was not created from this manifest`,
            );
          txn.delete(table, row._uuid);
          continue;
        }
        const obsolete = selectObsolete(portTable, ports, owner, specs.get(name)?.ports).map(
          ({ _uuid }) => _uuid,
        );
        if (obsolete.length > 0) txn.mutate(table, row._uuid, "ports", "delete", obsolete);
      }
    }
  });
}

/** Returns the names of IC-NB rows that were created by the manifest but are no longer listed in it. */
export function listObsoleteIcObjects(
  transaction: Transaction<Schemas["icNb"]>,
  manifest: Manifest,
): Record<TransitKind["section"] | "ports", string[]> {
  const txn = transaction as unknown as AnyTransaction;
  const owner = getManifestName(manifest);
  const getName = (row: AnyRow) => String(row["name"]);
  const names: ReturnType<typeof listObsoleteIcObjects> = {
    transit_switches: [],
    transit_routers: [],
    ports: [],
  };
  for (const { table, section, portTable } of TRANSIT_KINDS) {
    const rows = [...txn.rows(table)];
    names[section] = selectObsolete(table, rows, owner, manifest[section]).map(getName).sort();
    for (const row of rows) {
      const declared = manifest[section]?.[getName(row)]?.ports;
      for (const port of selectObsolete(portTable, listPorts(txn, portTable, row), owner, declared))
        names.ports.push(getName(port));
    }
  }
  return names;
}

/**
 * Selects the rows that were created by the manifest named `owner`, except for rows whose names are keys of
 * `declared`.
 */
function selectObsolete(
  table: string,
  rows: readonly AnyRow[],
  owner: string,
  declared: object = {},
): AnyRow[] {
  return rows.filter(
    (row) => getCreator(table, row) === owner && !Object.hasOwn(declared, String(row["name"])),
  );
}
