/**
 * Determines whether one chassis can send to another, within a zone or across zones.
 *
 * Each ovn-controller creates its end of a tunnel from its own zone's SB, so both ends are resolved separately
 * and then compared. The underlay network is not tested.
 */

import { isIcGateway } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { addressKey, isLocalChassis, joinKey, memoizePerPass } from "#core/model/index";
import { isLoopback, isUnicast, parseAddress } from "#core/net/prefix";
import type { Gateway } from "#core/schema/ic-sb";
import { DEFAULT_ENCAP_OPTION, DESTINATION_PORT_OPTION } from "#core/schema/keys/index";
import type { Chassis, Encap, PortBinding } from "#core/schema/sb";
import type { ZoneState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";

const ETHERNET_HEADER_BYTES = 14;
const IP_HEADER_BYTES = { 4: 20, 6: 40 } as const;
/**
 * The header, IV, trailer and ICV of ESP in transport mode with AES-GCM (RFC 4106), which ovs-monitor-ipsec
 * configures. The largest packet needs no padding if the underlay's MTU is a multiple of 4.
 */
const ESP_BYTES = 8 + 8 + 2 + 16;

/**
 * The encapsulation types, in OVN's order of preference. `headerBytes` is the size of the outer UDP or TCP
 * header and the tunnel header. `port` is the default destination port.
 */
const ENCAP_TYPES = [
  { type: "geneve", headerBytes: 8 + 16, port: 6081 },
  { type: "stt", headerBytes: 20 + 18, port: 7471 },
  { type: "vxlan", headerBytes: 8 + 8, port: 4789 },
] as const;

/** A VXLAN tunnel has 12 bits for the datapath key (ovn-architecture(7), "Tunnel Encapsulations"). */
export const MAX_VXLAN_DATAPATH_KEY = 4095;

/** A pair of underlay addresses between which a tunnel can carry packets. */
export interface TunnelEndpoints {
  /** The sender's encapsulation IP, as written in SB. */
  readonly from: string;
  /** The receiver's encapsulation IP, as written in SB. */
  readonly to: string;
  /** The destination port of the outer UDP or TCP header. */
  readonly port: number;
  /** The number of bytes that encapsulation, including IPsec, adds to an IP packet. */
  readonly overhead: number;
}

/** A tunnel from one chassis to another. */
export interface Tunnel {
  /** The encapsulation type, such as `geneve`. */
  readonly type: string;
  /** Whether the tunnel is configured for IPsec. No database shows whether the hosts encrypt its packets. */
  readonly ipsec: boolean;
  /**
   * The address pairs that can be in use. There are several if a chassis has several encapsulation IPs, and
   * the databases do not show which pair carries the traffic. The sender's default address comes first.
   */
  readonly endpoints: readonly [TunnelEndpoints, ...TunnelEndpoints[]];
}

/** The reason why a chassis cannot send to another. */
export type TunnelProblem = {
  /** The chassis that has the problem. This is the receiver if only the receiver's end is missing. */
  readonly chassis: string;
  /** The chassis at the other end. */
  readonly peer: string;
} & (
  | {
      /**
       * - `not-gateway`: `peer` is in another zone, and `chassis` is not an interconnection gateway
       * - `ends-differ`: the two zones have different types, addresses or ports for the tunnel
       * - `ipsec-mismatch`: only the zone of `chassis` enables IPsec
       */
      readonly reason:
        | "not-gateway"
        | "no-common-type"
        | "no-common-transport-zone"
        | "no-common-family"
        | "ends-differ"
        | "ipsec-mismatch";
    }
  | { readonly reason: "chassis-missing"; readonly zone: string; readonly missing: string }
  | { readonly reason: "address-unusable"; readonly address: string }
  | { readonly reason: "port-mismatch"; readonly port: number; readonly peerPort: number }
  | { readonly reason: "key-too-large"; readonly datapathKey: number }
);

/** A tunnel, or the reason why there is none. */
export type TunnelResult =
  | { readonly state: "usable"; readonly tunnel: Tunnel }
  | { readonly state: "unusable"; readonly problem: TunnelProblem };

/** The input of `resolveTunnelBetween`. */
export interface TunnelQuery {
  /** The sender's zone. */
  readonly zone: string;
  /** The name of the sending chassis. */
  readonly from: string;
  /** The name of the receiver: a chassis in the same zone, or a gateway of another zone. */
  readonly to: string;
  /** The tunnel key of the switch or router that the packet crosses. If omitted, the key is not checked. */
  readonly datapathKey?: number;
}

/**
 * Determines whether a chassis can send to another chassis. Across zones, both ends of the tunnel must exist
 * and agree, because Open vSwitch drops a packet that matches none of its tunnel ports.
 *
 * Reads Chassis and Encap in SB, and NB_Global in NB.
 *
 * @param view the sender's zone
 * @param receiver the receiver's zone. If it is unknown or was not read, only the sender's end is checked.
 */
export function resolveTunnelBetween(
  view: ZoneView,
  receiver: ZoneState | undefined,
  { zone, from, to, datapathKey }: TunnelQuery,
): TunnelResult {
  const near = findTunnelByNames(zone, view, from, to);
  if (near.state === "unusable") return near;
  const ends = { chassis: from, peer: to };
  if (datapathKey !== undefined && !canCarryDatapathKey(near.tunnel.type, datapathKey))
    return unusable({ reason: "key-too-large", ...ends, datapathKey });
  if (!isLoaded(receiver) || receiver.name === zone) return near;

  const far = findTunnelByNames(receiver.name, receiver.view, to, from);
  if (far.state === "unusable") return far;
  const [first, ...others] = listAgreedEndpoints(view, near.tunnel, far.tunnel);
  if (first === undefined) return unusable({ reason: "ends-differ", ...ends });
  const { type, ipsec } = near.tunnel;
  if (ipsec !== far.tunnel.ipsec)
    return unusable({ reason: "ipsec-mismatch", ...(ipsec ? ends : { chassis: to, peer: from }) });
  return { state: "usable", tunnel: { type, ipsec, endpoints: [first, ...others] } };
}

/**
 * Resolves the sender's end of a tunnel from the sender's SB, which must contain both chassis.
 *
 * Source: ovn-controller(8), `ovn-encap-type`, `ovn-encap-ip`, `ovn-transport-zones` and `ovn-is-interconn`.
 */
const findTunnel = memoizePerPass((view: ZoneView, from: Chassis, to: Chassis): TunnelResult => {
  const ends = { chassis: from.name, peer: to.name };
  if (!isLocalChassis(view, to.name) && !isIcGateway(from))
    return unusable({ reason: "not-gateway", ...ends });
  const [near, far] = [listChassisEncaps(view, from), listChassisEncaps(view, to)];
  const type = selectEncapType(
    near.map((encap) => encap.type),
    far.map((encap) => encap.type),
  );
  if (type === null) return unusable({ reason: "no-common-type", ...ends });
  if (!sharesTransportZone(from, to)) return unusable({ reason: "no-common-transport-zone", ...ends });
  const [own, other] = [findUnusableAddress(near, far), findUnusableAddress(far, near)];
  if (own !== undefined) return unusable({ reason: "address-unusable", ...ends, address: own });
  if (other !== undefined)
    return unusable({ reason: "address-unusable", chassis: to.name, peer: from.name, address: other });
  const ipsec = usesIpsec(view);
  const pairs = pairEncaps(type, near, far);
  const [first, ...others] = pairs
    .filter(({ port, peerPort }) => port === peerPort)
    .map(({ local, remote, port }) => ({
      from: local.ip,
      to: remote.ip,
      port,
      overhead: getTunnelOverhead(type, remote.ip, ipsec),
    }));
  if (first !== undefined) return { state: "usable", tunnel: { type, ipsec, endpoints: [first, ...others] } };
  const [pair] = pairs;
  return pair === undefined
    ? unusable({ reason: "no-common-family", ...ends })
    : unusable({ reason: "port-mismatch", ...ends, port: pair.port, peerPort: pair.peerPort });
});

/**
 * Describes a problem in a sentence that starts in lower case and has no final period.
 *
 * @example if (result.state === "unusable") console.log(describeTunnelProblem(result.problem));
 */
export function describeTunnelProblem(problem: TunnelProblem): string {
  const { chassis, peer } = problem;
  const both = `chassis ${chassis} and ${peer}`;
  switch (problem.reason) {
    case "chassis-missing":
      return `chassis ${problem.missing} does not exist in the SB of zone ${problem.zone}`;
    case "not-gateway":
      return `chassis ${chassis} has no tunnel to ${peer}, because ${chassis} is not an interconnection gateway`;
    case "no-common-type":
      return `${both} have no encapsulation type in common`;
    case "no-common-transport-zone":
      return `${both} have no transport zone in common`;
    case "no-common-family":
      return `the tunnel addresses of ${both} have no address family in common`;
    case "address-unusable":
      return `other hosts cannot reach tunnel address ${problem.address} of chassis ${chassis}`;
    case "port-mismatch":
      return `${both} use different tunnel destination ports (${problem.port} and ${problem.peerPort})`;
    case "ends-differ":
      return `the zones of ${both} have different types, addresses or ports for the tunnel`;
    case "ipsec-mismatch":
      return `chassis ${chassis} uses IPsec, but ${peer} does not`;
    case "key-too-large":
      return `${both} use VXLAN, which cannot carry tunnel key ${problem.datapathKey} (maximum ${MAX_VXLAN_DATAPATH_KEY})`;
  }
}

/**
 * Selects the encapsulation type that OVN uses between two chassis.
 *
 * @returns null if the lists have no type in common
 * @example selectEncapType(["geneve", "vxlan"], ["vxlan"]); // "vxlan"
 */
export function selectEncapType(a: readonly string[], b: readonly string[]): string | null {
  const common = a.filter((type) => b.includes(type));
  // The types of a newer release come last, because their preference is not known.
  return ENCAP_TYPES.find(({ type }) => common.includes(type))?.type ?? common.sort()[0] ?? null;
}

/** Checks whether a known OVN release has an encapsulation type. */
export function isKnownEncapType(name: string): boolean {
  return ENCAP_TYPES.some(({ type }) => type === name);
}

/**
 * Checks whether an address can be the end of tunnels. A loopback address works only in a lab on one host, where no
 * peer has an ordinary address.
 */
export function isUsableTunnelAddress(ip: string, peers: readonly Pick<Encap, "ip">[]): boolean {
  const address = parseAddress(ip);
  if (address === null || !isLoopback(address)) return address !== null && isUnicast(address);
  return !peers.flatMap((peer) => parseAddress(peer.ip) ?? []).some(isUnicast);
}

/**
 * Checks whether a zone configures its ends of all tunnels for IPsec. The IC databases do not carry this setting, so
 * it is unknown for a zone that was not read.
 */
export function usesIpsec({ nb }: ZoneView): boolean {
  return nb.NB_Global.first()?.ipsec === true;
}

/** Lists the distinct encapsulation types that gateways have registered in IC-SB. */
export function listEncapTypes({ icSb }: ZoneView, gateways: readonly Gateway[]): string[] {
  const encaps = gateways.flatMap(({ encaps }) => encaps);
  return [...new Set(icSb.Encap.follow(encaps).map(({ type }) => type))];
}

/**
 * Checks whether an encapsulation type has enough bits for the tunnel key of a switch or router. If it does
 * not, the tunnel exists but loses all packets of that datapath.
 */
export function canCarryDatapathKey(type: string, datapathKey: number): boolean {
  return type !== "vxlan" || datapathKey <= MAX_VXLAN_DATAPATH_KEY;
}

/**
 * Returns the number of bytes that a tunnel adds to an IP packet. An unknown type counts as Geneve.
 *
 * @param address either underlay address of the tunnel
 * @param ipsec whether to include ESP. NAT traversal, which adds another 8 bytes, is not included.
 * @example getTunnelOverhead("geneve", "192.0.2.1"); // 58
 */
export function getTunnelOverhead(type: string, address: string, ipsec = false): number {
  const family = parseAddress(address)?.family ?? 4;
  const outerBytes = IP_HEADER_BYTES[family] + (ipsec ? ESP_BYTES : 0);
  return outerBytes + getEncapType(type).headerBytes + ETHERNET_HEADER_BYTES;
}

/**
 * Returns the destination port of a tunnel. An unknown type counts as Geneve.
 *
 * @param options the options of an Encap row, or of a tunnel interface in Open vSwitch
 */
export function getTunnelPort(type: string, options: ReadonlyMap<string, string>): number {
  return Number(DESTINATION_PORT_OPTION.get({ options })) || getEncapType(type).port;
}

/** Returns the datapath and port tunnel keys of an SB binding, or null for a row that is missing. */
export function getTunnelKeys({ sb }: ZoneView, binding: PortBinding | undefined) {
  const datapath = sb.Datapath_Binding.follow(binding?.datapath);
  return {
    datapathKey: datapath === undefined ? null : Number(datapath.tunnel_key),
    portKey: binding === undefined ? null : Number(binding.tunnel_key),
  };
}

function getEncapType(name: string) {
  return ENCAP_TYPES.find(({ type }) => type === name) ?? ENCAP_TYPES[0];
}

function unusable(problem: TunnelProblem): TunnelResult {
  return { state: "unusable", problem };
}

function findUnusableAddress(own: readonly Encap[], peers: readonly Encap[]): string | undefined {
  return own.some(({ ip }) => isUsableTunnelAddress(ip, peers)) ? undefined : own[0]?.ip;
}

function findTunnelByNames(zone: string, view: ZoneView, chassis: string, peer: string): TunnelResult {
  const [from, to] = [chassis, peer].map((name) => view.sbIndexes.chassisByName.get(name));
  return from === undefined || to === undefined
    ? unusable({ reason: "chassis-missing", chassis, peer, zone, missing: from ? peer : chassis })
    : findTunnel(view, from, to);
}

function listChassisEncaps({ sb }: ZoneView, { encaps }: Chassis): Encap[] {
  return sb.Encap.follow(encaps).sort((a, b) => (a.ip < b.ip ? -1 : 1));
}

/**
 * Checks whether transport zones allow a tunnel. The controllers do not copy transport zones between zones,
 * so a gateway that has any transport zone normally has no tunnel to a remote gateway.
 */
function sharesTransportZone({ transport_zones: a }: Chassis, { transport_zones: b }: Chassis): boolean {
  return a.length + b.length === 0 || a.some((name) => b.includes(name));
}

/** Pairs the addresses of one encapsulation type. Open vSwitch rejects a pair of different families. */
function pairEncaps(type: string, near: readonly Encap[], far: readonly Encap[]) {
  const isDefault = (encap: Encap) => Number(DEFAULT_ENCAP_OPTION.get(encap));
  return near
    .filter((local) => local.type === type)
    .sort((a, b) => isDefault(b) - isDefault(a))
    .flatMap((local) => {
      const family = parseAddress(local.ip)?.family;
      return far
        .filter(({ type: other, ip }) => other === type && family && parseAddress(ip)?.family === family)
        .map((remote) => ({
          local,
          remote,
          port: getTunnelPort(type, local.options),
          peerPort: getTunnelPort(type, remote.options),
        }));
    });
}

/** Lists the sender's address pairs for which the receiver has a matching tunnel port. */
const listAgreedEndpoints = memoizePerPass(
  (_view: ZoneView, near: Tunnel, far: Tunnel): readonly TunnelEndpoints[] => {
    if (near.type !== far.type) return [];
    const keys = new Set(
      far.endpoints.map(({ from, to, port }) => joinKey(addressKey(to), addressKey(from), String(port))),
    );
    return near.endpoints.filter(({ from, to, port }) =>
      keys.has(joinKey(addressKey(from), addressKey(to), String(port))),
    );
  },
);
