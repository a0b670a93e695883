/** Derives the status of each tenant from its own findings, and from the zones and IC databases that it uses. */

import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { hasTransit } from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import type { TagTenant } from "#deployment/domains/tag-tenants";
import { formatTenant, listTagTenants, listTenantPorts } from "#deployment/domains/tag-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "../doctor/index.ts";
import { getFindingState } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import type { AttributedFinding } from "./attribution.ts";
import { assessCauses, findWorst, toHealth, toUnknownHealth } from "./finding-health.ts";
import type { Health, HealthState, TenantStatus, ZoneStatus } from "./health.ts";
import { isDoubtful } from "./health.ts";

interface SharedStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: Health;
  /** The zones of the tenant's routing domain. */
  readonly used: readonly string[];
  /** The faults of the tunnels and gateways that the tenant uses. */
  readonly outages: readonly AttributedFinding[];
}

/**
 * Derives the status of each transit datapath, tenant by tag and detached router.
 *
 * @param gaps the skipped checks, by the name of the tenant against which they count
 */
export function deriveTenantStatuses(
  deployment: DeploymentState,
  attributed: readonly AttributedFinding[],
  gaps: ReadonlyMap<string | undefined, DoctorReport["skipped"]>,
  { zones, ic }: Pick<SharedStatus, "zones" | "ic">,
): TenantStatus[] {
  const byDomain = groupByKeys(attributed, ({ domains }) => domains);
  const byTransit = groupByKeys(attributed, (finding) =>
    finding.transits.filter((name) => !finding.tenants.some(({ transit }) => transit === name)),
  );
  const byTag = groupByKeys(attributed, (finding) => finding.tenants.map(formatTenant));
  const byDependent = groupByKeys(attributed, ({ dependents }) => dependents);
  const faultyTags = attributed.flatMap((finding) => finding.tenants);
  const tenants = listRoutingDomains(deployment).flatMap((domain) => {
    const domainStatus = { zones, ic, used: listUsedZones(domain) };
    return listTenants(domain).flatMap(({ kind, name }): TenantStatus[] => {
      const shared = { ...domainStatus, outages: byDependent.get(name) ?? [] };
      const findings = (kind === "router" ? byDomain.get(domain) : byTransit.get(name)) ?? [];
      const ownGaps = gaps.get(name) ?? [];
      const tags = kind === "transit-switch" ? listShownTags(deployment, name, faultyTags) : [];
      const ofTags = tags.map((tenant): TenantStatus => {
        const own = [...findings, ...(byTag.get(formatTenant(tenant)) ?? [])];
        const used = listTagZones(deployment, tenant);
        const health = deriveTenantHealth(
          deployment,
          own,
          [...ownGaps, ...(gaps.get(formatTenant(tenant)) ?? [])],
          {
            ...shared,
            used,
          },
        );
        return { kind: "route-tag", name: formatTenant(tenant), transit: name, tag: tenant.tag, ...health };
      });
      return [{ kind, name, ...deriveTenantHealth(deployment, findings, ownGaps, shared) }, ...ofTags];
    });
  });
  const byRouter = groupByKeys(attributed, ({ detachedRouter }) =>
    detachedRouter === undefined ? [] : [detachedRouter],
  );
  for (const [name, own] of byRouter) {
    const shared = { zones, ic, used: [], outages: [] };
    tenants.push({ kind: "router", name, ...deriveTenantHealth(deployment, own, [], shared) });
  }
  return tenants;
}

/** @internal Lists the zones on which the state of a domain depends. */
export function listUsedZones({ routers, switches, unreadZones }: RoutingDomain): string[] {
  return [...new Set([...[...routers, ...switches].map(({ zone }) => zone), ...unreadZones])];
}

/** @internal Lists the zones on which the state of a tenant by tag depends. A port with an unknown tag may be its own. */
export function listTagZones(deployment: DeploymentState, tenant: TagTenant): string[] {
  const unknown = listTenantPorts(deployment, { ...tenant, tag: null }).filter((port) => !port.routerPort);
  return [...new Set([...listTenantPorts(deployment, tenant), ...unknown].map(({ zone }) => zone))];
}

/** Lists the tenants of a switch that have a port or a fault, sorted by name. */
function listShownTags(deployment: DeploymentState, name: string, faulty: readonly TagTenant[]): TagTenant[] {
  const all = [...listTagTenants(deployment, name), ...faulty.filter(({ transit }) => transit === name)];
  return [...new Map(all.map((tenant) => [tenant.tag, tenant])).values()].sort((left, right) =>
    compareNatural(formatTenant(left), formatTenant(right)),
  );
}

/** Lists the transit datapaths of a domain, or its first router if it has none. */
export function listTenants(domain: RoutingDomain): Pick<TenantStatus, "kind" | "name">[] {
  const { transitSwitches, transitRouters, routers } = domain;
  if (!hasTransit(domain))
    return routers
      .slice(0, 1)
      .map(({ zone, name, uuid }) => ({ kind: "router", name: `${zone}/${name || uuid}` }));
  return [
    ...transitSwitches.map((name) => ({ kind: "transit-switch", name }) as const),
    ...transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
  ];
}

function deriveTenantHealth(
  deployment: DeploymentState,
  findings: readonly AttributedFinding[],
  gaps: DoctorReport["skipped"],
  { zones, ic, used, outages }: SharedStatus,
): Omit<TenantStatus, "kind" | "name"> {
  const listOutages = (state: HealthState) =>
    outages.filter(({ finding }) => getFindingState(finding) === state);
  const failedZones = listOutages("failed").flatMap(listFindingZones);
  const doubts = [
    ...zones
      .filter((zoneStatus) => isDoubtful(zoneStatus) || failedZones.includes(zoneStatus.zone))
      .filter(({ zone }) => used.includes(zone))
      .map(
        ({ zone, state }) =>
          `zone ${zone} ${state === "failed" ? "has failed" : "could not be fully checked"}`,
      ),
    ...(isDoubtful(ic) ? ["the IC databases have an error or were not read"] : []),
  ];
  const ownGaps = doubts.length > 0 ? [] : gaps;
  const own = findWorst([
    ...assessCauses(
      deployment,
      findings.filter(({ isTenantFault }) => isTenantFault).map(({ finding }) => finding),
    ),
    ...ownGaps.map(({ reason }) => toUnknownHealth(reason)),
  ]);
  const inherited = findWorst([
    ...findings.filter(({ isTenantFault }) => !isTenantFault).map(({ finding }) => toHealth(finding)),
    ...listOutages("degraded").map(({ finding }) => toHealth(finding)),
    ...doubts.map(toUnknownHealth),
  ]);
  let health: Omit<TenantStatus, "kind" | "name"> = {
    state: "healthy",
    text: "no errors or warnings",
    cause: null,
  };
  const isOfPeer = (name: string) => zones.some(({ zone, mode }) => zone === name && mode === "peer");
  if (used.length > 0 && used.every(isOfPeer))
    health = { state: "peer", text: "only peers use it", cause: null };
  if (inherited !== undefined) health = { ...inherited, cause: "zone" };
  if (own !== undefined && (own.state === "failed" || inherited?.state !== "failed"))
    health = { ...own, cause: "tenant" };
  return health;
}
