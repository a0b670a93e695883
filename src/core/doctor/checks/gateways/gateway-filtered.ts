import { removeOptionFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";
import { insertZoneName } from "#core/doctor/shared/gateways";

export const gatewayFiltered = defineDiagnosticCheck({
  code: "IC0106",
  name: "gateway-filtered",
  severity: "info",
  title: "a zone's gateway filter or limit rejects a remote gateway",
  reasons: ["encap-filter", "too-many-gateways"],
  formatMessage: insertZoneName,
  fix: ({ decidedBy }, zone) =>
    decidedBy?.option === undefined ? [] : [removeOptionFix(zone, decidedBy, decidedBy.option)],
});
