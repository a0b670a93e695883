/** Schema feature, indexes and monitor conditions of the port reconcilers. */
import type { RowOf, SchemaFeature, ZoneView } from "#core/model/index";
import { defineIndexes, isColumnChanged, isOptionChanged, memoizePerPass } from "#core/model/index";
import { hostKeys } from "#core/net/port-addresses";
import type { MonitorCondition, RowSelector } from "#core/reconcile/index";
import {
  identityWatches,
  isRelevantPortChange,
  isTransitSwitchChanged,
  listLocalTransitPorts,
  listMonitoredPorts,
} from "../shared/monitor-conditions.ts";

/** Selection of a tunnel endpoint for each port. */
export const PORT_ENCAPS_FEATURE: SchemaFeature = {
  name: "port encapsulations",
  requires: [
    { database: "icSb", table: "Port_Binding", column: "nb_ic_uuid" },
    { database: "sb", table: "Learned_Route" },
  ],
};

/** Returns the indexes that only this directory uses. */
export const getPortIndexes = defineIndexes(({ icNb, nb, sb, icSb }) => ({
  icNbTransitSwitchByPort: icNb.Transit_Switch.index("ports"),
  icNbTransitSwitchPortByChassis: icNb.Transit_Switch_Port.index("chassis"),
  icNbTransitRouterPortByChassis: icNb.Transit_Router_Port.index("chassis"),
  /** Of switch ports that are no other zone's; what a router's port has is not said there. */
  nbLocalPortByAddress: nb.Logical_Switch_Port.indexBy("address of a local port", listLocalPortAddresses),
  /** Of those that have one. */
  sbPortByEncap: sb.Port_Binding.indexBy("encap", (row) => row.encap ?? undefined),
  sbPortByPeer: sb.Port_Binding.indexBy("peer", (row) => row.options.get("peer")),
  icSbPortByGateway: icSb.Port_Binding.index("gateway"),
  /** Of those that have one. */
  icSbPortByEncap: icSb.Port_Binding.indexBy("encap", (row) => row.encap ?? undefined),
}));

/** The addresses of a switch port of this zone, as far as its own row tells. */
export function listLocalPortAddresses({ type, addresses }: RowOf<"nb", "Logical_Switch_Port">): string[] {
  return type === "remote" ? [] : hostKeys(addresses);
}

/**
 * Ports of other zones are most of those on transit switches. All of them are asked for by their type, so
 * that they need no condition once they are made: a server that is given other ones looks at all its rows.
 */
const remotePortSelector: RowSelector = { column: "type", value: "remote", port: null };

/** So are those to routers: one that is attached comes together with its switch, and nobody waits for it. */
const routerPortSelector: RowSelector = { ...remotePortSelector, value: "router" };

const nbSwitchPortCondition: MonitorCondition = {
  database: "nb",
  table: "Logical_Switch_Port",
  byUuid: true,
  watches: {
    nb: {
      Logical_Switch_Port: isRelevantPortChange,
      Logical_Switch: isTransitSwitchChanged,
      ...identityWatches.nb,
    },
    icSb: {
      Port_Binding: (change) =>
        isColumnChanged(change, "logical_port") || isColumnChanged(change, "availability_zone"),
      ...identityWatches.icSb,
    },
    icNb: {
      Transit_Switch_Port: (change) => isColumnChanged(change, "name"),
      Transit_Router_Port: (change) => isColumnChanged(change, "name"),
    },
  },
  rows: (view) => [
    remotePortSelector,
    routerPortSelector,
    ...listLocalTransitPorts(view)
      .filter(({ row }) => row?.type !== "router")
      .map(({ uuid }) => ({ column: "_uuid", value: uuid, port: null })),
    // Ports of these names are in the way, wherever they are.
    ...listPendingIcPortNames(view).map((port) => ({ column: "name", value: port, port })),
  ],
};

/** Names that a port which is none of another zone's, and on no transit switch, may have taken. */
const listPendingIcPortNames = memoizePerPass((view: ZoneView): readonly string[] => [
  ...iteratePendingIcPortNames(view),
]);

function* iteratePendingIcPortNames(view: ZoneView): Generator<string, void, void> {
  const { remotePortByName } = view.nbIndexes;
  for (const { logical_port: name, availability_zone: zone } of view.icSb.Port_Binding)
    if (zone !== view.zone && !remotePortByName.has(name)) yield name;
  for (const { name } of view.icNb.Transit_Switch_Port) if (!remotePortByName.has(name)) yield name;
  for (const { name } of view.icNb.Transit_Router_Port) yield name;
}

/**
 * Those of other zones' ports are of the same type, once northd has heard of them: before, there is nothing
 * to be done to them.
 */
const sbPortBindingCondition: MonitorCondition = {
  database: "sb",
  table: "Port_Binding",
  watches: {
    nb: {
      Logical_Switch_Port: isRelevantPortChange,
      Logical_Switch: isTransitSwitchChanged,
      ...identityWatches.nb,
    },
    sb: { Port_Binding: (change) => isOptionChanged(change, "peer") },
    icSb: {
      Service_Monitor: () => true,
      Port_Binding: ({ new: now }, view) =>
        now !== null &&
        now.availability_zone !== view.zone &&
        !view.nbIndexes.remotePortByName.has(now.logical_port),
      ...identityWatches.icSb,
    },
    icNb: {
      Transit_Switch_Port: (change) => isColumnChanged(change, "name"),
      Transit_Router_Port: (change) => isColumnChanged(change, "name"),
    },
  },
  rows: (view) => [
    remotePortSelector,
    ...listLocalTransitPorts(view).flatMap(({ row }) =>
      row === undefined ? [] : selectPortBindings(view, row.name, row.options.get("router-port")),
    ),
    ...Array.from(listMonitoredPorts(view), (port) => selectBinding(port, port)),
    // What SB has by these names keeps such a port from being made.
    // While NB has not been read, these names include the zone's own ports, and failover needs their peers.
    ...listPendingIcPortNames(view).flatMap((port) => selectPortBindings(view, port)),
  ],
};

function selectBinding(value: string, port: string): RowSelector {
  return { column: "logical_port", value, port };
}

/**
 * Names the bindings of a switch port, its peer and the peer's `cr-` port. The peer in SB can differ from
 * `routerPort` in NB until northd has caught up.
 */
function selectPortBindings(view: ZoneView, name: string, routerPort?: string): RowSelector[] {
  const peers = new Set([routerPort, view.sbIndexes.portByName.get(name)?.options.get("peer")]);
  const names = [...peers].flatMap((peer) => (peer === undefined ? [] : [peer, `cr-${peer}`]));
  return [name, ...names].map((value) => selectBinding(value, name));
}

/** Selects the switch ports and SB bindings that concern interconnection. */
export const PORT_CONDITIONS: readonly MonitorCondition[] = [nbSwitchPortCondition, sbPortBindingCondition];
