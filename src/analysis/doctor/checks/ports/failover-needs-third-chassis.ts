import { defineCheck } from "#analysis/doctor/framework/check";
import { resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { summarizeNames } from "#core/util/summarize-names";
import { assessGatewayLoss, ISOLATION_ADVICE } from "#deployment/gateways/gateway-isolation";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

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
  *findIn({ name: zone, view }) {
    const ports = [...view.nb.Logical_Router].flatMap((router) =>
      listInterconnectionPorts(view, router).filter((port) => dependsOnOneGateway(view, router, port)),
    );
    for (const names of summarizeNames("port", ports.map(({ name }) => name).sort())) {
      const text = `the loss of one gateway stops the traffic of ${names}, because the other gateway needs a BFD session with a third chassis; ${ISOLATION_ADVICE}`;
      yield { zone, text, rows: [], fix: [] };
    }
  },
});

/** The loss of a standby or of a drained gateway isolates the remaining gateway too. */
function dependsOnOneGateway(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): boolean {
  const gateways = resolvePortGateways(view, port);
  return gateways.candidates.some(
    ({ chassis, canClaim }) =>
      canClaim && assessGatewayLoss(view, router, gateways, chassis).isolation === "isolated",
  );
}
