import { listDuplicateNamePairs, renameZoneFix } from "#analysis/doctor/facts/zones/zone-names";
import { defineCheck } from "#analysis/doctor/model/check";
import { createLagId } from "#core/model/diagnostics/faults";

export const duplicateZoneName = defineCheck({
  code: "IC0202",
  leadsTo: "IC0205",
  name: "duplicate-zone-name",
  subject: "interconnection",
  severity: "error",
  title: "two OVN deployments have the same zone name",
  requires: [],
  *find(deployment) {
    for (const [first, zone] of listDuplicateNamePairs(deployment)) {
      const [nbGlobal, other] = [first, zone].map(({ view }) => view.nb.NB_Global.first());
      if (nbGlobal === undefined || other === undefined) continue;
      yield {
        zone: zone.name,
        text: `two deployments are named ${nbGlobal.name}: their controllers delete each other's rows in IC-SB`,
        rows: [other, nbGlobal].map(({ _uuid: uuid, name }) => ({
          database: "nb",
          table: "NB_Global",
          uuid,
          name,
        })),
        faults: [first, zone].map(({ name }) => createLagId(name)),
        fix: [renameZoneFix(zone, zone.dumps.name)],
      };
    }
  },
});
