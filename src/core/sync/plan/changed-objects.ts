/** The objects of a plan, each of which is printed on one line. */

import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ColumnChange, RowDescription } from "./describe-rows.ts";

/** A changed property of an object. */
export interface ObjectDetail {
  /** A column, a map key in the form `column:key`, or the name of a setting. */
  readonly label: string;
  readonly change: ColumnChange;
}

/** An object that a plan adds, changes or deletes. It consists of one or more rows. */
export interface ChangedObject extends Pick<RowDescription, "action" | "name" | "why" | "after"> {
  /** A noun such as `port`, or the name of a table. */
  readonly kind: string;
  readonly plural: string;
  readonly details: readonly ObjectDetail[];
  /** Whether the change can weaken the isolation of tenants, so that even a large plan must show it in full. */
  readonly isEssential: boolean;
}

/** Describes a row as an object of its own. */
export function toChangedObject(row: RowDescription): ChangedObject {
  const details = listRowDetails(row);
  const isEssential = details.some((detail) => isFilterChange(row, detail));
  return { ...row, kind: row.table, plural: `${row.table} rows`, details, isEssential };
}

/** Lists the changed columns of a row, with one entry for each key of a map. Omits the name, unless it changes. */
export function listRowDetails({ action, columns }: RowDescription): ObjectDetail[] {
  const side = action === "delete" ? "old" : "new";
  return Object.entries(columns).flatMap(([label, change]): ObjectDetail | ObjectDetail[] => {
    if (action === "update") return { label, change };
    const value = change[side];
    if (!isJsonObject(value)) return label === "name" ? [] : { label, change };
    return Object.entries(value).map(([key, item]) => ({
      label: `${label}:${key}`,
      change: { [side]: item },
    }));
  });
}

/** Splits `column:key`. The key is empty for a whole column. */
export function splitLabel(label: string): [column: string, key: string] {
  const [column = "", ...parts] = label.split(":");
  return [column, parts.join(":")];
}

/** Checks whether a detail changes or removes an `ic-*` option of an existing row. Every filter is such an option. */
export function isFilterChange({ action }: RowDescription, { label }: ObjectDetail): boolean {
  return action !== "insert" && label.startsWith("options:ic-");
}
