import { defineCheck } from "#analysis/doctor/model/check";
import { isPeer } from "#deployment/state/deployment-state";

export const zoneLabelMismatch = defineCheck({
  code: "IC0214",
  name: "zone-label-mismatch",
  subject: "interconnection",
  severity: "warning",
  title: "a zone is configured under a name that differs from its NB_Global.name",
  stage: "databases",
  // `az rename` reports this mismatch itself, with the line of the config file.
  inChange: { validation: "skip" },
  requires: [],
  *find({ zones }) {
    for (const zone of zones.values()) {
      if (isPeer(zone)) continue;
      const { name, dumps, rows } = zone;
      const [global] = rows.nb.table("NB_Global");
      const label = dumps.name;
      // IC0201 and IC0202 report a zone whose NB_Global.name is empty or belongs to another zone.
      if (label === null || label === name || global?.name !== name) continue;
      yield {
        zone: name,
        text:
          `zone ${name} (${dumps.nb.remote}) is configured as ${label}, so commands refuse to modify it: ` +
          `change ${label} to ${name} in the config file or the --az option, or correct the remotes`,
        rows: [{ database: "nb", table: "NB_Global", uuid: global._uuid, name }],
        fix: [],
      };
    }
  },
});
