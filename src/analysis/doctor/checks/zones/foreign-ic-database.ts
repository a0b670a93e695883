import { detectForeignIcDatabases } from "#analysis/doctor/facts/zones/foreign-ic-databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { nbGlobalRef, SCHEMAS } from "#core/model/index";

export const foreignIcDatabase = defineCheck({
  code: "IC0211",
  leadsTo: "IC0205",
  name: "foreign-ic-database",
  subject: "interconnection",
  severity: "error",
  title: "an IC database was recreated or belongs to a different OVN-IC deployment",
  stage: "databases",
  *find(_deployment, rawDeployment) {
    for (const { zone, database, text, fix } of detectForeignIcDatabases(rawDeployment)) {
      yield {
        zone: zone.name,
        text,
        rows: [nbGlobalRef(zone.view)],
        key: [SCHEMAS[database].name],
        fix,
      };
    }
  },
});
