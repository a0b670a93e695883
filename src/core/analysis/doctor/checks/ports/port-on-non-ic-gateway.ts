import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { chassisSettingFix, listGatewayChassis } from "#core/analysis/fixes/fixes";
import { addGatewayFix, removeGatewayFix } from "#core/analysis/fixes/gateway-fixes";
import { listPortGateways } from "#core/model/index";

export const portOnNonIcGateway = defineDiagnosticCheck({
  code: "IC0405",
  name: "port-on-non-ic-gateway",
  severity: "error",
  title: "a port's gateway chassis is not an interconnection gateway",
  reasons: ["gateway-not-interconn"],
  fix: ({ decidedBy }, zone) => {
    const bound = zone.view.sbIndexes.portByName.get(`cr-${decidedBy?.name}`)?.chassis ?? null;
    const chassis = bound === null ? undefined : zone.view.sb.Chassis.get(bound);
    if (chassis === undefined) return [];
    const enable = chassisSettingFix(zone.name, chassis, "ovn-is-interconn=true");
    const port = zone.view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    const assigned = port === undefined ? [] : listPortGateways(zone.view, port).map((one) => one.chassis);
    const gateways = listGatewayChassis(zone);
    if (port === undefined || !assigned.includes(chassis.name) || gateways.length === 0) return [enable];
    const condition = "the port should move to another gateway instead";
    const hasStandby = gateways.some(({ name }) => assigned.includes(name));
    return [
      { ...enable, condition: `${chassis.name} should be an interconnection gateway` },
      ...(hasStandby ? [] : [{ ...addGatewayFix(zone, port), condition }]),
      removeGatewayFix(zone, port, chassis.name, condition),
    ];
  },
});
