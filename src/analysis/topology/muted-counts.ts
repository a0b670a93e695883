/** Counts the findings that a topology omits because they are muted, so that a muted fault does not look repaired. */

import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorFinding } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import type { AttributedFinding } from "../status/attribution.ts";
import { attributeFindings } from "../status/attribution.ts";
import type { MutedCount, Topology, TopologyTenant } from "./model.ts";

/** Sets `mutedCount` in a topology, its zones and its tenants. A selection counts only the findings of its own parts. */
export function addMutedCounts(
  deployment: DeploymentState,
  topology: Topology,
  muted: readonly DoctorFinding[],
): Topology {
  if (muted.length === 0) return topology;
  const all = attributeFindings(deployment.withOptionalIc(), muted);
  const byZone = groupByKeys(all, ({ finding }) => listFindingZones(finding));
  const byName = groupByKeys(all, ({ transits, tenants, dependents }) => [
    ...transits,
    ...dependents,
    ...tenants.map(({ tenantName }) => tenantName),
  ]);
  // A fault of a shared transit that concerns none of its tenants in particular counts against each of them.
  const listOwn = ({ name, transit }: TopologyTenant) => [
    ...(byName.get(name) ?? []),
    ...(byName.get(transit) ?? []).filter(({ tenants }) => tenants.length === 0),
  ];
  const names = new Set([...topology.tenants, ...topology.zones].map(({ name }) => name));
  const isSelected = ({ finding, transits, tenants }: AttributedFinding) => {
    const owners = [tenants.map(({ tenantName }) => tenantName), transits, listFindingZones(finding)];
    return owners.find((own) => own.length > 0)?.some((name) => names.has(name)) ?? true;
  };
  return {
    ...topology,
    ...countFindings(topology.selection ? all.filter(isSelected) : all),
    zones: topology.zones.map((zone) => ({ ...zone, ...countFindings(byZone.get(zone.name)) })),
    tenants: topology.tenants.map((tenant) => ({ ...tenant, ...countFindings(listOwn(tenant)) })),
  };
}

function countFindings(findings: readonly AttributedFinding[] = []): MutedCount {
  return findings.length === 0 ? {} : { mutedCount: new Set(findings).size };
}
