/** The history that `monitor` serves at `/api/v1/incidents`. See json-schema/monitor.json. Times are ISO 8601, UTC. */

import type { Severity } from "#core/util/severity";

/** Why an incident has ended. `retired` means that its zone, tenant or paths are gone or no longer expected to work. */
export type IncidentEndReason = "repaired" | "muted" | "retired";

/** A period in which a finding failed or degraded a zone, a tenant or the IC databases. */
export interface Incident {
  /** The finding at its highest severity. */
  readonly finding: {
    readonly id: string;
    readonly code: string;
    readonly severity: Severity;
    readonly text: string;
  };
  /** Null for the IC databases, and for a fault between zones. */
  readonly zone: string | null;
  /** All zones that the finding concerns, including the ends of its paths. */
  readonly zones?: readonly string[];
  /** The names of the tenants that the finding concerns, as in `Topology.tenants`. */
  readonly tenants: readonly string[];
  /** The shared transits of `tenants`, if there are any. The finding does not concern their other tenants. */
  readonly sharedTransits?: readonly string[];
  /** False if the fault counts against a zone or the IC databases, and can therefore concern every tenant. */
  readonly isTenantFault?: boolean;
  /** When the monitor first saw the fault. */
  readonly start: string;
  /**
   * Present if the monitor did not see the fault start, because it was stopped or could not read a database. The fault
   * then started between this time and `start`; null means at any time before `start`.
   */
  readonly startedAfter?: string | null;
  /** When the monitor first saw that the incident had ended; null while it is open. */
  readonly end: string | null;
  /** Present if the monitor did not see the incident end. It then ended between this time and `end`. */
  readonly endedAfter?: string;
  readonly reason: IncidentEndReason | null;
  /** How often the fault has appeared. A fault that returns within minutes continues its incident. */
  readonly count: number;
  /** Set while the incident is open only because the monitor cannot check whether the fault has ended. */
  readonly isUnverified?: true;
}

/** A period in which the monitor was not running. */
export interface MonitorGap {
  readonly start: string;
  readonly end: string;
}

/** The incidents that a monitor has recorded. */
export interface IncidentList {
  /** No incident that the monitor has seen after this time was dropped. */
  readonly completeSince: string;
  /** Oldest first. */
  readonly gaps: readonly MonitorGap[];
  /** Oldest first. */
  readonly incidents: readonly Incident[];
}

/** Checks whether an incident concerns any of some zones. An incident of the IC databases concerns all zones. */
export function concernsZones({ zones = [] }: Incident, names: readonly string[]): boolean {
  return zones.length === 0 || zones.some((zone) => names.includes(zone));
}

/**
 * Checks whether an incident concerns any of some tenants or transits. An incident of a zone concerns all tenants.
 *
 * @param related further values of `Incident.tenants` that count, such as the shared transit of a named tenant
 */
export function concernsTenants(
  incident: Incident,
  names: readonly string[],
  related: ReadonlySet<string> = new Set(),
): boolean {
  const { isTenantFault, tenants } = incident;
  return (
    !isTenantFault ||
    names.some((name) => namesTenant(incident, name)) ||
    tenants.some((own) => related.has(own))
  );
}

/** Checks whether `name` is one of the tenants of an incident, or the shared transit of one. */
export function namesTenant({ tenants, sharedTransits = [] }: Incident, name: string): boolean {
  return tenants.includes(name) || sharedTransits.includes(name);
}
