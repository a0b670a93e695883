/** Reports the routes that `options:add_route` of a NAT rule or load balancer gives to neighboring routers. */

import type { ZoneView } from "#core/model/index";
import { listLoadBalancers, listRouterPorts, memoizePerPass } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { ADD_ROUTE_OPTION } from "#core/schema/keys/index";
import type { LoadBalancer, LogicalRouter, LogicalSwitch, NAT } from "#core/schema/nb";
import type { TraceState } from "../state/trace-state.ts";
import { findMatchingVip } from "./load-balancers.ts";
import { lookupNatRules } from "./nat-rules.ts";
import { checkSettings } from "./unsupported-settings.ts";

/**
 * Makes the verdict unknown if a neighboring router adds a route to the packet's destination. That route overrides
 * the others, and loses the packet if the neighbor does not answer ARP for the address (observed in 26.03.1).
 */
export function checkAddedRoutes(trace: TraceState, router: LogicalRouter): TraceState {
  let checked = trace;
  for (const { owner, ownerPort } of listRouteSources(trace.zone.view, router)) {
    for (const { row, nat } of lookupNatRules(trace, owner, ownerPort, "external", "destination"))
      checked = checkSettings(checked, row, nat, "neighbor-router");
    const vip = findMatchingVip(trace, owner);
    if (vip !== null) checked = checkSettings(checked, vip.row, vip.loadBalancer, "neighbor-router");
  }
  return checked;
}

/** Lists the other routers on a router's switches that use the option, with their ports. */
const listRouteSources = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  // Without this test, each tenant of a shared uplink would depend on the NAT rules of all others.
  if (!usesAddRoute(view)) return [];
  return listRouterPorts(view, router).flatMap((port) => {
    const ls = findAttachedSwitch(view, port);
    const sources = ls === undefined ? [] : listSwitchRouteSources(view, ls);
    return sources.filter(({ owner }) => owner._uuid !== router._uuid);
  });
});

const listSwitchRouteSources = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).flatMap((link) => {
    const ownerPort = findPeerRouterPort(view, link);
    const owner = ownerPort && view.nbIndexes.routerByPort.get(ownerPort._uuid);
    if (ownerPort === undefined || owner === undefined) return [];
    const rows = [...view.nb.NAT.follow(owner.nat), ...listLoadBalancers(view, owner)];
    return rows.some((row) => ADD_ROUTE_OPTION.get(row)) ? [{ owner, ownerPort }] : [];
  }),
);

/** Checks whether any NAT rule or load balancer of a zone has the option. */
function usesAddRoute({ nb }: ZoneView): boolean {
  const indexes = [
    nb.NAT.indexBy("add_route", listIndexKeys),
    nb.Load_Balancer.indexBy("add_route", listIndexKeys),
  ];
  return indexes.some((index) => index.count("true") > 0);
}

function listIndexKeys(row: NAT | LoadBalancer): string[] {
  return ADD_ROUTE_OPTION.get(row) ? ["true"] : [];
}
