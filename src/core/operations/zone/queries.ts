// The read-only questions that precede the removal of a zone.

import type { FleetState } from "#core/deployment/state/fleet-state";
import { isDrained, isDrainReverted } from "#core/model/index";
import { describeDependents, describeNexthopDependents, findZoneDependents } from "./dependents.ts";

/** A zone with the numbers of its rows in IC-SB. */
export interface ZoneSummary {
  readonly name: string;
  readonly registered: boolean;
  readonly gateways: number;
  readonly ports: number;
  readonly routes: number;
  /** Null if the zone's databases were not read. */
  readonly drained: boolean | null;
  /** Whether another client has reverted a drain; null if the zone's databases were not read. */
  readonly drainReverted: boolean | null;
}

/**
 * Lists the registered and the configured zones, sorted by name.
 *
 * @example const drained = listZones(fleet).filter((zone) => zone.drained);
 */
export function listZones({ ic, zones }: FleetState): ZoneSummary[] {
  return [...zones.values()].map(({ name, row, view }) => {
    const count = (rows: Iterable<{ readonly availability_zone: string }>) =>
      [...rows].filter(({ availability_zone }) => availability_zone === row?._uuid).length;
    return {
      name,
      registered: row !== undefined,
      gateways: count(ic.icSb.Gateway),
      ports: count(ic.icSb.Port_Binding),
      routes: row === undefined ? 0 : ic.icSbIndexes.routeByZone.count(row._uuid),
      drained: view === null ? null : isDrained(view.options),
      drainReverted: view === null ? null : isDrainReverted(view.options),
    };
  });
}

/** Whether other zones depend on a zone. */
export interface ZoneRemovalCheck {
  /** True if all other zones were read, and none of them depends on the zone. */
  readonly safe: boolean;
  /** The dependencies, one sentence each. */
  readonly reasons: readonly string[];
  /** The other zones whose databases were not read. */
  readonly unknown: readonly string[];
  readonly isRegistered: boolean;
  /** Whether the zone advertises routes, which a drain would withdraw. */
  readonly advertisesRoutes: boolean;
}

/**
 * Checks whether routes, policies or load balancers in other zones depend on a zone.
 *
 * @example const { safe, reasons } = checkZoneRemoval(fleet, "az2");
 */
export function checkZoneRemoval(fleet: FleetState, name: string): ZoneRemovalCheck {
  const dependents = findZoneDependents(fleet, name);
  const reasons = [...describeDependents(dependents, name), ...describeNexthopDependents(fleet, name)];
  const { unknown, advertised } = dependents;
  return {
    safe: reasons.length === 0 && unknown.length === 0,
    reasons,
    unknown,
    isRegistered: fleet.ic.icSbIndexes.zoneByName.has(name),
    advertisesRoutes: advertised > 0,
  };
}
