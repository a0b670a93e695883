import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import type { Diagnostic } from "#core/model/index";
import { findMarkedTransitSwitch } from "#core/model/transit/transit-ports";
import { detectController } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const duplicatePortName = defineCheck({
  code: "IC0407",
  name: "duplicate-port-name",
  subject: "interconnection",
  severity: "error",
  title: "a port name is already in use",
  findIn: reportDiagnostics({
    reasons: ["port-name-taken"],
    isIgnored: isAdoptedByOvn,
    getKey: ({ subject }) => [subject.name],
    fix: ({ subject: { database, table, uuid, name } }, zone) =>
      database === "nb" && uuid !== ""
        ? [
            {
              ...nbctlFix(zone.name, [setColumn(table, uuid, "name", `${zone.name}-${name}`)]),
              condition: "no interface, port or CMS refers to the port by name",
            },
          ]
        : [],
  }),
});

/**
 * Checks for the copy of a declared port that lacks `options:interconn-tsp`. OVN's controller can create a copy without
 * the option, and still maintains it (observed in 26.09.90).
 */
function isAdoptedByOvn({ subject: { name } }: Diagnostic, zone: LoadedZone): boolean {
  const { view } = zone;
  const declared = view.icNbIndexes.transitSwitchPortByName.get(name);
  const copy = view.nbIndexes.switchPortByName.get(name);
  if (declared === undefined || copy === undefined || detectController(zone).kind !== "ovn") return false;
  const transit = view.icNb.Transit_Switch.index("ports").get(declared._uuid);
  return transit !== undefined && transit.name === findMarkedTransitSwitch(view, copy);
}
