/** Finds the points at which a traced path changes its zone, or passes a transit within one zone. */

import type { PathCrossing } from "#analysis/paths/paths";
import type { TraceStep } from "#analysis/trace/index";
import { joinKey } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** A crossing with a key that identifies it. */
type KeyedCrossing = readonly [key: string, crossing: PathCrossing];

export function listCrossings(steps: readonly TraceStep[]): KeyedCrossing[] {
  return steps.flatMap((step, i): KeyedCrossing[] => {
    if (step.kind !== "transit") return [];
    const next = steps[i + 1];
    const tunnel = next?.kind === "tunnel" ? next : undefined;
    const crossing = {
      transit: step.row.name,
      from: { zone: step.zone, port: step.from, gateway: tunnel?.from.chassis ?? null },
      to: { zone: step.to, port: step.port, gateway: tunnel?.to.chassis ?? null },
    };
    return [[getCrossingKey(crossing), crossing]];
  });
}

/** Lists the passages over a transit between two routers of one zone. They use no tunnel, so they have no gateways. */
export function listLocalCrossings(
  { loadedZones }: DeploymentState,
  steps: readonly TraceStep[],
): KeyedCrossing[] {
  const hops = steps.filter(({ kind }) => kind === "router" || kind === "transit");
  return hops.flatMap((step, i): KeyedCrossing[] => {
    const { zone } = step;
    const [next, view] = [hops[i + 1], loadedZones.get(zone)?.view];
    if (step.kind !== "router" || next?.kind !== "router" || view === undefined) return [];
    const { routerPortByName, switchPortByRouterPort } = view.nbIndexes;
    const egress = routerPortByName.get(step.port);
    const transitSwitch = egress && findTransitSwitchOfRouterPort(view, egress);
    const transit = transitSwitch ?? TRANSIT_ROUTER_OPTION.get(view.nb.Logical_Router.get(step.row.uuid));
    const [from, to] = transitSwitch
      ? [step.port, next.from].map((name) => switchPortByRouterPort.find(name ?? "")[0]?.name)
      : [step.from, step.port];
    if (!transit || !from || !to || (!transitSwitch && hops[i - 1]?.kind === "transit")) return [];
    const crossing = {
      transit,
      from: { zone, port: from, gateway: null },
      to: { zone, port: to, gateway: null },
    };
    return [[getCrossingKey(crossing), crossing]];
  });
}

/** Returns the key of a crossing in `ProbeResult.crossings`. */
export function getCrossingKey({ transit, from, to }: PathCrossing): string {
  return joinKey(transit, from.zone, from.port, from.gateway ?? "", to.zone, to.port, to.gateway ?? "");
}
