import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { restartControllerFix } from "#core/analysis/fixes/fixes";
import { getControllerRunning } from "#core/deployment/state/fleet-state";

export const controllerNotRunning: ZoneCheck = {
  code: "IC0215",
  leadsTo: "IC0101",
  name: "controller-not-running",
  severity: "error",
  title: "no controller is running in a zone",
  skipReason: (zone) =>
    getControllerRunning(zone) === null
      ? "the controller's state is unknown: the file does not record it, or the SB leader is unreachable"
      : null,
  *findIn(zone) {
    const { name, row } = zone;
    // Skip an unregistered zone, because check IC0204 reports it.
    if (row === undefined || getControllerRunning(zone) !== false) return;
    yield {
      zone: name,
      text: `no controller (ovn-ic) is running in zone ${name}`,
      rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
      fix: [restartControllerFix(name)],
    };
  },
};
