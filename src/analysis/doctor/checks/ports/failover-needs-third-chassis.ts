import { defineCheck } from "#analysis/doctor/model/check";
import { createNoThirdChassisId } from "#core/model/diagnostics/faults";
import { resolvePortGateways } from "#core/model/gateways/gateways";
import { routerPortRef } from "#core/model/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { assessGatewayLoss, ISOLATION_ADVICE } from "#deployment/gateways/gateway-isolation";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const failoverNeedsThirdChassis = defineCheck({
  code: "IC0426",
  name: "failover-needs-third-chassis",
  subject: "interconnection",
  severity: "warning",
  title: "the surviving gateway of a transit port would have no BFD session",
  requires: ["icSb"],
  stage: "gateways",
  // The simulation of a change does not update the HA chassis groups in SB.
  inChange: { validation: "skip" },
  *findIn(state) {
    const { name: zone, view } = state;
    const causedBy = [createNoThirdChassisId(zone)];
    for (const router of view.nb.Logical_Router)
      for (const port of listInterconnectionPorts(view, router)) {
        if (!dependsOnOneGateway(state, router, port)) continue;
        const text = `the loss of one gateway stops the traffic of port ${port.name}, because the other gateway needs a BFD session with a third chassis; ${ISOLATION_ADVICE}`;
        yield { zone, text, rows: [routerPortRef(port)], causedBy, fix: [] };
      }
  },
});

/** The loss of a standby or of a drained gateway isolates the remaining gateway too. */
function dependsOnOneGateway(zone: LoadedZone, router: LogicalRouter, port: LogicalRouterPort): boolean {
  return resolvePortGateways(zone.view, port).candidates.some(
    ({ chassis, canClaim }) =>
      canClaim && assessGatewayLoss(zone, router, port, chassis).isolation === "isolated",
  );
}
