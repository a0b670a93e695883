/**
 * Reconciles service monitors across zones. When northd creates a monitor for a remote backend, the monitor
 * is pushed to IC-SB and then pulled into the SB of the backend's zone. The monitor's status is copied back
 * along the same path.
 *
 * A work key consists of the direction, the target zone (push only) and the `monitorKey`.
 */

import type { ChangeBatchContext, RowChange, RowRef, ZoneView } from "#core/model/index";
import {
  isColumnChanged,
  isOptionChanged,
  isStrict,
  joinKey,
  memoizePerPass,
  oldAndNewRows,
  splitKey,
} from "#core/model/index";
import { copyProbeProtocol } from "#core/model/tables/southbound-enumerations";
import { hostKeys } from "#core/net/port-addresses";
import type { AvailabilityZone, ServiceMonitor as IcServiceMonitor } from "#core/schema/ic-sb";
import { MONITOR_MAC_OPTION, TARGET_ZONE_OPTION } from "#core/schema/keys/index";
import type { ServiceMonitor } from "#core/schema/sb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, reconcileRows, updateRow } from "#core/sync/plan/index";
import { copyValue } from "#core/util/enumeration";
import { describeRejection } from "../shared/rejection.ts";
import {
  acceptedOptions,
  checkMonitorGuards,
  exceedsMonitorLimit,
  filterAcceptedMonitors,
  isMonitorAccepted,
  isMonitorSupported,
  isPortUp,
  MONITOR_OPTIONS,
  SUPPORTED_MONITOR_TYPE,
} from "./monitor-guards.ts";
import { isBackendStopped } from "./stopped-backends.ts";
import {
  backendKey,
  getMonitorIndexes,
  monitorKey,
  SERVICE_MONITOR_CONDITIONS,
  SERVICE_MONITORS_FEATURE,
} from "./tables.ts";

const PUSH = "push";
const PULL = "pull";

export const serviceMonitorReconciler: Reconciler = {
  name: "service-monitors",
  features: [SERVICE_MONITORS_FEATURE],
  conditions: SERVICE_MONITOR_CONDITIONS,
  writes: ["icSb", "sb"],
  dependsOnLeader: false,
  watches: {
    nb: {
      NB_Global: (change) => (MONITOR_OPTIONS.some((key) => isOptionChanged(change, key)) ? ALL_KEYS : []),
      Logical_Router_Port: (change, view, { size }) =>
        isColumnChanged(change, "networks")
          ? hostKeys(oldAndNewRows(change).flatMap((port) => port.networks)).flatMap((address) =>
              getMonitorIndexes(view)
                .icSbMonitorBySourceAddress.find(address)
                .flatMap((monitor) => pullKeysForMonitor(view, monitor, size)),
            )
          : [],
    },
    sb: {
      SB_Global: (change) => (isOptionChanged(change, MONITOR_MAC_OPTION) ? ALL_KEYS : []),
      Service_Monitor: (change, view, { size }) => [
        ...oldAndNewRows(change).flatMap(keysForSbMonitor),
        ...oldAndNewRows(change).flatMap((row) => pullKeysForBackend(view, row)),
        // A change to `ic_learned` can affect other service monitors. When a zone exceeds the monitor limit,
        // monitors that are already running have priority.
        ...(isColumnChanged(change, "ic_learned")
          ? oldAndNewRows(change)
              .flatMap((row) => getMonitorIndexes(view).icSbMonitorByKey.find(monitorKey(row)))
              .flatMap((monitor) => pullKeysForMonitor(view, monitor, size))
          : []),
      ],
      Port_Binding: (change, view, batch) =>
        oldAndNewRows(change).flatMap(({ logical_port: name }) => keysForPort(view, name, batch)),
      Chassis: (change, view, batch) =>
        change.old?.name === change.new?.name
          ? []
          : oldAndNewRows(change).flatMap((chassis) =>
              [...view.sbIndexes.portByChassis.find(chassis._uuid)].flatMap((port) => [
                ...keysForPort(view, port.logical_port, batch),
              ]),
            ),
    },
    icSb: {
      // Service monitors refer to zones by name. If another client renames this zone's Availability_Zone row,
      // the zone continues to use its configured name, unless a different row now has that name.
      Availability_Zone: (change, view) => {
        const isOwnZone = ({ _uuid, name }: AvailabilityZone) =>
          _uuid === view.zone || name === view.identity.name;
        return isColumnChanged(change, "name") && oldAndNewRows(change).some(isOwnZone) ? ALL_KEYS : [];
      },
      Service_Monitor: (change, view, { size }) => [
        ...oldAndNewRows(change).flatMap(keysForIcMonitor),
        // Skip the related monitors if only `status` changed. That column is the only one that changes often.
        ...(isSameMonitor(change)
          ? []
          : oldAndNewRows(change).flatMap((monitor) => [
              ...pullKeysForMonitor(view, monitor, size),
              ...pullKeysForBackend(view, monitor),
            ])),
      ],
    },
  },
  *keys(view) {
    for (const monitor of view.sb.Service_Monitor) yield* keysForSbMonitor(monitor);
    for (const monitor of view.icSb.Service_Monitor) yield* keysForIcMonitor(monitor);
  },
  plan(workKey, view, plan) {
    const mac = MONITOR_MAC_OPTION.get(view.sb.SB_Global.first());
    if (view.zone === null || !view.supports(SERVICE_MONITORS_FEATURE) || mac === undefined) return;
    const [direction, target = "", port = "", ...rest] = splitKey(workKey);
    const key = joinKey(port, ...rest);
    if (direction === PUSH) planPush(view, plan, target, key, mac);
    else if (isWaitingForPorts(view, port)) plan.waitForRows();
    else planPull(view, plan, key, mac);
  },
};

/**
 * Checks whether a port's service monitors must wait for rows to be replicated. The monitors always wait for
 * the port's own rows. If the requesting zone exceeds the monitor limit, they also wait for the rows of all
 * other ports.
 */
function isWaitingForPorts(view: ControllerView, port: string): boolean {
  if (view.pendingPorts.size === 0) return false;
  const isOverLimit = (monitor: IcServiceMonitor) =>
    exceedsMonitorLimit(view, monitor.source_availability_zone, 0);
  return (
    view.pendingPorts.has(port) || getMonitorIndexes(view).icSbMonitorByPort.find(port).some(isOverLimit)
  );
}

function makeWorkKey(direction: string, target: string, key: string): string {
  return joinKey(direction, target, key);
}

function keysForSbMonitor(monitor: ServiceMonitor): string[] {
  const key = monitorKey(monitor);
  if (!monitor.remote) return [makeWorkKey(PULL, "", key)];
  return [makeWorkKey(PUSH, TARGET_ZONE_OPTION.get(monitor) ?? "", key), makeWorkKey(PULL, "", key)];
}

function keysForIcMonitor(monitor: IcServiceMonitor): string[] {
  const key = monitorKey(monitor);
  return [makeWorkKey(PUSH, monitor.target_availability_zone, key), makeWorkKey(PULL, "", key)];
}

function keysForPort(
  view: ZoneView,
  name: string,
  { size }: ChangeBatchContext,
): (string | readonly string[])[] {
  return getMonitorIndexes(view)
    .icSbMonitorByPort.find(name)
    .flatMap((monitor) => pullKeysForMonitor(view, monitor, size));
}

/**
 * Returns the work key for copying a service monitor from IC-SB to SB. If the requesting zone exceeds the
 * monitor limit, also returns the work keys for that zone's other monitors.
 */
function pullKeysForMonitor(
  view: ZoneView,
  monitor: IcServiceMonitor,
  removedCount: number,
): (string | readonly string[])[] {
  const zone = monitor.source_availability_zone;
  const own = makeWorkKey(PULL, "", monitorKey(monitor));
  return exceedsMonitorLimit(view, zone, removedCount) ? [own, pullKeysForZone(view, zone)] : [own];
}

const pullKeysForZone = memoizePerPass((view: ZoneView, zone: string): readonly string[] =>
  getMonitorIndexes(view)
    .icSbMonitorBySource.find(zone)
    .map((monitor) => makeWorkKey(PULL, "", monitorKey(monitor))),
);

/**
 * Returns the work keys for copying all service monitors of one backend from IC-SB to SB. These monitors
 * share one SB row.
 */
function pullKeysForBackend(view: ZoneView, monitor: Parameters<typeof backendKey>[0]): string[] {
  return getMonitorIndexes(view)
    .icSbMonitorByBackend.find(backendKey(monitor))
    .map((other) => makeWorkKey(PULL, "", monitorKey(other)));
}

function isSameMonitor({ old, new: now }: RowChange<IcServiceMonitor>): boolean {
  return (
    old !== null &&
    now !== null &&
    monitorKey(old) === monitorKey(now) &&
    old.source_availability_zone === now.source_availability_zone &&
    old.target_availability_zone === now.target_availability_zone
  );
}

/**
 * Copies a service monitor that northd created for a remote backend to IC-SB, and copies the monitor's status
 * back to SB.
 */
function planPush(view: ZoneView, plan: Plan, target: string, key: string, mac: string): void {
  const name = view.zoneName;
  const requests = [...getMonitorIndexes(view).sbMonitorByKey.find(key)].filter(
    (monitor) => monitor.remote && TARGET_ZONE_OPTION.get(monitor) === target,
  );
  const existing = [...getMonitorIndexes(view).icSbMonitorByKey.find(key)].filter(
    (monitor) => monitor.source_availability_zone === name && monitor.target_availability_zone === target,
  );
  const monitor = target === "" || target === name ? undefined : requests[0];
  const wanted = monitor !== undefined && checkMonitorSupported(plan, "sb", monitor) ? monitor : undefined;
  const desired: DesiredRow<"icSb", "Service_Monitor">[] = [];
  const [icMonitor] = existing;
  // A restricted zone can update only the status, so any other change replaces the row.
  const getSettingsKey = (
    { type, options }: { type: string | null } & Pick<ServiceMonitor, "options">,
    srcMac: string,
  ) => (view.restricted ? JSON.stringify([type, srcMac, [...options].sort()]) : "");
  if (wanted !== undefined) {
    desired.push({
      keys: [getSettingsKey(getCommonColumns(wanted), mac)],
      initial: () => (icMonitor === undefined ? {} : { status: copyValue(icMonitor.status) }),
      columns: {
        ...getCommonColumns(wanted),
        src_mac: mac,
        source_availability_zone: name,
        target_availability_zone: target,
      },
      why: `service-monitors: SB Service_Monitor of ${wanted.logical_port} is for zone ${target}`,
    });
  }
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Service_Monitor",
    existing,
    matchKeys: (row) => [getSettingsKey(row, row.src_mac)],
    desired,
    deletionReason: ({ logical_port: port }) => {
      if (monitor === undefined)
        return `service-monitors: no SB Service_Monitor of ${port} for zone ${target}`;
      if (wanted !== undefined && existing.length === 1)
        return `service-monitors: the settings of the SB Service_Monitor of ${port} changed`;
      if (wanted !== undefined) return `service-monitors: duplicate IC-SB Service_Monitor of ${port}`;
      return `service-monitors: SB Service_Monitor of ${port} is ${describeRejection({ reason: "monitor-not-supported" })}`;
    },
  });
  if (wanted === undefined || icMonitor === undefined) return;
  // northd treats an empty status as available. In strict mode, the SB status therefore stays "offline" until
  // the other zone reports the first health check result.
  if (icMonitor.status === null && isStrict(view)) return;
  const why = `service-monitors: IC-SB Service_Monitor of ${icMonitor.logical_port} in zone ${target}`;
  updateRow(view, plan, "sb", "Service_Monitor", wanted, {
    columns: { status: copyValue(icMonitor.status) },
    why,
  });
}

/**
 * Runs a service monitor for a local backend on behalf of other zones, and copies the monitor's status to
 * IC-SB. A stopped backend is offline only in IC-SB. SB keeps the last result of the probes, so that a port
 * that was unbound for a moment does not have to pass the health check again.
 */
function planPull(view: ZoneView, plan: Plan, key: string, mac: string): void {
  const all = [...getMonitorIndexes(view).icSbMonitorByKey.find(key)]
    .filter((monitor) => monitor.target_availability_zone === view.zoneName)
    .sort((a, b) => (a._uuid < b._uuid ? -1 : 1));
  const requests = filterAcceptedMonitors(view, plan, all);
  const localMonitors = [...getMonitorIndexes(view).sbMonitorByKey.find(key)].filter(
    (monitor) => !monitor.remote,
  );
  // If northd has already created the same service monitor for a local load balancer, that SB row is reused
  // and never modified.
  const own = localMonitors.find((monitor) => !monitor.ic_learned);
  const learned = localMonitors.filter((monitor) => monitor.ic_learned);
  const [first] = requests;
  const port = first && view.sbIndexes.portByName.get(first.logical_port);
  const isStopped = requests.some((request) => isBackendStopped(view, request));
  // The row of a stopped backend outlives its port, so that a recreated port is offline until it is bound.
  const needsRow = isPortUp(port) || (isStopped && learned.length > 0);
  const usable = first !== undefined && needsRow && checkMonitorSupported(plan, "icSb", first);
  const other = usable ? findSharedBackendMonitor(view, key, first) : null;
  const desired: DesiredRow<"sb", "Service_Monitor">[] = [];
  if (usable && own === undefined && other === null) {
    const chassis = view.sb.Chassis.follow(port?.chassis);
    desired.push({
      keys: [""],
      columns: {
        ...getCommonColumns(first),
        options: acceptedOptions(view, plan, first),
        src_mac: mac,
        // As in OVN, the column keeps the last chassis of an unbound port.
        chassis_name: chassis?.name ?? learned[0]?.chassis_name ?? "",
        ic_learned: true,
        remote: false,
      },
      why: `service-monitors: IC-SB Service_Monitor of ${first.logical_port} from zone ${first.source_availability_zone}`,
    });
  }
  reconcileRows(view, plan, {
    database: "sb",
    table: "Service_Monitor",
    existing: learned,
    matchKeys: () => [""],
    desired,
    deletionReason: (row) => `service-monitors: ${describeRemoval(view, row, first ?? all[0])}`,
    // A row with a chassis is the only evidence that a deleted backend has stopped.
    mayBeHeld: (row) =>
      all.length === 0 &&
      (row.chassis_name !== "" || isPortUp(view.sbIndexes.portByName.get(row.logical_port))),
  });
  const found = usable ? (own ?? learned[0] ?? other?.row) : undefined;
  const status = isStopped ? "offline" : found && copyValue(found.status);
  if (status === undefined) return;
  for (const monitor of requests) {
    const why = `service-monitors: ${isStopped ? "stopped backend" : "SB Service_Monitor of"} ${monitor.logical_port}`;
    updateRow(view, plan, "icSb", "Service_Monitor", monitor, { columns: { status }, why });
  }
}

/**
 * Explains why a service monitor is removed from SB. The monitor was created for `request`, which came from
 * another zone.
 */
function describeRemoval(
  view: ZoneView,
  { logical_port: port }: ServiceMonitor,
  request: IcServiceMonitor | undefined,
): string {
  if (request === undefined) return `no other zone requests this service monitor for port ${port}`;
  const name = `IC-SB Service_Monitor of ${port} from zone ${request.source_availability_zone}`;
  const rejection = checkMonitorGuards(view, request);
  if (rejection !== null) return `${name} is ${describeRejection(rejection)}`;
  if (!isPortUp(view.sbIndexes.portByName.get(port))) return `port ${port} is missing from SB or is not up`;
  return `${name} is served by another SB Service_Monitor`;
}

/**
 * Finds an SB service monitor that already checks the requested backend, but from a different source address.
 *
 * @returns `{ row: undefined }` if another work item is about to create the SB monitor; null if this work
 * item must create the SB monitor.
 */
function findSharedBackendMonitor(
  view: ZoneView,
  key: string,
  request: IcServiceMonitor,
): { readonly row: ServiceMonitor | undefined } | null {
  const backend = backendKey(request);
  const rows = getMonitorIndexes(view)
    .sbMonitorByBackend.find(backend)
    .filter((row) => !row.remote);
  if (rows.length > 0) {
    const row = rows.find((other) => monitorKey(other) !== key);
    return row === undefined ? null : { row };
  }
  const isBefore = (other: IcServiceMonitor) => other._uuid < request._uuid && monitorKey(other) !== key;
  const others = getMonitorIndexes(view).icSbMonitorByBackend.find(backend);
  return others.some((other) => isBefore(other) && isMonitorAccepted(view, other))
    ? { row: undefined }
    : null;
}

/** Returns the Service_Monitor columns that SB and IC-SB have in common. */
function getCommonColumns(
  monitor: Pick<ServiceMonitor | IcServiceMonitor, keyof IcServiceMonitor & keyof ServiceMonitor>,
) {
  return {
    type: SUPPORTED_MONITOR_TYPE,
    ip: monitor.ip,
    port: monitor.port,
    protocol: copyProbeProtocol(monitor),
    src_ip: monitor.src_ip,
    logical_port: monitor.logical_port,
    options: monitor.options,
  } as const;
}

function checkMonitorSupported(
  plan: Plan,
  database: "sb" | "icSb",
  monitor: ServiceMonitor | IcServiceMonitor,
): boolean {
  const { type, protocol, logical_port: name } = monitor;
  if (isMonitorSupported(monitor)) return true;
  const subject: RowRef = { database, table: "Service_Monitor", uuid: monitor._uuid, name };
  const text = `Service_Monitor of ${name}: type ${type} with protocol ${protocol} is not supported across zones`;
  plan.explain?.({ reason: "monitor-not-supported", text, subject });
  return false;
}
