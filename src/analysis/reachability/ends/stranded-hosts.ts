/** Finds the VMs that have lost their router, which distinguish a damaged network from an unused or removed one. */

import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { findPeerRouterPort, listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { parseAddress } from "#core/net/prefix";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";

/** Checks whether a switch that is connected to no router has a VM on one of a router port's networks. */
export function hasStrandedHosts(view: ZoneView, port: LogicalRouterPort): boolean {
  return listUnroutedAddresses(view).some((address) => isOnPortNetwork(port, address));
}

const listUnroutedAddresses = memoizePerPass((view: ZoneView) =>
  [...view.nb.Logical_Switch]
    .map((ls) => listSwitchPorts(view, ls))
    .filter((ports) => ports.every((port) => findPeerRouterPort(view, port) === undefined))
    .flatMap(listHostAddresses),
);

/** Lists the addresses of the VMs among some ports. */
export function listHostAddresses(ports: readonly LogicalSwitchPort[]): Address[] {
  return ports
    .filter(({ type }) => type === "")
    .flatMap(listPortAddresses)
    .flatMap((text) => parseAddress(text) ?? []);
}
