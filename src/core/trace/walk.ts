/** Follows a packet on all its ways, from switch to router to switch, until each way ends. */

import { findPortAddressFor, isOnPortNetwork } from "../explain/output-port.ts";
import type { RowRef } from "../model/index.ts";
import { switchPortRef } from "../model/index.ts";
import type { Address } from "../net/prefix.ts";
import type { LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { reverseRewrites } from "./address-rewrite.ts";
import { reversePacket } from "./packet.ts";
import { findPeerRouterPort, findPortByAddress, findPortSwitch, listSwitchPorts } from "./port-lookup.ts";
import { routePacket, traverseRouter } from "./router-pipeline.ts";
import { applyPortFilters, reportUnboundPort, traverseSwitch } from "./switch-pipeline.ts";
import type { NextStage, TraceState } from "./trace-state.ts";
import { addObstacle, addSteps, endTrace, enterZone, leaveZone } from "./trace-state.ts";
import { findBoundChassis } from "./tunnels.ts";
import { getPortMac } from "./zone-segments.ts";

/** So many ways are followed: several routers that each have several routes make a lot of them. */
const MAX_PATHS = 500;

/** @param row the port or router that sends it, in the zone of the trail */
export function walkPaths(fleet: FleetState, trail: TraceState, row: RowRef): TraceState[] {
  const ended: TraceState[] = [];
  const open = startWalk(fleet, trail, row).reverse();
  for (let one = open.pop(); one !== undefined; one = open.pop()) {
    if (one.to === "end") ended.push(leaveZone(one.trail, getDeliveryPort(one.trail)));
    else if (ended.length === MAX_PATHS) {
      const text = `there are more than ${MAX_PATHS} ways: the others were not followed`;
      return [...ended, addObstacle(one.trail, { cause: "too-many-paths", text, certain: false })];
    } else {
      const stages = one.to === "switch" ? traverseSwitch(fleet, one) : traverseRouter(fleet, one);
      for (const stage of stages.reverse()) open.push(stage);
    }
  }
  return ended;
}

/** null: a router answers itself, and ovn-trace(8) follows that answer. */
function getDeliveryPort({ deliveredTo }: TraceState): string | null {
  return deliveredTo?.table === "Logical_Switch_Port" ? deliveredTo.name : null;
}

function startWalk(fleet: FleetState, trail: TraceState, { table, uuid }: RowRef): NextStage[] {
  const { nb, nbIndexes } = trail.zone.view;
  const port = table === "Logical_Switch_Port" ? nb.Logical_Switch_Port.get(uuid) : undefined;
  if (port !== undefined) return startFromVm(fleet, trail, port);
  const router = nb.Logical_Router.get(uuid) ?? nbIndexes.routerByPort.get(uuid);
  return router === undefined ? [] : routePacket(fleet, reverseRewrites(trail, router._uuid), router, null);
}

function startFromVm(fleet: FleetState, trail: TraceState, port: LogicalSwitchPort): NextStage[] {
  const { view, name: zone } = trail.zone;
  const ls = findPortSwitch(view, port);
  if (ls === undefined) return [];
  const chassis = findBoundChassis(view, view.sbIndexes.portByName.get(port.name)) ?? null;
  const row = switchPortRef(port);
  const step = { kind: "port", zone, row, switch: ls.name, chassis: chassis?.name ?? null } as const;
  const begun = addSteps({ ...trail, chassis }, step);
  const ready = chassis === null ? reportUnboundPort(begun, port) : begun;
  const hops = findFirstHops(fleet, ready, ls);
  if (hops.length > 0)
    return hops.map((nexthop) => {
      const receiver = findPortByAddress(fleet, view, ls, nexthop);
      const mac = receiver && getPortMac(view, receiver);
      const entered = enterZone(ready, port.name, getPortMac(view, port), mac);
      return { to: "switch", trail: checkArp(entered, ls, port), ls, port, nexthop };
    });
  const text = `no router on switch ${ls.name} has a port in the network of ${port.name}`;
  return endTrace(addObstacle(ready, { cause: "no-router", text, row }));
}

/** A host has to ask for the MAC of whoever it sends to, and to get an answer. Those of IPv6 always pass. */
function checkArp(trail: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  const { packet } = trail;
  if (packet.source.family === 6) return trail;
  const arpRequest = { ...packet, isArp: true };
  const afterRequest = applyPortFilters({ ...trail, packet: arpRequest }, ls, "from-lport", port);
  const afterReply = applyPortFilters(
    { ...afterRequest, packet: reversePacket(arpRequest) },
    ls,
    "to-lport",
    port,
  );
  return { ...afterReply, packet };
}

/** Where a host sends it first: straight to its destination, or to a router of its own network. */
function findFirstHops(
  fleet: FleetState,
  { zone: { view }, packet }: TraceState,
  ls: LogicalSwitch,
): Address[] {
  const { source, destination } = packet;
  const near = listSwitchPorts(view, ls)
    .flatMap((port) => findPeerRouterPort(view, port) ?? [])
    .filter((port) => isOnPortNetwork(port, source));
  const isNear = near.length === 0 ? findPortByAddress(fleet, view, ls, destination) !== undefined : false;
  if (isNear || near.some((port) => isOnPortNetwork(port, destination))) return [destination];
  return near.flatMap((port) => findPortAddressFor(port, source) ?? []);
}
