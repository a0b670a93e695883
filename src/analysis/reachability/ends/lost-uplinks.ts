/**
 * Finds the networks that have lost their physical hosts with a `localnet` port. A probe stands for any host of a
 * network, and a switch without VMs is not a fault, so only a comparison of two states shows this loss.
 */

import type { PathCause } from "#analysis/paths/paths";
import type { ZoneView } from "#core/model/index";
import { switchPortRef } from "#core/model/index";
import { findAttachedSwitch, isExternalPort } from "#core/model/routing/next-hops";
import { hasLocalnetPort, hasVmPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { findInterface } from "./network-lookup.ts";
import type { NetworkState, PathEnd } from "./networks.ts";

/** Sets `lostUplink` in the later state of each end for which `findLostUplink` has a result. */
export function markLostUplink(end: PathEnd): PathEnd {
  const [before, after] = end.states;
  const lostUplink = before && after?.owner && findLostUplink(before, after.owner.view);
  return after && lostUplink ? { ...end, states: [before, { ...after, lostUplink }] } : end;
}

/**
 * Returns a cause if a network was on or behind a physical network, and its router port now leads to a switch that has
 * neither a `localnet` port nor a VM. If the switch has VMs, the trace shows whether they are still reached.
 *
 * @param network the network in the earlier state
 * @param view its zone in the later state
 */
export function findLostUplink(network: NetworkState, view: ZoneView): PathCause | undefined {
  const { zone, owner } = network;
  const { port, ls } = findInterface(network);
  if (!owner || !port || !ls || !isExternalPort(owner.view, port)) return undefined;
  const laterPort = view.nbIndexes.routerPortByName.get(port.name);
  const later = laterPort && findAttachedSwitch(view, laterPort);
  if (later === undefined || hasLocalnetPort(view, later) || hasVmPort(view, later)) return undefined;
  const uplink = listSwitchPorts(owner.view, ls).find(({ type }) => type === "localnet");
  return (
    uplink && {
      verdict: "not-connected",
      cause: "no-neighbor",
      zone,
      row: switchPortRef(uplink),
      text: `switch ${later.name} no longer has a localnet port, so it does not reach the physical network`,
      trace: null,
    }
  );
}
