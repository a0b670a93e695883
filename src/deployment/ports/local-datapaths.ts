/**
 * Determines which chassis have flows for a switch or router. ovn-controller installs flows only for the datapaths
 * that are connected to one of its own ports, and drops tunnel traffic for all others.
 */

import { findBoundChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import { listAssignedGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import {
  findPeerRouterPort,
  findPeerSwitchPort,
  findPortSwitch,
  listSwitchPorts,
} from "#core/model/workloads/switch-ports";
import type { LogicalRouter, LogicalSwitch } from "#core/schema/nb";

type Datapath = LogicalSwitch | LogicalRouter;

/**
 * Checks whether a chassis has flows for a switch or router. It has them if it hosts a VM, is assigned to a
 * gateway port, or runs a gateway router, on that datapath or on a connected one. The chassis of a transit
 * router port, and the `requested-chassis` of a port of type `switch`, do not count (observed in 26.03.1).
 *
 * @returns `unused` if no chassis has flows for the datapath
 */
export function findDatapathLocality(
  view: ZoneView,
  datapath: Datapath,
  chassis: string,
): "local" | "elsewhere" | "unused" {
  let isUsed = false;
  const reached = new Set([datapath]);
  // The loop also visits the datapaths that it adds.
  for (const current of reached) {
    const { hosts, peers } =
      "static_routes" in current ? inspectRouter(view, current) : inspectSwitch(view, current);
    if (hosts.includes(chassis)) return "local";
    isUsed ||= hosts.length > 0;
    for (const peer of peers) reached.add(peer);
  }
  return isUsed ? "elsewhere" : "unused";
}

/** Describes a chassis that has no flows for a transit switch or transit router, as a lower-case sentence. */
export function describeMissingDatapath(chassis: string, transit: string): string {
  return `chassis ${chassis} has no flows for ${transit}, because it has no VM or gateway port on a connected switch or router`;
}

/** The chassis that have a port of one datapath, and the datapaths that are connected to it. */
interface DatapathLinks {
  readonly hosts: readonly string[];
  readonly peers: readonly Datapath[];
}

function inspectSwitch(view: ZoneView, ls: LogicalSwitch): DatapathLinks {
  const ports = listSwitchPorts(view, ls);
  return {
    hosts: ports
      .filter(({ type }) => type !== "switch" && type !== "remote")
      .flatMap(({ name }) => findBoundChassis(view, name)?.name ?? []),
    peers: ports.flatMap((port): Datapath | [] => {
      const peer = findPeerSwitchPort(view, port);
      if (peer !== undefined) return findPortSwitch(view, peer) ?? [];
      return view.nbIndexes.routerByPort.get(findPeerRouterPort(view, port)?._uuid) ?? [];
    }),
  };
}

function inspectRouter(view: ZoneView, router: LogicalRouter): DatapathLinks {
  const pinnedTo = getPinnedChassis(router);
  // Other chassis reach a gateway router through a tunnel, so they do not need the datapaths behind it.
  if (pinnedTo !== null) return { hosts: [pinnedTo], peers: [] };
  const { routerByPort, routerPortByName, switchPortByRouterPort } = view.nbIndexes;
  const ports = listRouterPorts(view, router);
  return {
    hosts: ports.flatMap((port) => listAssignedGateways(view, port).map(({ chassis }) => chassis)),
    peers: ports.flatMap(({ name, peer }): Datapath[] =>
      peer === null
        ? switchPortByRouterPort.find(name).flatMap((port) => findPortSwitch(view, port) ?? [])
        : [...routerByPort.find(routerPortByName.get(peer)?._uuid)],
    ),
  };
}
