/**
 * Provides the tunnel states and the faults that the gateways' records show. The checks, the traces and the list of
 * gateways all use `listObservedFaults`, so a state from `omitObservedFaults` hides the records from all of them.
 */

import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { deriveDroppedProbeFaults } from "#deployment/gateways/dropped-probes";
import { deriveObservedFaults } from "#deployment/gateways/observed-faults";
import {
  findCurrentRecords,
  listActiveGateways,
  observeTunnels,
} from "#deployment/gateways/tunnel-observations";
import { DeploymentState } from "#deployment/state/deployment-state";
import { dropsAllProbes, findProbeRule } from "./tunnel-probes.ts";

/** Lists the tunnels that are in use. A missing reply does not count if the configuration drops the probes. */
export const listObservedTunnels = memoizeByIdentity((deployment: DeploymentState) =>
  observeTunnels(
    deployment,
    (from, to) =>
      deployment.dumps.dismissedEntries?.has(joinKey(from.name, to.name)) ??
      dropsAllProbes(deployment.withOptionalIc(), from, to),
  ),
);

function listDismissedEntries(deployment: DeploymentState) {
  if (findCurrentRecords(deployment).size === 0) return [];
  return listObservedTunnels(deployment).flatMap(({ dismissed }) => dismissed);
}

/**
 * Returns a selection of routing domains whose tunnels are judged as in the whole interconnection. The selection alone
 * lacks evidence, such as the probes and the working tunnels of the other tenants.
 */
export function inheritTunnelResults(selection: DeploymentState, whole: DeploymentState): DeploymentState {
  if (findCurrentRecords(whole).size === 0) return selection;
  const dismissedEntries = new Set(
    listDismissedEntries(whole).map(({ reporter, gateway }) => joinKey(reporter.name, gateway)),
  );
  const used = new Set([
    ...listActiveGateways(selection).map(({ name }) => name),
    ...observeTunnels(selection, () => false).map(({ gateways }) => joinKey(...gateways)),
  ]);
  const observedFaults = listObservedFaults(whole).filter(({ gateways, tunnels }) =>
    (tunnels.length === 0 ? gateways : tunnels.map((pair) => joinKey(...pair))).some((key) => used.has(key)),
  );
  return new DeploymentState({ ...selection.dumps, dismissedEntries, observedFaults }, selection.rows);
}

/** Lists the faults that the current records show, including the muted ones. */
export const listObservedFaults = memoizeByIdentity((state: DeploymentState): readonly ObservedFault[] => {
  if (state.dumps.observedFaults !== undefined) return state.dumps.observedFaults;
  const deployment = state.withOptionalIc();
  if (findCurrentRecords(deployment).size === 0) return [];
  const tunnels = listObservedTunnels(deployment);
  return [
    ...deriveObservedFaults(deployment, tunnels),
    ...deriveDroppedProbeFaults(tunnels, (from, to) => findProbeRule(deployment, from, to)),
  ];
});

/** Returns a state in which the records show no fault, for a result that must follow from the configuration alone. */
export const omitObservedFaults = memoizeByIdentity((deployment: DeploymentState) => {
  // A dismissed entry could count again in a state that is derived from the result, such as one with fewer zones.
  const canShowFault =
    listObservedFaults(deployment).length > 0 ||
    (deployment.dumps.observedFaults === undefined && listDismissedEntries(deployment).length > 0);
  return canShowFault ? deployment.withObservedFaults([]) : deployment;
});

/** Finds the fault that stops the packets between two gateways, unless it is muted. */
export function findTunnelOutage(deployment: DeploymentState, from: string, to: string) {
  const outages = indexOutages(deployment);
  return outages.size === 0 ? undefined : outages.get(from < to ? joinKey(from, to) : joinKey(to, from))?.[0];
}

const indexOutages = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys(listObservedFaults(deployment), ({ kind, isMuted, tunnels }) =>
    kind === "tunnel-down" && !isMuted ? tunnels.map((pair) => joinKey(...pair)) : [],
  ),
);

/** Lists the faults of the gateways that reach no hypervisor, unless they are muted. */
export const listHypervisorOutages = memoizeByIdentity((deployment: DeploymentState) =>
  listObservedFaults(deployment).filter(
    ({ kind, isMuted }) => kind === "hypervisors-unreachable" && !isMuted,
  ),
);
