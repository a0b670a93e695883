/**
 * Which rows of the large tables planners need. All other tables are read whole.
 *
 * A zone may have 100,000 ports that have nothing to do with interconnection, and the global database routes
 * of 1,000 zones. What is needed follows from rows that are known, in steps: transit switches lead to switch
 * ports, these to their bindings, and these to their peers.
 *
 * What a planner makes of a unit must be the same without the rows that are not needed: when they leave, that
 * looks like their deletion.
 */
import type { Condition, Uuid } from "ovsdb-client-ts";
import type { RowChange, RowOf, ZoneView } from "../model/index.ts";
import {
  isColumnChanged,
  isOptionChanged,
  isPortLinkChanged,
  isTrue,
  listLoadBalancerUuids,
  memoizePerPass,
  oldAndNewRows,
  parsePortGroupSetName,
} from "../model/index.ts";
import type { ConditionWatches, MonitorCondition, RowSelector } from "../reconcile/index.ts";
import type { LogicalSwitchPort } from "../schema/nb.ts";

/** Rows of a table that have one of some values in a column. */
function matchAnyOf(column: string, values: Iterable<string>): Condition[] {
  return [...new Set(values)].sort().map((value) => [column, "==", value]);
}

/** Who we are decides about rows that belong to zones. */
const identityWatches: Pick<ConditionWatches, "nb" | "icSb"> = {
  nb: { NB_Global: (change) => isColumnChanged(change, "name") },
  icSb: { Availability_Zone: () => true },
};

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

function isTransitSwitchChanged(change: RowChange<RowOf<"nb", "Logical_Switch">>): boolean {
  const isTransitSwitch = [change.old, change.new].some((row) => row?.other_config.has("interconn-ts"));
  return isTransitSwitch && (isColumnChanged(change, "ports") || isColumnChanged(change, "other_config"));
}

/** Ports to routers come and go with each tenant, and few are on transit switches. */
function isRelevantPortChange(change: RowChange<LogicalSwitchPort>, view: ZoneView): boolean {
  const counts = ({ type, _uuid }: LogicalSwitchPort) =>
    type !== "router" || view.nbIndexes.switchByPort.has(_uuid);
  return isPortLinkChanged(change) && oldAndNewRows(change).some(counts);
}

interface LocalTransitPort {
  readonly transitSwitch: string;
  readonly uuid: Uuid;
  /** undefined: it has yet to come. */
  readonly row: LogicalSwitchPort | undefined;
}

/** The ports of transit switches that are not known to be another zone's. */
const listLocalTransitPorts = memoizePerPass((view: ZoneView): readonly LocalTransitPort[] => {
  const ports: LocalTransitPort[] = [];
  const { switchByTransitSwitch } = view.nbIndexes;
  for (const name of switchByTransitSwitch.keys())
    for (const logicalSwitch of switchByTransitSwitch.find(name))
      for (const uuid of logicalSwitch.ports) {
        const row = view.nb.Logical_Switch_Port.get(uuid);
        if (row?.type !== "remote") ports.push({ transitSwitch: String(name), uuid, row });
      }
  return ports;
});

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
 * All of them, but later than what others follow from: then this server makes its dump of 100,000 rows while
 * the global one does, which has to be told of which transit switches routes are needed.
 */
const nbStaticRouteCondition: MonitorCondition = {
  database: "nb",
  table: "Logical_Router_Static_Route",
  watches: {},
  where: () => true,
};

/** With more, all are read from then on: each new one would have the server compare all with a long list. */
const MAX_LOAD_BALANCER_CLAUSES = 500;

const nbLoadBalancerCondition: MonitorCondition = {
  database: "nb",
  table: "Load_Balancer",
  byUuid: true,
  watches: {
    nb: {
      Logical_Router: (change) =>
        isColumnChanged(change, "load_balancer") || isColumnChanged(change, "load_balancer_group"),
      Load_Balancer_Group: (change) => isColumnChanged(change, "load_balancer"),
      ...identityWatches.nb,
    },
    icSb: { Port_Binding: isAttachedRouterChanged, ...identityWatches.icSb },
  },
  where: (view) => {
    if (view.nb.Load_Balancer.size > MAX_LOAD_BALANCER_CLAUSES) return true;
    const routers = listAttachedRouterIds(view).flatMap((uuid) => view.nb.Logical_Router.get(uuid) ?? []);
    const uuids = new Set(routers.flatMap((router) => listLoadBalancerUuids(view, router)));
    return uuids.size > MAX_LOAD_BALANCER_CLAUSES || matchAnyOf("_uuid", uuids);
  },
};

function isAttachedRouterChanged(change: RowChange<RowOf<"icSb", "Port_Binding">>, view: ZoneView): boolean {
  if (![change.old, change.new].some((row) => row?.availability_zone === view.zone)) return false;
  return isColumnChanged(change, "availability_zone") || isColumnChanged(change, "external_ids");
}

/** This zone's routers that have a port on a transit switch. */
function listAttachedRouterIds(view: ZoneView): string[] {
  const reassigned = [...view.reassignedRows.list(view.zone)].flatMap(
    (uuid) => view.icSb.Port_Binding.get(uuid) ?? [],
  );
  const bindings = view.zone === null ? [] : [...view.icSbIndexes.portByZone.find(view.zone), ...reassigned];
  return [...new Set(bindings.flatMap((row) => row.external_ids.get("router-id") ?? []))];
}

const nbAddressSetCondition: MonitorCondition = {
  database: "nb",
  table: "Address_Set",
  watches: {
    nb: { NB_Global: (change) => isColumnChanged(change, "options") },
    icSb: { Address_Set: (change) => isColumnChanged(change, "name") },
  },
  where: (view) => {
    if (!view.supports("address sets")) return false;
    const learned: Condition = ["external_ids", "includes", { "ic-learnt": "true" }];
    return [
      learned,
      ...matchAnyOf(
        "name",
        [...view.icSb.Address_Set].map((row) => row.name),
      ),
    ];
  },
};

/** Northd makes address sets of them, whose names are theirs with an end to it. */
const nbPortGroupCondition: MonitorCondition = {
  database: "nb",
  table: "Port_Group",
  watches: nbAddressSetCondition.watches,
  where: (view) =>
    matchAnyOf(
      "name",
      listLearnableSetNames(view).flatMap((name) => parsePortGroupSetName(name) ?? []),
    ),
};

/** Names of address sets that may be learnt from other zones. */
function listLearnableSetNames(view: ZoneView): string[] {
  if (!view.supports("address sets") || !isTrue(view.options.get("ic-as-learn"))) return [];
  return [...view.icSb.Address_Set].map((row) => row.name);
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

function* listMonitoredPorts(view: ZoneView): Generator<string, void, void> {
  for (const monitor of view.icSb.Service_Monitor)
    if (monitor.target_availability_zone === view.zoneName) yield monitor.logical_port;
}

const sbLearnedRouteCondition: MonitorCondition = {
  database: "sb",
  table: "Learned_Route",
  watches: {
    sb: {
      Datapath_Binding: (change) =>
        isColumnChanged(change, "nb_uuid") || isColumnChanged(change, "external_ids"),
    },
    nb: { ...identityWatches.nb },
    icSb: { Port_Binding: isAttachedRouterChanged, ...identityWatches.icSb },
  },
  where: (view) => {
    const datapaths = listAttachedRouterIds(view).flatMap((uuid) => [
      ...view.sbIndexes.datapathByRouter.find(uuid),
    ]);
    return matchAnyOf(
      "datapath",
      datapaths.map((row) => row._uuid),
    );
  },
};

const sbServiceMonitorCondition: MonitorCondition = {
  database: "sb",
  table: "Service_Monitor",
  watches: { ...identityWatches, icSb: { Service_Monitor: () => true, ...identityWatches.icSb } },
  where: (view) =>
    view.supports("service monitors")
      ? [
          ["remote", "==", true],
          ["ic_learned", "==", true],
          ...matchAnyOf("logical_port", listMonitoredPorts(view)),
        ]
      : false,
};

const sbAddressSetCondition: MonitorCondition = {
  database: "sb",
  table: "Address_Set",
  watches: nbAddressSetCondition.watches,
  where: (view) => {
    if (!view.supports("address sets")) return false;
    const advertised = ["true", "True", "TRUE"].map(
      (value): Condition => ["options", "includes", { "ic-adv": value }],
    );
    // Those that other zones have as well may be northd's own.
    return [...advertised, ...matchAnyOf("name", listLearnableSetNames(view))];
  },
};

const icRouteCondition: MonitorCondition = {
  database: "icSb",
  table: "Route",
  needsSyncLock: true,
  watches: {
    nb: {
      Logical_Switch: isTransitSwitchChanged,
      Logical_Switch_Port: isRelevantPortChange,
      ...identityWatches.nb,
    },
    icSb: {
      Port_Binding: (change, view) =>
        [change.old, change.new].some((row) => row?.availability_zone === view.zone) &&
        (isColumnChanged(change, "availability_zone") || isColumnChanged(change, "transit_switch")),
      ...identityWatches.icSb,
    },
  },
  where: (view) =>
    listOwnZoneUuids(view).length > 0 && [
      ...matchAnyOf("availability_zone", listOwnZoneUuids(view)),
      ...matchAnyOf("transit_switch", listAttachedSwitchNames(view)),
    ],
};

/**
 * Transit switches with a router of this zone: also those where it is about to be made known, for then there
 * is no need to ask again.
 */
function* listAttachedSwitchNames(view: ZoneView): Generator<string, void, void> {
  if (view.zone === null) return;
  for (const binding of view.icSbIndexes.portByZone.find(view.zone)) yield binding.transit_switch;
  for (const { transitSwitch, row } of listLocalTransitPorts(view))
    if (row?.type === "router") yield transitSwitch;
}

/** Our row in ISB; also when it is about to be taken away, with all that hangs on it. */
function listOwnZoneUuids(view: ZoneView): string[] {
  const uuid = view.zone ?? view.identity.retired;
  return uuid === null ? [] : [uuid];
}

const icServiceMonitorCondition: MonitorCondition = {
  database: "icSb",
  table: "Service_Monitor",
  watches: identityWatches,
  where: (view) => {
    const rows = listOwnZoneUuids(view).flatMap((uuid) => view.icSb.Availability_Zone.get(uuid)?.name ?? []);
    const names = view.zone === null ? rows : [...rows, view.zoneName];
    return [
      ...matchAnyOf("source_availability_zone", names),
      ...matchAnyOf("target_availability_zone", names),
    ];
  },
};

const icAddressSetCondition: MonitorCondition = {
  database: "icSb",
  table: "Address_Set",
  watches: {
    ...identityWatches,
    nb: { NB_Global: (change) => isColumnChanged(change, "options") || isColumnChanged(change, "name") },
  },
  where: (view) =>
    isTrue(view.options.get("ic-as-learn")) ? true : matchAnyOf("availability_zone", listOwnZoneUuids(view)),
};

/** All that is not read whole, or not at once, in the order in which one leads to another. */
export const MONITOR_CONDITIONS: readonly MonitorCondition[] = [
  nbStaticRouteCondition,
  icRouteCondition,
  icServiceMonitorCondition,
  icAddressSetCondition,
  nbSwitchPortCondition,
  nbLoadBalancerCondition,
  nbAddressSetCondition,
  nbPortGroupCondition,
  sbPortBindingCondition,
  sbLearnedRouteCondition,
  sbServiceMonitorCondition,
  sbAddressSetCondition,
];
