/** The stored form of an incident, and how a finding is converted to it. */

import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import type { DoctorFinding } from "#analysis/doctor/index";
import { listFindingZones } from "#analysis/doctor/model/doctor-finding";
import type { PathSet } from "#analysis/paths/paths";
import type { AttributedFinding } from "#analysis/status/attribution";
import type { Incident, MonitorGap } from "#analysis/topology/incidents";
import { listNearestTransits } from "#deployment/domains/local-parts";
import type { TenantShare } from "#deployment/domains/tenants";
import { listTenantPorts } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { redactText } from "#deployment/state/redact";

const MAX_TEXT_CHARS = 1000;
/** The paths of one finding end together, so a few of them show how it has ended. */
const MAX_SAMPLE_PATHS = 4;

/** A tenant of a shared transit. One of its routers identifies it if its name changes, for example with its tag. */
export interface RecordedTenant extends Omit<TenantShare, "tag"> {
  readonly zone: string;
  /** The UUID of the Logical_Router. */
  readonly router: string;
}

/** The facts about a finding that decide, once it is no longer reported, whether and why its fault has ended. */
export interface FaultEvidence {
  readonly code: string;
  /** The zones of the finding and of its paths. */
  readonly zones: readonly string[];
  /** The transit switches and routers that the finding counted against, and that existed then. */
  readonly transits: readonly string[];
  /** The tenants of shared `transits` to which the finding was confined, and that had a router then. */
  readonly tenants?: readonly RecordedTenant[];
  /** Some of the broken or lost paths, each as its own set. */
  readonly paths: readonly PathSet[];
  /** The faults that can cause the finding, except for the muted ones. */
  readonly causes: readonly string[];
}

/** The latest appearance of an incident's fault. */
export interface Occurrence extends FaultEvidence {
  /** See `DoctorFinding.since`. */
  readonly since: string | null;
  /** When the finding was last reported; absent while it is. */
  readonly lastSeenAt?: string | undefined;
}

/** An incident, with the data that a selection and a later monitor need. */
export interface IncidentRecord extends Omit<Incident, "isUnverified"> {
  readonly isTenantFault: boolean;
  /** Absent once the fault has ended. A mute ends only the incident. */
  readonly occurrence?: Occurrence | undefined;
}

/** The part of an `IncidentHistory` that outlasts a restart. */
export interface StoredHistory {
  /** The last time at which the monitor was running. */
  readonly savedAt: string;
  readonly completeSince: string;
  readonly gaps: readonly MonitorGap[];
  readonly incidents: readonly IncidentRecord[];
}

/** Lists the zones that a finding counts against, and those at the ends of its paths. */
export function listConcernedZones(finding: DoctorFinding): string[] {
  return [...new Set([...listFindingZones(finding), ...(finding.paths?.zones ?? [])])].sort();
}

/** Returns the members of an incident that describe its finding. The text outlasts the rows, so it is redacted. */
export function describeFinding({
  finding,
  transits,
  tenants: shares,
  detachedRouter,
}: AttributedFinding): Pick<Required<Incident>, "finding" | "zone" | "zones" | "tenants"> &
  Pick<Incident, "sharedTransits"> {
  const { id, code, severity, zone } = finding;
  const text = redactText(finding.text);
  const divided = new Set(shares.map(({ transit }) => transit));
  const tenants = new Set([
    ...transits.filter((name) => !divided.has(name)),
    ...shares.map(({ tenantName }) => tenantName),
    ...(detachedRouter === undefined ? [] : [detachedRouter]),
  ]);
  return {
    finding: {
      id,
      code,
      severity,
      text: text.length > MAX_TEXT_CHARS ? `${text.slice(0, MAX_TEXT_CHARS)}...` : text,
    },
    zone,
    zones: listConcernedZones(finding),
    tenants: [...tenants],
    ...(divided.size > 0 && { sharedTransits: [...divided] }),
  };
}

/** Collects the evidence about a finding, except for its causes. */
export function collectEvidence(
  deployment: DeploymentState,
  { finding, transits, tenants }: AttributedFinding,
): Omit<FaultEvidence, "causes"> {
  const recorded = tenants.flatMap((share) =>
    listTenantPorts(deployment.withOptionalIc(), share)
      .flatMap(({ transit, tenantName, zone, router }) =>
        router ? { transit, tenantName, zone, router } : [],
      )
      .slice(0, 1),
  );
  return {
    code: finding.code,
    zones: listConcernedZones(finding),
    transits: transits.filter((name) => hasTransit(deployment, name)),
    ...(recorded.length > 0 && { tenants: recorded }),
    paths: listSummarizedPaths(finding.paths)
      .slice(0, MAX_SAMPLE_PATHS)
      .map(({ sources, destinations }) => ({
        sources: sources.slice(0, 1).map(copyNetwork),
        destinations: destinations.slice(0, 1).map(copyNetwork),
      })),
  };
}

/** Checks whether IC-NB has a transit switch or a transit router of this name. */
export function hasTransit(deployment: DeploymentState, name: string): boolean {
  const { transitSwitchByName, transitRouterByName } = deployment.withOptionalIc().ic.icNbIndexes;
  return transitSwitchByName.has(name) || transitRouterByName.has(name);
}

/** Checks whether a tenant may still be attached to its shared transit. */
export function hasTenant(deployment: DeploymentState, tenant: RecordedTenant): boolean {
  const { transit, zone, router: uuid } = tenant;
  return (
    deployment.zones.get(zone)?.kind === "unread" ||
    listTenantPorts(deployment, tenant).length > 0 ||
    listNearestTransits(deployment, { kind: "router", zone, uuid }).includes(transit)
  );
}

function copyNetwork({ zone, router, switch: name, prefix }: PathSet["sources"][number]) {
  return { zone, router, ...(name !== undefined && { switch: name }), prefix };
}

/** Omits the members that the API does not serve. */
export function toIncident({ occurrence, ...incident }: IncidentRecord): Incident {
  const isUnverified = incident.end === null && occurrence?.lastSeenAt !== undefined;
  return isUnverified ? { ...incident, isUnverified } : incident;
}
