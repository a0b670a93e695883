/**
 * Divides the traffic between two groups of ends into classes, with one trace for each part of a class.
 *
 * As in a megaflow of Open vSwitch, a trace is valid for all requests that agree in the lookups that it has made. The
 * lookups in the client's zone define the source part, and the others define the destination part. Each part includes
 * the reply, because connection state never leaves a zone. A source part fits every destination part with which the
 * packets cross between the zones in the same way, so N sources and M destinations need N + M traces.
 */

import type { MatchRule } from "#analysis/routing/match-rules";
import type { LogicalPorts, TracePacket } from "#analysis/routing/packet";
import type { Lookup } from "#analysis/trace/index";
import { isPacketIndependent } from "#analysis/trace/index";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import { isSameAddress } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { DomainState } from "../ends/domains.ts";
import type { EndGroup } from "../ends/end-groups.ts";
import type { PathEnd } from "../ends/networks.ts";
import {
  decodeAddress,
  decodeService,
  divideServices,
  encodeAddress,
  encodeRequest,
  encodeService,
  getConnectionEnds,
} from "../packets/encoding.ts";
import type { Interval, PacketField, PacketSet, PacketValues } from "../packets/packet-space.ts";
import { ALL_PACKETS, NO_PACKETS, PACKET_FIELDS, PacketSpace } from "../packets/packet-space.ts";
import { RuleClasses } from "../packets/rule-classes.ts";
import type { FieldPartition } from "./lookup-tables.ts";
import { listPartitions, partitionServices } from "./lookup-tables.ts";

/** The result of one request in all states of the deployment. */
export interface TracedRequest<R> {
  readonly result: R;
  /** Equal for equivalent results. */
  readonly getKey: () => string;
  readonly lookups: readonly { readonly domain: DomainState; readonly lookups: readonly Lookup[] }[];
}

/** The requests that have one result. */
export interface TrafficClass<R> {
  readonly result: R;
  /** The requests that were traced. */
  readonly probes: Probe[];
  /** The requests of the class. If a pair of groups has only one class, this can be `ALL_PACKETS` instead. */
  packets: PacketSet;
}

/** A request between two ends. */
export interface Probe extends Pick<TracePacket, "source" | "destination" | "service" | "header"> {
  readonly from: PathEnd;
  readonly to: PathEnd;
}

/** The addresses that stand for a default route. They are reserved for tests (RFC 2544, RFC 3849). */
const TEST_ADDRESSES = { 4: 0xc6120002n, 6: (0x20010db8ffffn << 80n) + 2n } as const;
/** Port 9 (discard) stands for all ports that no rule names. */
export const UNNAMED_SERVICES = (["tcp", "udp"] as const).map((protocol) =>
  encodeService({ protocol, port: 9 }),
);
const PREFERRED_SERVICES = [encodeService(null), ...UNNAMED_SERVICES];
const ALL_SERVICES = divideServices();

/** Classifies the traffic of one address family, and caches the sets that the pairs of groups share. */
export class TrafficClassifier {
  readonly space: PacketSpace;
  readonly #sets: Record<PacketField, Map<object, PacketSet>> = {
    client: new Map(),
    server: new Map(),
    service: new Map(),
  };
  readonly #ruleClasses = new Map<readonly MatchRule[], Map<string, RuleClasses>>();

  constructor(family: 4 | 6) {
    this.space = new PacketSpace(family);
  }

  /**
   * Divides the requests between two groups into classes with equal results. Calls `trace` for one request at
   * a time until every request is in a class.
   *
   * @param within the requests to classify; default: all
   */
  classify<R>(
    from: EndGroup,
    to: EndGroup,
    trace: (probe: Probe) => TracedRequest<R>,
    within = ALL_PACKETS,
  ): TrafficClass<R>[] {
    const { space } = this;
    const classes = new Map<string, TrafficClass<R>>();
    const destinationParts = new Map<string, PacketSet>();
    const hasDefault = to.findEnd(TEST_ADDRESSES[to.family])?.network.prefix.endsWith("/0") === true;
    const preferred = {
      client: [],
      server: hasDefault ? [TEST_ADDRESSES[to.family]] : [],
      service: PREFERRED_SERVICES,
    };
    // Most pairs have one class, so no set is built until a lookup divides the traffic.
    const isRestricted = within !== ALL_PACKETS || to.states.some((state) => state?.kind === "service");
    let remaining = isRestricted ? space.intersect(this.#getTraffic(from, to), within) : null;
    while (remaining !== NO_PACKETS) {
      const values: PacketValues =
        remaining === null
          ? { client: from.bounds.first, server: preferred.server[0] ?? to.bounds.first, service: 0n }
          : space.pick(remaining, preferred);
      const probe = createProbe(from, to, values);
      const { result, getKey, lookups } = trace(probe);
      const crossings = lookups.flatMap((state) =>
        state.lookups.filter(({ table }) => table.kind === "crossing"),
      );
      const outside = { ...probe, source: findOutsideAddress(probe, crossings) };
      const source = this.#findPart(from, to, probe, lookups, "client");
      const destination = this.#findPart(
        outside.source === probe.source ? from : { zone: from.zone },
        to,
        outside,
        lookups,
        "server",
      );
      if (remaining === null && source === ALL_PACKETS && destination === ALL_PACKETS)
        return [{ result, probes: [probe], packets: ALL_PACKETS }];

      const key = getKey();
      const boundary = joinKey(
        key,
        `${outside.source === probe.source}`,
        ...crossings.map((crossing) => describeCrossing(crossing, outside)),
      );
      const known = space.unite(destinationParts.get(boundary) ?? NO_PACKETS, destination);
      destinationParts.set(boundary, known);
      const fitting =
        outside.source === probe.source
          ? known
          : space.substitute(known, "client", encodeAddress(outside.source));
      const before: PacketSet = remaining ?? this.#getTraffic(from, to);
      const covered = space.intersect(before, space.intersect(source, fitting));
      const own = getOrCreate(classes, key, () => ({ result, probes: [], packets: NO_PACKETS }));
      own.probes.push(probe);
      own.packets = space.unite(own.packets, covered);
      remaining = space.subtract(before, covered);
    }
    return [...classes.values()];
  }

  /**
   * Returns a test for whether `traces`, whose requests never leave the source's zone, also hold for another
   * destination group. They do if the group's addresses have the same results in the requests' lookups, for
   * each client and service. The reason why a route is missing is not compared.
   */
  createLookupTest(
    from: EndGroup,
    traces: readonly (Pick<TracedRequest<unknown>, "lookups"> & { readonly probe: Probe })[],
  ): (to: EndGroup) => boolean {
    const { space } = this;
    let differing = NO_PACKETS;
    for (const { probe, lookups } of traces) {
      const forward = lookups.map((state) => ({
        ...state,
        lookups: state.lookups.filter(
          ({ table, packet }) => !packet.isReply && table.kind !== "advertisements",
        ),
      }));
      const part = this.#findPart(from, {}, probe, forward, "client");
      const expected = space.substitute(part, "server", encodeAddress(probe.destination));
      const own = space.unite(space.subtract(part, expected), space.subtract(expected, part));
      differing = space.unite(differing, space.project(own, "client", from.addresses));
    }
    return (to) => !space.overlapsRange(differing, this.#toSet("server", to.addresses));
  }

  #getTraffic(from: EndGroup, to: EndGroup): PacketSet {
    const served = getOrCreate(this.#sets.server, to, () => this.#buildAcceptedTraffic(to));
    return this.space.intersect(this.#toSet("client", from.addresses), served);
  }

  /** Returns the requests, from any client, to the addresses and services that the ends of a group accept. */
  #buildAcceptedTraffic(to: EndGroup): PacketSet {
    const { space } = this;
    const endsByServices = groupByKeys(to.ends, (end) => [listAcceptedServices(end).join()]);
    let traffic: PacketSet = NO_PACKETS;
    for (const ends of endsByServices.values()) {
      const [example] = ends;
      if (example === undefined) continue;
      const accepted = listAcceptedServices(example).map((service) => ({ first: service, last: service }));
      const services = this.#toSet("service", accepted.length === 0 ? ALL_SERVICES : accepted);
      const addresses = ends.flatMap((end) => end.addresses);
      traffic = space.unite(traffic, space.intersect(space.fromIntervals("server", addresses), services));
    }
    return traffic;
  }

  /**
   * Returns the requests that have the same lookup results as a probe. The side `client` considers the
   * lookups in the client's zone, and `server` those in all other zones.
   *
   * @param from the source group. Pass only its zone if SNAT has translated the client's address, which can
   * then be outside the group.
   */
  #findPart(
    from: Pick<EndGroup, "zone"> & Partial<EndGroup>,
    to: Partial<EndGroup>,
    probe: Probe,
    states: TracedRequest<unknown>["lookups"],
    side: "client" | "server",
  ): PacketSet {
    const { space } = this;
    const values = encodeRequest({ ...probe, isReply: false });
    const bounds = { client: from.bounds, server: to.bounds, service: undefined };
    let part = ALL_PACKETS;
    const narrow = ([field, partition]: FieldPartition) => {
      const { first, last, label } = partition.find(values[field]);
      const all = bounds[field];
      if (all === undefined || first > all.first || last < all.last)
        part = space.intersect(part, this.#toSet(field, partition.getClass(label)));
    };
    const { byTraits } = side === "client" ? from : to;
    if (byTraits) narrow([side, byTraits]);
    const ports =
      side === "server"
        ? probe.to.states.flatMap((state) => state?.services.map(({ port }) => port) ?? [])
        : [];
    if (ports.length > 0) narrow(["service", partitionServices(ports)]);
    for (const { domain, lookups } of states)
      for (const lookup of lookups) {
        const { table, zone, packet } = lookup;
        if ((zone.name === from.zone) !== (side === "client") || packet.isArp === true) continue;
        if (isPacketIndependent(lookup)) continue;
        // The rule that has translated a field has already fixed its value.
        const translated = listTranslatedFields(packet, probe);
        for (const partition of listPartitions(lookup, domain))
          if (!translated.includes(partition[0])) narrow(partition);
        if (table.kind !== "rules") continue;
        const actual = encodeRequest(packet);
        const same = this.#findRuleClass(table.rules, table.ports, lookup, actual);
        part = space.intersect(
          part,
          translated.reduce((set, field) => space.substitute(set, field, actual[field]), same),
        );
      }
    return part;
  }

  #findRuleClass(
    rules: readonly MatchRule[],
    ports: LogicalPorts,
    { zone, packet }: Lookup,
    values: PacketValues,
  ): PacketSet {
    const { space } = this;
    const key = JSON.stringify([packet.isReply, packet.header, listPortRules(rules).length > 0 && ports]);
    const classes = getOrCreate(
      getOrCreate(this.#ruleClasses, rules, () => new Map<string, RuleClasses>()),
      key,
      () => new RuleClasses(space, rules, { view: zone.view, packet, ports }),
    );
    return classes.find(packet, values);
  }

  #toSet(field: PacketField, intervals: readonly Interval[]): PacketSet {
    return getOrCreate(this.#sets[field], intervals, () => this.space.fromIntervals(field, intervals));
  }
}

const listPortRules = memoizeByIdentity((rules: readonly MatchRule[]) =>
  rules.filter(({ match }) => /(?:in|out)port/.test(match)),
);

/** Returns an empty list if an end accepts all services. A change can replace the ports of a VIP, so all states count. */
function listAcceptedServices({ states }: PathEnd): bigint[] {
  if (states.some((state) => state?.services.length === 0)) return [];
  return states.flatMap((state) => state?.services.map(encodeService) ?? []);
}

function createProbe(
  sources: EndGroup,
  destinations: EndGroup,
  { client, server, service }: PacketValues,
): Probe {
  const from = sources.findEnd(client);
  const to = destinations.findEnd(server);
  if (from === null || to === null) throw new RangeError("a request is outside of its networks");
  const { family } = sources;
  return {
    from,
    to,
    source: decodeAddress(family, client),
    destination: decodeAddress(family, server),
    service: decodeService(service),
  };
}

function listTranslatedFields(packet: TracePacket, probe: Probe): PacketField[] {
  const { client, server } = getConnectionEnds(packet);
  const isKept = {
    client: isSameAddress(client, probe.source),
    server: isSameAddress(server, probe.destination),
    service: packet.service === probe.service,
  };
  return PACKET_FIELDS.filter((field) => !isKept[field]);
}

/**
 * Returns the client's address as other zones see it. That is the SNAT address if all crossings have the same
 * one, and otherwise the client's own address.
 */
function findOutsideAddress({ source }: Probe, crossings: readonly Lookup[]): Address {
  const [first = source, ...others] = crossings.map(({ packet }) => getConnectionEnds(packet).client);
  return !isSameAddress(first, source) && others.every((address) => isSameAddress(address, first))
    ? first
    : source;
}

function describeCrossing({ table, packet }: Lookup, probe: Probe): string {
  const values = encodeRequest(packet);
  const translated = listTranslatedFields(packet, probe).map((field) => `${field}=${values[field]}`);
  return table.kind === "crossing"
    ? `${table.port} ${table.chassis?.name} ${packet.isReply} ${translated}`
    : "";
}
