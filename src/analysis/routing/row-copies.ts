/** Finds equal rows. OVSDB accepts any number of them, and they forward packets like a single row. */

import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";

function serializeColumns(row: object): string {
  return JSON.stringify({ ...row, _uuid: "", name: "" }, (_, value: unknown) =>
    value instanceof Map ? [...value] : typeof value === "bigint" ? String(value) : value,
  );
}

/**
 * Groups the routes or load balancers that differ only in their UUID and name.
 * @param getKey returns a value that equal rows share, so that most rows need no comparison of their columns
 */
export function groupEqualRows<R extends object>(rows: readonly R[], getKey: (row: R) => unknown): R[][] {
  return [...groupByKeys(rows, (row) => [getKey(row)]).values()].flatMap((similar) =>
    similar.length < 2 ? [similar] : [...groupByKeys(similar, (row) => [serializeColumns(row)]).values()],
  );
}

/** Keeps only the first of equal routes. */
export function omitRouteCopies(routes: readonly LogicalRouterStaticRoute[]) {
  if (routes.length < 2) return routes;
  return groupEqualRows(routes, ({ ip_prefix }) => ip_prefix).flatMap((equal) => equal.slice(0, 1));
}
