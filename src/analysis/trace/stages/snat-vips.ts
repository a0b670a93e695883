/** Simulates the loss of the replies to an SNAT address that is also a VIP without a port. */

import { loadBalancerRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { getTracedProtocol } from "#core/model/tables/enumerations";
import { formatAddress, formatPrefix, isSameAddress } from "#core/net/prefix";
import { parseVip, splitBackends } from "#core/net/vips";
import type { LogicalRouter } from "#core/schema/nb";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle } from "../state/trace-state.ts";
import { applyConnection, findConnection } from "./connections.ts";
import { relyOnLimitation } from "./limitations.ts";
import { listPortlessVips } from "./load-balancers.ts";
import { reportUnsupported } from "./unsupported-settings.ts";

/**
 * Applies the router's own SNAT table to a packet for an SNAT address (lr_in_unsnat). ovn-northd skips that stage for
 * the protocol and the port of a VIP on the address, so a VIP without a port stops all replies of its protocol.
 */
export function reverseSnat(trace: TraceState, router: LogicalRouter, table: string): TraceState {
  const { packet, zone } = trace;
  const restored = applyConnection(trace, table);
  if (!packet.isReply || hasBehavior(zone.view, "unsnat-applies-to-vips")) return restored;
  const protocol = packet.service?.protocol;
  const vip = listPortlessVips(trace, router).find(
    ({ loadBalancer }) => getTracedProtocol(loadBalancer.protocol) === protocol,
  );
  if (vip === undefined || findConnection(trace, table)?.row == null) return restored;
  const row = loadBalancerRef(vip.loadBalancer);
  const address = formatAddress(packet.destination);
  const cause = `load balancer ${row.name} has the SNAT address ${address} of router ${router.name} as a VIP without a port`;
  // The load balancer takes a UDP reply for a new request, and so can select the client.
  const backends = splitBackends(
    protocol === "udp" ? (vip.loadBalancer.vips.get(vip.text) ?? "") : "",
  ).flatMap((backend) => parseVip(backend) ?? []);
  for (const backend of backends)
    recordLookup(restored, { kind: "network", field: "client", prefix: formatPrefix(backend) });
  if (backends.some((backend) => isSameAddress(backend, restored.packet.destination)))
    return reportUnsupported(restored, row, `${cause}, so a UDP reply arrives only if it selects the client`);
  return addObstacle(relyOnLimitation(restored, "vip-skips-unsnat", row), {
    cause: "vip-on-snat-address",
    text: `${cause}, so ${protocol?.toUpperCase()} replies are not translated; give the VIP a port or another address`,
    row,
  });
}
