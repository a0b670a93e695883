/** Finds the VMs whose addresses are within a more specific network that lacks them. */

import type { PathCause } from "#analysis/paths/paths";
import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { PacketPath } from "#analysis/trace/index";
import { groupByKeys, listOwnRoutesTo, listRouterPorts, networkKey, staticRouteRef } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, formatSupernet, parseAddress, parseNetwork, prefixContains } from "#core/net/prefix";
import { resolveNeighbor } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { AddressSpace } from "./address-space.ts";
import type { DomainRouter, DomainState } from "./domains.ts";

/** The address of a VM, in one state of the deployment. */
export interface ShadowedHost {
  /** The position of that state. */
  readonly index: number;
  readonly address: Address;
  /** The canonical prefixes of the VM's network, and of the more specific network. */
  readonly network: string;
  readonly shadow: string;
  /** The UUIDs of the switches that have the more specific network. */
  readonly switches: readonly string[];
  /** Set if the more specific network is the destination of a new route. */
  readonly diversion?: Pick<PathCause, "zone" | "row">;
  /** Describes the VM, such as `port vm2 in zone az2`. */
  readonly label: string;
}

/**
 * Lists the VMs within the network of another router port, or within a route that a router has gained since an earlier
 * state. In one state alone, such a route defines a network of its own.
 *
 * @param space must have the roles of all prefixes
 * @param earlier the state at position 0
 */
export function listShadowedHosts(
  { index, deployment, routers }: DomainState,
  space: AddressSpace,
  earlier: DeploymentState | undefined,
): ShadowedHost[] {
  const ports = routers.flatMap(({ view, router }) =>
    listRouterPorts(view, router).map((port) => ({ view, port })),
  );
  const byNetwork = groupByKeys(ports, ({ port }) => port.networks.map(networkKey));
  const added = earlier && index > 0 ? routers.flatMap((owner) => listNewRoutes(owner, earlier)) : [];
  const nesting = findNestingPrefixes([...byNetwork.keys(), ...added.map(({ key }) => key)]);
  if (nesting.size === 0) return [];
  const vms = routers.flatMap((router) => listRouterVms(router, nesting));
  const withinNetworks = vms.flatMap((vm) => {
    const shadow = space.findPrefix(vm.address);
    const shadowing = shadow === vm.network ? undefined : byNetwork.get(shadow);
    if (shadowing === undefined) return [];
    const links = shadowing.flatMap(({ view, port }) => {
      const ls = findAttachedSwitch(view, port);
      return ls === undefined ? [] : { ls, state: resolveNeighbor(deployment, view, ls, vm.address).state };
    });
    if (links.some(({ state }) => state === "found" || state === "unknown")) return [];
    return { ...vm, index, shadow, switches: links.map(({ ls }) => ls._uuid) };
  });
  const withinRoutes = vms.flatMap((vm) => {
    const route = added.find(
      ({ prefix, port }) =>
        port !== vm.port && prefix.length > vm.prefixLength && prefixContains(prefix, vm.address),
    );
    return route ? { ...vm, index, shadow: route.key, switches: [], diversion: route.diversion } : [];
  });
  return [...withinNetworks, ...withinRoutes];
}

function listNewRoutes({ zone, view, router }: DomainRouter, earlier: DeploymentState) {
  const before = earlier.loadedZones.get(zone)?.view;
  const old = before?.nb.Logical_Router.get(router._uuid);
  if (before === undefined || old === undefined) return [];
  return [...getEdgeNetworks(view, router)]
    .filter(([key, { kind }]) => kind === "routed" && !getEdgeNetworks(before, old).has(key))
    .flatMap(([key, network]) =>
      listOwnRoutesTo(view, router, key).map((route) => ({
        ...network,
        key,
        diversion: { zone, row: staticRouteRef(route) },
      })),
    );
}

/** Returns a cause if a packet for a VM follows a new route, and is not delivered to the VM's network. */
export function findDiversion(
  { steps }: PacketPath,
  hosts: readonly ShadowedHost[],
): Omit<PathCause, "trace">[] {
  const last = steps.findLast((step) => step.kind === "router");
  return hosts.flatMap(({ diversion, shadow, address, label }) => {
    if (diversion === undefined || last?.route?.row?.uuid !== diversion.row?.uuid) return [];
    const text = `the more specific route ${shadow} takes the traffic for ${formatAddress(address)} of ${label}`;
    return { ...diversion, verdict: "not-connected", cause: "no-route", text };
  });
}

/** Finds the prefixes that contain another one. Only the VMs of these networks need to be listed. */
function findNestingPrefixes(keys: readonly string[]): Set<string> {
  const prefixes = keys.flatMap((key) => parseNetwork(key) ?? []);
  const lengths = [...new Set(prefixes.map(({ length }) => length))];
  const supernets = new Set(
    prefixes.flatMap((prefix) =>
      lengths.filter((length) => length < prefix.length).map((length) => formatSupernet(prefix, length)),
    ),
  );
  return new Set(keys.filter((key) => supernets.has(key)));
}

function listRouterVms({ zone, view, router }: DomainRouter, networks: ReadonlySet<string>) {
  return [...getEdgeNetworks(view, router)].flatMap(([network, { kind, prefix, port }]) => {
    const ls = kind === "connected" && networks.has(network) ? findAttachedSwitch(view, port) : undefined;
    const vms = ls === undefined ? [] : listSwitchPorts(view, ls).filter(({ type }) => type === "");
    return vms.flatMap((vm) =>
      listPortAddresses(vm)
        .flatMap((text) => parseAddress(text) ?? [])
        .filter((address) => prefixContains(prefix, address))
        .map((address) => ({
          address,
          network,
          port,
          prefixLength: prefix.length,
          label: `port ${vm.name} in zone ${zone}`,
        })),
    );
  });
}

/**
 * Names the VM in the cause that ends a trace on the more specific network. The fault is certain even if a VM there
 * could answer for an address that its port does not list, because that VM is not the destination.
 */
export function explainShadowedHost(cause: PathCause, hosts: readonly ShadowedHost[]): PathCause {
  if (cause.cause !== "no-neighbor" && cause.cause !== "neighbor-unknown") return cause;
  const host = hosts.find(({ switches }) => switches.includes(cause.row?.uuid ?? ""));
  if (host === undefined) return cause;
  const text = `the more specific network ${host.shadow} of switch ${cause.row?.name} takes the traffic for ${formatAddress(host.address)} of ${host.label}`;
  return { ...cause, verdict: "broken", cause: "no-neighbor", text };
}
