import { defineCheck } from "#analysis/doctor/model/check";
import { addCondition } from "#analysis/fixes/fixes";
import { replaceGatewaysFixes } from "#analysis/fixes/gateway-fixes";
import { describeUnusableChassis } from "#core/model/gateways/chassis";
import { findActiveGateway, listAssignedGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { isLocalChassis, routerPortRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { findUnusableGatewayFault } from "#deployment/gateways/port-outages";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

export const gatewayChassisUnusable = defineCheck({
  code: "IC0415",
  name: "gateway-chassis-unusable",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "a transit port lists a gateway chassis that cannot carry traffic between zones",
  requires: [],
  inChange: { validation: "invalid-input" },
  leadsTo: "IC0404",
  *findIn(zone) {
    const { view } = zone;
    for (const router of view.nb.Logical_Router)
      for (const port of listInterconnectionPorts(view, router)) {
        const gateways = listAssignedGateways(view, port);
        const unusable = gateways.flatMap(({ chassis }) => {
          const reason = describeUnreportedFault(view, port, chassis);
          return reason === null ? [] : { chassis, reason };
        });
        const hasUsable = unusable.length < gateways.length;
        for (const { chassis, reason } of unusable) {
          const cause = findUnusableGatewayFault(zone, chassis);
          const condition = `${chassis} will not become an interconnection gateway of this zone`;
          yield {
            zone: zone.name,
            severity: hasUsable ? "warning" : "error",
            text: `gateway chassis ${chassis} of port ${port.name} on router ${router.name} ${reason}`,
            rows: [routerPortRef(port)],
            ...(cause && { causedBy: [cause] }),
            key: [routerPortRef(port), chassis],
            fix: replaceGatewaysFixes(zone, port, [chassis], hasUsable).map((fix) =>
              addCondition(fix, condition),
            ),
          };
        }
      }
  },
});

/**
 * Returns the reason why a chassis cannot serve a transit port. Returns null if the chassis is usable or if
 * check IC0405 already reports the chassis.
 */
function describeUnreportedFault(view: ZoneView, port: LogicalRouterPort, name: string): string | null {
  const isReported =
    port.peer === null && isLocalChassis(view, name) && findActiveGateway(view, port)?.name === name;
  return isReported ? null : describeUnusableChassis(view, name);
}
