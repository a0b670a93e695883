import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/facts/gateways/gateways";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";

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
