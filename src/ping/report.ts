import { isCutOffFromHypervisors } from "#core/model/gateways/tunnel-record";
import { formatAddress } from "#core/net/prefix";
import type { PingContext } from "./diagnose.ts";
import { diagnosePing } from "./diagnose.ts";
import type { TunnelHostState } from "./host-state.ts";
import type { HypervisorSessions } from "./hypervisor-sessions.ts";
import type { TunnelPort } from "./local-gateway.ts";
import type { PingDiagnosis } from "./verdicts.ts";
import { getWorstVerdict } from "./verdicts.ts";

/** The result for one pair of transit addresses. `json-schema/gateway-ping.json` describes the fields. */
export interface PingResult extends PingDiagnosis {
  readonly zone: string | null;
  readonly gateway: string | null;
  readonly transitSwitch: string;
  readonly localPort: string;
  readonly remotePort: string;
  readonly source: string | null;
  readonly destination: string | null;
  readonly tunnel: Pick<TunnelPort, "type" | "localIp" | "remoteIp" | "ipsec"> | null;
  readonly host?: TunnelHostState;
  readonly sent: number;
  readonly received: number | null;
  readonly pathMtu?: number | null;
  readonly answeredSize?: number | null;
  readonly gatewayMtu?: number | null;
  readonly remoteGatewayMtu?: number | null;
}

/** The output of `gateway ping`. */
export interface PingReport {
  readonly gateway: string;
  /** The worst verdict of all paths, or `failed` if all BFD sessions with hypervisors are down. */
  readonly verdict: PingDiagnosis["verdict"];
  readonly paths: readonly PingResult[];
  readonly untestedZones: PingContext["untestedZones"];
  /** The other tunnel addresses of the paths' remote gateways. ovn-controller can select one when it restarts. */
  readonly untestedAddresses: readonly Pick<TunnelPort, "chassis" | "remoteIp">[];
  /** The other ends of this gateway's BFD sessions that are not up. */
  readonly downBfdSessions: readonly Pick<TunnelPort, "chassis" | "remoteIp">[];
  readonly hypervisorSessions: HypervisorSessions;
}

function listUntestedAddresses({ gateway, measurements }: PingContext): PingReport["untestedAddresses"] {
  const used = measurements.flatMap(({ tunnel }) => tunnel ?? []);
  return [...new Set(used.map(({ chassis }) => chassis))].flatMap((chassis) => {
    // A gateway with several local addresses has several tunnels to each remote address.
    const listAddresses = (tunnels: readonly TunnelPort[]) =>
      new Set(tunnels.filter((tunnel) => tunnel.chassis === chassis).map(({ remoteIp }) => remoteIp));
    const tested = listAddresses(used);
    const untested = [...listAddresses(gateway.tunnels)].filter((address) => !tested.has(address));
    return untested.sort().map((remoteIp) => ({ chassis, remoteIp }));
  });
}

/** Diagnoses all measurements. */
export function buildPingReport(context: PingContext, hypervisorSessions: HypervisorSessions): PingReport {
  const paths = context.measurements.map((measurement): PingResult => {
    const { target, tunnel, sent, received, mtu, gatewayMtu } = measurement;
    const host = tunnel !== null && received === 0 && context.hostStates.get(tunnel);
    const { verdict, reason, hints } = diagnosePing(measurement, context);
    return {
      zone: target.zone,
      gateway: target.gateway,
      transitSwitch: target.local.transitSwitch,
      localPort: target.local.routerPort.logical_port,
      remotePort: target.remotePort,
      source: target.addresses && formatAddress(target.addresses.source.address),
      destination: target.addresses && formatAddress(target.addresses.destination.address),
      tunnel: tunnel && {
        type: tunnel.type,
        localIp: tunnel.localIp,
        remoteIp: tunnel.remoteIp,
        ipsec: tunnel.ipsec,
      },
      ...(host && { host }),
      sent,
      received,
      ...(mtu && { pathMtu: mtu.path, answeredSize: mtu.answered }),
      ...(gatewayMtu !== undefined && { gatewayMtu }),
      ...(target.remoteRouterPort && { remoteGatewayMtu: target.remoteRouterPort.gatewayMtu }),
      verdict,
      reason,
      hints,
    };
  });
  return {
    gateway: context.gateway.name,
    verdict: isCutOffFromHypervisors(hypervisorSessions) ? "failed" : getWorstVerdict(paths),
    paths,
    untestedZones: context.untestedZones,
    untestedAddresses: listUntestedAddresses(context),
    downBfdSessions: context.gateway.tunnels
      .filter(({ bfd }) => bfd === "down")
      .map(({ chassis, remoteIp }) => ({ chassis, remoteIp })),
    hypervisorSessions,
  };
}
