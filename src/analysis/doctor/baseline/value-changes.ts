/** Compares two versions of a row of NB value by value, and builds the write that restores each value. */

import type { AnyRow, Atom, ColumnSchema, Datum } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import { changeElement, clearColumn, setColumn, setKey } from "#analysis/fixes/nb-writes";
import { SCHEMAS } from "#core/model/index";
import { redactMapValue } from "#core/model/secrets/map-values";
import { groupByKeys } from "#core/util/group-by";
import { REDACTED } from "#core/util/secrets";
import { formatNameList } from "#core/util/summarize-names";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";

/** A column with one value, a key of a map or a member of a set that differs between two versions of a row. */
export interface ValueChange {
  readonly column: string;
  /** @example "enabled", "options:chassis", "added to addresses:" */
  readonly label: string;
  /** The key or the member. It is empty for a column with one value. */
  readonly key: string;
  readonly from: Atom | undefined;
  readonly to: Atom | undefined;
  /** @example '"gw1" -> "gw2"' */
  readonly text: string;
  /** Undefined if the old value refers to a row that no longer exists. */
  readonly undo: NbWrite | undefined;
}

/** A zone in the baseline and in the current state. */
export type ZoneVersions = readonly [before: LoadedZone, after: LoadedZone];

/**
 * The columns that are skipped when two versions of a row are compared. The first group does not affect
 * forwarding. The second group refers to child rows of a router or switch, which are compared separately.
 */
const IGNORED_COLUMNS = new Set([
  ...["name", "external_ids", "status", "up"],
  ...["ports", "static_routes", "policies", "nat", "acls", "load_balancer"],
]);

/** Lists the differences between two versions of a row. If one version is missing, it lists the values of the other. */
export function listValueChanges(
  zones: ZoneVersions,
  table: string,
  old: AnyRow | undefined,
  now: AnyRow | undefined,
): ValueChange[] {
  const columns = listColumns(table).filter(({ name }) => !IGNORED_COLUMNS.has(name));
  return columns.flatMap((column) => {
    const { name, kind, key: type } = column;
    const [before, after] = [indexValues(old?.[name]), indexValues(now?.[name])];
    const follow = ({ rows }: LoadedZone, value: Atom) =>
      type.refTable === null ? undefined : getTable(rows.nb, type.refTable).get(String(value));
    const resolve = (zone: LoadedZone, value: Atom | undefined) =>
      typeof value === "string" ? (follow(zone, value)?.name ?? value) : value;
    const format = (zone: LoadedZone, value: Atom | undefined) =>
      typeof value === "string" ? JSON.stringify(resolve(zone, value)) : `${value ?? "unset"}`;
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key): ValueChange | [] => {
      const [from, to] = [before.get(key), after.get(key)];
      // A support bundle does not show whether a secret has changed.
      if (from === to || [from, to].some((value) => String(value).includes(REDACTED))) return [];
      const label = kind === "map" ? `${name}:${key}` : name;
      // The text reaches logs and the history of a monitor.
      const [oldValue, newValue] = [from, to].map((value) =>
        kind === "map" && typeof value === "string" ? redactMapValue(key, value) : value,
      );
      const [oldText, newText] = [format(zones[0], oldValue), format(zones[1], newValue)];
      const text = from === undefined ? newText : oldText;
      const change = { column: name, label, key, from, to, text };
      // An empty string and 0 are the defaults, which would only lengthen the description of a whole row.
      if (!old || !now) {
        const shown = from === undefined ? resolve(zones[1], to) : resolve(zones[0], from);
        return shown === "" || shown === 0 ? [] : { ...change, undo: undefined };
      }
      const isDangling = type.refTable !== null && from !== undefined && !follow(zones[1], from);
      const undo = isDangling ? undefined : restoreValue(table, now._uuid, column, key, from);
      const entries = kind === "map" ? describeChangedEntries(oldValue, newValue) : undefined;
      if (kind !== "set") return { ...change, text: entries ?? `${oldText} -> ${newText}`, undo };
      return { ...change, label: `${from === undefined ? "added to" : "removed from"} ${label}:`, undo };
    });
  });
}

/** A comma-separated list with more entries is not printed in full. */
const MAX_SHORT_LIST_ENTRIES = 3;

/**
 * Describes a change of a long comma-separated list, such as the backends of a VIP or a route filter. Returns undefined
 * for other values, and if only the order has changed.
 * @example describeChangedEntries("a,b,c,d", "a,b,c,e"); // 'lost "d" and gained "e"'
 */
function describeChangedEntries(from: Atom | undefined, to: Atom | undefined): string | undefined {
  if (typeof from !== "string" || typeof to !== "string") return undefined;
  const [before, after] = [from.split(","), to.split(",")];
  if (Math.max(before.length, after.length) <= MAX_SHORT_LIST_ENTRIES) return undefined;
  const describe = (verb: string, own: string[], other: string[]) => {
    const entries = own
      .filter((entry) => entry !== "" && !other.includes(entry))
      .map((entry) => JSON.stringify(entry));
    return entries.length === 0 ? [] : [`${verb} ${formatNameList(entries)}`];
  };
  return (
    [...describe("lost", before, after), ...describe("gained", after, before)].join(" and ") || undefined
  );
}

/**
 * Builds the writes that remove a row from the sets that have gained it, and return it to those that have lost it. The
 * server deletes an unreferenced ACL, route or port. A load balancer remains, because unread routers may use it.
 */
export function restoreReferences(zones: ZoneVersions, target: string, uuid: string): NbWrite[] {
  return Object.keys(SCHEMAS.nb.tables).flatMap((table) =>
    listColumns(table).flatMap(({ name, kind, key }) => {
      if (kind !== "set" || key.refTable !== target) return [];
      const [before = [], after = []] = zones.map(({ rows }) =>
        Array.from(getTable(rows.nb, table).index([name]).find(uuid), ({ _uuid }) => _uuid),
      );
      return [...before, ...after]
        .filter((owner) => before.includes(owner) !== after.includes(owner))
        .filter((owner) => getTable(zones[1].rows.nb, table).get(owner))
        .map((owner) => changeElement(after.includes(owner) ? "remove" : "add", table, owner, name, uuid));
    }),
  );
}

/** @example describeValueChanges(changes); // 'enabled unset -> false, removed from networks: "10.0.1.1/24"' */
export function describeValueChanges(changes: readonly ValueChange[]): string {
  return Array.from(
    groupByKeys(changes, ({ label }) => [label]),
    ([label, own]) => `${label} ${formatNameList([...new Set(own.map(({ text }) => text))])}`,
  ).join(", ");
}

function listColumns(table: string): ColumnSchema[] {
  return [...(parseConstantSchema(SCHEMAS.nb).tables.get(table)?.columns.values() ?? [])];
}

/** Returns the values of a column by `ValueChange.key`. */
function indexValues(datum: Datum = null): ReadonlyMap<string, Atom> {
  if (datum === null) return new Map();
  if (typeof datum !== "object") return new Map([["", datum]]);
  if ("get" in datum) return new Map(Array.from(datum, ([key, value]) => [String(key), value]));
  return new Map(datum.map((member) => [String(member), member]));
}

/** Builds a write of one key or member, so that the others keep the values that they have when the command runs. */
function restoreValue(table: string, uuid: string, { name, kind }: ColumnSchema, key: string, old?: Atom) {
  if (kind === "scalar" || kind === "optional")
    return old === undefined ? clearColumn(table, uuid, name) : setColumn(table, uuid, name, String(old));
  if (kind === "map" && old !== undefined) return setKey(table, uuid, name, key, String(old));
  return changeElement(old === undefined ? "remove" : "add", table, uuid, name, key);
}
