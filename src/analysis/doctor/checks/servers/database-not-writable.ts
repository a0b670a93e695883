import { createDatabaseFinding } from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { createLagId } from "#core/model/diagnostics/faults";
import { IC_DATABASES } from "#core/model/index";

/** Reports a failed write test. The test runs only on request, so the check is silent otherwise. */
export const databaseNotWritable = defineCheck({
  code: "IC0914",
  leadsTo: "IC0209",
  name: "database-not-writable",
  subject: "interconnection",
  severity: "error",
  title: "an IC database cannot commit transactions",
  requires: [],
  *find({ dumps, zones }) {
    for (const database of IC_DATABASES) {
      const probed = dumps.liveness?.[database];
      if (probed?.writeTest === "failed")
        yield {
          ...createDatabaseFinding({ zone: null, reading: dumps[database] }, probed.liveness.text),
          faults: [...zones.keys()].map((zone) => createLagId(zone)),
        };
    }
  },
});
