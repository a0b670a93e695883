import { defineCheck } from "#analysis/doctor/model/check";
import { addCondition, asAlternative, ovnCtlFix } from "#analysis/fixes/fixes";
import { replaceGatewaysFixes } from "#analysis/fixes/gateway-fixes";
import { describeUnusableChassis } from "#core/model/gateways/chassis";
import { findActiveGateway, listAssignedGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { isLocalChassis, routerPortRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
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
        const unusable = gateways.flatMap(({ chassis, isDrained }) => {
          const reason = describeUnreportedFault(view, port, chassis);
          return reason === null ? [] : { chassis, reason, isDrained };
        });
        const hasUsable = unusable.length < gateways.length;
        for (const { chassis, reason, isDrained } of unusable) {
          const cause = findUnusableGatewayFault(zone, chassis);
          // ovn-controller removes its chassis from SB when it stops.
          const isInMaintenance = isDrained && !view.sbIndexes.chassisByName.has(chassis);
          const condition = isInMaintenance
            ? `${chassis} is retired for good`
            : `${chassis} will not become an interconnection gateway of this zone`;
          const removal = replaceGatewaysFixes(zone, port, [chassis], hasUsable).map((fix) =>
            addCondition(fix, condition),
          );
          yield {
            zone: zone.name,
            severity: hasUsable ? "warning" : "error",
            text: `gateway chassis ${chassis} of port ${port.name} on router ${router.name} ${reason}`,
            rows: [routerPortRef(port)],
            ...(cause && { causedBy: [cause] }),
            key: [routerPortRef(port), chassis],
            fix: isInMaintenance
              ? [...finishMaintenanceFixes(zone.name, chassis), ...removal.map(asAlternative)]
              : removal,
          };
        }
      }
  },
});

/** Returns a drained gateway to service. Its hostname is unknown while it is missing from SB. */
function finishMaintenanceFixes(zone: string, chassis: string): Fix[] {
  const condition = `the maintenance of ${chassis} is finished`;
  return [
    ovnCtlFix(zone, chassis, ["start_controller"], condition),
    { zone: null, argv: suggestArgv("gateway", "undrain", chassis), condition },
  ];
}

/**
 * Returns the reason why a chassis cannot serve a transit port. Returns null if the chassis is usable or if
 * check IC0405 already reports the chassis.
 */
function describeUnreportedFault(view: ZoneView, port: LogicalRouterPort, name: string): string | null {
  const isReported =
    port.peer === null && isLocalChassis(view, name) && findActiveGateway(view, port)?.name === name;
  return isReported ? null : describeUnusableChassis(view, name);
}
