/**
 * Detects the ports that are left over from a deleted transit switch whose name is in use again.
 *
 * A controller that sees the deletion deletes the zone's copy with its ports. A zone that has missed it, or whose NB
 * was restored, would keep the old tenant's routers on the new switch. Each copy therefore records which
 * Transit_Switch row it represents. Another row does not prove another tenant, because a repair of IC-NB also inserts
 * the switch again. The ports of the other zones decide between the two cases.
 */
import {
  SWITCH_IDENTITY_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
  WITHDRAWN_KEY,
} from "../../schema/keys/index.ts";
import type { LogicalSwitchPort } from "../../schema/nb.ts";
import { findSwitchForTransitSwitch } from "../transit/transit-claims.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { requestsGracePeriod } from "./ic-sb-grace-period.ts";

/** Returns the value of `SWITCH_IDENTITY_KEY` for a transit switch, or undefined if IC-NB lacks one of its parts. */
export function formatSwitchIdentity(view: ZoneView, transitSwitch: string): string | undefined {
  const global = view.icNb.IC_NB_Global.first();
  const row = view.icNbIndexes.transitSwitchByName.get(transitSwitch);
  return global && row && `${global._uuid}/${row._uuid}`;
}

/**
 * Returns the UUID of the Transit_Switch row that the zone's copy represents. Returns undefined if the copy has no
 * record from this IC-NB. Another record proves nothing, because a restore or a reset gives every switch a new UUID.
 */
export function findRecordedSwitchUuid(view: ZoneView, transitSwitch: string): string | undefined {
  const [database, uuid] =
    SWITCH_IDENTITY_KEY.get(findSwitchForTransitSwitch(view, transitSwitch))?.split("/") ?? [];
  return database === view.icNb.IC_NB_Global.first()?._uuid ? uuid : undefined;
}

/** Returns the recorded UUID of a zone's copy if that row no longer has the switch's name. */
export function findFormerSwitchUuid(view: ZoneView, transitSwitch: string): string | undefined {
  const recorded = findRecordedSwitchUuid(view, transitSwitch);
  return recorded === view.icNbIndexes.transitSwitchByName.get(transitSwitch)?._uuid ? undefined : recorded;
}

/**
 * Lists the ports that the zone had registered on a deleted switch with this name, and must withdraw from a new one.
 * The result is valid only until the controller updates the ports of the copy.
 */
export function listLeftoverPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  if (findFormerSwitchUuid(view, transitSwitch) === undefined) return [];
  const ports = view.nb.Logical_Switch_Port.follow(
    findSwitchForTransitSwitch(view, transitSwitch)?.ports ?? [],
  );
  const remotePorts = ports.filter(({ type, name }) => type === "remote" && !isMoving(view, name));
  if (haveSurvived(view, transitSwitch, remotePorts)) return [];
  return ports.filter((port) => !WITHDRAWN_KEY.has(port) && wasRegistered(port));
}

/** Checks whether a declared port awaits its registration by a new zone. Its absence is then no sign of a deletion. */
function isMoving(view: ZoneView, name: string): boolean {
  return view.icNbIndexes.transitSwitchPortByName.has(name) && !view.icSbIndexes.portByName.has(name);
}

/**
 * Checks whether the remote ports of a copy suggest that no other zone has seen a deletion. A daemon that sees one
 * deletes its ports from IC-SB. Cron jobs usually miss it, so the result is false if all zones use cron.
 */
function haveSurvived(view: ZoneView, transitSwitch: string, ports: readonly LogicalSwitchPort[]): boolean {
  const zones = new Set([view.zone]);
  for (const { name, addresses } of ports) {
    const binding = view.icSbIndexes.portByName.get(name);
    if (binding?.transit_switch !== transitSwitch || binding.address !== (addresses[0] ?? "")) return false;
    zones.add(binding.availability_zone);
  }
  const runsDaemon = (zone: ZoneView["zone"]) =>
    !requestsGracePeriod(view.icSbIndexes.gatewayByZone.find(zone));
  return ports.length > 0 && [...zones].some(runsDaemon);
}

/**
 * Checks whether a port's NB row has been registered. IC-SB cannot show that: a restored row has lost its binding,
 * and a new row can have the name of an old binding. IC-NB decides about a declared port, and another zone about a
 * remote port.
 */
function wasRegistered(port: LogicalSwitchPort): boolean {
  return port.type !== "remote" && !TRANSIT_SWITCH_PORT_OPTION.has(port) && TUNNEL_KEY_OPTION.has(port);
}
