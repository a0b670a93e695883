import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { addCondition, chassisSettingFix } from "#core/analysis/fixes/fixes";
import { replaceGatewaysFixes } from "#core/analysis/fixes/gateway-fixes";
import { findRedirectChassis, listGatewayChassis } from "#core/deployment/chassis";
import { listAssignedGateways } from "#core/deployment/gateways";

export const portOnNonIcGateway = defineDiagnosticCheck({
  code: "IC0405",
  name: "port-on-non-ic-gateway",
  severity: "error",
  dependsOnGateway: true,
  title: "a port's gateway chassis is not an interconnection gateway",
  reasons: ["gateway-not-interconn"],
  fix: ({ decidedBy }, zone) => {
    const chassis = decidedBy && findRedirectChassis(zone.view, decidedBy.name);
    if (chassis === undefined) return [];
    const enable = chassisSettingFix(zone.name, chassis, "ovn-is-interconn=true");
    const port = zone.view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    const assigned =
      port === undefined ? [] : listAssignedGateways(zone.view, port).map((one) => one.chassis);
    const gateways = listGatewayChassis(zone.view);
    if (port === undefined || !assigned.includes(chassis.name) || gateways.length === 0) return [enable];
    const condition = "the port should move to another gateway instead";
    const hasStandby = gateways.some(({ name }) => assigned.includes(name));
    return [
      { ...enable, condition: `${chassis.name} should be an interconnection gateway` },
      ...replaceGatewaysFixes(zone, port, [chassis.name], hasStandby).map((fix) =>
        addCondition(fix, condition),
      ),
    ];
  },
});
