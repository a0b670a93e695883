import { defineCheck } from "#analysis/doctor/framework/check";
import type { PortGateways } from "#core/model/gateways/gateways";
import { predictFailover, resolvePortGateways } from "#core/model/gateways/gateways";
import { summarizeNames } from "#core/util/summarize-names";
import { ISOLATION_ADVICE, isRouterInUse } from "#deployment/gateways/gateway-isolation";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

export const failoverNeedsThirdChassis = defineCheck({
  code: "IC0426",
  name: "failover-needs-third-chassis",
  subject: "interconnection",
  severity: "warning",
  title: "the surviving gateway of a transit port would have no BFD session",
  stage: "gateways",
  // The simulation of a change does not update the HA chassis groups in SB.
  validation: "skip",
  *findIn({ name: zone, view }) {
    const ports = [...view.nb.Logical_Router].flatMap((router) =>
      listInterconnectionPorts(view, router).filter(
        (port) => dependsOnOneGateway(resolvePortGateways(view, port)) && isRouterInUse(view, router),
      ),
    );
    for (const names of summarizeNames("port", ports.map(({ name }) => name).sort())) {
      const text = `the loss of one gateway stops the traffic of ${names}, because the other gateway needs a BFD session with a third chassis; ${ISOLATION_ADVICE}`;
      yield { zone, text, rows: [], fix: [] };
    }
  },
});

/** The loss of a standby or of a drained gateway isolates the remaining gateway too. */
function dependsOnOneGateway(gateways: PortGateways): boolean {
  return gateways.candidates.some(
    ({ chassis, canClaim }) => canClaim && predictFailover(gateways, chassis).isIsolated,
  );
}
