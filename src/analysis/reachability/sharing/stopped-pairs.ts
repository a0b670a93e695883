/**
 * Shares one result among the destinations to which a source sends nothing.
 *
 * If the configuration stops all requests of a pair in the source's zone, the result does not depend on the destination's
 * router. It holds for each destination that has the same results in the source's lookups, such as routes, policies, NAT
 * and load balancers, and whose route is missing for the same reason.
 *
 * For example, one trace from a tenant can stand for its paths to all other tenants on the same switch.
 *
 * Invariant: if a property of a destination or of its routes can affect a stopped request, it is part of a
 * key in this file or in `route-offers.ts`. Otherwise, a destination would get the result of another one that
 * differs in that property.
 */

import type { PathNetwork } from "#analysis/paths/paths";
import { isOnPhysicalNetwork } from "#analysis/trace/index";
import { joinKey } from "#core/model/index";
import { formatAddress } from "#core/net/prefix";
import { getOrCreate } from "#core/util/maps";
import { listNearestTransits } from "#deployment/domains/local-parts";
import { listTransits } from "#deployment/domains/routing-domains";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { EndGroup } from "../ends/end-groups.ts";
import type { LocatedNetwork, PathEnd } from "../ends/networks.ts";
import { isConnected } from "../ends/networks.ts";
import { decodeAddress } from "../packets/encoding.ts";
import type { ProbedPair, StateResults } from "../probes/pair-results.ts";
import { locateAddress } from "../probes/probes.ts";
import type { Probe, TracedRequest, TrafficClassifier } from "../probes/traffic-classes.ts";
import type { OfferedNetwork } from "./route-offers.ts";
import { createRejectionKeyGetter, findOfferedNetwork } from "./route-offers.ts";

/** The number of results that a destination is compared with. It limits the cost for a source with many distinct rules. */
const MAX_COMPARED_RESULTS = 8;

/** A pair whose result is shared with further destinations. */
interface SharedResult {
  readonly pair: ProbedPair;
  readonly otherDestinations: EndGroup[];
  readonly networks: PathNetwork[];
  /** Created when the first candidate is found. */
  holdsFor?: (to: EndGroup) => boolean;
}

/** The pairs of one source whose requests are stopped in its zone. */
export class StoppedPairs {
  readonly #trace: (probe: Probe) => TracedRequest<StateResults>;
  /** By `Destination.key`. */
  readonly #results = new Map<string, SharedResult[]>();

  constructor(trace: (probe: Probe) => TracedRequest<StateResults>) {
    this.#trace = trace;
  }

  /** Adds a destination to an earlier pair. Returns false if no result holds for it. */
  addDestination(classifier: TrafficClassifier, to: EndGroup): boolean {
    const destination = this.#results.size === 0 ? null : classifyDestination(to);
    for (const shared of (destination && this.#results.get(destination.key)) ?? []) {
      shared.holdsFor ??= this.#createTest(classifier, shared.pair);
      if (!shared.holdsFor(to)) continue;
      shared.otherDestinations.push(to);
      for (const network of to.networks) shared.networks.push(network);
      return true;
    }
    return false;
  }

  /** Returns a pair that replaces the given one. If its requests are stopped, `addDestination` can extend it. */
  addPair(pair: ProbedPair): ProbedPair {
    const { from, to, paths, classes } = pair;
    const isShareable =
      from.router !== null &&
      classes.every(({ result }) => isStopped(result)) &&
      paths.every(({ destinations }) => destinations.length === to.networks.length);
    const destination = isShareable ? classifyDestination(to) : null;
    if (destination === null) return pair;
    const shared: SharedResult = { pair, otherDestinations: [], networks: [...to.networks] };
    const similar = getOrCreate(this.#results, destination.key, () => []);
    if (similar.push(shared) > MAX_COMPARED_RESULTS) similar.shift();
    const { otherDestinations, networks } = shared;
    return {
      ...pair,
      otherDestinations,
      paths: paths.map((probed) => ({ ...probed, destinations: networks })),
    };
  }

  #createTest(classifier: TrafficClassifier, { from, to, classes }: ProbedPair): (to: EndGroup) => boolean {
    const traces = classes.flatMap(({ probes }) => probes).map((probe) => ({ probe, ...this.#trace(probe) }));
    if (!traces.every(({ result }) => isStopped(result))) return () => false;
    const hasSameLookups = classifier.createLookupTest(from, traces);
    const getReasonKey = createReasonKeyGetter(traces.flatMap(({ lookups }) => lookups));
    const reasons = getReasonKey(to);
    if (reasons === null || !hasSameLookups(to)) return () => false;
    return (other) => hasSameLookups(other) && getReasonKey(other) === reasons;
  }
}

/**
 * Checks whether a request is stopped in the source's zone by causes that can hold for other destinations
 * too. A cause without a row usually cannot, because it is identified by its text, which can name the
 * destination.
 */
function isStopped(results: StateResults): boolean {
  return results.every(
    (result) =>
      result === null ||
      (result.isStoppedAtSource === true &&
        result.causes.every(({ cause, row }) => row !== undefined || cause === "shared-network")),
  );
}

/**
 * Returns a function that computes a key for the reasons why the routes to a group are missing. The key
 * covers each router in which the traced requests have looked up a route. It is null if the group cannot
 * share a result.
 */
function createReasonKeyGetter(states: TracedRequest<unknown>["lookups"]): (to: EndGroup) => string | null {
  const finders = new Map<string, { index: number; find: ReturnType<typeof createRejectionKeyGetter> }>();
  for (const { domain, lookups } of states)
    for (const { table, zone, packet } of lookups) {
      if (table.kind !== "routes" || packet.isReply) continue;
      const { index, deployment } = domain;
      getOrCreate(finders, joinKey(`${index}`, table.router.name), () => ({
        index,
        find: createRejectionKeyGetter(deployment, zone.name, table.router.name),
      }));
    }
  return (to) => {
    const reasons = new Set<string>();
    for (const { position, states } of classifyDestination(to)?.ends ?? []) {
      let reason = `${position}`;
      for (const { index, find } of finders.values()) {
        const offered = states[index];
        const rejections = offered === undefined ? "" : find(offered);
        if (rejections === null) return null;
        reason += `|${rejections}`;
      }
      reasons.add(reason);
    }
    return [...reasons].sort().join();
  };
}

/** The properties of a group that a stopped request depends on, apart from its addresses. */
interface Destination {
  readonly key: string;
  /** Each end, with the position of its properties in `key`, and its routes in each state. */
  readonly ends: readonly {
    readonly position: number;
    readonly states: readonly (OfferedNetwork | undefined)[];
  }[];
}

const destinations = new WeakMap<EndGroup, Destination | null>();

/** Returns the cached `Destination` of a group, or null if the group must be traced from each source. */
function classifyDestination(group: EndGroup): Destination | null {
  return getOrCreate(destinations, group, () => classifyEnds(group));
}

function classifyEnds(group: EndGroup): Destination | null {
  const ends = [];
  for (const end of group.ends) {
    const states = Array.from(end.states, (state) => state && classifyEnd(group, end, state));
    if (states.includes(null)) return null;
    ends.push({
      key: JSON.stringify(states.map((state) => state?.key)),
      states: states.map((state) => state?.offered),
    });
  }
  const keys = [...new Set(ends.map(({ key }) => key))].sort();
  const positions = new Map(keys.map((key, i) => [key, i]));
  return {
    key: keys.join(),
    ends: ends.map(({ key, states }) => ({ position: positions.get(key) ?? 0, states })),
  };
}

function classifyEnd(
  { router }: EndGroup,
  { network, addresses }: PathEnd,
  target: LocatedNetwork,
): { readonly key: unknown[]; readonly offered?: OfferedNetwork } | null {
  const { domain, zone, kind, owner, peer, prefix, localZones, services } = target;
  const { deployment } = domain;
  if (kind === "host" || target.fault !== undefined) return null;
  const key = [
    [zone, kind, owner === null, peer === undefined, prefix.length === 0, services],
    [listTransits(domain.domain)[0], router && listNearestTransits(deployment, router)],
    // Selected and excluded routers must not share a result, because `--router` keeps or omits a group of
    // paths as a whole.
    getTenantSelection(deployment)?.excludesRouter(zone, network.router),
    localZones,
  ];
  // No route leads to a network that several zones use.
  if (isConnected(target) && localZones.length > 0) return { key };
  const address = decodeAddress(prefix.family, addresses[0]?.first ?? 0n);
  const { at } = locateAddress(target, address);
  const offered = findOfferedNetwork(target, addresses);
  return (
    offered && {
      key: [key, offered.key, at && isOnPhysicalNetwork(deployment, at, formatAddress(address))],
      offered,
    }
  );
}
