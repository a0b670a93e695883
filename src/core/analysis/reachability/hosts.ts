/**
 * Finds the ends of layer 2 paths, and sorts them into classes. A switch has no prefix, so each address of a running
 * VM is an end.
 */
import { findBoundChassis } from "#core/deployment/chassis";
import { findPeerRouterPort, listPortAddresses, listSwitchPorts } from "#core/deployment/switch-ports";
import { groupByKeys, joinKey } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import {
  compareAddresses,
  formatPrefix,
  isLinkLocal,
  parseNetwork,
  parsePrefix,
  prefixContains,
} from "#core/net/prefix";
import { createAddressClassifier, listAddressComparisons } from "../routing/traffic-sources.ts";
import { listSwitchAcls } from "../trace/acls.ts";
import { getChassisClass } from "../trace/network-endpoints.ts";
import type { ZoneSwitch } from "./broadcast-domains.ts";
import { listBroadcastDomains } from "./broadcast-domains.ts";
import type { DomainState } from "./domains.ts";
import type { Host, LocatedNetwork, NetworkClass } from "./networks.ts";

/** Returns the classes of the VM addresses in the broadcast domains of a group of routing domains. */
export function classifyHosts(domains: readonly DomainState[]): NetworkClass[] {
  const all = domains.flatMap((domain) =>
    listBroadcastDomains(domain).flatMap((switches) => listHosts(domain, switches)),
  );
  const byAddress = groupByKeys(all, ({ zone, host, key }) => [joinKey(zone, host.port.name, key)]);
  const classes = groupByKeys(byAddress.values(), (states) => [states.map(({ traits }) => traits).join()]);
  return [...classes.values()].map((members) => {
    const states: LocatedNetwork[] = [];
    for (const state of members[0] ?? []) states[state.domain.index] = state;
    return {
      members: members
        .flatMap((own) => own.slice(-1))
        .map(({ zone, host, key }) => ({ zone, router: null, switch: host.ls.name, prefix: key })),
      states,
      addresses: (members[0] ?? []).slice(0, 1).map(({ prefix }) => prefix),
    };
  });
}

interface LocatedHost extends LocatedNetwork {
  readonly host: Host;
  /** Equal for the addresses that `trace` treats alike. */
  readonly traits: string;
}

function listHosts(domain: DomainState, switches: readonly ZoneSwitch[]): LocatedHost[] {
  const getLink = createLinkLookup(switches);
  const classifyAddress = createAddressClassifier(
    switches.flatMap(({ view, ls }) =>
      listSwitchAcls(view, ls).flatMap(({ match }) =>
        (["src", "dst"] as const).flatMap((field) =>
          listAddressComparisons(view, match, field).map(({ prefixes }) => prefixes),
        ),
      ),
    ),
  );
  const all = switches.flatMap(listVmAddresses).sort((a, b) => compareAddresses(a.prefix, b.prefix));
  const byAddress = groupByKeys(all, ({ key }) => [key]);
  return all.map(({ zone, prefix, key, chassisClass, ...vm }) => {
    const host = { ...vm, ...getLink(prefix) };
    const others = (byAddress.get(key) ?? []).filter((other) => other.zone !== zone);
    const localZones = [...new Set(others.map((other) => other.zone))].sort();
    const place = joinKey(`${domain.index}`, zone, vm.ls._uuid, chassisClass, host.link);
    const traits = joinKey(place, classifyAddress(prefix), ...localZones);
    return { domain, zone, owner: null, host, prefix, key, kind: "host", services: [], localZones, traits };
  });
}

/** Lists the addresses of the VMs that are running on a switch. */
function listVmAddresses({ zone, view, ls }: ZoneSwitch) {
  return listSwitchPorts(view, ls).flatMap((port) => {
    const chassis = port.type === "" && port.enabled !== false && findBoundChassis(view, port.name);
    if (!chassis) return [];
    const chassisClass = getChassisClass(view, chassis);
    return listPortAddresses(port)
      .flatMap((text) => parsePrefix(text) ?? [])
      .map((prefix) => ({ zone, ls, port, chassisClass, prefix, key: formatPrefix(prefix) }))
      .filter(({ prefix }) => !isLinkLocal(prefix));
  });
}

/** The routers of a broadcast domain define its subnets. All other addresses of one family are on-link, as in `trace`. */
function createLinkLookup(
  switches: readonly ZoneSwitch[],
): (address: Address) => Pick<Host, "link" | "gateway"> {
  const subnets = switches
    .flatMap(({ view, ls }) =>
      listSwitchPorts(view, ls).flatMap((port) => findPeerRouterPort(view, port) ?? []),
    )
    .flatMap((port) =>
      port.networks.flatMap((text) => parseNetwork(text) ?? []).map((prefix) => ({ prefix, port })),
    );
  return (address) => {
    const [subnet, ...others] = subnets.filter(({ prefix }) => prefixContains(prefix, address));
    return {
      link: joinKey(
        switches[0]?.ls._uuid ?? "",
        subnet ? formatPrefix(subnet.prefix) : `IPv${address.family}`,
      ),
      gateway: others.length === 0 ? subnet?.port : undefined,
    };
  };
}

/** Checks whether a network is another network of VMs on the router that is a VM's gateway. */
export function isBehindGateway({ host, prefix }: LocatedNetwork, network: LocatedNetwork): boolean {
  if (host?.gateway === undefined || network.kind !== "connected") return false;
  return (
    network.owner?.router.ports.includes(host.gateway._uuid) === true &&
    !prefixContains(network.prefix, prefix)
  );
}
