import { chassisSettingFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const portOnNonIcGateway = defineDiagnosticCheck({
  code: "IC0405",
  name: "port-on-non-ic-gateway",
  severity: "error",
  title: "a port's gateway chassis is not an interconnection gateway",
  reasons: ["gateway-not-interconn"],
  fix: ({ decidedBy }, zone) => {
    const bound = zone.view.sbIndexes.portByName.get(`cr-${decidedBy?.name}`)?.chassis ?? null;
    const chassis = bound === null ? undefined : zone.view.sb.Chassis.get(bound);
    return chassis === undefined ? [] : [chassisSettingFix(zone.name, chassis, "ovn-is-interconn=true")];
  },
});
