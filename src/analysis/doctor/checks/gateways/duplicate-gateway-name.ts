import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import {
  addCondition,
  asAlternative,
  chassisSettingFix,
  getChassisHost,
  sbctlFix,
} from "#analysis/fixes/fixes";

export const duplicateGatewayName = defineCheck({
  code: "IC0104",
  name: "duplicate-gateway-name",
  subject: "interconnection",
  severity: "error",
  title: "gateways in two zones have the same name",
  findIn: reportDiagnostics({
    reasons: ["gateway-name-taken"],
    getKey: ({ subject }) => [subject.name],
    fix: ({ subject: { name } }, zone) => [
      chassisSettingFix(zone.name, getChassisHost(zone, name), "system-id=NAME", { placeholders: ["NAME"] }),
      // The shell rejects the placeholder, and would then delete a chassis that is still in use.
      asAlternative(
        addCondition(
          sbctlFix(zone.name, "--if-exists", "chassis-del", name),
          "the chassis already has its new name",
        ),
      ),
    ],
  }),
});
