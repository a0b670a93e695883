/** Finds the ports of a router whose networks overlap, so that the router can send a packet to the wrong link. */

import type { FaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizePerPass } from "#core/model/index";
import { hasAdjacentPort } from "#core/model/routing/next-hops";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { formatSupernet, parsePrefix, prefixContains } from "#core/net/prefix";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "../state/deployment-state.ts";

/** Lists the overlaps that involve a port on a transit switch or of a transit router. `inner` is the smaller network. */
export const listNetworkOverlaps = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  const networks = listRouterPorts(view, router).flatMap((port) => {
    // Ports on the same transit switch share a network by design.
    const link = TRANSIT_ROUTER_OPTION.has(router) ? port.name : findTransitSwitchOfRouterPort(view, port);
    return port.networks.flatMap((address) => {
      const prefix = parsePrefix(address);
      return prefix === null ? [] : { port, link, address, prefix };
    });
  });
  const byNetwork = groupByKeys(networks, ({ prefix }) => [formatSupernet(prefix, prefix.length)]);
  const lengths = [...new Set(networks.map(({ prefix }) => prefix.length))];
  return networks.flatMap((inner) =>
    lengths
      .filter((length) => length <= inner.prefix.length)
      .flatMap((length) => byNetwork.get(formatSupernet(inner.prefix, length)) ?? [])
      .filter(({ link }) => link !== inner.link)
      .filter(({ prefix, port }) => prefix.length < inner.prefix.length || port.name < inner.port.name)
      .map((outer) => {
        const [transit, other] = inner.link === undefined ? [outer, inner] : [inner, outer];
        const id: FaultId = `overlap ${transit.port._uuid} ${other.port._uuid}`;
        const text = `address ${transit.address} of port ${transit.port.name} overlaps the network of port ${other.port.name} on ${router.name}`;
        return { id, text, transit, other, inner };
      }),
  );
});

/**
 * Finds two overlapping networks of a router that explain why a packet did not reach its next hop. The packet
 * was sent to the link of one network, but the address belongs to the link of the other.
 *
 * @param isHost whether the next hop is the packet's destination. Such a host need not have a port in NB. If
 * the packet was sent to a transit switch, the overlap can be on a router of any zone.
 */
export function findDivertingOverlap(
  { loadedZones }: DeploymentState,
  view: ZoneView,
  sent: { readonly port: string; readonly nexthop: string },
  isHost: boolean,
) {
  const [port, nexthop] = [view.nbIndexes.routerPortByName.get(sent.port), parsePrefix(sent.nexthop)];
  const router = view.nbIndexes.routerByPort.get(port?._uuid);
  if (port === undefined || router === undefined || nexthop === null) return undefined;
  const link = isHost ? findTransitSwitchOfRouterPort(view, port) : undefined;
  const candidates =
    link === undefined
      ? listNetworkOverlaps(view, router).filter(({ transit, other }) => {
          const [used, unused] = transit.port === port ? [transit, other] : [other, transit];
          return used.port === port && (isHost || hasAdjacentPort(view, unused.port, nexthop));
        })
      : [...loadedZones.values()]
          .flatMap((zone) =>
            [...zone.view.nb.Logical_Router].flatMap((zoneRouter) =>
              listNetworkOverlaps(zone.view, zoneRouter),
            ),
          )
          .filter(({ transit, other }) => transit.link === link || other.link === link);
  return candidates.find(({ inner }) => prefixContains(inner.prefix, nexthop));
}
