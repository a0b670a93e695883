import { listZoneRows, skipIfUnknown } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { listZoneOptions, restartControllerFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import { suggestArgv } from "#core/util/suggested-commands";

export const controllerNotRunning = defineCheck({
  code: "IC0215",
  leadsTo: "IC0101",
  name: "controller-not-running",
  subject: "interconnection",
  severity: "error",
  title: "a zone's controller is stopped or paused",
  inChange: { validation: "skip" },
  // A zone that runs from cron is judged by its last run (IC0221).
  skipReasonIn: ({ liveness: { activeController, controller } }) =>
    activeController === "cron" ? null : skipIfUnknown("the controller", controller),
  *findIn(zone) {
    const { name, row } = zone;
    const { controller } = zone.liveness;
    // Skip an unregistered zone, because check IC0204 reports it.
    if (row === undefined || controller.state !== "not-working" || controller.cause !== "stopped") return;
    yield {
      zone: name,
      text: `the controller (ovn-ic) of zone ${name} is stopped or paused`,
      rows: listZoneRows(zone),
      faults: [createLagId(name)],
      fix: [
        restartControllerFix(name),
        {
          zone: name,
          host: "the host of the cron job",
          argv: suggestArgv("sync", "--cron", ...listZoneOptions(zone)),
          condition: "the zone runs sync from cron (also add --cron to that job)",
          isAlternative: true,
        },
      ],
    };
  },
});
