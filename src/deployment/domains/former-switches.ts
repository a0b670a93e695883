/** Finds the transit switch to which a disconnected or misplaced router port belongs. */

import type { ZoneView } from "#core/model/index";
import {
  getLearnedRouteSource,
  hasGatewayChassis,
  listAttachedTransitSwitches,
  listDeclaredSubnets,
  listReservations,
  listStaticRoutes,
  memoizePerPass,
  networkKey,
} from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { describeSwitchPort } from "#core/model/routing/router-link-faults";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import { parseAddress } from "#core/net/prefix";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { PortBinding } from "#core/schema/ic-sb";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import { listImpliedSwitchNames } from "./port-naming.ts";

/**
 * Returns the gateway ports that are connected to neither a switch nor a peer. Deleting a transit switch or its
 * switch port leaves such a port behind, and so does changing the switch port's type.
 */
export function listDisconnectedGatewayPorts(view: ZoneView): LogicalRouterPort[] {
  return [...view.nb.Logical_Router_Port].filter((port) => isDisconnectedGatewayPort(view, port));
}

export function isDisconnectedGatewayPort({ nbIndexes }: ZoneView, port: LogicalRouterPort): boolean {
  if (!hasGatewayChassis(port) || port.peer !== null) return false;
  return !nbIndexes.switchPortByRouterPort.find(port.name).some(isRouterLink);
}

/** The controller makes a port remote if its declared chassis is not local. Other checks report that. */
function isRouterLink({ type }: LogicalSwitchPort): boolean {
  return type === "router" || type === "remote";
}

/** Returns the switch port that names a router port, and would connect it if it had the type `router`. */
export function findMistypedSwitchPort(
  { nbIndexes }: ZoneView,
  port: LogicalRouterPort,
): LogicalSwitchPort | undefined {
  const named = nbIndexes.switchPortByRouterPort.find(port.name);
  return port.peer === null && !named.some(isRouterLink) ? named[0] : undefined;
}

/** Describes a router port that is connected to neither a switch nor a peer. */
export function describeDisconnectedPort(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
): string {
  const subject = `port ${port.name} of router ${router.name}`;
  const mistyped = findMistypedSwitchPort(view, port);
  if (mistyped === undefined) return `${subject} is not connected to a switch`;
  const type = mistyped.type === "" ? "no type" : `the type ${mistyped.type}`;
  return `${describeSwitchPort(view, mistyped)} has ${type}, but needs the type router to connect ${subject}`;
}

/**
 * Returns the existing transit switch that the rows link to a disconnected router port. The links are the port's
 * former row in IC-SB, the reservation of its address, the routes that it has learned, and its name. Returns
 * undefined if there is no link, or if the links lead to several switches.
 */
export const findFormerSwitch = memoizePerPass(
  (view: ZoneView, port: LogicalRouterPort): string | undefined => {
    const router = view.nbIndexes.routerByPort.get(port._uuid);
    if (router === undefined) return undefined;
    const names = new Set([
      ...listRecordedSwitches(view, router, port),
      ...listSwitchesInPortName(view, router, port),
    ]);
    const [only, ...others] = [...names].filter((name) => view.icNbIndexes.transitSwitchByName.has(name));
    return others.length === 0 ? only : undefined;
  },
);

/**
 * Lists the switches whose rows refer to a disconnected port. These rows are deleted with their switch, so unlike the
 * port's name, they cannot lead to a later switch with the same name.
 */
export function listRecordedSwitches(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
): string[] {
  return [
    ...view.icSbIndexes.portByRouter
      .find(router._uuid)
      .filter((binding) => isBindingOfPort(view, binding, port))
      .map((binding) => binding.transit_switch),
    ...listReservingSwitches(view, router, port),
    ...listSwitchesOfLearnedRoutes(view, router, port),
  ];
}

/** Checks whether one of `networks` is in a subnet of a port. */
export function sharesSubnet(port: LogicalRouterPort, networks: readonly string[]): boolean {
  return port.networks.some((own) => networks.some((other) => networkKey(own) === networkKey(other)));
}

/** Lists the ports of any transit switch that are in the same subnet as `port`. */
export function listBindingsInSubnet(
  { icSbIndexes, icNbIndexes }: ZoneView,
  port: LogicalRouterPort,
): PortBinding[] {
  const bindings = port.networks.flatMap((network) => icSbIndexes.portBySubnet.find(networkKey(network)));
  return [...new Set(bindings)].filter(({ transit_switch: name }) =>
    icNbIndexes.transitSwitchByName.has(name),
  );
}

/**
 * Checks whether an IC-SB port of a router has all addresses of one of that router's ports. The MAC address is not
 * sufficient, because Incus uses one for all ports of a router.
 */
export function isBindingOfPort(view: ZoneView, binding: PortBinding, port: LogicalRouterPort): boolean {
  const registered = hostKeys([binding.address]);
  return (
    view.isOwnRow(binding) && hostKeys([port.mac, ...port.networks]).every((key) => registered.includes(key))
  );
}

function listReservingSwitches(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): string[] {
  // A reservation identifies its router only by name, so it proves nothing if several routers have that name.
  if ([...view.nb.Logical_Router].some((other) => other !== router && other.name === router.name)) return [];
  const addresses = hostKeys(port.networks);
  const isOwn = ({ address, owner }: { address: string; owner: string }) =>
    owner === `${view.identity.name}/${router.name}` && addresses.includes(hostKey(address) ?? "");
  return [...view.icNb.Transit_Switch]
    .filter(({ external_ids: ids }) => listReservations(ids).some(isOwn))
    .map(({ name }) => name);
}

function listSwitchesOfLearnedRoutes(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
): string[] {
  const attached = listAttachedTransitSwitches(view, router._uuid);
  return listStaticRoutes(view, router).flatMap((route) => {
    const source = view.icSb.Route.get(getLearnedRouteSource(route));
    const nexthop = parseAddress(route.nexthop);
    if (source === undefined || nexthop === null || attached.includes(source.transit_switch)) return [];
    return isOnPortNetwork(port, nexthop) ? source.transit_switch : [];
  });
}

/** Lists the switches that a port is named after. A switch whose subnets are known must also have the port's subnet. */
function listSwitchesInPortName(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): string[] {
  return listImpliedSwitchNames(port.name, [router.name, view.identity.name ?? ""]).flatMap((name) => {
    const row = view.icNbIndexes.transitSwitchByName.get(name);
    if (row === undefined) return [];
    const known = listKnownAddresses(view, row);
    return known.length === 0 || known.some((address) => isOnPortNetwork(port, address)) ? row.name : [];
  });
}

/** Lists the declared subnets of a switch and the addresses of its ports, except those of `omitted`. */
function listKnownAddresses(view: ZoneView, row: TransitSwitch, omitted?: string) {
  const ports = view.icSbIndexes.portBySwitch
    .find(row.name)
    .filter((binding) => binding.logical_port !== omitted);
  const used = hostKeys(ports.map(({ address }) => address));
  return [...listDeclaredSubnets(row), ...used.flatMap((key) => parseAddress(key) ?? [])];
}

/**
 * Returns the transit switch that a misplaced router port was probably meant for. Returns undefined unless
 * both conditions hold:
 *
 * - The port's current switch has known subnets or addresses, and none is in the port's networks.
 * - Exactly one switch to which the router is not attached has the port's subnet, with the port's address
 *   unused.
 */
export function findIntendedSwitch(view: ZoneView, port: LogicalRouterPort): string | undefined {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  const current = view.icNbIndexes.transitSwitchByName.get(findTransitSwitchOfRouterPort(view, port));
  if (router === undefined || current === undefined) return undefined;
  const [switchPort] = view.nbIndexes.switchPortByRouterPort.find(port.name);
  const neighbors = listKnownAddresses(view, current, switchPort?.name);
  if (neighbors.length === 0 || neighbors.some((address) => isOnPortNetwork(port, address))) return undefined;
  const attached = listAttachedTransitSwitches(view, router._uuid);
  const taken = hostKeys(port.networks).flatMap((key) => view.icSbIndexes.portByAddress.find(key));
  const [only, ...others] = [...view.icNb.Transit_Switch]
    .filter(
      ({ name }) => !attached.includes(name) && !taken.some((binding) => binding.transit_switch === name),
    )
    .filter((row) => listKnownAddresses(view, row).some((address) => isOnPortNetwork(port, address)));
  return others.length === 0 ? only?.name : undefined;
}
