import { defineCheck } from "#analysis/doctor/framework/check";
import { reportDiagnostics } from "#analysis/doctor/framework/report-diagnostics";
import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/shared/gateways";

export const duplicateEncapIp = defineCheck({
  code: "IC0103",
  name: "duplicate-encap-ip",
  subject: "interconnection",
  severity: "error",
  title: "gateways in two zones have the same encap IP",
  findIn: reportDiagnostics({
    reasons: ["encap-ip-taken"],
    formatMessage: insertZoneName,
    getKey: ({ subject, decidedBy = subject }) => [subject.name, decidedBy.name].sort(),
    fix: ({ subject, decidedBy = subject }, zone, deployment) => [
      changeEncapIpFix(deployment, zone, decidedBy),
    ],
  }),
});
