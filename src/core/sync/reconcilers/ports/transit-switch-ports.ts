/**
 * Reconciles IC-NB Transit_Switch_Port rows. One zone registers the port in IC-SB (see `ic-nb-ports.ts`), and
 * every zone then creates a switch port. Work keys are port names.
 */
import type { RowChange, ZoneView } from "#core/model/index";
import {
  findContendedTransitSwitch,
  findMarkedTransitSwitch,
  findSwitchForTransitSwitch,
  isColumnChanged,
  isLocalChassis,
  joinKey,
  oldAndNewRows,
  switchPortRef,
  symmetricDifference,
  TRANSIT_SWITCH_PORTS_FEATURE,
} from "#core/model/index";
import type { TransitSwitch, TransitSwitchPort } from "#core/schema/ic-nb";
import {
  REQUESTED_CHASSIS_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import { reconcileRows } from "#core/sync/plan/index";
import { describeRejection } from "../shared/rejection.ts";
import type { IcPortSpec } from "./ic-nb-ports.ts";
import {
  createChassisWatch,
  createPortParentWatch,
  listChangedKeys,
  planIcPortBinding,
} from "./ic-nb-ports.ts";
import { checkPortName, namesReservedBy } from "./port-guards.ts";
import { getPortIndexes } from "./tables.ts";

export const transitSwitchPortReconciler: Reconciler = {
  name: "transit-switch-ports",
  features: [TRANSIT_SWITCH_PORTS_FEATURE],
  writes: ["icSb", "nb"],
  dependsOnLeader: true,
  watches: {
    icNb: {
      Transit_Switch_Port: (change) => oldAndNewRows(change).map((port) => port.name),
      Transit_Switch: createPortParentWatch("Transit_Switch_Port"),
    },
    icSb: {
      Port_Binding: (change, view) => [
        ...keysForChangedBinding(change, view),
        ...listChangedKeys(change)
          .flatMap((key) => getPortIndexes(view).nbDeclaredSwitchPortByKey.find(key))
          .flatMap((port) => TRANSIT_SWITCH_PORT_OPTION.get(port) ?? []),
      ],
    },
    sb: {
      Chassis: createChassisWatch(listPortsOnChassis),
      Port_Binding: keysForChangedBinding,
    },
    nb: {
      Logical_Router_Port: (change, view) =>
        filterRequestedNames(
          view,
          oldAndNewRows(change).flatMap((row) => namesReservedBy(row.name)),
        ),
      Logical_Switch_Port: (change, view) => [
        ...oldAndNewRows(change).flatMap((port) => [
          ...(TRANSIT_SWITCH_PORT_OPTION.has(port) ? [TRANSIT_SWITCH_PORT_OPTION.get(port) ?? ""] : []),
          ...filterRequestedNames(view, [port.name]),
        ]),
        ...findContendedTransitSwitch(view, change).flatMap((name) => listRequestedPorts(view, name)),
      ],
      Logical_Switch: keysForChangedSwitch,
    },
  },
  *keys(view) {
    for (const port of view.icNb.Transit_Switch_Port) yield port.name;
    for (const name of view.nbIndexes.switchPortByTransitSwitchPort.keys()) yield String(name);
  },
  plan(name, view, plan) {
    if (view.zone === null || !view.supports(TRANSIT_SWITCH_PORTS_FEATURE)) return;
    if (view.pendingPorts.has(name)) return plan.waitForRows();
    const requested = view.icNbIndexes.transitSwitchPortByName.get(name);
    const transitSwitch = requested && getPortIndexes(view).icNbTransitSwitchByPort.get(requested._uuid);
    if (requested === undefined || transitSwitch === undefined) {
      planSwitchPort(view, plan, name, undefined);
      return;
    }
    const key = planIcPortBinding(view, plan, toIcPortSpec(view, requested, transitSwitch));
    planSwitchPort(view, plan, name, key === undefined ? undefined : { requested, transitSwitch, key });
  },
};

function keysForChangedBinding(
  change: RowChange<{ readonly logical_port: string }>,
  view: ZoneView,
): string[] {
  const names = oldAndNewRows(change).map((row) => row.logical_port);
  return filterRequestedNames(view, names);
}

function filterRequestedNames(view: ZoneView, names: readonly string[]): string[] {
  return names.filter((name) => view.icNbIndexes.transitSwitchPortByName.has(name));
}

function* listPortsOnChassis(view: ZoneView, chassis: string): Generator<string, void, void> {
  for (const port of getPortIndexes(view).icNbTransitSwitchPortByChassis.find(chassis)) yield port.name;
}

/**
 * Returns the ports that were added to or removed from a logical switch. If a transit switch may now be
 * represented by a different logical switch, also returns all ports of the transit switch.
 */
function keysForChangedSwitch(change: RowChange<LogicalSwitch>, view: ZoneView): string[] {
  const names = oldAndNewRows(change).flatMap((row) => TRANSIT_SWITCH_KEY.get(row) ?? []);
  if (names.length === 0) return [];
  const affectsAllPorts = (name: string) =>
    isColumnChanged(change, "other_config") || view.nbIndexes.switchByTransitSwitch.find(name).length > 1;
  const moved = view.nb.Logical_Switch_Port.follow(
    symmetricDifference(change.old?.ports, change.new?.ports),
  ).flatMap((port) => TRANSIT_SWITCH_PORT_OPTION.get(port) ?? filterRequestedNames(view, [port.name]));
  return [...moved, ...names.filter(affectsAllPorts).flatMap((name) => listRequestedPorts(view, name))];
}

function listRequestedPorts(view: ZoneView, transitSwitch: string): string[] {
  const uuids = view.icNbIndexes.transitSwitchByName.get(transitSwitch)?.ports ?? [];
  return view.icNb.Transit_Switch_Port.follow(uuids).map(({ name }) => name);
}

function toIcPortSpec(
  view: ZoneView,
  requested: TransitSwitchPort,
  transitSwitch: TransitSwitch,
): IcPortSpec {
  return {
    type: "transit-switch-port",
    subject: { database: "icNb", table: "Transit_Switch_Port", uuid: requested._uuid, name: requested.name },
    on: transitSwitch.name,
    onUuid: transitSwitch._uuid,
    address: requested.addresses[0] ?? "",
    chassis: requested.chassis,
    copy: view.nbIndexes.switchPortByTransitSwitchPort
      .find(requested.name)
      .find((port) => findMarkedTransitSwitch(view, port) === transitSwitch.name),
  };
}

interface ResolvedPort {
  readonly requested: TransitSwitchPort;
  readonly transitSwitch: TransitSwitch;
  /** The tunnel key. */
  readonly key: string;
}

/** Plans the local switch port. Deletes it if `requested` is undefined. */
function planSwitchPort(view: ZoneView, plan: Plan, name: string, requested: ResolvedPort | undefined): void {
  const existing = [...view.nbIndexes.switchPortByTransitSwitchPort.find(name)];
  const portRequest = {
    name,
    table: "Logical_Switch_Port",
    exists: existing.length > 0,
    description: `Transit_Switch_Port ${name}`,
  } as const;
  const rejection = requested === undefined ? null : checkPortName(view, plan, portRequest);
  const wanted = rejection === null ? requested : undefined;
  const logicalSwitch = wanted && findSwitchForTransitSwitch(view, wanted.transitSwitch.name);
  const sameNamePort = view.nbIndexes.switchPortByName.get(name);
  if (wanted !== undefined && sameNamePort !== undefined && !existing.includes(sameNamePort)) {
    // A controller created this port as an ordinary remote port, because it did not have the Transit_Switch_Port.
    // OVN's controller can later change the type of such a port without marking it, but the key identifies it.
    const isCopy = sameNamePort.type === "remote" || TUNNEL_KEY_OPTION.get(sameNamePort) === wanted.key;
    if (isCopy && logicalSwitch?.ports.includes(sameNamePort._uuid)) existing.push(sameNamePort);
    else {
      plan.reject({
        reason: "port-name-taken",
        text: `cannot create Transit_Switch_Port ${name} on ${wanted.transitSwitch.name}: a port with this name already exists`,
        subject: switchPortRef(sameNamePort),
      });
      return;
    }
  }
  const findParentUuid = (port: LogicalSwitchPort) => view.nbIndexes.switchByPort.get(port._uuid)?._uuid;
  reconcileRows(view, plan, {
    database: "nb",
    table: "Logical_Switch_Port",
    existing,
    matchKeys: (row) => [joinKey(findParentUuid(row) ?? "", row.name)],
    desired:
      wanted !== undefined && logicalSwitch !== undefined
        ? [buildDesiredPort(view, name, logicalSwitch, wanted)]
        : [],
    deletionReason: () => {
      if (rejection !== null)
        return `transit-switch-ports: IC-NB Transit_Switch_Port ${name} is ${describeRejection(rejection)}`;
      return wanted === undefined
        ? `transit-switch-ports: port ${name} is missing from IC-NB or IC-SB`
        : `transit-switch-ports: ${name} is no longer on this switch`;
    },
    mayBeHeld: () =>
      view.icNbIndexes.transitSwitchPortByName.has(name) && !view.icSbIndexes.portByName.has(name),
    parent: (row) => {
      const uuid = row === null ? logicalSwitch?._uuid : findParentUuid(row);
      return uuid === undefined ? null : { table: "Logical_Switch", uuid, column: "ports" };
    },
  });
}

function buildDesiredPort(
  view: ZoneView,
  name: string,
  logicalSwitch: LogicalSwitch,
  { requested, transitSwitch, key }: ResolvedPort,
): DesiredRow<"nb", "Logical_Switch_Port"> {
  const local = requested.chassis === "" || isLocalChassis(view, requested.chassis);
  const peer = requested.peer === "" ? null : requested.peer;
  const isRouterPort = requested.type === "router";
  return {
    keys: [joinKey(logicalSwitch._uuid, name)],
    columns: {
      type: local ? requested.type : "remote",
      addresses: requested.addresses,
      peer: isRouterPort ? null : peer,
    },
    initial: () => ({ name }),
    mapKeys: {
      options: {
        [TRANSIT_SWITCH_PORT_OPTION.name]: name,
        [REQUESTED_CHASSIS_OPTION.name]: requested.chassis === "" ? null : requested.chassis,
        [TUNNEL_KEY_OPTION.name]: key,
        [ROUTER_PORT_OPTION.name]: isRouterPort ? peer : null,
      },
    },
    why: `transit-switch-ports: IC-NB Transit_Switch_Port ${name} on ${transitSwitch.name}`,
  };
}
