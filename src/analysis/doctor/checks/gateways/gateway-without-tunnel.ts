import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { changeEncapIpFix, insertZoneName } from "#analysis/doctor/shared/gateways";

export const gatewayWithoutTunnel = defineDiagnosticCheck({
  code: "IC0102",
  name: "gateway-without-tunnel",
  severity: "error",
  title: "a gateway has no usable tunnel encapsulation",
  reasons: ["no-encap", "encap-type-unknown", "encap-ip-invalid"],
  formatMessage: insertZoneName,
  getKey: ({ reason, subject }) => `${reason} ${subject.name}`,
  fix: ({ subject }, zone, deployment) => [changeEncapIpFix(deployment, zone, subject)],
});
