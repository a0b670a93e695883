/** Recognizes the discard routes of route aggregates. */
import type { RowRef, ZoneView } from "#core/model/index";
import { isAggregateRoute } from "#core/model/index";
import type { ForwardingChoice } from "./route-lookup.ts";

/** Checks whether a row is the discard route of an aggregate. */
export function isAggregateDiscardRow({ nb }: ZoneView, ref: Pick<RowRef, "uuid"> | undefined): boolean {
  const row = nb.Logical_Router_Static_Route.get(ref?.uuid);
  return row !== undefined && isAggregateRoute(row);
}

/** Checks whether a router has selected the discard route of one of its aggregates. */
export function isAggregateDiscard(view: ZoneView, { route }: ForwardingChoice): boolean {
  return isAggregateDiscardRow(view, route?.row);
}
