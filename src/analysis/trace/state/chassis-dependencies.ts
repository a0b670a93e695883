/**
 * The points at which a trace depends on a chassis. After gateway ports have moved, a trace differs only in the names
 * of its chassis unless one of these has another result, so a stage that reads a chassis must record a dependency.
 * Each kind and subject has a condition in `possible-dependencies.ts`, which must hold wherever a stage records it.
 */

import { findBoundChassis } from "#core/model/gateways/chassis";
import { formatRedirectPortName } from "#core/model/gateways/gateway-ports";
import type { ZoneView } from "#core/model/index";
import type { ZoneState } from "#deployment/state/deployment-state";
import type {
  ChassisDependency,
  ChassisLocation,
  ColocationSubject,
  SettingsSubject,
} from "./dependency-kinds.ts";
import type { Lookup, LookupContext } from "./lookups.ts";
import { recordLookup } from "./lookups.ts";

/** Copies the location from a trace, so that a dependency does not retain the trace. */
export function getLocation({ chassis, binding }: ChassisLocation): ChassisLocation {
  return { chassis, binding };
}

/** Returns the location of a distributed gateway port. */
export function locateGatewayPort(view: ZoneView, port: string): ChassisLocation {
  return locatePort(view, formatRedirectPortName(port));
}

/** Returns the location of the logical port with a name. */
export function locatePort(view: ZoneView, port: string): ChassisLocation {
  const binding = view.sbIndexes.portByName.get(port);
  return { chassis: findBoundChassis(view, port) ?? null, binding };
}

export function recordTunnel(
  trace: LookupContext & ChassisLocation,
  to: ChassisLocation,
  receiver: ZoneState,
): void {
  if (trace.binding === to.binding) return;
  // Within a zone, a trace does not check the tunnel from an unknown chassis.
  if (trace.chassis === null && receiver.name === trace.zone.name) return;
  recordLookup(trace, {
    kind: "chassis",
    on: "tunnel",
    zone: trace.zone,
    receiver,
    from: getLocation(trace),
    to,
  });
}

/** Checks whether two locations are on one chassis, and records that the trace depends on the result. */
export function isColocated(
  trace: LookupContext,
  subject: ColocationSubject,
  from: ChassisLocation,
  to: ChassisLocation,
): boolean {
  if (from.binding !== to.binding)
    recordLookup(trace, {
      kind: "chassis",
      on: "colocation",
      subject,
      from: getLocation(from),
      to: getLocation(to),
    });
  return from.chassis?.name === to.chassis?.name;
}

/**
 * Records that a trace has read the settings of a chassis. No gateway move preserves this dependency, so the
 * path is always traced again after a move.
 */
export function recordChassisSettings(trace: LookupContext, subject: SettingsSubject): void {
  recordLookup(trace, { kind: "chassis", on: "settings", subject });
}

export function listChassisDependencies(lookups: readonly Lookup[]): ChassisDependency[] {
  return lookups.map(({ table }) => table).filter((table) => table.kind === "chassis");
}
