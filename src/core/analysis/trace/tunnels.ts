/** Tunnels between chassis, within and across zones. */
import type { ZoneView } from "#core/model/index";
import { parseAddress } from "#core/net/prefix";
import type { Chassis, Encap, PortBinding } from "#core/schema/sb";

/** Tunnel types in order of preference. The first type that both chassis support is used. */
const TUNNEL_TYPE_PREFERENCE = ["geneve", "stt", "vxlan"];

/**
 * The combined size of the inner Ethernet header, the outer UDP or TCP header and the tunnel header, by
 * tunnel type.
 */
const TUNNEL_HEADER_BYTES: Readonly<Record<string, number>> = {
  geneve: 14 + 8 + 16,
  stt: 14 + 20 + 18,
  vxlan: 14 + 8 + 8,
};
/** Size of the outer IP header, by address family. */
const IP_HEADER_BYTES = { 4: 20, 6: 40 } as const;

/** OVN stores the datapath key in 12 bits of the VXLAN network identifier. */
export const MAX_VXLAN_DATAPATH_KEY = 4095;

export interface ChassisTunnel {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly overhead: number;
}

/** Finds the tunnel between two chassis. Returns null if they have no encapsulation type in common. */
export function findTunnel(view: ZoneView, from: Chassis, to: Chassis): ChassisTunnel | null {
  const [near, far] = [listEncaps(view, from), listEncaps(view, to)];
  for (const type of TUNNEL_TYPE_PREFERENCE) {
    const [a, b] = [near, far].map((encaps) => encaps.find((encap) => encap.type === type));
    if (a !== undefined && b !== undefined) {
      const overhead = (TUNNEL_HEADER_BYTES[type] ?? 0) + IP_HEADER_BYTES[parseAddress(b.ip)?.family ?? 4];
      return { type, from: a.ip, to: b.ip, overhead };
    }
  }
  return null;
}

/** Whether the transport zones of two chassis allow a tunnel between them (ovn-controller(8)). */
export function sharesTransportZone(
  { transport_zones: a }: Chassis,
  { transport_zones: b }: Chassis,
): boolean {
  return a.length + b.length === 0 || a.some((name) => b.includes(name));
}

function listEncaps({ sb }: ZoneView, { encaps }: Chassis): Encap[] {
  return encaps.flatMap((uuid) => sb.Encap.get(uuid) ?? []).sort((a, b) => (a.ip < b.ip ? -1 : 1));
}

/** Returns the datapath and port tunnel keys of a binding. */
export function getTunnelKeys({ sb }: ZoneView, binding: PortBinding | undefined) {
  const datapath = binding && sb.Datapath_Binding.get(binding.datapath);
  return {
    datapathKey: datapath === undefined ? null : Number(datapath.tunnel_key),
    portKey: binding === undefined ? null : Number(binding.tunnel_key),
  };
}
