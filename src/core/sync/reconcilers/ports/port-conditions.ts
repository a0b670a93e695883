/**
 * The monitor conditions of the port reconcilers.
 *
 * For each change of a condition, the server scans all ports of the zone. The conditions of a daemon therefore select
 * rows by type where they can, so that an ordinary new port changes neither condition.
 */

import type { RowChange } from "#core/model/index";
import {
  formatRedirectPortName,
  isColumnChanged,
  isOptionChanged,
  memoizePerPass,
  oldAndNewRows,
  parseRedirectPortName,
} from "#core/model/index";
import type { PortBinding as IcPortBinding } from "#core/schema/ic-sb";
import { PEER_OPTION, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { ConditionWatches, MonitorCondition, RowSelector } from "#core/sync/plan/index";
import {
  identityWatches,
  isRelevantPortChange,
  isTransitSwitchChanged,
  listLocalTransitPorts,
  listMonitoredPorts,
} from "../shared/monitor-conditions.ts";

/** The prefix of the SB bindings that ovn-northd generates for a mirror of type `lport`. */
const MIRROR_PORT_PREFIX = "mp-";

/** The SB types of a router port, of its chassisredirect port, and of the switch port that is its peer. */
const ROUTER_BINDING_TYPES = ["patch", "l3gateway", "chassisredirect"];

/**
 * The number of router ports outside transit switches up to which their bindings are replicated too. Each one costs
 * memory, and its moves compete with the failover of the transit ports.
 */
const MAX_UNRELATED_ROUTER_PORTS = 1000;

/**
 * Checks whether the controller is a daemon that has read NB. Until then, gateway failover finds the bindings of this
 * zone's ports by their names in IC-SB. A single pass sets its conditions only once, and a dry run gets no rejection.
 */
function avoidsScans(view: ControllerView): boolean {
  return view.mode === "daemon" && view.nb.NB_Global.size > 0;
}

/**
 * Checks whether the local rows with the name of an IC-SB port must be read before the port is imported.
 *
 * A daemon can usually insert the port without them. NB rejects the name of another switch port, and the name then
 * becomes suspect. NB accepts the name of a router port, but all router ports are replicated. It also accepts the
 * names that ovn-northd generates, which only SB has. Any other SB binding is a leftover that ovn-northd replaces.
 */
function needsNameLookup(view: ControllerView, binding: IcPortBinding | null | undefined): boolean {
  if (binding == null || binding.availability_zone === view.zone) return false;
  const name = binding.logical_port;
  if (view.nbIndexes.remotePortByName.has(name)) return false;
  const isGenerated = parseRedirectPortName(name) !== null || name.startsWith(MIRROR_PORT_PREFIX);
  return isGenerated || view.suspectPortNames.has(name) || !avoidsScans(view);
}

/** Returns the names of the IC ports that must be checked for a conflict with an unrelated local port. */
const listNamesToLookUp = memoizePerPass((view: ControllerView): readonly string[] => {
  const names: string[] = [];
  for (const binding of view.icSb.Port_Binding)
    if (needsNameLookup(view, binding)) names.push(binding.logical_port);
  for (const { name } of view.icNb.Transit_Switch_Port)
    if (!view.nbIndexes.remotePortByName.has(name)) names.push(name);
  for (const { name } of view.icNb.Transit_Router_Port) names.push(name);
  return names;
});

/** Checks whether a remote port was deleted whose name must be looked up before it is created again. */
function isNameReleased({ old, new: now }: RowChange<LogicalSwitchPort>, view: ControllerView): boolean {
  if (now !== null || old?.type !== "remote") return false;
  return (
    view.icNbIndexes.transitSwitchPortByName.has(old.name) ||
    needsNameLookup(view, view.icSbIndexes.portByName.get(old.name))
  );
}

/** The watches for the ports of the transit switches, and for the names to look up. */
const portWatches = {
  nb: {
    Logical_Switch_Port: (change, view) => isRelevantPortChange(change, view) || isNameReleased(change, view),
    Logical_Switch: isTransitSwitchChanged,
    ...identityWatches.nb,
  },
  icSb: {
    Port_Binding: (change, view) =>
      (isColumnChanged(change, "logical_port") || isColumnChanged(change, "availability_zone")) &&
      needsNameLookup(view, change.new),
    ...identityWatches.icSb,
  },
  icNb: {
    Transit_Switch_Port: (change) => isColumnChanged(change, "name"),
    Transit_Router_Port: (change) => isColumnChanged(change, "name"),
  },
} satisfies ConditionWatches;

function selectType(value: string): RowSelector {
  return { column: "type", value, port: null };
}

const nbSwitchPortCondition: MonitorCondition = {
  database: "nb",
  table: "Logical_Switch_Port",
  byUuid: true,
  watches: portWatches,
  rows: (view) => [
    // A new port of these types arrives in the same update that adds it to its switch.
    ...["remote", "router"].map(selectType),
    ...listLocalTransitPorts(view)
      .filter(({ row }) => row?.type !== "router")
      .map(({ uuid }) => ({ column: "_uuid", value: uuid, port: null })),
    // A switch port with the name of an IC port causes a conflict even if it is on an unrelated switch.
    ...listNamesToLookUp(view).map((port) => ({ column: "name", value: port, port })),
  ],
};

const sbPortBindingCondition: MonitorCondition = {
  database: "sb",
  table: "Port_Binding",
  watches: {
    ...portWatches,
    nb: {
      ...portWatches.nb,
      // The name of a deleted router port may pass to a binding of another type.
      Logical_Router_Port: ({ old, new: now }, view) =>
        old !== null &&
        old.name !== now?.name &&
        view.nbIndexes.switchPortByRouterPort
          .find(old.name)
          .some(({ name }) => namesTransitSwitchPort(view, name)),
    },
    sb: {
      // In a zone that has outgrown the selection by type, the next unrelated binding ends that selection.
      Port_Binding: (change, view) =>
        isOptionChanged(change, PEER_OPTION) &&
        (!selectsRouterBindings(view) ||
          oldAndNewRows(change).some(({ logical_port: name }) => namesTransitSwitchPort(view, name))),
    },
    icSb: { ...portWatches.icSb, Service_Monitor: () => true },
  },
  rows: (view) => [
    // The controller does not update the binding of a remote port until ovn-northd has set its type.
    selectType("remote"),
    ...selectLocalBindings(view),
    ...Array.from(listMonitoredPorts(view), (port) => selectBinding(port, port)),
    // A binding with the name of an IC port prevents the creation of the local port.
    ...listNamesToLookUp(view).flatMap((port) => selectPortBindings(view, port)),
  ],
};

function namesTransitSwitchPort({ nbIndexes }: ControllerView, name: string): boolean {
  return nbIndexes.switchPortByName.find(name).some(({ _uuid }) => nbIndexes.switchByPort.has(_uuid));
}

/** Checks whether the bindings of all routers are selected by type. */
function selectsRouterBindings(view: ControllerView): boolean {
  const unrelated = view.nb.Logical_Router_Port.size - view.icSbIndexes.portByZone.count(view.zone);
  return avoidsScans(view) && unrelated <= MAX_UNRELATED_ROUTER_PORTS;
}

/** Selects the bindings of the local ports on transit switches, and those of their peers. */
function selectLocalBindings(view: ControllerView): RowSelector[] {
  const byName = listLocalTransitPorts(view).flatMap(({ row }) =>
    row === undefined ? [] : selectPortBindings(view, row.name, ROUTER_PORT_OPTION.get(row)),
  );
  if (!selectsRouterBindings(view)) return byName;
  const { routerPortByName, switchPortByName } = view.nbIndexes;
  const hasRouterType = (name: string) =>
    routerPortByName.has(parseRedirectPortName(name) ?? name) ||
    switchPortByName.get(name)?.type === "router";
  return [...ROUTER_BINDING_TYPES.map(selectType), ...byName.filter(({ value }) => !hasRouterType(value))];
}

function selectBinding(value: string, port: string): RowSelector {
  return { column: "logical_port", value, port };
}

/**
 * Selects the bindings of a switch port, its peer and the peer's `cr-` port. The peer in SB can differ from
 * `routerPort` in NB until northd has caught up.
 */
function selectPortBindings(view: ControllerView, name: string, routerPort?: string): RowSelector[] {
  const peers = new Set([routerPort, PEER_OPTION.get(view.sbIndexes.portByName.get(name))]);
  const names = [...peers].flatMap((peer) =>
    peer === undefined ? [] : [peer, formatRedirectPortName(peer)],
  );
  return [name, ...names].map((value) => selectBinding(value, name));
}

/** Selects the switch ports and SB bindings that concern interconnection. */
export const PORT_CONDITIONS: readonly MonitorCondition[] = [nbSwitchPortCondition, sbPortBindingCondition];
