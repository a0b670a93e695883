/**
 * Finds the ends of layer 2 paths. A switch has no prefix, so each address of a running
 * VM is an end.
 */

import { getChassisClass } from "#analysis/trace/index";
import type { ZoneView } from "#core/model/index";
import { groupByKeys, joinKey } from "#core/model/index";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { compareAddresses, formatPrefix, parseNetwork, prefixContains } from "#core/net/prefix";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { listRunningVms } from "#deployment/ports/running-vms";
import { encodePrefix } from "../packets/encoding.ts";
import type { ZoneSwitch } from "./broadcast-domains.ts";
import { listBroadcastDomains } from "./broadcast-domains.ts";
import type { DomainState } from "./domains.ts";
import type { Host, LocatedNetwork, PathEnd } from "./networks.ts";

/** Lists the VM addresses in the broadcast domains of a group of routing domains. */
export function listHostEnds(domains: readonly DomainState[]): PathEnd[] {
  const all = domains.flatMap((domain) =>
    listBroadcastDomains(domain).flatMap((switches) => listHosts(domain, switches)),
  );
  const byAddress = groupByKeys(all, ({ zone, host, key }) => [joinKey(zone, host.port.name, key)]);
  return [...byAddress.values()].flatMap((own) => {
    const states: LocatedNetwork[] = [];
    for (const state of own) states[state.domain.index] = state;
    return own.slice(-1).map(({ zone, host, key, prefix }) => ({
      network: { zone, router: null, switch: host.ls.name, prefix: key },
      states,
      addresses: [encodePrefix(prefix)],
      traits: own.map(({ chassisClass }) => chassisClass).join(),
    }));
  });
}

interface LocatedHost extends LocatedNetwork {
  readonly host: Host;
  readonly chassisClass: string;
}

function listHosts(domain: DomainState, switches: readonly ZoneSwitch[]): LocatedHost[] {
  const getLink = createLinkLookup(switches);
  const all = switches
    .flatMap(listVmAddresses)
    .sort((left, right) => compareAddresses(left.prefix, right.prefix));
  const byAddress = groupByKeys(all, ({ key }) => [key]);
  return all.map(({ zone, prefix, key, chassisClass, ...vm }) => {
    const host = { ...vm, ...getLink(prefix) };
    const copies = switches.filter(({ view }) => hasLocalCopy(view, vm.port));
    const others = [...(byAddress.get(key) ?? []), ...copies].filter((other) => other.zone !== zone);
    const localZones = [...new Set(others.map((other) => other.zone))].sort();
    return {
      domain,
      zone,
      owner: null,
      host,
      prefix,
      key,
      kind: "host",
      services: [],
      localZones,
      chassisClass,
    };
  });
}

/** Checks whether a zone has its own copy of a port, which it uses even if only another zone has bound the port. */
function hasLocalCopy(view: ZoneView, { name }: LogicalSwitchPort): boolean {
  return isPortInEveryZone(view, name) && view.nbIndexes.switchPortByName.has(name);
}

/** Lists the addresses of the VMs that are running on a switch. */
function listVmAddresses({ zone, view, ls }: ZoneSwitch) {
  return listRunningVms(view, ls).map(({ chassis, ...vm }) => ({
    ...vm,
    zone,
    ls,
    chassisClass: getChassisClass(view, chassis),
  }));
}

/**
 * Returns a function that finds the subnet and the gateway port of an address in a broadcast domain. The
 * router ports define the subnets. As in `trace`, all other addresses of one family share one link.
 */
function createLinkLookup(
  switches: readonly ZoneSwitch[],
): (address: Address) => Pick<Host, "link" | "gateway" | "isRoutedInEveryZone"> {
  const subnets = switches
    .flatMap(({ view, ls }) =>
      listSwitchPorts(view, ls)
        .flatMap((port) => findPeerRouterPort(view, port) ?? [])
        .map((port) => ({ port, isCopy: isPortInEveryZone(view, port.name) })),
    )
    .flatMap((gateway) =>
      gateway.port.networks
        .flatMap((text) => parseNetwork(text) ?? [])
        .map((prefix) => ({ prefix, ...gateway })),
    );
  return (address) => {
    const [subnet, ...others] = subnets.filter(({ prefix }) => prefixContains(prefix, address));
    const isOnly = others.every(({ port, isCopy }) => isCopy && port.name === subnet?.port.name);
    return {
      link: joinKey(
        switches[0]?.ls._uuid ?? "",
        subnet ? formatPrefix(subnet.prefix) : `IPv${address.family}`,
      ),
      gateway: isOnly ? subnet?.port : undefined,
      isRoutedInEveryZone: isOnly && subnet?.isCopy === true,
    };
  };
}

/**
 * Checks whether `network` is a network of VMs on the router that is a VM's gateway. The VM's own subnet does
 * not count. If every zone has the gateway port, the transit router is the VM's only link to other zones, so
 * the networks of all routers count, and so do the other VMs with such a gateway.
 */
export function isBehindGateway({ host, prefix }: LocatedNetwork, network: LocatedNetwork): boolean {
  if (host?.gateway === undefined || prefixContains(network.prefix, prefix)) return false;
  if (network.host !== undefined) return host.isRoutedInEveryZone && network.host.isRoutedInEveryZone;
  if (network.kind !== "connected" || network.owner === null) return false;
  return host.isRoutedInEveryZone || network.owner.router.ports.includes(host.gateway._uuid);
}
