/**
 * Detects a transit switch that was deleted and created again under the same name while the zone was behind.
 *
 * A controller that sees the deletion deletes the zone's copy with its ports. A zone that has missed it would keep the
 * old tenant's routers on the new switch. Each copy therefore records which Transit_Switch row it represents.
 */
import {
  SWITCH_IDENTITY_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
  WITHDRAWN_KEY,
} from "../../schema/keys/index.ts";
import type { LogicalSwitchPort } from "../../schema/nb.ts";
import { findSwitchForTransitSwitch } from "../transit/transit-claims.ts";
import { resolveTransitPort } from "../transit/transit-ports.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { isIcDatabaseReplaced } from "./ic-database-reset.ts";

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

/** Returns the recorded UUID of a zone's copy if another row has the switch's name now. */
export function findFormerSwitchUuid(view: ZoneView, transitSwitch: string): string | undefined {
  const recorded = findRecordedSwitchUuid(view, transitSwitch);
  const current = view.icNbIndexes.transitSwitchByName.get(transitSwitch);
  return current === undefined || current._uuid === recorded ? undefined : recorded;
}

/** Lists the ports that the zone had registered on a deleted switch with this name, and has not withdrawn yet. */
export function listLeftoverPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  if (findFormerSwitchUuid(view, transitSwitch) === undefined) return [];
  const ports = findSwitchForTransitSwitch(view, transitSwitch)?.ports ?? [];
  return view.nb.Logical_Switch_Port.follow(ports).filter(
    (port) => !WITHDRAWN_KEY.has(port) && wasRegistered(view, port, transitSwitch),
  );
}

function wasRegistered(view: ZoneView, port: LogicalSwitchPort, transitSwitch: string): boolean {
  // IC-NB decides about a declared port, and the other zone about a remote port.
  if (port.type === "remote" || TRANSIT_SWITCH_PORT_OPTION.has(port)) return false;
  const binding = view.icSbIndexes.portByName.get(port.name);
  // After a reset of IC-SB, only the copied tunnel key shows a registration.
  if (binding === undefined) return isIcDatabaseReplaced(view, "icSb") && TUNNEL_KEY_OPTION.has(port);
  if (binding.transit_switch !== transitSwitch) return false;
  return view.isOwnRow(binding) || resolveTransitPort(view, binding) !== undefined;
}
