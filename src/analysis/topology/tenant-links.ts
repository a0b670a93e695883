/** Adds to each tenant of a shared transit the tenants that it reaches, and those that reach it. */

import { listTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathGroup } from "../paths/paths.ts";
import type { TenantLink } from "../paths/tenant-reach.ts";
import { listStatusNames, summarizeTenantReach } from "../paths/tenant-reach.ts";
import type { TopologyTenant } from "./model.ts";

/**
 * Adds `TopologyTenant.reach`. A link leads out of the topology only from a selected tenant.
 *
 * @param paths the paths of `tenants`, including those to the tenants that the topology omits
 * @param zones the selected zones. The tenants without a port in them are only partners of the selected ones.
 */
export function addTenantLinks(
  deployment: DeploymentState,
  tenants: readonly TopologyTenant[],
  paths: readonly PathGroup[],
  zones: readonly string[],
): readonly TopologyTenant[] {
  if (tenants.every(({ partners }) => partners === undefined)) return tenants;
  const shown = new Set(tenants.map(({ name }) => name));
  const selected = new Set(
    listTenants(deployment)
      .filter(({ ports }) => zones.length === 0 || ports.some(({ zone }) => zones.includes(zone)))
      .flatMap(listStatusNames),
  );
  const rows = new Map(
    summarizeTenantReach(deployment, paths).flatMap((row) => row.names.map((name) => [name, row] as const)),
  );
  return tenants.map((own) => {
    const row = own.partners && rows.get(own.name);
    if (row === undefined) return own;
    const isShown = ({ tenant }: TenantLink) => selected.has(own.name) || shown.has(tenant);
    return {
      ...own,
      reach: { reaches: row.reaches.filter(isShown), reachedBy: row.reachedBy.filter(isShown) },
    };
  });
}
