/** Selects the routing domains for which the comparison of two independently read states can have a result. */

import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { listFailedComponents } from "#deployment/liveness/zone-components";
import { exceedsSharedLimit } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { selectChangedDomains } from "./changed-domains.ts";
import type { DomainState } from "./ends/domains.ts";
import type { ComparedStates } from "./losses/compared-states.ts";

/**
 * Returns a filter for the groups of domains that can have changed. The paths of the others are the same, even if they
 * are unknown. If a database was not read, all domains are selected, because its rows can have changed.
 */
export function selectComparedDomains(states: ComparedStates): (domains: readonly DomainState[]) => boolean {
  const [before, after] = states;
  const needsAll = (state: DeploymentState) =>
    listUnavailableDatabases(state).length > 0 || exceedsSharedLimit(state);
  if (describeSharedFacts(before) !== describeSharedFacts(after) || states.some(needsAll)) return () => true;
  const isChanged = selectChangedDomains(before, after);
  return (domains) => domains.some(isChanged);
}

/** Returns a key for the inputs of a trace that are not rows, or that follow from the rows of all domains. */
function describeSharedFacts(deployment: DeploymentState): string {
  const { rows, zones } = deployment;
  const databases = [rows.icNb, rows.icSb, ...rows.zones.flatMap(({ nb, sb }) => [nb, sb])];
  return JSON.stringify([
    databases.map(({ serverSchema }) => serverSchema?.version),
    Array.from(zones.values(), (zone) => [
      zone.name,
      zone.kind,
      deployment.getConfigIndex(zone.name),
      listFailedComponents(zone),
    ]),
    listDownGateways(deployment),
  ]);
}
