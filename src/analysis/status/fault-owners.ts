import { selectDistinct } from "#core/util/group-by";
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

/**
 * @internal Lists the owners of a finding. On a shared transit, these are the tenants whose rows are at fault, or else
 * those that have lost a service. A tenant with several transit switches is named by the first one.
 */
export function listFaultOwners({ zones }: DeploymentState, fault: AttributedFinding): FaultOwner[] {
  const { finding, isTenantFault, zone, suspectZones, tenants, blame, transits, domains, detachedRouter } =
    fault;
  const { id } = finding;
  if (!isTenantFault && suspectZones) return [{ id, kind: "zone", name: suspectZones.join() }];
  if (!isTenantFault)
    return [
      zone !== null && zones.has(zone) ? { id, kind: "zone", name: zone } : { id, kind: "ic", name: "" },
    ];
  const ports = (blame.culprits.length > 0 ? blame.culprits : blame.victims).filter(({ transit }) =>
    transits.includes(transit),
  );
  const [first = ""] = [
    ...tenants.map(({ tenantName }) => tenantName),
    ...transits,
    ...(detachedRouter === undefined ? [] : [detachedRouter]),
    ...domains.flatMap(listDomainStates).map((tenant) => tenant.name),
  ];
  const names = selectDistinct(ports, ({ tenant }) => tenant.ports[0]?.tenantName ?? "").map(
    (port) => port.tenantName,
  );
  return (names.length > 0 ? names : [first]).map((name) => ({ id, kind: "tenant", name }));
}
