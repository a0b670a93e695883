import { insertZoneName } from "#analysis/doctor/facts/gateways/gateways";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";

export const gatewayFiltered = defineCheck({
  code: "IC0106",
  name: "gateway-filtered",
  subject: "interconnection",
  severity: "warning",
  title: "a zone's gateway filter or limit rejects a remote gateway",
  findIn: reportDiagnostics({
    reasons: ["encap-filter", "too-many-gateways", "chassis-reserved"],
    formatMessage: insertZoneName,
    // The configuration explicitly rejects the gateway, so this is not an error even if a port loses
    // connectivity.
    getSeverity: ({ subject }, { view }) => {
      const isUsed = [...view.icSb.Port_Binding].some(
        ({ gateway, logical_port: port }) =>
          gateway === subject.name && view.nbIndexes.switchPortByName.has(port),
      );
      return isUsed && !view.sbIndexes.chassisByName.has(subject.name) ? "warning" : "note";
    },
    fix: ({ decidedBy }, { name }) =>
      decidedBy?.option === undefined ? [] : [showRowFix(name, decidedBy), traceFix()],
  }),
});
