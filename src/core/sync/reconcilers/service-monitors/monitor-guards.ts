/**
 * Validation and limits for the service monitors that other zones request. These checks are needed because
 * any client that can write to IC-SB can request any monitor.
 */
import type { Diagnostic, RowRef, ZoneView } from "#core/model/index";
import { isStrict, memoizePerPass, zoneOptionRef } from "#core/model/index";
import { hostKeys, isMacKey } from "#core/net/port-addresses";
import type { ServiceMonitor } from "#core/schema/ic-sb";
import {
  DENY_MONITORS_OPTION,
  LEARN_MONITORS_OPTION,
  MAX_MONITORS_OPTION,
  STRICT_OPTION,
  TARGET_ZONE_OPTION,
} from "#core/schema/keys/index";
import type { PortBinding } from "#core/schema/sb";
import type { Plan } from "#core/sync/plan/index";
import type { Rejection } from "../shared/rejection.ts";
import { warnInvalidNumber } from "../shared/rejection.ts";
import { getMonitorIndexes, monitorHostKey, monitorKey } from "./tables.ts";

/** The only supported type of service monitor. This type is assumed if the schema has no `type` column. */
export const SUPPORTED_MONITOR_TYPE = "load-balancer";

/** The NB_Global options that affect all service monitors. */
export const MONITOR_OPTIONS = [
  STRICT_OPTION,
  LEARN_MONITORS_OPTION,
  DENY_MONITORS_OPTION,
  MAX_MONITORS_OPTION,
] as const;

/** The keys of Service_Monitor.options that are documented in ovn-sb(5). */
const KNOWN_OPTIONS = ["interval", "timeout", "success_count", "failure_count"];

/**
 * Checks the service monitors that other zones have requested. Returns the monitors that pass all checks. The
 * rejected monitors are reported.
 */
export function filterAcceptedMonitors(
  view: ZoneView,
  plan: Plan,
  requests: readonly ServiceMonitor[],
): ServiceMonitor[] {
  return requests.filter((monitor) => {
    const rejection = checkZonePolicy(view, monitor) ?? checkAddresses(view, monitor);
    if (rejection === null) return isWithinLimit(view, plan, monitor);
    if (rejection.quiet) plan.explain?.(toDiagnostic(monitor, rejection));
    else plan.reject(toDiagnostic(monitor, rejection));
    return false;
  });
}

interface MonitorRejection extends Rejection {
  readonly text: string;
  /**
   * Whether the rejection results from a policy that the administrator configured. Such a rejection causes no
   * warning.
   */
  readonly quiet: boolean;
}

function checkZonePolicy(
  view: ZoneView,
  { source_availability_zone: zone }: ServiceMonitor,
): MonitorRejection | null {
  if (!LEARN_MONITORS_OPTION.get(view))
    return {
      reason: "monitor-learning-off",
      text: `NB_Global.options:${LEARN_MONITORS_OPTION.name} is false`,
      quiet: true,
      decidedBy: zoneOptionRef(view, LEARN_MONITORS_OPTION),
    };
  const denied = DENY_MONITORS_OPTION.get(view)?.split(",") ?? [];
  if (denied.some((name) => name.trim() === zone))
    return {
      reason: "monitor-zone-denied",
      text: `NB_Global.options:${DENY_MONITORS_OPTION.name} contains ${zone}`,
      quiet: true,
      decidedBy: zoneOptionRef(view, DENY_MONITORS_OPTION),
    };
  return null;
}

/**
 * Validates the addresses of a service monitor in strict mode. If the addresses of the monitored port are
 * unknown, any `ip` is accepted.
 */
function checkAddresses(
  view: ZoneView,
  { ip, src_ip, logical_port: name }: ServiceMonitor,
): MonitorRejection | null {
  if (!isStrict(view)) return null;
  const port = view.sbIndexes.portByName.get(name);
  const addresses = port === undefined ? [] : listPortIps(port);
  const target = monitorHostKey(ip);
  if (target === null || (addresses.length > 0 && !addresses.includes(target)))
    return { reason: "monitor-ip-port-mismatch", text: `${ip} is not an address of ${name}`, quiet: false };
  const source = monitorHostKey(src_ip);
  if (source !== null && !addresses.includes(source) && !view.nbIndexes.routerPortByAddress.has(source))
    return null;
  const text = `source address ${src_ip} ${source === null ? "is invalid" : "belongs to this zone"}`;
  return { reason: "monitor-source-not-remote", text, quiet: false };
}

/** Returns the IP addresses of a port, or an empty list if they are unknown. */
function listPortIps({ mac }: PortBinding): string[] {
  // A port with the address "unknown" can use any address.
  if (mac.includes("unknown")) return [];
  return hostKeys(mac).filter((key) => !isMacKey(key));
}

/**
 * Checks whether a zone has requested more service monitors than the limit allows. The count includes
 * `removedCount` monitors that were just deleted. When a zone exceeds the limit, a change to one monitor can
 * affect which of the zone's other monitors are accepted.
 */
export function exceedsMonitorLimit(view: ZoneView, zone: string, removedCount: number): boolean {
  const limit = MAX_MONITORS_OPTION.get(view);
  return limit !== null && getMonitorIndexes(view).icSbMonitorBySource.count(zone) + removedCount > limit;
}

/**
 * Checks whether a service monitor from another zone targets this zone and passes validation and all limits.
 */
export function isMonitorAccepted(view: ZoneView, monitor: ServiceMonitor): boolean {
  return monitor.target_availability_zone === view.zoneName && checkMonitorGuards(view, monitor) === null;
}

/**
 * Checks a service monitor that another zone has requested. Returns the first reason to reject the monitor,
 * or null if the monitor is accepted. Logs nothing.
 */
export function checkMonitorGuards(view: ZoneView, monitor: ServiceMonitor): Rejection | null {
  if (!isMonitorSupported(monitor)) return { reason: "monitor-not-supported" };
  const rejection = checkZonePolicy(view, monitor) ?? checkAddresses(view, monitor);
  if (rejection !== null) return rejection;
  if (getRankOverLimit(view, monitor) === null) return null;
  return { reason: "too-many-monitors", decidedBy: zoneOptionRef(view, MAX_MONITORS_OPTION) };
}

/**
 * Ranks a service monitor among all monitors from the same zone. Returns the rank if it exceeds the limit, or
 * null otherwise.
 */
function getRankOverLimit(view: ZoneView, monitor: ServiceMonitor): number | null {
  const limit = MAX_MONITORS_OPTION.get(view);
  const zone = monitor.source_availability_zone;
  if (limit === null || getMonitorIndexes(view).icSbMonitorBySource.count(zone) <= limit) return null;
  const rank = rankMonitors(view, zone).get(monitorKey(monitor));
  // A monitor that cannot run does not count toward the limit.
  return rank === undefined || rank < limit ? null : rank;
}

function isWithinLimit(view: ZoneView, plan: Plan, monitor: ServiceMonitor): boolean {
  warnInvalidNumber(view, plan, MAX_MONITORS_OPTION);
  const rank = getRankOverLimit(view, monitor);
  if (rank === null) return true;
  const limit = MAX_MONITORS_OPTION.get(view);
  const zone = monitor.source_availability_zone;
  const diagnostic = toDiagnostic(monitor, {
    reason: "too-many-monitors",
    text: `${MAX_MONITORS_OPTION.name} is ${limit}`,
    quiet: true,
  });
  plan.explain?.(diagnostic);
  if (rank === limit)
    plan.warn({
      ...diagnostic,
      text: `zone ${zone} requests ${rankMonitors(view, zone).size} service monitors, but NB_Global.options:${MAX_MONITORS_OPTION.name} is ${limit}: ignoring the newest monitors`,
    });
  return false;
}

/**
 * Ranks the service monitors that a zone requests, and returns the rank for each monitor key. Monitors that
 * are already running come first. Monitors that cannot run are omitted.
 */
const rankMonitors = memoizePerPass((view: ZoneView, zone: string): ReadonlyMap<string, number> => {
  const keys = new Set<string>();
  for (const monitor of getMonitorIndexes(view).icSbMonitorBySource.find(zone)) {
    const targetsThisZone = monitor.target_availability_zone === view.zoneName;
    if (
      targetsThisZone &&
      isPortUp(view.sbIndexes.portByName.get(monitor.logical_port)) &&
      isMonitorSupported(monitor) &&
      checkAddresses(view, monitor) === null
    )
      keys.add(monitorKey(monitor));
  }
  const isRun = (key: string) =>
    getMonitorIndexes(view)
      .sbMonitorByKey.find(key)
      .some((row) => row.ic_learned);
  const [run, fresh] = [[...keys].filter(isRun), [...keys].filter((key) => !isRun(key))];
  return new Map([...run.sort(), ...fresh.sort()].map((key, rank) => [key, rank]));
});

/** Checks whether IC-SB can represent a monitor. */
export function isMonitorSupported(monitor: {
  readonly type: string | null;
  readonly protocol: string | null;
}): boolean {
  const { type, protocol } = monitor;
  return (type === null || type === SUPPORTED_MONITOR_TYPE) && protocol !== "icmp";
}

export function isPortUp(port: PortBinding | undefined): boolean {
  return port !== undefined && port.up !== null;
}

/**
 * Returns the service monitor options that should be copied to SB. In strict mode, unknown options are
 * removed.
 */
export function acceptedOptions(
  view: ZoneView,
  plan: Plan,
  monitor: ServiceMonitor,
): ReadonlyMap<string, string> {
  const { options, target_availability_zone: zone } = monitor;
  if (!isStrict(view)) return options;
  const isKnown = ([name, value]: readonly [string, string]) =>
    KNOWN_OPTIONS.includes(name) || (name === TARGET_ZONE_OPTION.name && value === zone);
  const kept = [...options].filter(isKnown);
  if (kept.length === options.size) return options;
  const names = [...options].filter((pair) => !isKnown(pair)).map(([name]) => name);
  const text = `ignoring unknown options ${names.join(", ")}`;
  plan.reject(toDiagnostic(monitor, { reason: "monitor-option-unknown", text, quiet: false }));
  return new Map(kept);
}

function toDiagnostic(monitor: ServiceMonitor, { reason, text }: MonitorRejection): Diagnostic {
  const { logical_port: name, ip, port, source_availability_zone: zone } = monitor;
  const subject: RowRef = { database: "icSb", table: "Service_Monitor", uuid: monitor._uuid, name };
  return {
    reason,
    text: `service monitor of ${name} (${ip} port ${port}) requested by zone ${zone}: ${text}`,
    subject,
  };
}
