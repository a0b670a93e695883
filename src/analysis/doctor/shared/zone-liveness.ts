/** Helpers for the checks that report the results of the liveness analysis. */
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { RowRef } from "#core/model/index";
import { IC_DATABASES } from "#core/model/index";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { getDatabaseLiveness, isPeer } from "#deployment/state/deployment-state";

/** Returns the reason to skip a check of `component` if its state is unknown, and otherwise null. */
export function skipIfUnknown(component: string, liveness: ComponentLiveness): string | null {
  return liveness.state === "unknown" ? `${component} ${liveness.text}; ${liveness.hint}` : null;
}

/** Returns whether a process holds the zone lock. `ovn-icctl sync --once` cannot run while it does. */
export function holdsZoneLock({ liveness: { activeController } }: ZoneState): boolean {
  return activeController !== null && activeController !== "cron";
}

/** Lists the options with which `sync` selects a zone, because the config file can list several. */
export function listZoneOptions(zone: ZoneState): string[] {
  return isPeer(zone) || zone.dumps.name === null ? [] : ["--zone", zone.dumps.name];
}

/** Returns whether an IC database is not working, so that no controller can apply changes. */
export function hasFailedIcDatabase(deployment: DeploymentState): boolean {
  return IC_DATABASES.some((name) => getDatabaseLiveness(deployment, name).liveness.state === "not-working");
}

/** Returns the zone's Availability_Zone row, or no row if the zone is not registered. */
export function listZoneRows({ name, row }: ZoneState): RowRef[] {
  return row === undefined ? [] : [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }];
}
