/** Simulates the releases that take the upper address of a /31 for a broadcast address. */

import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizePerPass, routerPortRef } from "#core/model/index";
import { findNextChange, hasBehavior, inferNorthdVersion } from "#core/model/releases/releases";
import { getPortNetworks } from "#core/model/routing/next-hops";
import { findUpperPeer } from "#core/net/point-to-point";
import { formatAddress, formatPrefix, isSameAddress } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle } from "../state/trace-state.ts";

const LIMITATION = "drops-upper-address-of-31";

/** Checks the source of a packet that enters a router (lr_in_ip_input). The drop applies at every port. */
export function checkUpperSource(trace: TraceState, router: LogicalRouter): TraceState {
  const { packet, zone } = trace;
  if (packet.source.family !== 4) return trace;
  const links = listAffectedLinks(zone.view, router);
  const field = packet.isReply ? "server" : "client";
  for (const { peer } of links) recordLookup(trace, { kind: "network", field, prefix: formatAddress(peer) });
  const link = links.find(({ peer }) => isSameAddress(peer, packet.source));
  if (link === undefined) return trace;
  const fixed = findNextChange(inferNorthdVersion(zone.view), LIMITATION);
  const text =
    `router ${router.name} drops packets from ${formatAddress(link.peer)}, because ovn-northd before ${fixed} treats it ` +
    `as the broadcast address of ${formatPrefix(link.network)} on port ${link.port.name}; use a /30, or upgrade OVN`;
  return addObstacle(trace, { cause: "broadcast-source", text, row: routerPortRef(link.port) });
}

const listAffectedLinks = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  (hasBehavior(view, LIMITATION) ? listRouterPorts(view, router) : []).flatMap((port) =>
    getPortNetworks(port).flatMap((network) => {
      const peer = findUpperPeer(network);
      return peer === undefined ? [] : { port, network, peer };
    }),
  ),
);
