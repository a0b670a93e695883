/** Resolves port names, router names and addresses to trace endpoints. */

import type { RowRef, ZoneView } from "#core/model/index";
import {
  findRoutersByName,
  getNeutronPortName,
  listRouterPorts,
  routerPortRef,
  routerRef,
  switchPortRef,
} from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import {
  findPeerRouterPort,
  findPortsByAddressKey,
  listPortAddresses,
} from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress, parseAddress } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import { listLocalNames } from "#core/util/local-names";
import type { PeerNetwork } from "#deployment/domains/peer-networks";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { NetworkTarget } from "../state/trace-state.ts";
import { createNetworkEndpoint } from "./network-endpoints.ts";

/** The source or destination of a trace. */
export interface TraceEndpoint {
  /** null if no known port has the address. */
  readonly at: { readonly zone: string; readonly row: RowRef } | null;
  /** The endpoint's addresses, in order of preference. */
  readonly addresses: readonly Address[];
  /** Set if the endpoint stands for any host on a network. */
  readonly target?: NetworkTarget;
  /** Set if the address is behind a peer. */
  readonly peer?: Pick<PeerNetwork, "zone" | "ports" | "origin">;
  /** The zone that the user has named, if no known port in it has the address. */
  readonly namedZone?: string | undefined;
  /** Set if a VM port stands for any VM on its switch and chassis, so that its own filters do not apply. */
  readonly isAnyHost?: boolean;
  /** @internal Set if the ACLs for the ports of a network's hosts apply, at both ends of the trace. */
  readonly usesHostAcls?: boolean;
  /** Set if only ports in other routing domains have the address: the number of these ports. */
  readonly foreignMatches?: number;
}

/**
 * Finds all endpoints that match `[ZONE/]NAME` or `[ZONE/]ADDRESS`. If no port has the address, the result is
 * an endpoint without a location. NAME can also be the Neutron name of a router or port.
 * `[ZONE/]ADDRESS%ROUTER` is any host with that address behind the router, in the notation of RFC 4007 §11.
 * `[ZONE/]ADDRESS%PORT` selects one of a VM port's addresses.
 */
export function findTraceEndpoints(deployment: DeploymentState, text: string): TraceEndpoint[] {
  const zones = [...deployment.zones.values()];
  const found = zones.flatMap((zone) =>
    listLocalNames(zone.name, text).flatMap((name) => findEndpointsInZone(zone, name)),
  );
  const namedZone = zones.find(({ name }) => text.startsWith(`${name}/`))?.name;
  const address = parseAddress(namedZone === undefined ? text : text.slice(namedZone.length + 1));
  return found.length > 0 || address === null ? found : [{ at: null, addresses: [address], namedZone }];
}

function findEndpointsInZone(state: ZoneState, text: string): TraceEndpoint[] {
  if (!isLoaded(state)) return [];
  const { name: zone, view } = state;
  const address = parseAddress(text);
  const endpoint = (row: RowRef, addresses: readonly Address[]): TraceEndpoint => ({
    at: { zone, row },
    addresses,
  });
  if (address !== null) {
    const key = formatAddress(address);
    return [
      ...findVmPorts(view, key).map((port) => endpoint(switchPortRef(port), [address])),
      ...view.nbIndexes.routerPortByAddress.find(key).map((port) => endpoint(routerPortRef(port), [address])),
    ];
  }
  const [, host = "", scope = ""] = /^([^%]*)%(.*)$/s.exec(text) ?? [];
  const scoped = parseAddress(host);
  if (scoped !== null) {
    const vm = findVmPorts(view, formatAddress(scoped)).find(({ name }) => name === scope);
    if (vm !== undefined) return [endpoint(switchPortRef(vm), [scoped])];
    const routers = findRoutersByName(view.nb.Logical_Router, scope);
    return routers.map((router) => createNetworkEndpoint(zone, view, router, scoped));
  }
  const routerPort = view.nbIndexes.routerPortByName.get(text);
  const switchPorts = findSwitchPortsByName(view, text).filter(({ type }) => type !== "remote");
  // A switch port of type `router` resolves to its peer router port.
  const routerPorts = new Set([routerPort, ...switchPorts.map((port) => findPeerRouterPort(view, port))]);
  return [
    ...findRoutersByName(view.nb.Logical_Router, text).map((router) =>
      endpoint(routerRef(router), listRouterAddresses(view, router)),
    ),
    ...[...routerPorts].flatMap((port) =>
      port ? endpoint(routerPortRef(port), listRouterPortAddresses(port)) : [],
    ),
    ...switchPorts
      .filter((port) => findPeerRouterPort(view, port) === undefined)
      .map((port) => endpoint(switchPortRef(port), toAddresses(listPortAddresses(port)))),
  ];
}

/** Finds switch ports by name. An NB name takes precedence over a Neutron name. */
function findSwitchPortsByName({ nb, nbIndexes }: ZoneView, name: string): LogicalSwitchPort[] {
  const exact = nbIndexes.switchPortByName.get(name);
  if (exact !== undefined) return [exact];
  // Neutron stores an empty name for an unnamed port.
  return name === "" ? [] : [...nb.Logical_Switch_Port].filter((port) => getNeutronPortName(port) === name);
}

function findVmPorts(view: ZoneView, key: string): readonly LogicalSwitchPort[] {
  return findPortsByAddressKey(view, key).filter(({ type }) => type !== "remote" && type !== "router");
}

/**
 * Lists a router's addresses. The addresses of transit ports come last, because transit networks are not
 * advertised.
 */
function listRouterAddresses(view: ZoneView, router: LogicalRouter): Address[] {
  const ports = listRouterPorts(view, router);
  const isBetween = (port: LogicalRouterPort) => Number(isOnTransitSwitch(view, port));
  return ports.toSorted((left, right) => isBetween(left) - isBetween(right)).flatMap(listRouterPortAddresses);
}

function listRouterPortAddresses({ networks }: LogicalRouterPort): Address[] {
  return toAddresses(hostKeys(networks));
}

/** Parses IP addresses and skips MACs. */
function toAddresses(keys: readonly string[]): Address[] {
  return keys.flatMap((key) => parseAddress(key) ?? []);
}
