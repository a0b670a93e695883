import { defineCheck } from "#analysis/doctor/framework/check";
import { detectForeignIcDatabases } from "#analysis/doctor/shared/foreign-ic-databases";
import { nbGlobalRef } from "#core/model/index";

export const foreignIcDatabase = defineCheck({
  code: "IC0211",
  leadsTo: "IC0205",
  name: "foreign-ic-database",
  subject: "interconnection",
  severity: "error",
  title: "an IC database was recreated or belongs to a different OVN-IC deployment",
  stage: "databases",
  requires: ["icNb", "icSb"],
  *find(_deployment, rawDeployment) {
    for (const { zone, database, text, fix } of detectForeignIcDatabases(rawDeployment)) {
      const { remote } = rawDeployment.dumps[database];
      const which = database === "icNb" ? "OVN_IC_Northbound" : "OVN_IC_Southbound";
      yield {
        zone: zone.name,
        text: `${which} (${remote ?? "?"}) was recreated or belongs to a different OVN-IC deployment: ${text}`,
        rows: [nbGlobalRef(zone.view)],
        key: [which],
        fix,
      };
    }
  },
});
