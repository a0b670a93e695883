/** Validates the ports and addresses that a change adds to transit switches. */

import { findActiveGateway, resolvePortGateways } from "#core/model/gateways";
import type { ZoneView } from "#core/model/index";
import {
  formatReservationKey,
  isNeutronRouter,
  listIncusAllocations,
  listReservations,
  listRouterPorts,
  memoizeByIdentity,
} from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit-ports";
import { hostKey } from "#core/net/port-addresses";
import { isBroadcast, parsePrefix, prefixesOverlap } from "#core/net/prefix";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { Problem } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * A router port that is newly attached to a transit switch, or that is already attached and gets a new MAC or
 * IP address.
 */
interface ChangedPort {
  readonly zone: string;
  readonly view: ZoneView;
  readonly router: LogicalRouter;
  readonly port: LogicalRouterPort;
  readonly transitSwitch: string;
  readonly isNew: boolean;
  /** The addresses that the port did not have on the transit switch before the change. */
  readonly addresses: readonly string[];
}

/**
 * Reports new addresses that are reserved for another owner or that overlap another network on the same
 * router. Also warns about new ports on Neutron routers. Doctor does not check for these conditions, because
 * they can be intentional. For example, an operator may reserve an address under any name with `ipam next`,
 * and then assign the address to a manually created port.
 * This function also reports addresses that no port can use.
 *
 * @param edited the state after the edits, before the controllers react
 */
export function findAttachmentProblems(
  before: DeploymentState,
  edited: DeploymentState,
): { readonly errors: Problem[]; readonly warnings: Problem[] } {
  const ports = [...listChangedPorts(before, edited)];
  const errors = ports.flatMap((changed) => [
    ...findReservedAddresses(edited, changed),
    ...findOverlaps(changed),
    ...findUnusableAddresses(changed.zone, changed.port.name, [changed.port.mac, ...changed.addresses]),
  ]);
  const known = listDeclaredAddresses(before);
  const icErrors = [...listDeclaredAddresses(edited)].flatMap(([port, addresses]) => {
    const added = addresses.filter((address) => !known.get(port)?.includes(address));
    return findUnusableAddresses(null, port, added);
  });
  return {
    errors: [...errors, ...icErrors],
    warnings: [
      ...ports.filter(({ isNew, router }) => isNew && isNeutronRouter(router)).map(createNeutronWarning),
      ...findFirstStandbyWarnings(before, edited),
    ],
  };
}

/**
 * Warns about the active transit ports that get their first standby gateway. ovn-controller holds a port with several
 * gateways only while one of its BFD sessions is up, and starts BFD only for such ports (observed in 23.03.1 and 26.03.1).
 */
function findFirstStandbyWarnings(before: DeploymentState, edited: DeploymentState): Problem[] {
  const hasStandby = (view: ZoneView, port: LogicalRouterPort) =>
    resolvePortGateways(view, port).candidates.filter(({ canClaim }) => canClaim).length > 1;
  return [...before.loadedZones.values()].flatMap(({ name: zone, view }) => {
    const newView = edited.loadedZones.get(zone)?.view;
    if (newView === undefined) return [];
    const ports = [...view.nb.Logical_Router_Port].filter((port) => {
      const newPort = newView.nb.Logical_Router_Port.get(port._uuid);
      if (newPort === undefined || findTransitSwitchOfRouterPort(view, port) === undefined) return false;
      return (
        hasStandby(newView, newPort) && !hasStandby(view, port) && findActiveGateway(view, port) !== undefined
      );
    });
    return summarizeNames("port", ports.map(({ name }) => name).sort()).map((names) => ({
      zone,
      text: `the first standby gateway can interrupt the traffic of ${names} until a BFD session of the active gateway is up, usually within 2 seconds`,
    }));
  });
}

function* listChangedPorts(before: DeploymentState, edited: DeploymentState): Generator<ChangedPort> {
  // A change can rename a zone, so zones are matched by their position in the configuration.
  const oldViews = new Map(
    [...before.loadedZones].map(([name, { view }]) => [before.getConfigIndex(name), view]),
  );
  for (const { name: zone, view } of edited.loadedZones.values()) {
    const oldView = oldViews.get(edited.getConfigIndex(zone));
    if (oldView === undefined) continue;
    for (const router of view.nb.Logical_Router)
      for (const port of listRouterPorts(view, router)) {
        const transitSwitch = findTransitSwitchOfRouterPort(view, port);
        if (transitSwitch === undefined) continue;
        const old = oldView.nbIndexes.routerPortByName.get(port.name);
        const isNew = old === undefined || findTransitSwitchOfRouterPort(oldView, old) !== transitSwitch;
        const addresses = port.networks.filter((address) => isNew || !old.networks.includes(address));
        if (addresses.length > 0 || port.mac !== old?.mac)
          yield { zone, view, router, port, transitSwitch, isNew, addresses };
      }
  }
}

/** Returns the address reservations and Incus allocations of a transit switch, keyed by `hostKey`. */
const getReservationsByHost = memoizeByIdentity((ts: TransitSwitch) =>
  groupByKeys([...listReservations(ts.external_ids), ...listIncusAllocations(ts)], ({ address }) =>
    [hostKey(address) ?? []].flat(),
  ),
);

function findReservedAddresses({ ic }: DeploymentState, changed: ChangedPort): Problem[] {
  const { zone, view, router, port, transitSwitch, addresses } = changed;
  const ts = ic.icNbIndexes.transitSwitchByName.get(transitSwitch);
  if (ts === undefined) return [];
  const switchPorts = view.nbIndexes.switchPortByRouterPort.find(port.name).map(({ name }) => name);
  const ownNames = [`${zone}/${router.name}`, ...switchPorts];
  return addresses.flatMap((address) => {
    const reservations = getReservationsByHost(ts).get(hostKey(address) ?? "") ?? [];
    const other = reservations.find(({ owner }) => !ownNames.includes(owner));
    if (other === undefined) return [];
    const text = `address ${address} of port ${port.name} is already allocated to ${other.owner}`;
    const list = suggestCommand("ipam", "list", transitSwitch);
    const free = suggestCommand("ipam", "free", transitSwitch, other.address);
    // `ipam free` cannot release an Incus allocation.
    const canFree = ts.external_ids.has(formatReservationKey(other.address));
    return [
      {
        zone,
        errorCode: "already-exists",
        text,
        hints: [canFree ? `run ${list}; if the reservation is stale, run ${free}` : list],
      },
    ];
  });
}

function findOverlaps({ zone, view, router, port, transitSwitch, addresses }: ChangedPort): Problem[] {
  // Ports on the same transit switch share a network by design.
  const others = listRouterPorts(view, router).filter(
    (other) => findTransitSwitchOfRouterPort(view, other) !== transitSwitch,
  );
  return addresses.flatMap((address) => {
    const prefix = parsePrefix(address);
    const other = others.find(({ networks }) =>
      networks
        .flatMap((network) => parsePrefix(network) ?? [])
        .some((network) => prefix !== null && prefixesOverlap(network, prefix)),
    );
    if (other === undefined) return [];
    const text = `address ${address} of port ${port.name} overlaps the network of port ${other.name} on ${router.name}`;
    return [{ zone, text }];
  });
}

/** Returns the MAC and IP addresses of the ports in IC-NB, by port name. */
function listDeclaredAddresses({ ic: { icNb } }: DeploymentState): Map<string, string[]> {
  const byPort = new Map<string, string[]>();
  for (const { name, mac, networks } of icNb.Transit_Router_Port) byPort.set(name, [mac, ...networks]);
  for (const { name, addresses } of icNb.Transit_Switch_Port)
    byPort.set(name, addresses.join(" ").split(" "));
  return byPort;
}

function findUnusableAddresses(zone: string | null, port: string, addresses: readonly string[]): Problem[] {
  const errorCode = "invalid-argument";
  return addresses.flatMap((address) => {
    const subject = `address ${address} of port ${port}`;
    if (address === "00:00:00:00:00:00")
      return { zone, errorCode, text: `MAC ${subject} is all zeros`, hints: ["choose a unicast address"] };
    if (/^.[13579bdf](:\w\w){5}$/i.test(address)) {
      const text = `MAC ${subject} is a multicast address, so OVN would drop the port's packets`;
      return { zone, errorCode, text, hints: ["choose an address whose first byte is even"] };
    }
    const prefix = parsePrefix(address);
    if (prefix === null || !isBroadcast(prefix)) return [];
    return { zone, errorCode, text: `${subject} is a broadcast address`, hints: ["choose a host address"] };
  });
}

function createNeutronWarning({ zone, router, port }: ChangedPort): Problem {
  const effect = port.name.startsWith("lrp-")
    ? `deletes port ${port.name} and the learned routes`
    : `aborts at port ${port.name}`;
  return {
    zone,
    text: `router ${router.name} is managed by Neutron; in repair mode, an old neutron-ovn-db-sync-util ${effect}`,
    hints: ["do not use repair mode with Neutron 21; Neutron 29 is not affected"],
  };
}
