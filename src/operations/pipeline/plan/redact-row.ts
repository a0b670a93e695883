/** Hides the secrets in a plan's rows, which end up in the logs of scheduled dry runs. */
import { isJsonObject } from "ovsdb-client-ts/internal";
import { redactMapValue } from "#core/model/secrets/map-values";
import type { ColumnChange, JsonColumn, RowDescription } from "#core/sync/plan/index";

/** Replaces the secrets in the maps of a row change, by the rules of `gather`. A missing value stays null. */
export function redactRow(row: RowDescription): RowDescription {
  const columns = Object.entries(row.columns).map(([label, change]): [string, ColumnChange] => {
    const key = /:(.*)/s.exec(label)?.[1] ?? "";
    const redact = (side: "old" | "new") => {
      const value = change[side];
      return value === undefined ? {} : { [side]: redactValue(key, value) };
    };
    return [label, { ...change, ...redact("old"), ...redact("new") }];
  });
  return { ...row, columns: Object.fromEntries(columns) };
}

function redactValue(key: string, value: JsonColumn): JsonColumn {
  if (typeof value === "string") return redactMapValue(key, value);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, redactValue(name, item)]));
}
