/**
 * Plans the IC-NB edits for a manifest: transit switches, transit routers and their ports. Rows created from
 * a manifest carry `MANAGED_MARKER`, and only those are pruned.
 */
import type { OvsSchema, Transaction, Uuid } from "ovsdb-client-ts";
import type { DatabaseEdit } from "../edit.ts";
import { PreconditionError } from "../edit.ts";
import type { Manifest } from "./manifest.ts";
import { isManaged, MANAGED_MARKER } from "./manifest.ts";

/**
 * Transit switches and transit routers are handled by the same code, but their port tables store
 * `MANAGED_MARKER` in different columns.
 */
const TRANSIT_KINDS = [
  {
    table: "Transit_Switch",
    said: "transit_switches",
    ports: "Transit_Switch_Port",
    mark: "external_ids",
    removal: "tsp-del",
  },
  {
    table: "Transit_Router",
    said: "transit_routers",
    ports: "Transit_Router_Port",
    mark: "other_config",
    removal: "trp-del",
  },
] as const;

type TransitKind = (typeof TRANSIT_KINDS)[number];

/** A transaction without table types, so that the same code can edit the switch and router tables. */
type AnyTransaction = Transaction<OvsSchema>;

function createIcNbEdit(fill: (txn: AnyTransaction) => void): DatabaseEdit<"icNb"> {
  return { database: "icNb", zone: null, fill: (txn) => fill(txn as unknown as AnyTransaction) };
}

export function planIcApply(manifest: Manifest): DatabaseEdit<"icNb"> {
  return createIcNbEdit((txn) => {
    for (const { _uuid } of txn.rows("IC_NB_Global"))
      writeColumns(txn, "IC_NB_Global", _uuid, { options: manifest.options ?? {} });
    for (const kind of TRANSIT_KINDS) applyTransits(txn, manifest, kind);
  });
}

function applyTransits(txn: AnyTransaction, manifest: Manifest, kind: TransitKind): void {
  for (const [name, declared] of Object.entries(manifest[kind.said] ?? {})) {
    const [known] = txn.find(kind.table, "name", name);
    const uuid =
      known?._uuid ?? txn.insert(kind.table, { name, external_ids: Object.fromEntries([MANAGED_MARKER]) });
    const { ports = {}, other_config = {}, external_ids = {} } = declared ?? {};
    writeColumns(txn, kind.table, uuid, { other_config, external_ids });
    const own = new Set(toUuidList(known?.["ports"]));
    for (const [port, spec] of Object.entries<Columns | null>(ports)) {
      const [there] = txn.find(kind.ports, "name", port);
      if (there !== undefined && !own.has(there._uuid))
        throw new PreconditionError(
          `port ${port} already exists but is not on ${name}; remove it with: ovn-ic-nbctl ${kind.removal} ${port}`,
        );
      const made = there?._uuid ?? addPort(txn, kind, uuid, port);
      writeColumns(txn, kind.ports, made, spec);
    }
  }
}

function addPort(
  txn: AnyTransaction,
  { table, ports, mark }: TransitKind,
  transit: Uuid,
  name: string,
): Uuid {
  const back = table === "Transit_Router" ? { tr_uuid: transit } : {};
  const port = txn.insert(ports, { name, [mark]: Object.fromEntries([MANAGED_MARKER]), ...back });
  txn.mutate(table, transit, "ports", "insert", [port]);
  return port;
}

type Columns = Readonly<Record<string, string | readonly string[] | Readonly<Record<string, string>>>>;

/** Writes columns. In map columns, keys that are not listed keep their values. */
function writeColumns(txn: AnyTransaction, table: string, uuid: Uuid, columns: Columns | null): void {
  for (const [column, value] of Object.entries(columns ?? {}))
    if (typeof value === "string" || isList(value)) txn.update(table, uuid, { [column]: value });
    else for (const [key, one] of Object.entries(value)) txn.setKey(table, uuid, column, key, one);
}

function isList(value: object): value is readonly string[] {
  return Array.isArray(value);
}

function toUuidList(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

/**
 * Plans the deletion of the managed rows that are no longer in the manifest. Apply this edit after detaching
 * the routers.
 */
export function planIcPrune(manifest: Manifest): DatabaseEdit<"icNb"> {
  return createIcNbEdit((txn) => {
    for (const { table, said, ports, mark } of TRANSIT_KINDS)
      for (const row of [...txn.rows(table)]) {
        const name = String(row["name"]);
        const kept = new Map(Object.entries(manifest[said] ?? {})).get(name);
        if (kept === undefined && isManaged(row["external_ids"])) {
          const own = [...txn.rows(ports)].filter(({ _uuid }) => toUuidList(row["ports"]).includes(_uuid));
          const other = own.find((port) => !isManaged(port[mark]));
          if (other !== undefined)
            throw new PreconditionError(
              `cannot prune ${name}: its port ${String(other["name"])} was not created from a manifest`,
            );
          txn.delete(table, row._uuid);
          continue;
        }
        const left = [...txn.rows(ports)].filter(
          (port) =>
            toUuidList(row["ports"]).includes(port._uuid) &&
            isManaged(port[mark]) &&
            !Object.hasOwn(kept?.ports ?? {}, String(port["name"])),
        );
        if (left.length > 0)
          txn.mutate(
            table,
            row._uuid,
            "ports",
            "delete",
            left.map(({ _uuid }) => _uuid),
          );
      }
  });
}
