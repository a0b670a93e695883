import { detectMiswiredControllers } from "#analysis/doctor/facts/zones/miswired-controllers";
import { defineCheck } from "#analysis/doctor/model/check";
import { restartControllerFix } from "#analysis/fixes/fixes";

export const controllerMiswired = defineCheck({
  code: "IC0213",
  leadsTo: "IC0205",
  name: "controller-miswired",
  subject: "interconnection",
  severity: "error",
  title: "a controller uses the NB of one zone and the SB of another",
  requires: ["icSb"],
  *find(_deployment, rawDeployment) {
    for (const { zone, other, gateway } of detectMiswiredControllers(rawDeployment)) {
      const row = zone.view.icSbIndexes.gatewayByName.get(gateway);
      yield {
        zone: zone.name,
        text:
          `gateway ${gateway} of zone ${zone.name} is registered under zone ${other.name}: ` +
          `a controller (ovn-ic) uses the NB of ${other.name} and the SB of ${zone.name}`,
        rows: [{ database: "icSb", table: "Gateway", uuid: row?._uuid ?? "", name: gateway }],
        fix: [zone, other].map(({ name }) =>
          restartControllerFix(name, "--ovnnb-db and --ovnsb-db now point to this zone's databases"),
        ),
      };
    }
  },
});
