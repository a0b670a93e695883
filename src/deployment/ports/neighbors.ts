/** Resolves an address to the port that receives its packets, across the zones that were read. */

import { findBoundChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { findIcRoutesOnSwitch, listLoadBalancers, memoizePerPass, networkKey } from "#core/model/index";
import {
  findAdvertisingPort,
  findConfiguredPort,
  isOnPortNetwork,
  resolveNexthop,
} from "#core/model/routing/next-hops";
import { isLoadBalancerOrigin } from "#core/model/tables/southbound-enumerations";
import { findPeerRouterPort, listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { hostKey, hostKeys, isMacKey } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress, isLinkLocalNexthop } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import { PORT_ROUTER_KEY, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "../state/deployment-state.ts";
import { isLoaded, isPeer } from "../state/deployment-state.ts";
import { findMacBinding } from "./mac-bindings.ts";
import { isAllowedByPortSecurity } from "./port-security.ts";
import type { ResolvedTransitPort } from "./resolved-ports.ts";
import { findPortOwner, resolveRegisteredPort } from "./resolved-ports.ts";
import type { ZoneSwitchPort } from "./switch-links.ts";
import { findOriginalPort, listPortsToOtherAddresses, walkLinkedSwitches } from "./switch-links.ts";

/** The result of looking up an address on a logical switch. */
export type Neighbor =
  /**
   * `owner` has the address. `port` is the port of the searched switch that receives the packet: either the
   * owner itself, or the port that leads to the owner's switch.
   */
  | { readonly state: "found"; readonly port: LogicalSwitchPort; readonly owner: ZoneSwitchPort }
  /** No port is known to have the address, but `via` can have addresses that are not in the readable databases. */
  | { readonly state: "unknown"; readonly via: LogicalSwitchPort }
  /** No port has the address, but a VM may answer ARP or neighbor discovery for it, or a static binding resolves it. */
  | { readonly state: "unlisted"; readonly via: LogicalSwitchPort }
  | { readonly state: "absent" };

/**
 * Finds the transit switch port, with its zone and router, that receives a packet from a router.
 *
 * @param choice the output port and the next hop; `port` is null for a discard route
 * @returns undefined unless `resolveNexthop` finds a port on a transit switch
 */
export function findReceivingPort(
  deployment: DeploymentState,
  view: ZoneView,
  choice: { readonly port: LogicalRouterPort | null; readonly nexthop: Address },
): ResolvedTransitPort | undefined {
  const hop = choice.port && resolveNexthop(view, choice.port, choice.nexthop);
  return hop?.kind === "transit-switch" ? resolveRegisteredPort(deployment, hop.binding) : undefined;
}

/**
 * Finds the port of a zone's logical switch that has an address. This includes the NAT addresses and VIPs of
 * the attached routers in any zone that was read, because a router answers ARP requests for them. If the address
 * is on a linked switch, the result is the port that leads there.
 *
 * @param sender the router port that uses the address as the next hop of a route or policy
 */
export function resolveNeighbor(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
  sender?: LogicalRouterPort,
): Neighbor {
  const key = formatAddress(address);
  let opaque: LogicalSwitchPort | undefined;
  for (const { view: own, ls: linked, via } of walkLinkedSwitches(deployment, view, ls)) {
    const port = findConfiguredPort(own, linked, address) ?? findNatOrVipPort(deployment, own, linked, key);
    if (port !== undefined) return { state: "found", port: via ?? port, owner: { view: own, port } };
    const candidate = listPortsToOtherAddresses(own, linked).find(
      (switchPort) =>
        mayHaveOtherAddresses(deployment, own, switchPort) &&
        !(sender && isPeerRouterPort(deployment, switchPort)),
    );
    opaque ??= candidate && (via ?? candidate);
  }
  if (opaque !== undefined) return { state: "unknown", via: opaque };
  const via =
    findStaticBindingPort(view, ls, address, sender) ??
    findAnsweringVm(deployment, view, ls, address, sender);
  return via === undefined ? { state: "absent" } : { state: "unlisted", via };
}

/** Finds the port with the MAC that a Static_MAC_Binding of `sender` gives for an address. */
function findStaticBindingPort(
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
  sender?: LogicalRouterPort,
): LogicalSwitchPort | undefined {
  const binding = sender && findMacBinding(view, sender, address);
  if (binding?.row.table !== "Static_MAC_Binding") return undefined;
  return listSwitchPorts(view, ls).find((port) => hasMac({ view, port }, binding.mac));
}

/**
 * Finds a running VM that may answer ARP or neighbor discovery for an address that its port does not list,
 * such as a secondary or VRRP address. Returns the port of `ls` that leads to the VM.
 *
 * If `ls` is a transit switch, or the address is outside the sender's networks, a VM counts only if its port
 * lists no IP address at all.
 */
function findAnsweringVm(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
  sender?: LogicalRouterPort,
): LogicalSwitchPort | undefined {
  const isOnLink = sender === undefined || isOnPortNetwork(sender, address) || isLinkLocalNexthop(address);
  const isHostAddress = isOnLink && !TRANSIT_SWITCH_KEY.has(ls);
  const mayAnswer = ({ view: own, port }: ZoneSwitchPort) =>
    (port.type === "localport" || (port.type === "" && findBoundChassis(own, port.name) !== undefined)) &&
    port.enabled !== false &&
    (isHostAddress || listPortAddresses(port).every(isMacKey)) &&
    isAllowedByPortSecurity(port, address);
  for (const { view: own, ls: linked, via } of walkLinkedSwitches(deployment, view, ls)) {
    const found = listSwitchPorts(own, linked).find((port) =>
      mayAnswer(findOriginalPort(deployment, own, port) ?? { view: own, port }),
    );
    if (found !== undefined) return via ?? found;
  }
  return undefined;
}

/** Checks whether a port, or the router port behind it, has a MAC, which is given as a `hostKey`. */
export function hasMac({ view, port }: ZoneSwitchPort, mac: string): boolean {
  return listPortAddresses(port).includes(mac) || hostKey(findPeerRouterPort(view, port)?.mac ?? "") === mac;
}

/** Checks whether an address that no port has can be a NAT address or a VIP of a peer's router on a switch. */
export function mayBePeerAddress(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
): boolean {
  return (
    !isLinkLocalNexthop(address) &&
    listPortsToOtherAddresses(view, ls).some((port) => isPeerRouterPort(deployment, port))
  );
}

/** IC-SB has all addresses of a peer's router, except for NAT addresses and VIPs, which are rarely next hops. */
function isPeerRouterPort(deployment: DeploymentState, { name }: LogicalSwitchPort): boolean {
  const binding = deployment.ic.icSbIndexes.portByName.get(name);
  return PORT_ROUTER_KEY.has(binding) && isPeer(findPortOwner(deployment, name));
}

/** Checks whether a port can lead to addresses that are not in the readable databases. */
function mayHaveOtherAddresses(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalSwitchPort,
): boolean {
  const own = findOriginalPort(deployment, view, port)?.port;
  if (own === undefined) return !isLoaded(findPortOwner(deployment, port.name));
  if (own.type === "" || own.type === "localport") return own.addresses.includes("unknown");
  return own.type !== "router" && own.type !== "switch";
}

/** Finds the first port of a switch that leads to a router with a NAT address or a VIP. */
function findNatOrVipPort(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  key: string,
): LogicalSwitchPort | undefined {
  const local = groupPortsByNatOrVip(view, ls).get(key)?.[0];
  const remote = listPortsToOtherAddresses(view, ls).find((port) => {
    if (port.type !== "remote") return false;
    const own = findOriginalPort(deployment, view, port);
    return own ? getPeerNatAndVipAddresses(own.view, own.port).has(key) : advertisesVip(view, port, key);
  });
  if (local === undefined || remote === undefined) return local ?? remote;
  return ls.ports.indexOf(local._uuid) < ls.ports.indexOf(remote._uuid) ? local : remote;
}

const groupPortsByNatOrVip = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  groupByKeys(listSwitchPorts(view, ls), (port) => [...getPeerNatAndVipAddresses(view, port)]),
);

/** Returns the NAT addresses and VIPs of the router that is connected to a switch port. */
function getPeerNatAndVipAddresses(view: ZoneView, port: LogicalSwitchPort): ReadonlySet<string> {
  const router = view.nbIndexes.routerByPort.get(findPeerRouterPort(view, port)?._uuid);
  return router === undefined ? new Set() : getNatAndVipAddresses(view, router);
}

/** Checks whether IC-SB has a route to a VIP through a port. IC-SB has no other record of VIPs or NAT addresses. */
function advertisesVip(view: ZoneView, { name }: LogicalSwitchPort, key: string): boolean {
  const binding = view.icSbIndexes.portByName.get(name);
  if (binding === undefined) return false;
  return findIcRoutesOnSwitch(view, binding.transit_switch, networkKey(key)).some(
    (route) => isLoadBalancerOrigin(route.origin) && findAdvertisingPort(view, route) === binding,
  );
}

const getNatAndVipAddresses = memoizePerPass(
  (view: ZoneView, router: LogicalRouter) =>
    new Set(
      hostKeys([
        ...view.nb.NAT.follow(router.nat).map(({ external_ip }) => external_ip),
        ...listLoadBalancers(view, router).flatMap(listVipPrefixes),
      ]),
    ),
);
