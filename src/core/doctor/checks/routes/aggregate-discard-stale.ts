import { removeRouteFixes } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { isAggregateDiscardRow } from "#core/routing/aggregate-paths";

export const aggregateDiscardStale = defineStaleRowCheck({
  code: "IC0637",
  name: "aggregate-discard-stale",
  severity: "warning",
  title: "the discard route of a former aggregate remains",
  table: "Logical_Router_Static_Route",
  what: "stale discard route",
  why: "(the aggregate is no longer in effect)",
  filterRows: (rows, { view }) => rows.filter((row) => isAggregateDiscardRow(view, row)),
  remove: ({ uuid }, { name, view }) => removeRouteFixes(name, view, uuid),
});
