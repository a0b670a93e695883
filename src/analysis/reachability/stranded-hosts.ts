/** Distinguishes a router port that has never had a switch from a port that has lost the link to its switch. */

import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/next-hops";
import { findPeerRouterPort, listPortAddresses, listSwitchPorts } from "#core/model/switch-ports";
import { parseAddress } from "#core/net/prefix";
import type { LogicalRouterPort } from "#core/schema/nb";

/** Checks whether a switch that is connected to no router has a VM on one of a router port's networks. */
export function hasStrandedHosts(view: ZoneView, port: LogicalRouterPort): boolean {
  return listUnroutedAddresses(view).some((address) => isOnPortNetwork(port, address));
}

const listUnroutedAddresses = memoizePerPass((view: ZoneView) =>
  [...view.nb.Logical_Switch]
    .map((ls) => listSwitchPorts(view, ls))
    .filter((ports) => ports.every((port) => findPeerRouterPort(view, port) === undefined))
    .flatMap((ports) => ports.filter(({ type }) => type === "").flatMap(listPortAddresses))
    .flatMap((text) => parseAddress(text) ?? []),
);
