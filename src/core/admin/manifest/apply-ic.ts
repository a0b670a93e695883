/**
 * What a file says of the global northbound database, as edits: transit switches and routers with their
 * ports. What was made from a file carries a mark, and only that is ever removed.
 */
import type { OvsSchema, Transaction, Uuid } from "ovsdb-client-ts";
import type { DatabaseEdit } from "../edit.ts";
import { PreconditionError } from "../edit.ts";
import type { Manifest } from "./manifest.ts";
import { isManaged, MANAGED_MARKER } from "./manifest.ts";

/** Switches and routers are described alike; the table of their ports has another column for the mark. */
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

/** Their tables are two, but what is done to them is the same. */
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
          `there is a port ${port} that is not on ${name}: ovn-ic-nbctl ${kind.removal} ${port} removes it`,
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

/** Of maps only the keys that are said. */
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
 * Removes what was made from a file, and is in this one no more: after what was attached to it.
 *
 * @param findUser who has ports on a transit switch or router that stay, in words; null: nobody
 */
export function planIcPrune(
  manifest: Manifest,
  findUser: (name: string) => string | null,
): DatabaseEdit<"icNb"> {
  return createIcNbEdit((txn) => {
    for (const { table, said, ports, mark } of TRANSIT_KINDS)
      for (const row of [...txn.rows(table)]) {
        const name = String(row["name"]);
        const kept = new Map(Object.entries(manifest[said] ?? {})).get(name);
        if (kept === undefined && isManaged(row["external_ids"])) {
          const own = [...txn.rows(ports)].filter(({ _uuid }) => toUuidList(row["ports"]).includes(_uuid));
          const other = own.find((port) => !isManaged(port[mark]));
          const user =
            other === undefined
              ? findUser(name)
              : `port ${String(other["name"])} on it was not made from one`;
          if (user !== null) throw new PreconditionError(`${name} is not in the file, but ${user}`);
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
