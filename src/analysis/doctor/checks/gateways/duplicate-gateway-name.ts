import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { chassisSettingFix, getChassisHost, sbctlFix } from "#analysis/fixes/fixes";

export const duplicateGatewayName = defineDiagnosticCheck({
  code: "IC0104",
  name: "duplicate-gateway-name",
  severity: "error",
  title: "gateways in two zones have the same name",
  reasons: ["gateway-name-taken"],
  getKey: ({ subject }) => subject.name,
  fix: ({ subject: { name } }, zone) => [
    chassisSettingFix(zone.name, getChassisHost(zone, name), "system-id=NAME", { placeholders: ["NAME"] }),
    sbctlFix(zone.name, "--if-exists", "chassis-del", name),
  ],
});
