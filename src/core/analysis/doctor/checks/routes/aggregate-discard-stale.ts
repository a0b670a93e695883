import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { removeRouteFixes } from "#core/analysis/fixes/fixes";
import { isAggregateDiscardRow } from "#core/analysis/routing/aggregate-discards";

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
