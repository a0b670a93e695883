import { listZoneRows } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { controllerStatusFix, restartControllerFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import { findView } from "#deployment/state/deployment-state";

export const controllerNotResponding = defineCheck({
  code: "IC0205",
  leadsTo: "IC0101",
  name: "controller-not-responding",
  subject: "interconnection",
  severity: "error",
  title: "a zone's controller is not responding or cannot work",
  inChange: { validation: "skip" },
  // No controller can respond without the IC databases.
  requires: ["icNb", "icSb"],
  *find({ zones }) {
    for (const zone of zones.values()) {
      const { name } = zone;
      const { controller } = zone.liveness;
      if (controller.state !== "not-working" || controller.cause === "stopped") continue;
      // The controller suspends itself until the zone has a name, so IC0201 reports the cause.
      const isSuspended =
        controller.cause === "impaired" && findView(zone)?.nb.NB_Global.first()?.name === "";
      yield {
        zone: name,
        text: `the controller of zone ${name} ${controller.text}`,
        rows: listZoneRows(zone),
        faults: [createLagId(name)],
        ...(isSuspended && { causedBy: [createLagId(name)] }),
        // A restart does not repair a certificate or a connection.
        fix: [controller.cause === "impaired" ? controllerStatusFix(name) : restartControllerFix(name)],
      };
    }
  },
});
