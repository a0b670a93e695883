// Derives a verdict, and the next things to check, from the measurements.

import type { TunnelCause } from "#core/model/gateways/tunnel-record";
import { NORTHD_LIMITATIONS } from "#core/model/releases/release-table";
import { addressKey } from "#core/model/tables/keys";
import { formatAddress } from "#core/net/prefix";
import { suggestCommand } from "#core/util/suggested-commands";
import { canCarryDatapathKey } from "#deployment/gateways/tunnels";
import { diagnoseMtu } from "./diagnose-mtu.ts";
import type { TunnelHostState } from "./host-state.ts";
import type { LocalGateway, TunnelPort } from "./local-gateway.ts";
import type { PingMeasurement } from "./measure.ts";
import type { PingTarget } from "./targets.ts";
import type { PingDiagnosis } from "./verdicts.ts";

/** A diagnosis with the cause that the watcher records. Only the failures that the watcher can find have a cause. */
export interface DiagnosisWithCause extends PingDiagnosis {
  readonly cause?: TunnelCause | undefined;
}

/** The facts about this gateway that help to explain a measurement. */
export interface PingContext {
  readonly gateway: Pick<LocalGateway, "name" | "hasFlowBasedTunnels" | "tunnels">;
  /** The IP addresses of this host, in canonical form. */
  readonly hostAddresses: readonly string[];
  /** The state on this host of the tunnels that got no reply. */
  readonly hostStates: ReadonlyMap<TunnelPort, TunnelHostState>;
  /** The other zones that have no target, or null if IC-SB is unreadable. */
  readonly untestedZones: readonly string[] | null;
  /** The measurements of all targets. */
  readonly measurements: readonly PingMeasurement[];
}

function suggestDoctor(): string {
  return `run \`${suggestCommand("doctor")}\``;
}

/** Interprets a measurement. Only a target that replied to every request can be healthy. */
export function diagnosePing(measurement: PingMeasurement, context: PingContext): DiagnosisWithCause {
  const { target, tunnel, sent, received, mtu } = measurement;
  const { remotePort, gateway: remote } = target;
  const local = context.gateway.name;
  if (!target.isInSb)
    return diagnosis(
      "failed",
      `port ${remotePort} is in IC-SB but not in this zone's SB`,
      "check that this zone's ovn-ic and ovn-northd are running",
      suggestDoctor(),
    );
  if (remote === null)
    return diagnosis("failed", `port ${remotePort} is not bound to a gateway`, suggestDoctor());
  if (tunnel === null && context.gateway.hasFlowBasedTunnels)
    return diagnosis("unknown", "not tested: flow-based tunnels are not supported");
  if (tunnel === null)
    return failure(
      "no-tunnel-port",
      `no tunnel port to ${remote}`,
      `check that ovn-controller is running on ${local}`,
      `check that ${local} and ${remote} have a common ovn-encap-type and matching ovn-transport-zones`,
    );
  if (tunnel.ofport === null)
    return failure(
      "tunnel-port-down",
      `tunnel port ${tunnel.name} is down: ${tunnel.error ?? "the interface was not created"}`,
      `check the log of ovs-vswitchd on ${local}`,
    );
  if (target.addresses === null)
    return diagnosis(
      "unknown",
      `not tested: ${target.local.routerPort.logical_port} and ${remotePort} have no common subnet`,
      suggestDoctor(),
    );
  if (sent === 0)
    return diagnosis(
      "unknown",
      `not tested: ofproto/trace shows that a request would not leave through tunnel port ${tunnel.name}`,
      `check that ovn-controller is running on ${local}, and that no ACL on ${target.local.transitSwitch} drops ICMP`,
      "otherwise, this OVN release may use an unsupported OpenFlow pipeline",
    );
  if (received === null)
    return diagnosis(
      "unknown",
      "cannot count the replies: the temporary flows were removed",
      "run the command again",
    );
  if (received === 0) {
    const host = context.hostStates.get(tunnel);
    const facts = host === undefined ? "" : ` (${describeRoute(host, tunnel)}; ${describeIpsec(host)})`;
    const { cause, hints } = explainNoReply(measurement, tunnel, context);
    return failure(cause, `no reply${facts}`, ...hints);
  }
  if (measurement.dropsReplies === true)
    return diagnosis(
      "failed",
      `the tunnel works, but ${local} drops the replies before they reach the router`,
      ...listPointToPointHints(target, "local"),
      `check that ${target.local.routerPort.logical_port} is enabled, and that no ACL on ${target.local.transitSwitch} drops ICMP`,
      suggestDoctor(),
    );
  if (received < sent)
    return diagnosis(
      "degraded",
      `${sent - received} of ${sent} packets lost`,
      `check the underlay between ${tunnel.localIp} and ${tunnel.remoteIp} for congestion and errors`,
    );
  return mtu === undefined
    ? diagnosis("healthy", null)
    : diagnoseMtu(measurement, mtu, tunnel, context.measurements);
}

function describeRoute({ route }: TunnelHostState, { remoteIp }: TunnelPort): string {
  if (route.state === "unknown") return `source address unknown: ${route.reason}`;
  return route.state === "present" ? `source address ${route.source}` : `no route to ${remoteIp}`;
}

function describeIpsec({ securityAssociation: association }: TunnelHostState): string {
  switch (association.state) {
    case "not-configured":
      return "IPsec not configured";
    case "unsupported":
      return "IPsec not supported by the userspace datapath";
    case "present":
      return "IPsec security association established";
    case "absent":
      return "IPsec security association missing";
    case "unknown":
      return `IPsec security association unknown: ${association.reason}`;
  }
}

/** A possible cause of a missing reply, and the things to check for it. */
interface Explanation {
  readonly cause?: TunnelCause;
  readonly hints: readonly string[];
}

function explainNoReply({ target }: PingMeasurement, tunnel: TunnelPort, context: PingContext): Explanation {
  const { gateway, hostAddresses, measurements } = context;
  const { transitSwitch, switchKey, routerPort, publishedGateway } = target.local;
  if (publishedGateway !== null && publishedGateway !== gateway.name)
    return {
      hints: [
        `other zones do not reply to ${gateway.name}, because IC-SB binds ${routerPort.logical_port} to ${publishedGateway || "no gateway"}`,
        suggestDoctor(),
      ],
    };
  const filters = `check that ICMP is not dropped by an ACL on ${transitSwitch} or by a policy on the remote router`;
  if (!canCarryDatapathKey(tunnel.type, switchKey))
    return {
      cause: "key-too-large",
      hints: [
        `the tunnel key of ${transitSwitch} (${switchKey}) is too large for VXLAN; use Geneve on both gateways`,
      ],
    };
  const subnetHints = listPointToPointHints(target, "remote");
  if (measurements.some((other) => other.tunnel === tunnel && (other.received ?? 0) > 0))
    return {
      cause: "no-reply",
      hints: [...subnetHints, `the tunnel works for other addresses; ${filters}`, suggestDoctor()],
    };
  // The address can be missing for a valid reason, such as NAT in the underlay, so the other hints still apply.
  const addressHints = listEncapIps(tunnel)
    .filter((ip) => !hostAddresses.includes(ip))
    .map((ip) => `check external_ids:ovn-encap-ip on ${gateway.name}: ${ip} is not an address of this host`);
  const addressCause = addressHints.length > 0 ? "encap-ip-not-local" : null;
  const route = explainRoute(tunnel, context);
  const hostHints = [...(route?.hints ?? []), ...listIpsecHints(tunnel, context)];
  // A wrong route or address also prevents a security association, so IPsec is the last cause.
  if (hostHints.length > 0)
    return {
      cause: route?.cause ?? addressCause ?? "no-ipsec-association",
      hints: [...addressHints, ...hostHints],
    };
  // The missing reply does not indicate an underlay fault. The requests of the other gateway are not dropped.
  if (subnetHints.length > 0)
    return {
      cause: addressCause ?? "no-reply",
      hints: [
        ...addressHints,
        ...subnetHints,
        `to test the tunnel, run \`ovn-icctl gateway ping\` on ${tunnel.chassis}`,
        filters,
      ],
    };
  // This host shows no fault, which leaves the underlay and the remote zone.
  const hints = [
    ...addressHints,
    formatFirewallHint(tunnel),
    `check that ${tunnel.chassis} has the address ${tunnel.remoteIp}, and runs ovs-vswitchd and ovn-controller; run \`ovn-icctl gateway ping\` there`,
    filters,
    `${suggestDoctor()} to check that both zones use the same tunnel keys, MAC addresses and IPsec setting`,
  ];
  return { cause: addressCause ?? "no-reply", hints };
}

/** Names a /31 whose lower end may drop the packets of the other end. The gateway cannot read the releases. */
function listPointToPointHints({ addresses }: PingTarget, dropper: "local" | "remote"): string[] {
  if (addresses?.lowerEnd !== dropper) return [];
  const upper = formatAddress((dropper === "local" ? addresses.destination : addresses.source).address);
  const fixed = NORTHD_LIMITATIONS["drops-upper-address-of-31"].until.join(", ");
  return [
    `the ${dropper} router may drop packets from ${upper}, because an old ovn-northd takes the upper address of a /31 for a broadcast address (fixed in ${fixed}); use a /30, or upgrade OVN`,
  ];
}

function explainRoute(
  tunnel: TunnelPort,
  { gateway, hostAddresses, hostStates }: PingContext,
): Explanation | null {
  const route = hostStates.get(tunnel)?.route;
  if (route?.state === "absent")
    return { cause: "no-route", hints: [`add a route to ${tunnel.remoteIp} on ${gateway.name}`] };
  const encapIps = listEncapIps(tunnel);
  if (route?.state !== "present" || encapIps.includes(route.source)) return null;
  // Behind NAT, the source address is expected to differ.
  if (!encapIps.some((ip) => hostAddresses.includes(ip))) return null;
  const hints = [
    `the route to ${tunnel.remoteIp} selects the source address ${route.source}, but ${tunnel.chassis} accepts only the ovn-encap-ip ${tunnel.localIp}`,
    `correct the route, or run on ${gateway.name}: ovs-vsctl set Open_vSwitch . external_ids:ovn-set-local-ip=true`,
  ];
  return { cause: "wrong-source-address", hints };
}

function listIpsecHints(tunnel: TunnelPort, { gateway, hostStates }: PingContext): string[] {
  if (hostStates.get(tunnel)?.securityAssociation.state !== "absent") return [];
  return [
    `${suggestDoctor()} to check that both zones enable IPsec`,
    `check that ovs-monitor-ipsec and the IKE daemon run on ${gateway.name} and ${tunnel.chassis}, and check their logs for rejected certificates`,
    formatFirewallHint(tunnel),
  ];
}

function formatFirewallHint({ ipsec, udpPort, localIp, remoteIp }: TunnelPort): string {
  const subject = ipsec ? `ESP and UDP ports 500, 4500 and ${udpPort} are` : `UDP port ${udpPort} is`;
  return `check that ${subject} open in both directions between ${localIp} and ${remoteIp}`;
}

function listEncapIps({ localIp }: TunnelPort): string[] {
  return localIp.split(",").map((text) => addressKey(text.trim()));
}

function failure(cause: TunnelCause | undefined, reason: string, ...hints: string[]): DiagnosisWithCause {
  return { verdict: "failed", cause, reason, hints };
}

function diagnosis(
  verdict: PingDiagnosis["verdict"],
  reason: string | null,
  ...hints: string[]
): PingDiagnosis {
  return { verdict, reason, hints };
}
