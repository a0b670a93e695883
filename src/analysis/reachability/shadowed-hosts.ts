/** Finds the VMs whose addresses are within a more specific network that lacks them. */

import { groupByKeys, listRouterPorts, networkKey } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, formatSupernet, parseAddress, parseNetwork, prefixContains } from "#core/net/prefix";
import { resolveNeighbor } from "#deployment/ports/neighbors";
import { getEdgeNetworks } from "../trace/network-endpoints.ts";
import type { AddressSpace } from "./address-space.ts";
import type { DomainRouter, DomainState } from "./domains.ts";
import type { PathCause } from "./paths.ts";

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
  /** Describes the VM, such as `port vm2 in zone az2`. */
  readonly label: string;
}

/** @param space must have the roles of all prefixes */
export function listShadowedHosts(
  { index, deployment, routers }: DomainState,
  space: AddressSpace,
): ShadowedHost[] {
  const ports = routers.flatMap(({ view, router }) =>
    listRouterPorts(view, router).map((port) => ({ view, port })),
  );
  const byNetwork = groupByKeys(ports, ({ port }) => port.networks.map(networkKey));
  const nesting = findNestingPrefixes([...byNetwork.keys()]);
  if (nesting.size === 0) return [];
  return routers
    .flatMap((router) => listRouterVms(router, nesting))
    .flatMap((vm) => {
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
        .map((address) => ({ address, network, label: `port ${vm.name} in zone ${zone}` })),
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
