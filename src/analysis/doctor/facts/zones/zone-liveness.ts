/** Helpers for the checks that report the results of the liveness analysis. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline } from "#core/connection/component-liveness";
import type { RowRef } from "#core/model/index";
import { IC_DATABASES } from "#core/model/index";
import { isAbsentDatabase } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { getDatabaseLiveness } from "#deployment/state/deployment-state";

/** Returns the reason to skip a check of `component` if its probe had no result, and otherwise null. */
export function skipIfUnknown(component: string, liveness: ComponentLiveness): string | null {
  if (liveness.state !== "unknown" || isOffline(liveness)) return null;
  return `${component} ${liveness.text}; ${liveness.hint}`;
}

/** Checks whether a zone's rows come from database files, which are copied at different times. */
export function isReadFromFiles(zone: ZoneState | undefined): boolean {
  return zone !== undefined && isOffline(zone.liveness.controller);
}

/** Returns whether an IC database is not working, so that no controller can apply changes. */
export function hasFailedIcDatabase(deployment: DeploymentState): boolean {
  return IC_DATABASES.some((name) => getDatabaseLiveness(deployment, name).liveness.state === "not-working");
}

/** Checks whether an attempt to read an IC database has failed. */
function isUnreachable(deployment: DeploymentState, name: "icNb" | "icSb"): boolean {
  return !deployment.isAvailable(name) && !isAbsentDatabase(deployment.dumps[name]);
}

/**
 * Returns the effect of an outage of the IC databases, or undefined if both work. A standby gateway still claims
 * the port, but the other zones follow the move only through IC-SB. Not every controller publishes it without IC-NB.
 */
export function describeIcOutage(deployment: DeploymentState): string | undefined {
  const down = IC_DATABASES.filter(
    (name) =>
      isUnreachable(deployment, name) ||
      getDatabaseLiveness(deployment, name).liveness.state === "not-working",
  );
  if (down.length === 0) return undefined;
  const subject =
    down.length > 1 ? "the IC databases are" : `${down.includes("icSb") ? "IC-SB" : "IC-NB"} is`;
  const failover = down.includes("icSb") ? "cannot" : "may be unable to";
  return `While ${subject} down, changes do not propagate, and gateways ${failover} fail over.`;
}

/** Returns the zone's Availability_Zone row, or no row if the zone is not registered. */
export function listZoneRows({ name, row }: ZoneState): RowRef[] {
  return row === undefined ? [] : [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }];
}
