import { syncOnceFix } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import { getControllerLag } from "#core/doctor/shared/zones";
import { SEQUENCE_NUMBERS_FEATURE } from "#core/model/index";

const NO_SEQUENCE_NUMBERS_REASON =
  "whether controllers run can't be told: databases of OVN before 24.03 don't show it. Ask each (ovn-appctl -t ovn-ic status); one that has ended shows once it leaves something undone (IC0206)";

export const controllerNotResponding: FleetCheck = {
  code: "IC0205",
  name: "controller-not-responding",
  severity: "error",
  title: "a zone's controller does not answer",
  requires: ["icNb", "icSb"],
  skipReason: ({ ic }) => (ic.supports(SEQUENCE_NUMBERS_FEATURE) ? null : NO_SEQUENCE_NUMBERS_REASON),
  *find(fleet) {
    for (const { _uuid: uuid, name, nb_ic_cfg: seen } of fleet.ic.icSb.Availability_Zone) {
      const backlog = getControllerLag(fleet, name);
      if (backlog <= 0) continue;
      yield {
        zone: name,
        text: `the controller of zone ${name} has not acknowledged what was asked: it is at ${seen}, ${backlog} behind`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid, name }],
        fix: [syncOnceFix(name)],
      };
    }
  },
};
