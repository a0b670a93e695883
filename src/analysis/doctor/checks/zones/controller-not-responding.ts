import { defineCheck } from "#analysis/doctor/framework/check";
import { listZoneRows } from "#analysis/doctor/shared/zone-liveness";
import { controllerStatusFix, restartControllerFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/faults";

export const controllerNotResponding = defineCheck({
  code: "IC0205",
  leadsTo: "IC0101",
  name: "controller-not-responding",
  subject: "interconnection",
  severity: "error",
  title: "a zone's controller is not responding or cannot work",
  validation: "skip",
  // No controller can respond without the IC databases.
  requires: ["icNb", "icSb"],
  *find({ zones }) {
    for (const zone of zones.values()) {
      const { name } = zone;
      const { controller } = zone.liveness;
      if (controller.state !== "not-working" || controller.cause === "stopped") continue;
      yield {
        zone: name,
        text: `the controller of zone ${name} ${controller.text}`,
        rows: listZoneRows(zone),
        // A restart does not repair a certificate or a connection.
        faults: [createLagId(name)],
        fix: [controller.cause === "impaired" ? controllerStatusFix(name) : restartControllerFix(name)],
      };
    }
  },
});
