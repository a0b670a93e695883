/** Selects the ports, routes, paths and findings of a tenant by the names with which the topology labels them. */

import type {
  DoctorFinding,
  NextStep,
  Topology,
  TopologyDestination,
  TopologyTenant,
  TransitRoute,
} from "#analysis/topology/model";

/** Returns the name of a route's tenant. */
export function getRouteTenant({ tenant, transitSwitch }: TransitRoute): string {
  return tenant ?? transitSwitch;
}

/** Selects the paths that any of the named tenants or transit datapaths has. */
export function selectTenantPaths(
  destinations: Topology["destinations"],
  names: readonly string[],
): TopologyDestination[] {
  return destinations.flatMap((destination) => {
    const sources = destination.sources.filter(({ tenants }) => tenants.some((name) => names.includes(name)));
    return sources.length === 0 ? [] : { ...destination, sources };
  });
}

/**
 * Returns the findings and the next steps for a tenant's page. A finding that the tenant shares with one that it is not
 * meant to reach loses its examples and its `trace` commands, because they can have the addresses of either.
 */
export function selectTenantFindings(
  { tenants, findings }: Topology,
  { partners, findings: indexes, nextSteps }: TopologyTenant,
): { readonly findings: DoctorFinding[]; readonly nextSteps: readonly NextStep[] } {
  const others = partners ? tenants.filter((other) => other.partners && !partners.includes(other.name)) : [];
  const shared = new Set(others.flatMap((other) => other.findings));
  const omitTraces = (fix: NextStep["fix"]) => fix.filter(({ argv }) => argv[1] !== "trace");
  const restrictStep = (step: NextStep) => {
    const fix = omitTraces(step.fix);
    return fix.length === 0 && step.fix.length > 0 && step.contact === undefined ? [] : { ...step, fix };
  };
  return {
    findings: indexes.flatMap((index) => {
      const finding = findings[index];
      if (finding === undefined || !shared.has(index)) return finding ?? [];
      const { occurrences: _occurrences, ...rest } = finding;
      return { ...rest, fix: omitTraces(rest.fix) };
    }),
    nextSteps: indexes.some((index) => shared.has(index) && findings[index]?.paths)
      ? nextSteps.flatMap(restrictStep)
      : nextSteps,
  };
}
