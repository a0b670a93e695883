// Counts a gateway's BFD sessions with hypervisors. No database shows their state.

import type { TunnelRecord } from "#core/model/gateways/tunnel-record";
import type { LocalGateway } from "./local-gateway.ts";
import type { TransitPortReplica } from "./targets.ts";

/** The number of a gateway's BFD sessions with hypervisors, and of those that are up. */
export type HypervisorSessions = TunnelRecord["bfd"];

/**
 * Counts the sessions with the chassis that host a port behind a router with gateways (`ref_chassis`). A standby
 * without such a port is not counted, because no traffic depends on its session.
 */
export function countHypervisorSessions(sb: TransitPortReplica, gateway: LocalGateway): HypervisorSessions {
  const uuids = new Set([...sb.table("HA_Chassis_Group")].flatMap((group) => group.ref_chassis));
  const names = new Set([...uuids].map((uuid) => sb.table("Chassis").get(uuid)?.name));
  const sessions = gateway.tunnels.filter(({ chassis, bfd }) => bfd !== null && names.has(chassis));
  return { sessions: sessions.length, up: sessions.filter(({ bfd }) => bfd === "up").length };
}
