/** Restricts the results of an analysis to the tenants that have a port in some zones. */

import { listRouterTenants } from "#deployment/domains/tenant-domains";
import { listPartnerTenants } from "#deployment/domains/tenant-intent";
import type { TenantShare } from "#deployment/domains/tenants";
import { findTransitTenants } from "#deployment/domains/tenants";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import type { PathGroup } from "../paths/paths.ts";
import { listEndZones } from "../paths/paths.ts";
import { countByVerdict } from "../paths/summary.ts";
import { attributeFindings } from "../status/attribution.ts";

/** The results from which a topology is built. */
export interface SelectedResults {
  readonly report: DoctorReport;
  readonly paths: readonly PathGroup[];
  hasZone(name: string): boolean;
  /** @param name the name of a tenant of a shared transit; without it, any of its tenants */
  hasTenant(transit: string, name?: string): boolean;
  /** @param port null for a router without a port on the transit switch */
  hasPort(transit: string, port: string | null): boolean;
}

/** Keeps `zones`, their tenants and the other zones of those. Keeps everything if `zones` is empty. */
export function selectZoneResults(
  deployment: DeploymentState,
  report: DoctorReport,
  allPaths: readonly PathGroup[],
  zones: readonly string[],
): SelectedResults {
  const always = () => true;
  if (zones.length === 0)
    return { report, paths: allPaths, hasZone: always, hasTenant: always, hasPort: always };
  const isSelected = (zone: string) => zones.includes(zone);
  const attributed = attributeFindings(deployment, report.findings);
  // IC-SB no longer has a port that a zone has lost.
  const ownFindings = attributed.filter(({ finding }) => listFindingZones(finding).some(isSelected));
  const ports = [...deployment.ic.icSb.Port_Binding]
    .map((binding) => resolveRegisteredPort(deployment, binding))
    .map(({ name, transit, zone }) => ({ name, transit, zone: zone?.name ?? "" }));
  const transits = new Set([
    ...ports.flatMap(({ transit, zone }) => (isSelected(zone) ? transit : [])),
    ...ownFindings.flatMap((own) => own.transits),
  ]);
  const sharedPorts = [...transits]
    .flatMap((transit) => [...(findTransitTenants(deployment, transit)?.ports.values() ?? [])])
    .filter(({ zone }) => isSelected(zone));
  const partners = sharedPorts.flatMap(({ tenant }) => listPartnerTenants(deployment, tenant));
  const tenantNames = new Set(
    [
      ...[...new Set(partners)].flatMap((tenant) => tenant.ports),
      ...ownFindings.flatMap(({ tenants }) => tenants),
    ].map(({ tenantName }) => tenantName),
  );
  const hasTenant = (transit: string, name?: string) =>
    transits.has(transit) && (name === undefined || tenantNames.has(name));
  const hasPort = (transit: string, port: string | null) =>
    hasTenant(transit, findTransitTenants(deployment, transit)?.ports.get(port ?? "")?.tenantName);
  /** Checks whether a row or a router is shown, given its tenants on shared transits. */
  const isShown = (names: readonly string[], tenants: readonly TenantShare[]) =>
    names.some((name) => {
      const own = tenants.filter(({ transit }) => transit === name);
      return own.length === 0 ? hasTenant(name) : own.some(({ tenantName }) => hasTenant(name, tenantName));
    });

  const paths = allPaths.filter((group) =>
    [group.sources[0], group.destinations[0]].every((end) =>
      isShown(group.transits, end?.router ? listRouterTenants(deployment, end.zone, end.router) : []),
    ),
  );
  const shownZones = new Set([
    ...zones,
    ...ports.flatMap(({ name, transit, zone }) => (hasPort(transit, name) ? zone : [])),
    ...attributed.flatMap((own) => (isShown(own.transits, own.tenants) ? listFindingZones(own.finding) : [])),
    ...paths.flatMap(listEndZones),
  ]);
  const hasZone = (name: string | null) => name === null || shownZones.has(name);
  const findings = attributed
    .filter(({ finding, transits, tenants, isTenantFault }) => {
      if (transits.length > 0) return isShown(transits, tenants);
      return isTenantFault && finding.zone !== null ? isSelected(finding.zone) : hasZone(finding.zone);
    })
    .map(({ finding }) => finding);
  const skipped = report.skipped.filter(
    ({ zone, transit, tenant }) => hasZone(zone) && (transit === undefined || hasTenant(transit, tenant)),
  );
  const counts = report.paths && countByVerdict(paths);
  return { report: { ...report, findings, skipped, paths: counts }, paths, hasZone, hasTenant, hasPort };
}
