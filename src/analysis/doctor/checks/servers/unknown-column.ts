import { defineCheck } from "#analysis/doctor/model/check";
import { CTL_PROGRAMS } from "#analysis/fixes/fix-command";
import { inspectionFix } from "#analysis/fixes/fixes";
import { SCHEMAS } from "#core/model/index";
import { listExtendedTables, listUnknownColumns } from "#core/model/tables/unknown-columns";
import { getTable } from "#deployment/state/deployment-state";

export const unknownColumn = defineCheck({
  code: "IC0915",
  name: "unknown-column",
  subject: "interconnection",
  severity: "warning",
  title: "rows set a column that this version does not simulate",
  requires: [],
  *find({ loadedZones }) {
    for (const { name: zone, view } of loadedZones.values())
      for (const database of ["nb", "sb"] as const) {
        const source = view.sources[database];
        for (const table of source.serverSchema === null ? [] : listExtendedTables(source.serverSchema)) {
          const columns = [...getTable(source, table)].flatMap((row) =>
            listUnknownColumns(database, table, row),
          );
          for (const column of new Set(columns))
            yield {
              zone,
              text: `${SCHEMAS[database].name}: column ${column} of ${table} is set, but this version of ovn-ic-tools does not simulate it: the paths that use such a row are unknown`,
              rows: [],
              key: [SCHEMAS[database].name, table, column],
              fix: [inspectionFix(zone, CTL_PROGRAMS[database], "list", table)],
            };
        }
      }
  },
});
