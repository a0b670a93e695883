import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { parseAggregates, routerPortRef, routerRef } from "#core/model/index";
import { AGGREGATE_OPTION } from "#core/schema/keys/index";

export const aggregateInvalid = defineCheck({
  code: "IC0633",
  name: "aggregate-invalid",
  subject: "tenant",
  severity: "warning",
  title: "a route aggregate is invalid and is ignored",
  requires: [],
  inChange: { validation: "invalid-input" },
  *findIn({ name: zone, view }) {
    const rows = [
      ...[...view.nb.Logical_Router].map((row) => ({ subject: routerRef(row), row })),
      ...[...view.nb.Logical_Router_Port].map((row) => ({ subject: routerPortRef(row), row })),
    ];
    for (const { subject, row } of rows) {
      const value = AGGREGATE_OPTION.get(row) ?? "";
      const { invalid } = parseAggregates(value);
      const [first] = invalid;
      if (first === undefined) continue;
      const more = invalid.length === 1 ? "" : ` (and ${invalid.length - 1} more)`;
      yield {
        zone,
        text: `${AGGREGATE_OPTION.name} on ${subject.name} has the invalid entry ${JSON.stringify(first.entry)}${more}: ${first.problem}`,
        rows: [subject],
        key: [subject, ...invalid.map(({ entry }) => entry)],
        fix: inspectRouteFixes(zone, subject, first.suggestion ?? undefined),
      };
    }
  },
});
