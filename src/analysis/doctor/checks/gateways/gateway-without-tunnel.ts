import { defineCheck } from "#analysis/doctor/framework/check";
import { reportDiagnostics } from "#analysis/doctor/framework/report-diagnostics";
import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/shared/gateways";

export const gatewayWithoutTunnel = defineCheck({
  code: "IC0102",
  name: "gateway-without-tunnel",
  subject: "interconnection",
  severity: "error",
  title: "a gateway has no usable tunnel encapsulation",
  findIn: reportDiagnostics({
    reasons: ["no-encap", "encap-type-unknown", "encap-ip-invalid"],
    formatMessage: insertZoneName,
    getKey: ({ reason, subject }) => [subject.name, reason],
    fix: ({ subject }, zone, deployment) => [changeEncapIpFix(deployment, zone, subject)],
  }),
});
