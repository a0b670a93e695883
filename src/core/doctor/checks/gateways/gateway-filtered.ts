import { removeOptionFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";
import { insertZoneName } from "#core/doctor/shared/gateways";

export const gatewayFiltered = defineDiagnosticCheck({
  code: "IC0106",
  name: "gateway-filtered",
  severity: "warning",
  title: "a zone's gateway filter or limit rejects a remote gateway",
  reasons: ["encap-filter", "too-many-gateways"],
  formatMessage: insertZoneName,
  // The rejection is configured, so it is not an error even if it cuts off a port.
  getSeverity: ({ subject }, { view }) => {
    const isUsed = [...view.icSb.Port_Binding].some(
      ({ gateway, logical_port: port }) =>
        gateway === subject.name && view.nbIndexes.switchPortByName.has(port),
    );
    return isUsed && !view.sbIndexes.chassisByName.has(subject.name) ? "warning" : "info";
  },
  fix: ({ decidedBy }, zone) =>
    decidedBy?.option === undefined ? [] : [removeOptionFix(zone, decidedBy, decidedBy.option)],
});
