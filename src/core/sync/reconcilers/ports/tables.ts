/** Schema feature, indexes and monitor conditions of the port reconcilers. */

import type { RowOf, SchemaFeature, ZoneView } from "#core/model/index";
import {
  defineIndexes,
  formatRedirectPortName,
  isColumnChanged,
  isOptionChanged,
  memoizePerPass,
} from "#core/model/index";
import { hostKeys } from "#core/net/port-addresses";
import {
  PEER_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import type { MonitorCondition, RowSelector } from "#core/sync/plan/index";
import {
  identityWatches,
  isRelevantPortChange,
  isTransitSwitchChanged,
  listLocalTransitPorts,
  listMonitoredPorts,
} from "../shared/monitor-conditions.ts";

/** The schema feature that allows each port to select a tunnel endpoint. */
export const PORT_ENCAPS_FEATURE: SchemaFeature = {
  name: "port encapsulations",
  requires: [
    { database: "icSb", table: "Port_Binding", column: "nb_ic_uuid" },
    { database: "sb", table: "Learned_Route" },
  ],
};

/** Returns the indexes that are used only by the code in this directory. */
export const getPortIndexes = defineIndexes(({ icNb, nb, sb, icSb }) => ({
  icNbTransitSwitchByPort: icNb.Transit_Switch.index("ports"),
  icNbTransitSwitchPortByChassis: icNb.Transit_Switch_Port.index("chassis"),
  icNbTransitRouterPortByChassis: icNb.Transit_Router_Port.index("chassis"),
  /**
   * Indexes local switch ports by address. Remote ports are excluded. The addresses of router ports are not
   * covered, because they are stored in Logical_Router_Port.
   */
  nbLocalPortByAddress: nb.Logical_Switch_Port.indexBy("address of a local port", listLocalPortAddresses),
  nbDeclaredSwitchPortByKey: nb.Logical_Switch_Port.indexBy("key of a declared port", (row) =>
    TRANSIT_SWITCH_PORT_OPTION.has(row) ? TUNNEL_KEY_OPTION.get(row) : undefined,
  ),
  nbDeclaredRouterPortByKey: nb.Logical_Router_Port.indexBy("key of a declared port", (row) =>
    TRANSIT_ROUTER_OPTION.has(row) ? TUNNEL_KEY_OPTION.get(row) : undefined,
  ),
  sbPortByEncap: sb.Port_Binding.indexBy("encap", (row) => row.encap ?? undefined),
  sbPortByPeer: sb.Port_Binding.indexBy("peer", (row) => PEER_OPTION.get(row)),
  icSbPortByGateway: icSb.Port_Binding.index("gateway"),
  icSbPortByEncap: icSb.Port_Binding.indexBy("encap", (row) => row.encap ?? undefined),
}));

/** Returns the addresses in the row of a local switch port. */
export function listLocalPortAddresses({ type, addresses }: RowOf<"nb", "Logical_Switch_Port">): string[] {
  return type === "remote" ? [] : hostKeys(addresses);
}

/**
 * Most ports on transit switches are remote. Because these ports are selected by type, a new port does not
 * change the monitor condition. Each change to the condition would cause a table scan on the server.
 */
const remotePortSelector: RowSelector = { column: "type", value: "remote", port: null };

/**
 * Selects all switch ports of type `router`. As a result, a new port of this type arrives in the same update
 * that adds the port to its switch.
 */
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
    // Also select switch ports that have the same name as an IC port. Such a switch port causes a conflict
    // even if it is on an unrelated switch.
    ...listPendingIcPortNames(view).map((port) => ({ column: "name", value: port, port })),
  ],
};

/**
 * Returns the names of the IC ports that must be checked for a name conflict with an unrelated local port.
 */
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
 * Selects the bindings of remote ports by type. The controller does not need to update a binding until northd
 * has set its type to `remote`.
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
    sb: { Port_Binding: (change) => isOptionChanged(change, PEER_OPTION) },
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
      row === undefined ? [] : selectPortBindings(view, row.name, ROUTER_PORT_OPTION.get(row)),
    ),
    ...Array.from(listMonitoredPorts(view), (port) => selectBinding(port, port)),
    // Also select SB bindings that have the same name as an IC port, because such a binding prevents the
    // creation of the local port. Until NB has been read, this also applies to this zone's own IC ports,
    // because gateway failover needs the peers of those ports.
    ...listPendingIcPortNames(view).flatMap((port) => selectPortBindings(view, port)),
  ],
};

function selectBinding(value: string, port: string): RowSelector {
  return { column: "logical_port", value, port };
}

/**
 * Selects the bindings of a switch port, its peer and the peer's `cr-` port. The peer in SB can differ from
 * `routerPort` in NB until northd has caught up.
 */
function selectPortBindings(view: ZoneView, name: string, routerPort?: string): RowSelector[] {
  const peers = new Set([routerPort, PEER_OPTION.get(view.sbIndexes.portByName.get(name))]);
  const names = [...peers].flatMap((peer) =>
    peer === undefined ? [] : [peer, formatRedirectPortName(peer)],
  );
  return [name, ...names].map((value) => selectBinding(value, name));
}

/** Selects the switch ports and SB bindings that concern interconnection. */
export const PORT_CONDITIONS: readonly MonitorCondition[] = [nbSwitchPortCondition, sbPortBindingCondition];
