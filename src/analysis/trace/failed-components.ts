/** Applies the liveness analysis and the gateways' records to the paths of a trace. */

import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { memoizeByIdentity } from "#core/model/index";
import { suggestArgv } from "#core/util/suggested-commands";
import { LATE_HYPERVISOR, listLateHypervisors } from "#deployment/domains/late-hypervisors";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import { describeZoneComponent, listFailedComponents } from "#deployment/liveness/zone-components";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { TraceObstacle, TraceStep } from "./state/steps.ts";
import type { TraceState } from "./state/trace-state.ts";
import { findTunnelOutage, listHypervisorOutages } from "./tunnel-records.ts";

/**
 * Lists the failed controllers and ovn-northd of the zones on a path, and the failed chassis that it uses.
 *
 * @param ends the zones of the endpoints, which count even if the packet is dropped before its first step there
 */
export function listFailedComponentsOnPath(
  deployment: DeploymentState,
  steps: readonly TraceStep[],
  ends: readonly string[] = [],
): ZoneComponent[] {
  const failed = getFailedComponents(deployment);
  if (failed.length === 0) return [];
  const zones = new Set([
    ...ends,
    ...steps.flatMap((step) => (step.kind === "transit" ? [step.zone, step.to] : step.zone)),
  ]);
  return failed.filter(
    (component) =>
      zones.has(component.zone) && (component.chassis === null || findDependentStep(steps, component) >= 0),
  );
}

const getFailedComponents = memoizeByIdentity((deployment: DeploymentState) => {
  const probed = [...deployment.zones.values()].flatMap((zone): ZoneComponent[] => [
    ...listFailedComponents(zone),
    ...listLateHypervisors(deployment, zone).map(
      ({ name }) =>
        ({ zone: zone.name, kind: "hypervisor", chassis: name, liveness: LATE_HYPERVISOR }) as const,
    ),
  ]);
  const isNew = ({ chassis }: ZoneComponent) => probed.every((other) => other.chassis !== chassis);
  return [...probed, ...listDownGateways(deployment).filter(isNew)];
});

/**
 * Returns an obstacle for each failed ovn-northd and gateway on a path. None is certain, because the flows that
 * were installed before the failure may still forward the packet. A failed controller is not an obstacle: the
 * trace reads the rows that the controller has left. Nor is a hypervisor, because one host must not decide the
 * verdict of a whole network.
 */
export function listComponentObstacles(
  deployment: DeploymentState,
  steps: readonly TraceStep[],
): TraceObstacle[] {
  return listFailedComponentsOnPath(deployment, steps).flatMap((component): TraceObstacle[] => {
    const { kind, zone } = component;
    const after = findDependentStep(steps, component);
    if (kind === "controller" || kind === "hypervisor" || after < 0) return [];
    return [
      { cause: `${kind}-not-working`, certain: false, zone, after, text: describeZoneComponent(component) },
    ];
  });
}

/**
 * Returns an obstacle for each tunnel on a path that the gateways have recorded as down, and for each gateway on it
 * that reaches no hypervisor. The latter is not certain: the record does not name the hypervisors, and an endpoint can
 * be on the gateway itself or on a physical network.
 */
export function listTunnelObstacles(
  deployment: DeploymentState,
  { steps, isGuess }: TraceState,
): TraceObstacle[] {
  const toObstacle = ({ zone, text }: ObservedFault, after: number, certain: boolean): TraceObstacle => {
    const fix = { zone: null, argv: suggestArgv("doctor") };
    return { cause: "tunnel-down", certain, zone, after, text, fix };
  };
  const down = steps.flatMap((step, after) => {
    const outage = step.kind === "tunnel" && findTunnelOutage(deployment, step.from.chassis, step.to.chassis);
    return outage ? toObstacle(outage, after, !isGuess) : [];
  });
  const isolated = listHypervisorOutages(deployment).flatMap((outage) => {
    const after = steps.findIndex(
      (step) =>
        step.kind === "tunnel" &&
        [step.from, step.to].some(({ chassis }) => outage.gateways.includes(chassis)),
    );
    return after < 0 ? [] : toObstacle(outage, after, false);
  });
  return [...down, ...isolated];
}

/** Returns an obstacle if ovn-northd has failed in the zone where a path ends, so that a drop in NB may not be installed. */
export function findOutdatedFlows(
  deployment: DeploymentState,
  { zone, steps }: TraceState,
): TraceObstacle | undefined {
  const northd = getFailedComponents(deployment).find(
    (component) => component.kind === "northd" && component.zone === zone.name,
  );
  if (northd === undefined) return undefined;
  const text = describeZoneComponent(northd);
  return { cause: "northd-not-working", certain: false, zone: zone.name, after: steps.length, text };
}

/** Returns the index of the first step in a component's zone, or on its chassis if it has one; -1 if none. */
function findDependentStep(steps: readonly TraceStep[], { zone, chassis }: ZoneComponent): number {
  return steps.findIndex((step) => {
    if (chassis === null) return step.zone === zone;
    if (step.kind === "tunnel") return step.from.chassis === chassis || step.to.chassis === chassis;
    return (step.kind === "port" || step.kind === "delivery") && step.chassis === chassis;
  });
}
