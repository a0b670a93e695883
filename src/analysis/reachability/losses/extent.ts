/** Decides whether a path that still delivers some traffic is closed or only narrowed. */

import type { TransportProtocol } from "#analysis/paths/paths";
import { memoizeByIdentity } from "#core/model/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import type { PathEnd } from "../ends/networks.ts";
import { divideServices, encodeAddress, selectServices } from "../packets/encoding.ts";
import type { Interval, PacketField, PacketSet, PacketSpace } from "../packets/packet-space.ts";
import { NO_PACKETS } from "../packets/packet-space.ts";
import { cutsOffMoreHosts } from "../probes/compare-probes.ts";
import type { PartialLoss, StateResults } from "../probes/pair-results.ts";
import type { ProbeResult } from "../probes/probes.ts";
import { isUnknown } from "../probes/probes.ts";
import type { TrafficClass } from "../probes/traffic-classes.ts";
import { UNNAMED_SERVICES } from "../probes/traffic-classes.ts";
import { listNetworkHosts } from "./ends.ts";

/**
 * Checks whether a request worked in the first state, and works or may work in the second. A request stands for all
 * hosts of its networks, so it does not remain if it cuts off more of them.
 */
export function mayRemain([before, after]: StateResults): boolean {
  if (before?.works !== true || after == null) return false;
  return (after.works || isUnknown(after)) && !cutsOffMoreHosts(before, after);
}

/** Returns undefined if the pair has lost none of its traffic, or all of it. */
export function findPartialLoss(
  space: PacketSpace,
  classes: readonly TrafficClass<StateResults>[],
): PartialLoss | undefined {
  const arrived = classes.filter(({ result: [before] }) => before?.works && !before.isForbidden);
  const remaining = arrived.filter(({ result }) => mayRemain(result));
  if (remaining.length === 0 || remaining.length === arrived.length) return undefined;
  const unite = (selected: typeof classes) =>
    selected.reduce((sum, { packets }) => space.unite(sum, packets), NO_PACKETS);
  return { space, arrived: unite(arrived), remaining: unite(remaining) };
}

/**
 * Lists the protocols of which some requests work for all hosts in the first state. Returns undefined if all requests
 * work, or if none does.
 */
export function listWorkingProtocols(
  space: PacketSpace,
  classes: readonly TrafficClass<StateResults>[],
): TransportProtocol[] | undefined {
  if (!classes.some(({ result: [own] }) => own?.works)) return undefined;
  const working = classes.filter(({ result: [own] }) => own?.works && !own.cutsOffHosts);
  if (working.length === classes.length) return undefined;
  return (["tcp", "udp"] as const).filter((protocol) =>
    working.some(
      ({ packets }) => space.intersect(packets, selectServices(space, { protocol })) !== NO_PACKETS,
    ),
  );
}

/**
 * Returns the results, in the later state, of the traffic classes that cover only ICMP or ports that a rule
 * names. For example, an ACL that drops TCP port 23 creates such a class.
 */
export function findNarrowResults(
  space: PacketSpace,
  classes: readonly TrafficClass<StateResults>[],
): Set<ProbeResult> {
  const others = space.fromIntervals(
    "service",
    UNNAMED_SERVICES.map((value) => ({ first: value, last: value })),
  );
  const narrow = classes.filter(({ packets }) => space.intersect(packets, others) === NO_PACKETS);
  return new Set(narrow.flatMap(({ result: [, after] }) => after ?? []));
}

/** Divides the paths between some ends into those that are closed and those that are not. */
export function divideByExtent(
  loss: PartialLoss,
  allSources: readonly PathEnd[],
  allDestinations: readonly PathEnd[],
) {
  const protocols = divideServices().map((services) => loss.space.fromIntervals("service", [services]));
  const listSourceLosses = memoizeByIdentity((source: PathEnd) => restrictToEnd(loss, "client", source));
  const isPathClosed = (source: PathEnd, destination: PathEnd) => {
    const [fromNetwork = loss, ...fromVms] = listSourceLosses(source);
    return [
      ...restrictToEnd(fromNetwork, "server", destination),
      ...fromVms.map((fromVm) => restrict(fromVm, "server", destination.addresses)),
    ].some((part) => closesProtocol(part, protocols));
  };
  // Sources with the same loss share their results, so that the cost does not follow the number of paths.
  const alike = groupByKeys(allSources, (source) => [listSourceLosses(source).map(getLossKey).join()]);
  return [...alike.values()].flatMap((sources) =>
    Array.from(
      groupByKeys(allDestinations, (to) => sources.slice(0, 1).map((from) => isPathClosed(from, to))),
      ([isClosed, destinations]) => ({ sources, destinations, isClosed }),
    ),
  );
}

/**
 * Restricts a loss to the addresses of one end. The first result is for the whole network. The others are for
 * single VMs whose loss differs from that of the network.
 */
function restrictToEnd(loss: PartialLoss, field: PacketField, end: PathEnd): PartialLoss[] {
  const parts = [end.addresses, ...listVmIntervals(end).map((vm) => [vm])];
  return selectDistinct(
    parts.map((addresses) => restrict(loss, field, addresses)),
    getLossKey,
  );
}

const listVmIntervals = memoizeByIdentity(({ states: [, after], addresses }: PathEnd): Interval[] =>
  (after ? listNetworkHosts(after) : [])
    .map(encodeAddress)
    .filter((address) => addresses.some(({ first, last }) => first <= address && address <= last))
    .map((address) => ({ first: address, last: address })),
);

function restrict(
  { space, arrived, remaining }: PartialLoss,
  field: PacketField,
  addresses: readonly Interval[],
): PartialLoss {
  return {
    space,
    arrived: space.project(arrived, field, addresses),
    remaining: space.project(remaining, field, addresses),
  };
}

function getLossKey({ arrived, remaining }: PartialLoss): string {
  return `${arrived.id} ${remaining.id}`;
}

/** Checks whether all TCP or all UDP requests are lost. ICMP counts only if nothing else arrived. */
function closesProtocol(
  { space, arrived, remaining }: PartialLoss,
  [_icmp, ...transports]: readonly PacketSet[],
): boolean {
  if (remaining === NO_PACKETS) return arrived !== NO_PACKETS;
  const includes = (set: PacketSet, protocol: PacketSet) => space.intersect(set, protocol) !== NO_PACKETS;
  return transports.some((protocol) => includes(arrived, protocol) && !includes(remaining, protocol));
}
