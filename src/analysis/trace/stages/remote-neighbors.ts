/** Checks that a transit router can resolve a next hop that is behind a port in another zone. */

import { findBoundChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts, routerPortRef } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { isPortInEveryZone, isRemoteRouterPort } from "#core/model/transit/transit-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, isSameAddress } from "#core/net/prefix";
import { IS_REMOTE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { findMacBinding } from "#deployment/ports/mac-bindings";
import { listRunningVms } from "#deployment/ports/running-vms";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle } from "../state/trace-state.ts";
import { relyOnLimitation } from "./limitations.ts";

/**
 * Reports a next hop whose ARP or neighbor discovery reply stays in the zone `owner`. A zone passes such replies on
 * only if its own copy of the router has a port in another zone (observed in 26.03.1, 26.09.0 and 26.09.90).
 *
 * @param port the sending zone's copy of a port that is pinned to a chassis of `owner`
 */
export function checkRemoteNeighbor(
  deployment: DeploymentState,
  trace: TraceState,
  port: LogicalRouterPort,
  owner: ZoneState,
  nexthop: Address,
): TraceState {
  const { view, name: zone } = trace.zone;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined) return trace;
  const ownerView = findView(owner);
  const copy = ownerView?.nbIndexes.routerByPort.get(
    ownerView.nbIndexes.routerPortByName.get(port.name)?._uuid,
  );
  const isForwarded =
    ownerView && copy
      ? listRouterPorts(ownerView, copy).some((other) => isRemoteRouterPort(ownerView, other))
      : listRouterPorts(view, router).some(({ name }) => isPinnedOutside(deployment, name, owner));
  if (isForwarded) return trace;
  const isAnyHost = trace.target !== null && isSameAddress(nexthop, trace.target.address);
  if (!isAnyHost && isSameAddress(nexthop, trace.packet.destination))
    recordLookup(trace, { kind: "nexthop" });
  const hosts = isAnyHost && ownerView ? listHosts(ownerView, port, nexthop) : [];
  const isResolved = (hosts.length > 0 ? hosts : [nexthop]).map(
    (address) => findMacBinding(view, port, address) !== undefined,
  );
  if (!isResolved.includes(false)) return trace;
  const certain = ownerView !== undefined && !isResolved.includes(true) && !hasStaleChassis(ownerView, copy);
  const subject = isAnyHost ? "hosts" : formatAddress(nexthop);
  const row = routerPortRef(ownerView?.nbIndexes.routerPortByName.get(port.name) ?? port);
  return addObstacle(relyOnLimitation(trace, "neighbor-replies-need-remote-port", row, owner), {
    cause: "neighbor-reply-lost",
    zone: owner.name,
    row,
    certain,
    text:
      `the ${nexthop.family === 4 ? "ARP" : "neighbor discovery"} replies of ${subject} behind port ${port.name} ${certain ? "do" : "may"} not reach zone ${zone}, ` +
      `because no port of ${router.name} has a chassis outside zone ${owner.name}`,
  });
}

/**
 * Checks for a port that has lost its chassis in another zone, and still has it in SB. Such a port makes 26.03.1 and
 * 26.09.0 forward the replies, but not 26.09.90.
 */
function hasStaleChassis(view: ZoneView, router: LogicalRouter | undefined): boolean {
  const ports = router === undefined ? [] : listRouterPorts(view, router);
  return ports.some(({ name }) => IS_REMOTE_KEY.get(findBoundChassis(view, name)));
}

/** Uses the IC databases, because the zone itself was not read. */
function isPinnedOutside({ ic }: DeploymentState, name: string, { row }: ZoneState): boolean {
  const binding = ic.icSbIndexes.portByName.get(name);
  return binding !== undefined && binding.availability_zone !== row?._uuid && !isPortInEveryZone(ic, name);
}

/** Lists the addresses of one family that the running VMs behind a router port have. */
function listHosts(view: ZoneView, { name }: LogicalRouterPort, { family }: Address): Address[] {
  const port = view.nbIndexes.routerPortByName.get(name);
  const ls = port && findAttachedSwitch(view, port);
  const vms = ls === undefined ? [] : listRunningVms(view, ls);
  return vms.map(({ prefix }) => prefix).filter((address) => address.family === family);
}
