/** Matches packets against load balancer VIPs. */

import type { Address } from "../net/prefix.ts";
import { isSameAddress } from "../net/prefix.ts";
import { parseVip, parseVipPort } from "../net/vips.ts";
import type { TracePacket } from "../routing/packet.ts";
import type { LoadBalancer } from "../schema/nb.ts";

interface Backend {
  readonly address: Address;
  /** null if the port is not translated. */
  readonly port: number | null;
}

export interface VipMatch {
  readonly loadBalancer: LoadBalancer;
  /** The load balancer sends the packet to one of these backends. */
  readonly backends: readonly Backend[];
}

export function findMatchingVip(
  loadBalancers: readonly LoadBalancer[],
  packet: TracePacket,
): VipMatch | null {
  for (const loadBalancer of loadBalancers)
    for (const [vip, backends] of loadBalancer.vips)
      if (matchesVip(loadBalancer, vip, packet))
        return {
          loadBalancer,
          backends: backends.split(",").flatMap((text) => {
            const address = parseVip(text.trim());
            return address === null ? [] : [{ address, port: parseVipPort(text.trim()) }];
          }),
        };
  return null;
}

function matchesVip({ protocol }: LoadBalancer, vip: string, { destination, service }: TracePacket): boolean {
  const [address, port] = [parseVip(vip), parseVipPort(vip)];
  if (address === null || !isSameAddress(address, destination)) return false;
  return port === null || (service?.port === port && service.protocol === (protocol ?? "tcp"));
}
