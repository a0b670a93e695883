import type { FleetCheck } from "#core/analysis/doctor/framework/check";
import { getControllerLag } from "#core/analysis/doctor/shared/zones";
import { syncOnceFix } from "#core/analysis/fixes/fixes";

export const controllerNotResponding: FleetCheck = {
  code: "IC0205",
  name: "controller-not-responding",
  severity: "error",
  title: "a zone's controller is not responding",
  requires: ["icNb", "icSb"],
  *find(fleet) {
    for (const { _uuid: uuid, name, nb_ic_cfg: seen } of fleet.ic.icSb.Availability_Zone) {
      const backlog = getControllerLag(fleet, name);
      if (backlog <= 0) continue;
      yield {
        zone: name,
        text: `the controller of zone ${name} is not responding (nb_ic_cfg ${seen}, expected ${Number(seen) + backlog})`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid, name }],
        fix: [syncOnceFix(name)],
      };
    }
  },
};
