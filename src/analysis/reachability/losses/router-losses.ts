/** Compares the flows of a router in two states. */

import type { TraceService } from "#analysis/routing/packet";
import type { PacketPath, TraceObstacle, TraceResult } from "#analysis/trace/index";
import { tracePacket } from "#analysis/trace/index";
import type { Fault } from "#core/model/diagnostics/faults";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { reportProgress } from "#core/util/progress";
import { isInterconnectionPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { ComparedStates } from "./compared-states.ts";
import type { RouterFlow } from "./router-flows.ts";
import { listRouterFlows, locateFlowEnd } from "./router-flows.ts";

/** A flow that may work in the first state, and meets a new obstacle in the second. */
export interface RouterLoss {
  readonly flow: RouterFlow;
  readonly obstacle: Fault & Pick<TraceObstacle, "certain">;
}

/** The router's zone in one state. */
interface Side {
  readonly deployment: DeploymentState;
  readonly zone: LoadedZone;
}

/** TCP depends on more translations than ICMP, so ICMP is traced only if TCP does not work. */
const SERVICES: readonly (TraceService | null)[] = [{ protocol: "tcp", port: 9 }, null];

/**
 * Lists the flows of a router that a change stops or may stop. A branch that crosses a transit in either state is left
 * to the comparison of the paths.
 *
 * @param zones the router's zone in each state
 * @param router the row in the first state
 */
export function findRouterLosses(
  states: ComparedStates,
  zones: readonly [before: LoadedZone, after: LoadedZone],
  router: LogicalRouter,
): RouterLoss[] {
  const before = { deployment: states[0], zone: zones[0] };
  const after = { deployment: states[1], zone: zones[1] };
  return listRouterFlows(before.zone.view, router).flatMap((flow) => {
    reportProgress();
    for (const service of flow.service ? [flow.service] : SERVICES) {
      const old = traceFlow(before, flow, service);
      if (old === null || !old.forward.paths.some(mayWork) || !old.return.paths.some(mayWork)) continue;
      const now = traceFlow(after, flow, service);
      const obstacle =
        now &&
        (findNewObstacle([before, after], old.forward.paths, now.forward.paths, flow) ??
          findNewObstacle([before, after], old.return.paths, now.return.paths));
      return obstacle ? { flow, obstacle } : [];
    }
    return [];
  });
}

function traceFlow(
  { deployment, zone }: Side,
  flow: RouterFlow,
  service: TraceService | null,
): TraceResult | null {
  const [from, to] = [flow.from, flow.to].map((end) => locateFlowEnd(zone.name, zone.view, end));
  return from && to ? tracePacket(deployment, from, to, service) : null;
}

/** A flow stands for all ports and hosts, so a filter that drops its packet may still allow others. */
function mayWork({ obstacles }: PacketPath): boolean {
  return obstacles.every(({ certain, cause }) => !certain || cause === "acl");
}

/**
 * Compares the branches of a request or reply separately for each sending chassis, because the hosts on a gateway
 * often keep working while all others fail.
 *
 * @param flow the flow of a request, which must keep its translation
 */
function findNewObstacle(
  [before, after]: readonly [Side, Side],
  oldPaths: readonly PacketPath[],
  newPaths: readonly PacketPath[],
  flow?: RouterFlow,
): RouterLoss["obstacle"] | undefined {
  const groupBySender = (paths: readonly PacketPath[]) =>
    groupByKeys(paths, ({ steps: [first] }) => [first?.kind === "port" ? first.chassis : null]);
  const current = groupBySender(newPaths);
  // An obstacle is not new if it only becomes certain, as it does when a change repairs an earlier, unknown one.
  const getKey = ({ cause, row }: TraceObstacle) => `${cause} ${row?.uuid}`;
  const rule = flow?.rule;
  const isTranslated = ({ steps }: PacketPath) => steps.some(({ row }) => row.uuid === rule?.uuid);
  for (const [sender, paths] of groupBySender(oldPaths)) {
    const working = paths.filter((path) => mayWork(path) && !crossesTransit(before, path));
    if (working.length === 0) continue;
    const remaining = (current.get(sender) ?? []).filter((path) => !crossesTransit(after, path));
    const known = new Set(paths.flatMap(({ obstacles }) => obstacles.map(getKey)));
    const added = remaining
      .flatMap(({ obstacles }) => obstacles)
      .filter((obstacle) => !known.has(getKey(obstacle)));
    if (rule !== undefined && working.every(isTranslated) && !remaining.every(isTranslated)) {
      const text = `${rule.table === "NAT" ? "NAT rule" : "load balancer"} ${rule.name} no longer applies`;
      const certain = working.some(({ obstacles }) => obstacles.length === 0);
      return { cause: "not-translated", zone: after.zone.name, row: rule, text, certain };
    }
    if (added.length > 0) return added.find(({ certain }) => certain) ?? added[0];
  }
  return undefined;
}

function crossesTransit({ zone: { view } }: Side, { steps }: PacketPath): boolean {
  return steps.some(
    (step) =>
      step.kind === "transit" ||
      (step.kind === "router" && isInterconnectionPort(view, view.nbIndexes.routerPortByName.get(step.port))),
  );
}
