/** Selects the routing domains for which the comparison of two independently read states can have a result. */

import type { Steps } from "#core/util/steps";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { listFailedComponents } from "#deployment/liveness/zone-components";
import { exceedsSharedLimit } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { selectChangedDomains } from "../changed-domains.ts";
import type { DomainState } from "../ends/domains.ts";
import { getProbedPairs } from "../probed-paths.ts";
import { isUnknown } from "../probes/probes.ts";
import type { ComparedStates } from "./compared-states.ts";

/**
 * Returns a filter for the groups of domains that have changed, or that have an unknown path, which a comparison
 * reports even without a change. The unchanged domains are traced only in the later state, and not again if that
 * state was already analyzed.
 */
export function* selectComparedDomains(
  states: ComparedStates,
): Steps<(domains: readonly DomainState[]) => boolean> {
  const [before, after] = states;
  if (describeSharedFacts(before) !== describeSharedFacts(after) || states.some(exceedsSharedLimit))
    return () => true;
  const isChanged = selectChangedDomains(before, after);
  // A domain can depend on a changed row in one state only, as it does on a deleted row.
  const pairs = yield* getProbedPairs(
    after,
    (domain) => !isChanged(domain) && !isChanged({ ...domain, deployment: before }),
  );
  const unknown = new Set(
    pairs
      .filter(({ classes }) => classes.some(({ result: [result] }) => result && isUnknown(result)))
      .map(({ from }) => from.states[0]?.domain.domain),
  );
  return (domains) => domains.some((domain) => unknown.has(domain.domain) || isChanged(domain));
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
