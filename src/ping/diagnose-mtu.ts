// Compares the size limit of a path with `gateway_mtu` at both ends. Each port protects only the packets that it sends.

import { shellQuote } from "#core/util/printable";
import type { TunnelPort } from "./local-gateway.ts";
import type { MtuMeasurement, PingMeasurement } from "./measure.ts";
import { getStandardMtu, MAX_TESTED_MTU } from "./path-mtu.ts";
import type { PathEnd, PingTarget } from "./targets.ts";
import type { PingDiagnosis } from "./verdicts.ts";

/**
 * Interprets the MTU of a path that carries small packets.
 *
 * @param measurements those of all targets
 */
export function diagnoseMtu(
  { target, gatewayMtu = null }: PingMeasurement,
  { path, answered }: MtuMeasurement,
  tunnel: TunnelPort,
  measurements: readonly PingMeasurement[],
): PingDiagnosis {
  const { local, remoteRouterPort: remote } = target;
  const localPort = {
    name: local.routerPort.logical_port,
    manifest: target.localManifest,
    gatewayMtu,
  };
  const ends = remote === undefined ? [localPort] : [localPort, remote];
  // Without gateway_mtu, VMs are assumed to have the usual MTU.
  const getRequired = (port: PathEnd) => port.gatewayMtu ?? getStandardMtu(tunnel);
  if (path === null || (answered === null && ends.some((port) => path < getRequired(port))))
    return {
      verdict: "unknown",
      reason: "cannot measure the MTU: the replies were inconsistent",
      hints: ["run the command again"],
    };
  // A sender adapts to an ICMP error, so only packets that get no response are a problem.
  const limit = answered ?? path;
  const isDegraded = ends.some((port) => limit < getRequired(port));
  if (!isDegraded && limit >= (gatewayMtu ?? MAX_TESTED_MTU))
    return { verdict: "healthy", reason: null, hints: [] };

  // A single value applies to all paths of a port.
  const findSmallest = (sharesPort: (other: PingTarget) => boolean) =>
    measurements
      .filter((other) => sharesPort(other.target))
      .reduce((least, { mtu }) => Math.min(least, mtu?.answered ?? mtu?.path ?? least), limit);
  const lacking = ends.filter((port) => limit < (port.gatewayMtu ?? MAX_TESTED_MTU));
  // An ICMP error shows that the remote port has a value that the underlay carries.
  const remoteLacksMtu = remote === undefined ? limit === path : lacking.includes(remote);
  const remoteZone = target.zone === null ? `the zone of ${target.remotePort}` : `zone ${target.zone}`;
  const fixes = [
    ...(lacking.includes(localPort)
      ? [
          suggestMtu(
            "this zone",
            localPort,
            findSmallest((other) => other.local === local),
          ),
        ]
      : []),
    ...(remoteLacksMtu
      ? [
          suggestMtu(
            remoteZone,
            remote ?? target.remotePort,
            findSmallest((other) => other.remotePort === target.remotePort),
          ),
        ]
      : []),
  ];
  const settings = lacking.map(
    (port) =>
      `gateway_mtu of ${port.name}${port === remote ? ` in ${remoteZone}` : ""} is ${port.gatewayMtu ?? "not set"}`,
  );
  const discovery = limit > path ? `path MTU discovery finds ${path} bytes, but ` : "";
  const reason = `${discovery}packets larger than ${limit} bytes are dropped, and ${settings.join(", and ")}`;
  if (!isDegraded)
    return { verdict: "healthy", reason, hints: fixes.map((fix) => `if a VM has a larger MTU, then ${fix}`) };
  const hints = [...fixes, `or increase the underlay MTU between ${tunnel.localIp} and ${tunnel.remoteIp}`];
  if (remote === undefined || !remoteLacksMtu)
    hints.push(
      `if the remote port has gateway_mtu, check that no ACL on ${local.transitSwitch} drops its ICMP errors`,
    );
  return { verdict: "degraded", reason, hints };
}

/** @param port a router port, or the name of its switch port if the zone's NB was not read */
function suggestMtu(zone: string, port: PathEnd | string, mtu: number): string {
  const format = (record: string) => `ovn-nbctl set Logical_Router_Port ${record} options:gateway_mtu=${mtu}`;
  if (typeof port === "string")
    return `in ${zone}, unless the router port of ${port} has a smaller value, run: ${format("<PORT>")}`;
  return port.manifest === undefined
    ? `in ${zone}, run: ${format(shellQuote([port.name]))}`
    : `in ${zone}, set gateway_mtu to ${mtu} for port ${port.name} in manifest "${port.manifest}", and apply it`;
}
