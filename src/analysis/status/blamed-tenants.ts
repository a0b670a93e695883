/** Decides which tenants of shared transits a finding counts against. */

import { getOrCreate } from "#core/util/maps";
import { listNetworkTenants, listRowTenantPorts } from "#deployment/domains/tenant-domains";
import { arePartners, isProviderOf } from "#deployment/domains/tenant-intent";
import type { Tenant, TenantPort } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listSummarizedPaths } from "../doctor/assessment/broken-paths.ts";
import type { DoctorFinding } from "../doctor/index.ts";

/** The tenants that a finding involves. The lists are empty if none of its rows belongs to a tenant of a shared transit. */
export interface TenantBlame {
  /** The ports of the tenants whose rows are at fault. */
  readonly culprits: readonly TenantPort[];
  /** The ports of the other tenants whose paths are broken. */
  readonly victims: readonly TenantPort[];
  /** The services that lose only the paths of some clients, and keep their own states. */
  readonly providers: readonly Tenant[];
}

export const NO_BLAME: TenantBlame = { culprits: [], victims: [], providers: [] };

/**
 * A finding counts against the tenants of its rows, and against those whose intended paths it breaks. Between a service
 * and its client, it counts only against the client, unless it reports a fault of the service's own transit port.
 */
export function blameTenants(deployment: DeploymentState, finding: DoctorFinding): TenantBlame {
  const { rows, grade } = finding;
  const ports = [...new Set(rows.flatMap((row) => listRowTenantPorts(deployment, row)))];
  if (ports.length === 0) return NO_BLAME;
  const owners = new Set(ports.map(({ tenant }) => tenant));
  const ends = groupPathEnds(deployment, finding);
  const losers = new Set(
    [...ends].flatMap(([tenant, others]) =>
      [...others].some(
        (other) => arePartners(deployment, tenant, other) && !isProviderOf(deployment, tenant, other),
      )
        ? tenant
        : [],
    ),
  );
  // A loss names the port whose filter has changed, although the port is not at fault.
  const subject = grade === undefined ? ports.find((port) => isPortRow(port, rows[0]))?.tenant : undefined;
  const involved = [...new Set([...owners, ...ends.keys()])];
  const providers = involved.filter(
    (tenant) =>
      tenant !== subject &&
      !losers.has(tenant) &&
      involved.some((other) => isProviderOf(deployment, tenant, other)),
  );
  return {
    culprits: ports.filter(({ tenant }) => !providers.includes(tenant)),
    victims: [...losers].flatMap((tenant) => (owners.has(tenant) ? [] : tenant.ports)),
    providers,
  };
}

function isPortRow(
  { name, routerPort }: TenantPort,
  row: DoctorFinding["rows"][number] | undefined,
): boolean {
  return row !== undefined && (row.uuid === routerPort?._uuid || row.name === name);
}

/** Maps each tenant at an end of a finding's paths to the tenants at the other ends. */
function groupPathEnds(deployment: DeploymentState, { paths }: DoctorFinding): Map<Tenant, Set<Tenant>> {
  const ends = new Map<Tenant, Set<Tenant>>();
  for (const { sources, destinations, transits } of listSummarizedPaths(paths)) {
    const [from = [], to = []] = [sources, destinations].map((networks) =>
      listNetworkTenants(deployment, networks, transits),
    );
    for (const source of from)
      for (const destination of to) {
        getOrCreate(ends, source, () => new Set()).add(destination);
        getOrCreate(ends, destination, () => new Set()).add(source);
      }
  }
  return ends;
}
