/**
 * Provides the tunnel states and the faults that the gateways' records show. The checks, the traces and the list of
 * gateways all use `listObservedFaults`, so a state from `omitObservedFaults` hides the records from all of them.
 */

import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { deriveObservedFaults } from "#deployment/gateways/observed-faults";
import { findCurrentRecords, observeTunnels } from "#deployment/gateways/tunnel-observations";
import { DeploymentState } from "#deployment/state/deployment-state";
import { dropsAllProbes } from "./tunnel-probes.ts";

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

/** Returns a state whose selections of routing domains dismiss the same entries, although they have fewer ports. */
export function keepDismissedEntries(deployment: DeploymentState): DeploymentState {
  const keys = listDismissedEntries(deployment).map(({ reporter, gateway }) =>
    joinKey(reporter.name, gateway),
  );
  if (keys.length === 0) return deployment;
  return new DeploymentState({ ...deployment.dumps, dismissedEntries: new Set(keys) }, deployment.rows);
}

/** Lists the faults that the current records show, including the muted ones. */
export const listObservedFaults = memoizeByIdentity((state: DeploymentState): readonly ObservedFault[] => {
  if (state.dumps.observedFaults !== undefined) return state.dumps.observedFaults;
  const deployment = state.withOptionalIc();
  if (findCurrentRecords(deployment).size === 0) return [];
  return deriveObservedFaults(deployment, listObservedTunnels(deployment));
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
