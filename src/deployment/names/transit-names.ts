/** Resolves the name of a transit switch or transit router. A zone's copy is printed as `ZONE/NAME`. */
import { listLocalNames } from "#core/util/local-names";
import type { RoutingDomainMember } from "../domains/routing-domains.ts";
import type { DeploymentState } from "../state/deployment-state.ts";

/**
 * Lists the names that `[ZONE/]NAME` can stand for. A name can itself contain a slash, so the whole text comes first.
 * If a name exists in IC-NB, the list contains only the first existing name.
 */
export function expandTransitName({ ic, zones }: DeploymentState, text: string): string[] {
  const { transitSwitchByName, transitRouterByName } = ic.icNbIndexes;
  const names = [...new Set([text, ...[...zones.keys()].flatMap((zone) => listLocalNames(zone, text))])];
  const existing = names.find((name) => transitSwitchByName.has(name) || transitRouterByName.has(name));
  return existing === undefined ? names : [existing];
}

/** Returns the name in IC-NB that `[ZONE/]NAME` stands for, or the text if IC-NB has none. */
export function resolveTransitName(deployment: DeploymentState, text: string): string {
  return expandTransitName(deployment, text)[0] ?? text;
}

/** Checks whether a value of `--switch` can be `ZONE/ROUTER`, which is the name of a tenant without a transit. */
export function isRouterName(deployment: DeploymentState, text: string): boolean {
  return expandTransitName(deployment, text).length > 1;
}

/** Lists the transit switches and transit routers that `[ZONE/]NAME` selects. They need not exist. */
export function listNamedTransits(deployment: DeploymentState, text: string): RoutingDomainMember[] {
  return expandTransitName(deployment, text).flatMap((name): RoutingDomainMember[] => [
    { kind: "transit-switch", name },
    { kind: "transit-router", name },
  ]);
}
