/** Derives the status of each tenant from its own findings, and from the zones and IC databases that it uses. */

import { joinKey, memoizeByIdentity } from "#core/model/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";
import type { SharedPort } from "#deployment/domains/shared-transits";
import { findSharedTransit } from "#deployment/domains/shared-transits";
import { isProviderOf, listPartnerTenants } from "#deployment/domains/tenant-intent";
import type { TenantShare } from "#deployment/domains/tenants";
import {
  getTagShare,
  listDomainTenants,
  listTenantPorts,
  listTenantShares,
} from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "../doctor/index.ts";
import { getFindingState } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import type { AttributedFinding } from "./attribution.ts";
import { assessCauses, findWorst, toHealth, toUnknownHealth } from "./finding-health.ts";
import type { DeploymentStatus, Health, HealthState, TenantStatus, ZoneStatus } from "./health.ts";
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
 * Derives the status of each transit datapath, tenant of a shared transit and detached router.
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
  const byTenant = groupByKeys(attributed, (finding) => finding.tenants.map(({ tenantName }) => tenantName));
  const byDependent = groupByKeys(attributed, ({ dependents }) => dependents);
  const faultyShares = attributed.flatMap((finding) => finding.tenants);
  const tenants = listRoutingDomains(deployment).flatMap((domain) => {
    // The findings of a router that stays in a tenant count against that tenant.
    if (!hasTransit(domain) && listDomainTenants(deployment, domain).some((own) => own.domain !== domain))
      return [];
    const domainStatus = { zones, ic, used: listUsedZones(domain) };
    return listDomainStates(domain).flatMap(({ kind, name }): TenantStatus[] => {
      const shared = { ...domainStatus, outages: byDependent.get(name) ?? [] };
      // The rows of a tenant on a hub count against its private transit.
      const findings = (kind === "router" ? byDomain.get(domain) : byTransit.get(name)) ?? [];
      const ownGaps = gaps.get(name) ?? [];
      const shares = kind === "router" ? [] : listShownShares(deployment, name, faultyShares);
      const ofShares = shares.map((share): TenantStatus => {
        const { tenantName, tag } = share;
        const own = [...findings, ...(byTenant.get(tenantName) ?? [])];
        const allGaps = [...ownGaps, ...(gaps.get(tenantName) ?? [])];
        const health = deriveTenantHealth(deployment, own, allGaps, {
          ...shared,
          used: listShareZones(deployment, share),
        });
        const isTag = tenantName === getTagShare(name, tag).tenantName;
        return isTag
          ? { kind: "route-tag", name: tenantName, transit: name, tag, ...health }
          : { kind: "hub-tenant", name: tenantName, transit: name, ...health };
      });
      const own = [...new Set([...findings, ...(byTenant.get(name) ?? [])])];
      return [{ kind, name, ...deriveTenantHealth(deployment, own, ownGaps, shared) }, ...ofShares];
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

/**
 * @internal Keeps the tenants of `all` unknown in a status that was derived from some of its findings. An omitted
 * finding can be the failure of a zone that they use.
 */
export function keepUnknownTenants(selected: DeploymentStatus, all: DeploymentStatus): DeploymentStatus {
  const getKey = ({ kind, name }: TenantStatus) => joinKey(kind, name);
  const unknown = new Map(
    all.transits.flatMap((own) => (own.state === "unknown" ? [[getKey(own), own]] : [])),
  );
  return { ...selected, transits: selected.transits.map((own) => unknown.get(getKey(own)) ?? own) };
}

/** @internal Lists the zones on which the state of a domain depends. */
export function listUsedZones({ routers, switches, unreadZones }: RoutingDomain): string[] {
  return [...new Set([...[...routers, ...switches].map(({ zone }) => zone), ...unreadZones])];
}

/** @internal Lists the zones on which the state of a tenant of a shared transit depends. */
export function listShareZones(deployment: DeploymentState, share: Omit<TenantShare, "tag">): string[] {
  const own = listTenantPorts(deployment, share);
  const needed = [...new Set(own.map(({ tenant }) => tenant))].flatMap((tenant) =>
    listPartnerTenants(deployment, tenant).filter(
      (other) => other !== tenant && !isProviderOf(deployment, tenant, other),
    ),
  );
  // An unread port may be the tenant's own.
  const unknown = listUnknownPorts(deployment)(share.transit);
  const ports = [...own, ...needed.flatMap((tenant) => tenant.ports), ...unknown];
  return [...new Set(ports.map(({ zone }) => zone))];
}

const listUnknownPorts = memoizeByIdentity((deployment: DeploymentState) => {
  const byTransit = new Map<string, SharedPort[]>();
  return (transit: string) =>
    getOrCreate(byTransit, transit, () =>
      (findSharedTransit(deployment, transit)?.ports ?? []).filter(
        ({ routerPort, tag }) => !routerPort && tag === null,
      ),
    );
});

/** Lists the tenants of a shared transit that have a port or a fault, and no private transit that names them. */
function listShownShares(
  deployment: DeploymentState,
  name: string,
  faulty: readonly TenantShare[],
): TenantShare[] {
  const all = [...listTenantShares(deployment, name), ...faulty.filter(({ transit }) => transit === name)];
  return selectDistinct(all, ({ tenantName }) => tenantName)
    .filter(
      (share) => !listTenantPorts(deployment, share)[0]?.tenant.privateTransits.includes(share.tenantName),
    )
    .sort((left, right) => compareNatural(left.tenantName, right.tenantName));
}

/** Lists the transit datapaths of a domain, or its first router if it has none. */
export function listDomainStates(domain: RoutingDomain): Pick<TenantStatus, "kind" | "name">[] {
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
  const toDoubt = (text: string, since: Health["since"]): Health => ({
    ...toUnknownHealth(text),
    ...(since !== undefined && { since }),
  });
  const doubts = [
    ...zones
      .filter((zoneStatus) => isDoubtful(zoneStatus) || failedZones.includes(zoneStatus.zone))
      .filter(({ zone }) => used.includes(zone))
      .map(({ zone, state, since }) =>
        toDoubt(`zone ${zone} ${state === "failed" ? "has failed" : "could not be fully checked"}`, since),
      ),
    ...(isDoubtful(ic) ? [toDoubt("the IC databases have an error or were not read", ic.since)] : []),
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
    ...doubts,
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
