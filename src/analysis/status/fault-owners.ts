import type { DeploymentState } from "#deployment/state/deployment-state";
import type { AttributedFinding } from "./attribution.ts";
import { listDomainStates } from "./tenant-states.ts";

/** @internal The tenant, the zone or the IC databases against which a finding counts. */
export interface FaultOwner {
  /** The identity of the finding. */
  readonly id: string;
  readonly kind: "tenant" | "zone" | "ic";
  /** Empty for the IC databases. Several suspect zones are separated by commas, so that they share one alert. */
  readonly name: string;
}

/** @internal Returns the owner of a finding. A tenant with several transit switches is named by the first one. */
export function getFaultOwner({ zones }: DeploymentState, fault: AttributedFinding): FaultOwner {
  const {
    finding: { id },
    isTenantFault,
    zone,
    suspectZones,
    tenants,
    transits,
    domains,
    detachedRouter,
  } = fault;
  if (!isTenantFault && suspectZones) return { id, kind: "zone", name: suspectZones.join() };
  if (!isTenantFault)
    return zone !== null && zones.has(zone) ? { id, kind: "zone", name: zone } : { id, kind: "ic", name: "" };
  const [name = ""] = [
    ...tenants.map(({ tenantName }) => tenantName),
    ...transits,
    ...(detachedRouter === undefined ? [] : [detachedRouter]),
    ...domains.flatMap(listDomainStates).map((tenant) => tenant.name),
  ];
  return { id, kind: "tenant", name };
}
