/** Groups the ends of paths, so that the analysis runs once for each pair of groups. */

import type { PathNetwork } from "#analysis/paths/paths";
import { networkKey } from "#core/model/index";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { RouterMember } from "#deployment/domains/routing-domains";
import type { Interval } from "../packets/packet-space.ts";
import { Partition } from "../packets/partition.ts";
import type { DomainState } from "./domains.ts";
import { listHostEnds } from "./hosts.ts";
import { markLostUplink } from "./lost-uplinks.ts";
import type { LocatedNetwork, PathEnd } from "./networks.ts";
import { listNetworkEnds } from "./networks.ts";
import { markStoppedVips } from "./stopped-vips.ts";
import { isUnsharedUplink } from "./unshared-uplinks.ts";

/** The router at one end of a path. */
export type PathRouter = RouterMember & {
  /** `ZONE/ROUTER`, or only the zone for a router of a peer. */
  readonly label: string;
};

/** The ends of one router or switch that have the same kind and address family, and exist in the same states. */
export class EndGroup {
  readonly ends: readonly PathEnd[];
  readonly networks: readonly PathNetwork[];
  /** The states of any one end. */
  readonly states: PathEnd["states"];
  readonly zone: string;
  /** null for VMs, or if the router is not known. */
  readonly router: PathRouter | null;
  readonly family: 4 | 6;
  readonly addresses: readonly Interval[];
  /** The lowest and the highest address. */
  readonly bounds: Interval;
  /** The addresses by `PathEnd.traits`, with separate classes for shadowed VMs; null if there is only one class. */
  readonly byTraits: Partition | null;
  readonly #byEnd: Partition<PathEnd | null>;

  constructor(first: PathEnd, ends: readonly PathEnd[]) {
    this.ends = ends;
    this.networks = ends.map(({ network }) => network);
    this.states = first.states;
    this.zone = first.network.zone;
    this.router = findRouter(first.states.findLast((state) => state !== undefined));
    this.family = first.network.prefix.includes(":") ? 6 : 4;
    this.addresses = ends.flatMap(({ addresses }) => addresses);
    this.bounds = computeBounds(this.addresses);
    this.byTraits = partitionByTraits(first, ends);
    this.#byEnd = partitionAddresses(ends, (end) => end);
  }

  /** Returns the end that has an address, or null. */
  findEnd(address: bigint): PathEnd | null {
    return this.#byEnd.find(address).label;
  }
}

/** Returns the smallest interval that contains all of `intervals`, which must not be empty. */
function computeBounds(intervals: readonly Interval[]): Interval {
  return intervals.reduce((bounds, interval) => ({
    // biome-ignore lint/complexity/useMathMinMax: the operands are bigints
    first: bounds.first < interval.first ? bounds.first : interval.first,
    // biome-ignore lint/complexity/useMathMinMax: the operands are bigints
    last: bounds.last > interval.last ? bounds.last : interval.last,
  }));
}

/** Labels the addresses of each end. The labels of `nested` take precedence; other addresses get null. */
function partitionAddresses<L>(
  ends: readonly PathEnd[],
  getLabel: (end: PathEnd) => L,
  nested: (Interval & { label: L })[] = [],
): Partition<L | null> {
  const intervals = ends.flatMap((end) =>
    end.addresses.map(({ first, last }) => ({ first, last, label: getLabel(end) })),
  );
  return new Partition<L | null>(intervals.concat(nested), null);
}

function partitionByTraits(first: PathEnd, ends: readonly PathEnd[]): Partition | null {
  // A shadowed VM needs a class of its own. If its network and the more specific network have equal traits,
  // no lookup separates the VM's address from the other addresses.
  const shadowed = ends.flatMap(({ shadowed = [] }) =>
    Array.from(shadowed, ([address, hosts]) => ({
      first: address,
      last: address,
      label: hosts.map(({ index, network, shadow }) => `${index} ${network} ${shadow}`).join(),
    })),
  );
  if (shadowed.length === 0 && ends.every(({ traits }) => traits === first.traits)) return null;
  return partitionAddresses(ends, ({ traits }) => traits, shadowed);
}

function findRouter(network: LocatedNetwork | undefined): PathRouter | null {
  if (network === undefined) return null;
  const { zone, owner, peer } = network;
  const uuid = owner?.router._uuid ?? PORT_ROUTER_KEY.get(peer?.ports[0]);
  return uuid === undefined
    ? null
    : { kind: "router", zone, uuid, label: owner ? `${zone}/${owner.record}` : zone };
}

/** Checks whether two groups are in tenants between which a router can send packets. */
export function areTenantsLinked(a: EndGroup, b: EndGroup): boolean {
  const first = a.ends[0]?.tenantGroup;
  const second = b.ends[0]?.tenantGroup;
  return first === undefined || second === undefined || first === second;
}

export function listEndGroups(domains: readonly DomainState[]): EndGroup[] {
  const hosts = listHostEnds(domains);
  const gateways = new Set(
    hosts.flatMap(({ states }) =>
      states.flatMap((state) => state?.host?.gateway?.networks.map(networkKey) ?? []),
    ),
  );
  const describe = ({
    zone,
    owner,
    peer,
    host,
    kind,
    localZones,
    prefix,
    key,
    fault,
    lostUplink,
  }: LocatedNetwork) =>
    // The network of a VM's gateway port gets a group of its own (`gateways.has(key)`). Unlike the router's
    // other networks, it has no routed path to that VM.
    [
      zone,
      owner?.key ?? PORT_ROUTER_KEY.get(peer?.ports[0]),
      host?.ls._uuid,
      host?.link,
      kind,
      localZones,
      prefix.family,
      owner === null && prefix.length === 0,
      gateways.has(key) && key,
      fault?.row?.uuid,
      lostUplink?.row?.uuid,
    ].join();
  const networks = markStoppedVips(listNetworkEnds(domains))
    .filter((end) => !isUnsharedUplink(end))
    .map(markLostUplink);
  const groups = groupByKeys([...networks, ...hosts], ({ states, tenantGroup }) => [
    [tenantGroup, ...states.map((state) => state && describe(state))].join(";"),
  ]);
  return [...groups.values()].flatMap((ends) => (ends[0] === undefined ? [] : new EndGroup(ends[0], ends)));
}
