/** Queries on the partly read databases of a zone. Each one also records the rows that it lacks. */

import { memoizeByIdentity } from "#core/model/index";
import {
  DATAPATH_ROUTER_KEY,
  DATAPATH_SWITCH_KEY,
  PEER_OPTION,
  ROUTER_PORT_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { DatapathBinding, PortBinding } from "#core/schema/sb";
import { getOrCreate } from "#core/util/maps";
import { MAC_BINDING_TABLES } from "../ports/mac-bindings.ts";
import type { DeploymentRows } from "../state/deployment-state.ts";
import type { PartialRows } from "./scoped-database.ts";
import { ROUTER_LINKS, ScopedDatabase } from "./scoped-database.ts";

/** The NB and SB of a configured zone. */
export interface ScopedZone {
  readonly name: string;
  /** The position in `DeploymentDumps.zones`. */
  readonly index: number;
  readonly nb: ScopedDatabase<"nb">;
  readonly sb: ScopedDatabase<"sb">;
}

/** Returns a zone in which no row is selected. */
export function createScopedZone(
  name: string,
  index: number,
  { nb, sb }: DeploymentRows["zones"][number],
  partial?: PartialRows,
): ScopedZone {
  return {
    name,
    index,
    nb: new ScopedDatabase("nb", index, nb, partial),
    sb: new ScopedDatabase("sb", index, sb, partial),
  };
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

/** Lists the SB datapaths of a logical switch or router. */
export function listDatapaths(
  { sb }: ScopedZone,
  owner: LogicalSwitch | LogicalRouter,
): Set<DatapathBinding> {
  const key = "acls" in owner ? DATAPATH_SWITCH_KEY : DATAPATH_ROUTER_KEY;
  return new Set([
    ...sb.list("Datapath_Binding", "external_ids", owner._uuid, key.name),
    ...sb.list("Datapath_Binding", "nb_uuid", owner._uuid),
  ]);
}

/**
 * Lists the MAC bindings of the router ports behind a switch's ports, or of a router's remote ports. Only those that
 * `listMacBindingPorts` selects are read.
 */
export function listMacBindings({ sb }: ScopedZone, ports: readonly PortBinding[]) {
  const names = ports.flatMap((row) =>
    row.type === "remote" ? row.logical_port : (PEER_OPTION.get(row) ?? []),
  );
  return MAC_BINDING_TABLES.flatMap((table) =>
    names.flatMap((name) => sb.list(table, "logical_port", name)).map((row) => ({ table, row })),
  );
}

export const listUnroutedSwitches = memoizeByIdentity(({ nb }: ScopedZone): LogicalSwitch[] => {
  const [links, switches] = [nb.find("Logical_Switch_Port", ROUTER_LINKS), nb.find("Logical_Switch", null)];
  if (nb.find("Logical_Router_Port", null) === null || links === null || switches === null) return [];
  const isRouted = (port: LogicalSwitchPort) =>
    nb.list("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? "").length > 0;
  const routed = new Set(links.filter(isRouted).map(({ _uuid }) => _uuid));
  return switches.filter(({ ports }) => !ports.some((uuid) => routed.has(uuid)));
});
