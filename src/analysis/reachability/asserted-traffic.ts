/** Selects and traces the traffic that an assertion covers. */

import type { Assertion } from "#core/model/assertions";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import { formatPrefix, isPrivate, parsePrefix, prefixContains } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { RoutingDomain } from "#deployment/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Lookup } from "../trace/lookups.ts";
import { EndGroup } from "./end-groups.ts";
import type { IsolationResult } from "./isolation.ts";
import { probeIsolation } from "./isolation.ts";
import { isOnlyAdvertised } from "./networks.ts";
import { decodeService, divideServices, encodeAddress, encodePrefix } from "./packets/encoding.ts";
import type { PacketField, PacketSet, PacketSpace } from "./packets/packet-space.ts";
import { ALL_PACKETS } from "./packets/packet-space.ts";
import { getProbedPairs } from "./probed-paths.ts";
import type { ProbeResult } from "./probes.ts";
import { formatTraceArguments, getResultKey, runProbe } from "./probes.ts";
import type { Probe, TracedRequest } from "./traffic-classes.ts";
import { TrafficClassifier } from "./traffic-classes.ts";
import { listTranslations } from "./translations.ts";

/** An end of an assertion. `router` is null in a peer, whose routers are not visible. */
export interface AssertedEnd {
  readonly zone: string;
  readonly router: LogicalRouter | null;
}

/** A class of requests. */
export interface AssertedRequests {
  readonly result: IsolationResult;
  /** The arguments of the `ovn-icctl trace` command for one of them; null for a result that was expected. */
  readonly trace: readonly string[] | null;
}

/** The groups of routed networks by domain, zone and router, and the results that the analysis has for their pairs. */
const getGroupIndex = memoizeByIdentity((deployment: DeploymentState) => {
  const pairs = getProbedPairs(deployment);
  const groups = [...new Set(pairs.flatMap(({ from, to }) => [from, to]))];
  return {
    byEnd: groupByKeys(groups, ({ zone, states: [state] }) =>
      state === undefined || state.kind === "host"
        ? []
        : [getEndKey(state.domain.domain, { zone, router: state.owner?.router ?? null })],
    ),
    bySource: groupByKeys(pairs, ({ from }) => [from]),
  };
});

function getEndKey({ transitSwitches }: RoutingDomain, { zone, router }: AssertedEnd): string {
  return joinKey(transitSwitches[0] ?? "", zone, router?._uuid ?? "");
}

/** Returns the classes of an assertion's traffic. The list is empty if an end has no such network. */
export function traceAssertedTraffic(
  deployment: DeploymentState,
  domain: RoutingDomain,
  assertion: Assertion,
  [from, to]: readonly [AssertedEnd, AssertedEnd],
): AssertedRequests[] {
  const { byEnd, bySource } = getGroupIndex(deployment);
  const select = (end: AssertedEnd, prefix: string | undefined, other: AssertedEnd) =>
    (byEnd.get(getEndKey(domain, end)) ?? []).flatMap(
      (group) => narrowGroup(group, prefix, assertion, other.zone) ?? [],
    );
  const startsAtUplinks = assertion.expect === "unreachable" || assertion.from_prefix !== undefined;
  const sources = select(from, assertion.from_prefix, to).filter(
    ({ states: [state] }) => state?.kind !== "service" && (state?.kind !== "external" || startsAtUplinks),
  );
  const destinations = select(to, assertion.to_prefix, from);
  // The analysis traces typical requests, which prove no isolation.
  const isExpected = (result: ProbeResult) =>
    assertion.expect === "reachable" && result.works && result.causes.length === 0;
  const direct = sources.flatMap((source) =>
    destinations
      .filter(({ family }) => family === source.family)
      .flatMap((destination) => {
        // The usual result holds for all traffic of the pair, so that no further trace is needed.
        const pair = bySource.get(source)?.find((one) => one.to === destination);
        const known = pair?.classes.flatMap(({ result }) => result[0] ?? []) ?? [];
        if (known.length > 0 && known.every(isExpected) && destination.states[0]?.kind !== "service")
          return known.map((result): AssertedRequests => ({ result, trace: null }));
        return classifyRequests(deployment, assertion, source, destination);
      }),
  );
  if (assertion.expect === "reachable" || to.router === null) return direct;
  return direct.concat(destinations.flatMap((one) => traceTranslations(deployment, assertion, sources, one)));
}

/** Checks whether a prefix is private, and selects no network of an end other than a default route. */
export function isUnroutedPrivatePrefix(
  deployment: DeploymentState,
  domain: RoutingDomain,
  end: AssertedEnd,
  text: string | undefined,
): boolean {
  const prefix = parsePrefix(text ?? "");
  if (prefix === null || !isPrivate(prefix)) return false;
  return (getGroupIndex(deployment).byEnd.get(getEndKey(domain, end)) ?? [])
    .flatMap(({ ends }) => ends)
    .flatMap(({ states: [state] }) => state?.prefix ?? [])
    .filter((network) => prefixContains(network, prefix) || prefixContains(prefix, network))
    .every(({ length }) => length === 0);
}

/** NAT or a load balancer of any router can deliver requests to a network to which the source has no route. */
function traceTranslations(
  deployment: DeploymentState,
  assertion: Assertion,
  sources: readonly EndGroup[],
  to: EndGroup,
): AssertedRequests[] {
  const [[end], [state], prefix] = [to.ends, to.states, parsePrefix(assertion.to_prefix ?? "")];
  if (end === undefined || state === undefined) return [];
  const isSelected = (host: Address) =>
    host.family === to.family &&
    to.findEnd(encodeAddress(host)) !== null &&
    (prefix === null || prefixContains(prefix, host));
  return listTranslations(state.domain, isSelected, assertion).flatMap(
    ({ address, host, protocol, port }) => {
      const key = formatPrefix(address);
      const service = { ...state, kind: "service", prefix: address, key, services: [] } as const;
      const alias = { ...end, states: [service], addresses: [encodePrefix(address)] };
      const requests = { ...assertion, to_prefix: key, protocol, port };
      return sources
        .filter(({ family }) => family === to.family)
        .flatMap((from) => classifyRequests(deployment, requests, from, new EndGroup(alias, [alias]), host));
    },
  );
}

/**
 * Without a prefix, an end omits default routes, and the uplinks that the other zone has too. A `reachable` assertion
 * also omits the uplinks that are not offered to other zones, and any other network that both zones use, such as a
 * join network.
 */
function narrowGroup(
  group: EndGroup,
  text: string | undefined,
  { expect }: Assertion,
  otherZone: string,
): EndGroup | null {
  const prefix = parsePrefix(text ?? "");
  if (prefix !== null) {
    const { first, last } = encodePrefix(prefix);
    return prefix.family === group.family &&
      group.addresses.some((one) => one.first <= last && one.last >= first)
      ? group
      : null;
  }
  const [state] = group.states;
  const [isUplink, isShared] = [state?.kind === "external", state?.localZones.includes(otherZone)];
  if (isShared && (isUplink || expect === "reachable")) return null;
  const ends = group.ends
    .filter(({ states: [one] }) => one && one.prefix.length > 0 && !isOnlyAdvertised(one))
    .filter(({ states: [one] }) => expect === "unreachable" || !one?.isLocalUplink);
  if (ends[0] === undefined) return null;
  return ends.length === group.ends.length ? group : new EndGroup(ends[0], ends);
}

function classifyRequests(
  deployment: DeploymentState,
  assertion: Assertion,
  from: EndGroup,
  to: EndGroup,
  host?: Address,
): AssertedRequests[] {
  const classifier = new TrafficClassifier(from.family);
  const trace = (probe: Probe): TracedRequest<AssertedRequests> => {
    // The analysis skips a network that several zones use, but its traffic can leak.
    const [source, destination] = [probe.from, probe.to].map(
      ({ states: [state] }) => state && { ...state, localZones: [] },
    );
    if (source === undefined || destination === undefined) throw new RangeError("a request has no network");
    const lookups: Lookup[] = [];
    const run = (one: Probe, own: Lookup[]) => runProbe(deployment, source, destination, one, own, host);
    const result =
      assertion.expect === "reachable"
        ? run(probe, lookups)
        : probeIsolation(probe, assertion.protocol, lookups, run);
    return {
      result: { result, trace: formatTraceArguments(source, destination, probe) },
      lookups: [{ domain: source.domain, lookups }],
      getKey: () => getResultKey(result),
    };
  };
  return classifier
    .classify(from, to, trace, selectPackets(classifier.space, assertion))
    .map(({ result }) => result);
}

function selectPackets(space: PacketSpace, { from_prefix, to_prefix, protocol, port }: Assertion): PacketSet {
  const selectAddresses = (field: PacketField, text = "") => {
    const prefix = parsePrefix(text);
    return prefix === null ? ALL_PACKETS : space.fromIntervals(field, [encodePrefix(prefix)]);
  };
  const services = divideServices(port === undefined ? [] : [port]).filter(({ first }) => {
    const service = decodeService(first);
    return (
      protocol === undefined ||
      (protocol === (service?.protocol ?? "icmp") && (port === undefined || port === service?.port))
    );
  });
  const addresses = space.intersect(
    selectAddresses("client", from_prefix),
    selectAddresses("server", to_prefix),
  );
  return space.intersect(addresses, space.fromIntervals("service", services));
}
