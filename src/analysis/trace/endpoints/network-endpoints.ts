/**
 * Endpoints that stand for any host on a router's network. A trace between such endpoints starts and ends at the
 * switch, so the state and the filters of a single VM port do not affect it.
 */

import type { EdgeNetwork } from "#analysis/routing/edge-networks";
import { findEdgeNetwork, isEdge } from "#analysis/routing/edge-networks";
import { findBoundChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass, routerRef, switchRef } from "#core/model/index";
import { findAttachedSwitch, isExternalPort, isOnRouterLink } from "#core/model/routing/next-hops";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatPrefix, isSameAddress } from "#core/net/prefix";
import { DATAPATH_TYPE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import type { NetworkTarget, TraceState } from "../state/trace-state.ts";

/** The port of a host that no ACL names, and that has no port security. */
export const ANY_HOST_PORT: LogicalSwitchPort = {
  _uuid: "",
  name: "",
  type: "",
  options: new Map(),
  addresses: [],
  dynamic_addresses: null,
  port_security: [],
  mirror_rules: [],
  peer: null,
  up: null,
  enabled: null,
  external_ids: new Map(),
};

/**
 * Locates an address behind a router. If no edge network contains the address, the endpoint is at the router, as
 * for a VIP or a NAT address.
 * @param own the host's network, which takes precedence over a more specific connected network
 */
export function createNetworkEndpoint(
  zone: string,
  view: ZoneView,
  router: LogicalRouter,
  address: Address,
  own?: EdgeNetwork,
) {
  const longest = findEdgeNetwork(view, router, address);
  const network = own?.kind === "connected" && longest?.kind === "connected" ? own : longest;
  const ls = network && findAttachedSwitch(view, network.port);
  const target: NetworkTarget = { zone, address, router, network: network ?? null };
  return { at: { zone, row: ls ? switchRef(ls) : routerRef(router) }, addresses: [address], target };
}

/** Checks whether a packet that a router has sent through a port has reached the network of the trace's target. */
export function hasReachedTarget(
  { target, zone, packet, steps }: TraceState,
  port: LogicalRouterPort,
  nexthop: Address,
): boolean {
  if (target === null) return false;
  const isOnLink = isSameAddress(nexthop, packet.destination);
  // The address stands for any host on an external network, even if another tenant's router has it.
  const isTarget = isOnLink && target.network?.port === port && isSameAddress(nexthop, target.address);
  if (!isEdge(zone.view, port, isTarget && isExternalPort(zone.view, port) ? null : nexthop)) return false;
  if (isOnRouterLink(zone.view, port)) return false;
  // A load balancer or a NAT rule has selected another host.
  if (!isSameAddress(packet.destination, target.address)) return isOnLink;
  const { network } = target;
  if (network === null) return false;
  // Any router on the network's switch can deliver the packet.
  if (network.kind === "connected")
    return (
      isOnLink &&
      zone.name === target.zone &&
      findAttachedSwitch(zone.view, port) === findAttachedSwitch(zone.view, network.port)
    );
  // Several routers, also in different zones, can lead to the same external network.
  return steps.findLast((step) => step.kind === "router")?.route?.network === formatPrefix(network.prefix);
}

/**
 * Lists one chassis of each class among the chassis of a switch's VMs. Each gateway is a class of its own, and other
 * chassis differ by their tunnel settings. The list is `[null]` if no VM is bound.
 */
export const listHostChassis = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch): readonly (Chassis | null)[] => {
    const bound = new Set(
      listSwitchPorts(view, ls).flatMap(
        ({ type, name }) => (type === "" && findBoundChassis(view, name)) || [],
      ),
    );
    const sorted = [...bound].sort((left, right) => (left.name < right.name ? 1 : -1));
    const classes = new Map(sorted.map((chassis) => [getChassisClass(view, chassis), chassis]));
    return classes.size === 0 ? [null] : [...classes.values()].reverse();
  },
);

/** Returns a key that is equal for the chassis that a trace treats alike. */
export const getChassisClass = memoizePerPass((view: ZoneView, chassis: Chassis): string => {
  if (isIcGateway(chassis) || view.sbIndexes.portByChassis.find(chassis._uuid).some(isRouterBinding))
    return chassis.name;
  const encaps = view.sb.Encap.follow(chassis.encaps).map(({ type, ip, options }) =>
    JSON.stringify([type, ip.includes(":"), [...options]]),
  );
  return JSON.stringify([encaps.sort(), chassis.transport_zones, DATAPATH_TYPE_KEY.get(chassis)]);
});

function isRouterBinding({ type }: { readonly type: string }): boolean {
  return type === "chassisredirect" || type === "l3gateway";
}
