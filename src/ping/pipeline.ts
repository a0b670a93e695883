// Describes how a request enters OVN's OpenFlow pipeline, and traces requests and responses through it.

import type { EchoEndpoint, EchoResponseKind } from "#core/net/echo-request";
import type { TunnelPort } from "./local-gateway.ts";
import type { FlowFields } from "./openflow.ts";
import { formatFields } from "./openflow.ts";
import type { SwitchConnection } from "./switch-connection.ts";
import type { ActiveTransitPort } from "./targets.ts";

/** The OpenFlow table in which OVN's logical ingress pipeline starts (ovn-architecture(7)). */
export const INGRESS_TABLE = 8;
/** Limits the passes of one packet through connection tracking. A transit switch needs at most two. */
const MAX_RECIRCULATIONS = 4;
const ETHERNET_HEADER_BYTES = 14;

/** The ICMP fields of each kind of response, by address family. */
const RESPONSE_FIELDS = {
  reply: { 4: { icmp_type: 0 }, 6: { icmpv6_type: 129 } },
  "too-big": { 4: { icmp_type: 3, icmp_code: 4 }, 6: { icmpv6_type: 2 } },
} as const;
/** The connection tracking state of each response to a tracked request. A stateful ACL allows both. */
const TRACKED_RESPONSE_STATES = { reply: "trk,est,rpl", "too-big": "trk,rel,rpl" } as const;

/** The path of the echo requests for one pair of transit addresses. */
export interface EchoPath {
  readonly port: ActiveTransitPort;
  /** The tunnel key of the remote port. */
  readonly remoteKey: number;
  readonly source: EchoEndpoint;
  readonly destination: EchoEndpoint;
  /** The tunnels on which a reply can arrive. */
  readonly tunnels: readonly TunnelPort[];
  /** Whether the requests pass through connection tracking. */
  readonly isTracked: boolean;
}

/** The outcome of `traceRequest`. */
export interface RequestTrace {
  /** The OpenFlow numbers of the tunnel ports that would send the request. */
  readonly outputs: readonly number[];
  /** Whether the request passes through connection tracking, as it does behind a stateful ACL. */
  readonly isTracked: boolean;
}

/** Returns the fields that OVN sets when the local router sends a packet to the transit switch. */
export function getInjectionFields({ switchKey, switchPort, conntrackZone }: ActiveTransitPort) {
  return { metadata: switchKey, reg13: conntrackZone, reg14: Number(switchPort.tunnel_key) };
}

/**
 * Returns the OpenFlow fields of a response that arrives through `tunnel`. The fields include the tunnel keys and
 * the MAC address, because a reply with an outdated value crosses the tunnel but never reaches the router.
 * ovn-architecture(7) describes the encoding of the keys.
 */
export function getResponseFields(path: EchoPath, tunnel: TunnelPort, kind: EchoResponseKind): FlowFields {
  const { port, remoteKey, source, destination } = path;
  const localKey = Number(port.switchPort.tunnel_key);
  return {
    in_port: Number(tunnel.ofport),
    ...(tunnel.type === "vxlan"
      ? { tun_id: (localKey << 12) | (port.switchKey & 0xfff) }
      : { tun_id: port.switchKey, tun_metadata0: (remoteKey << 16) | localKey }),
    eth_src: destination.mac,
    eth_dst: source.mac,
    ...(source.address.family === 4
      ? { eth_type: 0x0800, ip_proto: 1, ip_src: destination.address, ip_dst: source.address }
      : { eth_type: 0x86dd, ip_proto: 58, ipv6_src: destination.address, ipv6_dst: source.address }),
    ...RESPONSE_FIELDS[kind][source.address.family],
  };
}

/** Traces a hexadecimal frame from the local router as the start of a new connection. The frame is not sent. */
export async function traceRequest(
  connection: SwitchConnection,
  port: ActiveTransitPort,
  frame: string,
): Promise<RequestTrace> {
  const outputs: number[] = [];
  const actions = Object.entries(getInjectionFields(port)).map(
    ([name, value]) => `set_field:${value}->${name}`,
  );
  const passes = [["in_port=controller", frame, `${actions.join(",")},resubmit(,${INGRESS_TABLE})`]];
  for (const args of passes) {
    const trace = await connection.appctl("ofproto/trace-packet-out", connection.bridge, ...args);
    for (const [, ofport] of trace.matchAll(/output:(\d+)\s+-> output to \w+ tunnel/g))
      outputs.push(Number(ofport));
    // This command stops with "Recirculation conflict" after connection tracking. It prints the next table and
    // the packet's fields, so another pass can continue from there.
    if (!trace.includes("Recirculation conflict")) continue;
    const tables = [...trace.matchAll(/resumed at table (\d+)/g)].map(([, table]) => table);
    const flows = [...trace.matchAll(/^Flow: recirc_id=\w+,(.*)/gm)].map(([, flow = ""]) => flow);
    if (flows.length !== tables.length || passes.length > MAX_RECIRCULATIONS)
      return { outputs: [], isTracked: true };
    for (const [i, flow] of flows.entries()) passes.push([toParsableFlow(flow), `resubmit(,${tables[i]})`]);
  }
  return { outputs, isTracked: passes.length > 1 };
}

/** Rewrites the fields that a trace prints but does not accept as input. */
function toParsableFlow(flow: string): string {
  const fields = flow.replace(",eth,", ",");
  return fields.includes(",icmp6,") ? fields.replaceAll(",icmp_", ",icmpv6_") : fields;
}

/** Returns whether the local router would accept a response that arrives through `tunnel`. */
export async function traceResponse(
  connection: SwitchConnection,
  path: EchoPath,
  tunnel: TunnelPort,
  kind: EchoResponseKind,
): Promise<boolean> {
  const flow = `${formatFields(getResponseFields(path, tunnel, kind))},nw_ttl=64`;
  const state = path.isTracked ? TRACKED_RESPONSE_STATES[kind] : "trk,new";
  const states = Array.from({ length: MAX_RECIRCULATIONS }, () => ["--ct-next", state]).flat();
  const trace = await connection.appctl("ofproto/trace", connection.bridge, flow, ...states);
  // A router's first table is admission control, so only an accepted packet reaches the second table.
  const accepted = `^ *${INGRESS_TABLE + 1}\\. .*metadata=0x${path.port.routerKey.toString(16)}\\b`;
  return new RegExp(accepted, "m").test(trace);
}

/**
 * Returns `options:gateway_mtu` of the local router port, or null if the option is not set. The value is read
 * from the flows, because a gateway usually has no access to NB.
 */
export async function traceGatewayMtu(
  connection: SwitchConnection,
  { port, source }: EchoPath,
): Promise<number | null> {
  const flow = `in_port=controller,metadata=${port.routerKey},reg14=${port.routerPort.tunnel_key},eth_dst=${source.mac}`;
  const actions = `resubmit(,${INGRESS_TABLE})`;
  const trace = await connection.appctl("ofproto/trace-packet-out", connection.bridge, flow, actions);
  const [, frameSize] = /check_pkt_larger\((\d+)\)/.exec(trace) ?? [];
  return frameSize === undefined ? null : Number(frameSize) - ETHERNET_HEADER_BYTES;
}
