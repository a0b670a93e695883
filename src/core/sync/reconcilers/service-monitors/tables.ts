/** Schema feature, indexes and monitor conditions of the service monitor reconciler. */
import type { SchemaFeature } from "#core/model/index";
import { defineIndexes, joinKey } from "#core/model/index";
import { formatAddress, parseAddress } from "#core/net/prefix";
import type { MonitorCondition } from "#core/sync/plan/index";
import {
  identityWatches,
  listMonitoredPorts,
  listOwnZoneUuids,
  matchAnyOf,
} from "../shared/monitor-conditions.ts";

/** The schema feature for health checks of load balancer backends in other zones. */
export const SERVICE_MONITORS_FEATURE: SchemaFeature = {
  name: "service monitors",
  requires: [
    { database: "icSb", table: "Service_Monitor" },
    { database: "sb", table: "Service_Monitor", column: "ic_learned" },
  ],
};

/** Returns the indexes that are used only by the code in this directory. */
export const getMonitorIndexes = defineIndexes(({ sb, icSb }) => ({
  sbMonitorByKey: sb.Service_Monitor.indexBy("monitor", monitorKey),
  sbMonitorByBackend: sb.Service_Monitor.indexBy("backend", backendKey),
  icSbMonitorByKey: icSb.Service_Monitor.indexBy("monitor", monitorKey),
  icSbMonitorByBackend: icSb.Service_Monitor.indexBy("backend", backendKey),
  icSbMonitorByPort: icSb.Service_Monitor.index("logical_port"),
  icSbMonitorBySource: icSb.Service_Monitor.index("source_availability_zone"),
  icSbMonitorBySourceAddress: icSb.Service_Monitor.indexBy(
    "source address",
    (row) => monitorHostKey(row.src_ip) ?? undefined,
  ),
}));

/** Returns the key that identifies a service monitor in both SB and IC-SB. */
export function monitorKey(monitor: {
  readonly logical_port: string;
  readonly port: number | bigint;
  readonly type: string | null;
  readonly ip: string;
  readonly src_ip: string;
  readonly protocol: string | null;
}): string {
  const { logical_port, port, ip, src_ip } = monitor;
  // Older schemas have no type column and support only load balancer monitors.
  // biome-ignore lint/plugin: the type is only a part of the key
  const type = monitor.type ?? "load-balancer";
  return joinKey(logical_port, String(port), type, ip, src_ip, monitor.protocol ?? "");
}

/**
 * Returns the index key of a monitor address, or null unless the text is exactly one IP address. northd may
 * enclose an IPv6 address in brackets.
 */
export function monitorHostKey(text: string): string | null {
  const address = parseAddress(text.replace(/^\[(.*:.*)\]$/, "$1"));
  return address && formatAddress(address);
}

/**
 * Returns the key that identifies the backend of a service monitor. SB has one Service_Monitor row per
 * backend, regardless of the source address.
 */
export function backendKey(monitor: {
  readonly logical_port: string;
  readonly port: number | bigint;
  readonly ip: string;
  readonly protocol: string | null;
}): string {
  const { logical_port, port, ip, protocol } = monitor;
  return joinKey(logical_port, ip, String(port), protocol ?? "");
}

const icServiceMonitorCondition: MonitorCondition = {
  database: "icSb",
  table: "Service_Monitor",
  watches: identityWatches,
  where: (view) => {
    const rows = view.icSb.Availability_Zone.follow(listOwnZoneUuids(view)).map(({ name }) => name);
    const names = view.zone === null ? rows : [...rows, view.zoneName];
    return [
      ...matchAnyOf("source_availability_zone", names),
      ...matchAnyOf("target_availability_zone", names),
    ];
  },
};

const sbServiceMonitorCondition: MonitorCondition = {
  database: "sb",
  table: "Service_Monitor",
  watches: { ...identityWatches, icSb: { Service_Monitor: () => true, ...identityWatches.icSb } },
  where: (view) =>
    view.supports(SERVICE_MONITORS_FEATURE)
      ? [
          ["remote", "==", true],
          ["ic_learned", "==", true],
          ...matchAnyOf("logical_port", listMonitoredPorts(view)),
        ]
      : false,
};

/** Selects the service monitors that this zone requests or runs for another zone. */
export const SERVICE_MONITOR_CONDITIONS: readonly MonitorCondition[] = [
  icServiceMonitorCondition,
  sbServiceMonitorCondition,
];
