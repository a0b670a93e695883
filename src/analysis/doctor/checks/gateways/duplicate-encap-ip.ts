import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/shared/gateways";

export const duplicateEncapIp = defineDiagnosticCheck({
  code: "IC0103",
  name: "duplicate-encap-ip",
  severity: "error",
  title: "gateways in two zones have the same encap IP",
  reasons: ["encap-ip-taken"],
  formatMessage: insertZoneName,
  getKey: ({ subject, decidedBy = subject }) => [subject.name, decidedBy.name].sort().join(" "),
  fix: ({ subject, decidedBy = subject }, zone, deployment) => [
    changeEncapIpFix(deployment, zone, decidedBy),
  ],
});
