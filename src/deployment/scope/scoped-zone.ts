/** Queries on the partly read databases of a zone. Each one also records the rows that it lacks. */

import { memoizeByIdentity } from "#core/model/index";
import { ROUTER_PORT_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { ScopedDatabase } from "./scoped-database.ts";
import { ROUTER_LINKS } from "./scoped-database.ts";

/** The NB and SB of a configured zone. */
export interface ScopedZone {
  readonly name: string;
  readonly nb: ScopedDatabase<"nb">;
  readonly sb: ScopedDatabase<"sb">;
}

const getPortCache = memoizeByIdentity(
  (_: ScopedZone) => new Map<LogicalSwitch, { ports: LogicalSwitchPort[]; isComplete: boolean }>(),
);

/** A switch can have 10,000s of ports, and several steps of a search need them. */
function findPorts(zone: ScopedZone, row: LogicalSwitch) {
  return getOrCreate(getPortCache(zone), row, () => {
    const { nb } = zone;
    const missingBefore = nb.missing.length;
    const ports = nb.follow("Logical_Switch_Port", row.ports);
    return { ports, isComplete: nb.missing.length === missingBefore };
  });
}

export function listPorts(zone: ScopedZone, row: LogicalSwitch): LogicalSwitchPort[] {
  return findPorts(zone, row).ports;
}

export function hasAllPorts(zone: ScopedZone, row: LogicalSwitch): boolean {
  return findPorts(zone, row).isComplete;
}

/** Checks whether a switch has no router port. Returns false until all of its ports are read. */
export function hasNoRouter(zone: ScopedZone, row: LogicalSwitch): boolean {
  return listPorts(zone, row).every(({ type }) => type !== "router") && hasAllPorts(zone, row);
}

/** Checks whether a router port has neither a peer nor a switch port. Returns false until its links are read. */
export function isDisconnected({ nb }: ScopedZone, { name, peer }: LogicalRouterPort): boolean {
  const links = nb.find("Logical_Switch_Port", {
    column: "options",
    key: ROUTER_PORT_OPTION.name,
    value: name,
  });
  return peer === null && links?.every(({ type }) => type !== "router") === true;
}

/** Returns the ports of a switch that is an external network, and otherwise null. */
export function listExternalPorts(zone: ScopedZone, row: LogicalSwitch): LogicalSwitchPort[] | null {
  const ports = listPorts(zone, row);
  return !TRANSIT_SWITCH_KEY.has(row) && ports.some(({ type }) => type === "localnet") ? ports : null;
}

export const listUnroutedSwitches = memoizeByIdentity(({ nb }: ScopedZone): LogicalSwitch[] => {
  const [links, switches] = [nb.find("Logical_Switch_Port", ROUTER_LINKS), nb.find("Logical_Switch", null)];
  if (nb.find("Logical_Router_Port", null) === null || links === null || switches === null) return [];
  const isRouted = (port: LogicalSwitchPort) =>
    nb.list("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? "").length > 0;
  const routed = new Set(links.filter(isRouted).map(({ _uuid }) => _uuid));
  return switches.filter(({ ports }) => !ports.some((uuid) => routed.has(uuid)));
});
