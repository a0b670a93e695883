/** Decides the assertions that are stored on the transit switches. */

import type { Assertion } from "#core/model/assertions";
import { describeAssertion, listStoredAssertions, splitEnd } from "#core/model/assertions";
import type { FaultId } from "#core/model/faults";
import { getFaultId } from "#core/model/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import { findRoutersByName, getNeutronRouterName, memoizeByIdentity } from "#core/model/index";
import { formatAddress, parsePrefix } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import type { RoutingDomain } from "#deployment/routing-domains";
import { findRoutingDomain } from "#deployment/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer, withMemoization } from "#deployment/state/deployment-state";
import type { TraceService } from "../routing/packet.ts";
import { findTraceEndpoints } from "../trace/endpoints.ts";
import { getEdgeNetworks } from "../trace/network-endpoints.ts";
import { tracePacket } from "../trace/trace.ts";
import type { AssertedEnd, AssertedRequests } from "./asserted-traffic.ts";
import { isUnroutedPrivatePrefix, traceAssertedTraffic } from "./asserted-traffic.ts";
import { describeCause } from "./descriptions.ts";
import { decodeAddress, encodePrefix } from "./packets/encoding.ts";
import type { PathCause } from "./paths.ts";
import { isFaultCause } from "./paths.ts";

/**
 * The states of an assertion, from worst to best.
 *
 * - `unknown`: a database was not read, a setting is not simulated, or an end has no network.
 * - `undecided`: the result depends on a peer.
 * - `invalid`: a zone or router does not exist.
 */
export const ASSERTION_STATES = ["violated", "invalid", "unknown", "undecided", "satisfied"] as const;
/** The result of an assertion. `ASSERTION_STATES` describes the values. */
export type AssertionState = (typeof ASSERTION_STATES)[number];

/** The number of assertions in each state. */
export type AssertionCounts = Readonly<Record<AssertionState, number>>;

interface AssertionOutcome {
  readonly state: AssertionState;
  readonly reason?: string;
  /** For a violation, the arguments of the `ovn-icctl trace` command that shows it. */
  readonly trace?: readonly string[] | null;
  /** For a required path, the fault that stops it. See `Finding.causedBy`. */
  readonly causedBy?: readonly FaultId[];
}

export interface AssertionResult extends AssertionOutcome {
  readonly assertion: Assertion;
  readonly transitSwitch: RowRef;
  /** The first zone of the two ends that was read, or null. */
  readonly zone: string | null;
  /** Identifies the assertion in all states of a deployment. */
  readonly key: string;
}

/** Evaluates all assertions. IC-NB and IC-SB must have been read. */
export const evaluateAssertions = memoizeByIdentity((deployment: DeploymentState): AssertionResult[] =>
  withMemoization(deployment, () =>
    [...deployment.ic.icNb.Transit_Switch].flatMap(({ _uuid: uuid, name, external_ids }) =>
      listStoredAssertions(external_ids)
        .flatMap(({ assertions }) => assertions)
        .map((assertion) => ({
          ...evaluateAssertion(deployment, name, assertion),
          assertion,
          transitSwitch: { database: "icNb", table: "Transit_Switch", uuid, name } as const,
          zone: listAssertedZones(assertion).find((zone) => deployment.loadedZones.has(zone)) ?? null,
          key: `${name}: ${describeAssertion(assertion)}`,
        })),
    ),
  ),
);

export function listAssertedZones({ from, to }: Assertion): string[] {
  return [from, to].map((end) => splitEnd(end).zone);
}

export function countAssertions(results: readonly AssertionResult[]): AssertionCounts {
  const counts = { violated: 0, invalid: 0, unknown: 0, undecided: 0, satisfied: 0 };
  for (const { state } of results) counts[state]++;
  return counts;
}

/** Returns a sentence such as `ts1: az1/red must not reach az2/blue, but requests are delivered`. */
export function describeAssertionResult({ key, state, reason }: AssertionResult): string {
  return `${key}, but ${state === "unknown" ? "this cannot be decided: " : ""}${reason}`;
}

const SATISFIED: AssertionOutcome = { state: "satisfied" };
const UNDECIDED: AssertionOutcome = { state: "undecided" };

interface LocatedEnd extends AssertedEnd {
  /** Whether the end is in the routing domain of the transit switch. */
  readonly isAttached: boolean;
}

function evaluateAssertion(
  deployment: DeploymentState,
  name: string,
  assertion: Assertion,
): AssertionOutcome {
  const domain = findRoutingDomain(deployment, { kind: "transit-switch", name });
  const [from, to] = [
    locateEnd(deployment, domain, assertion.from),
    locateEnd(deployment, domain, assertion.to),
  ];
  if ("state" in from) return from;
  if ("state" in to) return to;
  const peers = [from, to].filter(({ zone }) => isPeer(deployment.zones.get(zone)));
  if (peers.length === 2) return UNDECIDED;
  const mustReach = assertion.expect === "reachable";
  if (domain === null || !from.isAttached || !to.isAttached) {
    const reason = `${from.isAttached ? assertion.to : assertion.from} is not connected to ${name}`;
    if (!mustReach && !from.isAttached && !to.isAttached)
      return peers.length > 0 ? UNDECIDED : { state: "unknown", reason };
    if (!mustReach) return decideSeparateDomains(deployment, domain);
    return { state: "violated", reason, trace: buildExample(deployment, assertion, from, to) };
  }
  const requests = traceAssertedTraffic(deployment, domain, assertion, [from, to]);
  if (requests.length === 0) return decideWithoutNetwork(deployment, assertion, from, to);
  const outcomes = requests.map(mustReach ? decideReachable : decideUnreachable);
  const worst =
    ASSERTION_STATES.flatMap((state) => outcomes.find((one) => one.state === state) ?? [])[0] ?? UNDECIDED;
  if (mustReach && worst.state === "satisfied")
    return confirmRoutes(deployment, domain, assertion, { from, to });
  if (peers.length === 0 || worst.state === "satisfied") return worst;
  // Without a prefix, the networks of a peer can also be those of its other routers.
  const isExact = (peers[0] === from ? assertion.from_prefix : assertion.to_prefix) !== undefined;
  const isCertain = isExact
    ? worst.state === "violated"
    : outcomes.every(({ state }) => state === "violated");
  return isCertain ? worst : UNDECIDED;
}

function locateEnd(
  deployment: DeploymentState,
  domain: RoutingDomain | null,
  end: string,
): LocatedEnd | AssertionOutcome {
  const { zone, router: name } = splitEnd(end);
  const state = deployment.zones.get(zone);
  if (state === undefined) return { state: "invalid", reason: `zone ${zone} does not exist` };
  if (isPeer(state)) return { zone, router: null, isAttached: domain?.unreadZones.includes(zone) === true };
  if (!isLoaded(state)) return { state: "unknown", reason: `zone ${zone} was not read` };
  const routers = findRoutersByName(groupRoutersByName(state.view).get(name) ?? [], name);
  const count = deployment.scope?.assertedRouters?.[end] ?? routers.length;
  if (count !== 1)
    return {
      state: "invalid",
      reason: `zone ${zone} has ${count === 0 ? "no router" : "several routers"} named ${name}`,
    };
  const [router = null] = routers;
  const own = router && findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid });
  return { zone, router, isAttached: own !== null && own === domain };
}

const groupRoutersByName = memoizeByIdentity(({ nb }: ZoneView) =>
  groupByKeys([...nb.Logical_Router], (router) => [...new Set([router.name, getNeutronRouterName(router)])]),
);

/** No packet leaves a routing domain, unless a zone that was not read links it with another one. */
function decideSeparateDomains({ zones }: DeploymentState, domain: RoutingDomain | null): AssertionOutcome {
  const unread = domain?.unreadZones.find((zone) => !isPeer(zones.get(zone)));
  if (unread !== undefined) return { state: "unknown", reason: `zone ${unread} was not read` };
  return domain?.complete ? SATISFIED : UNDECIDED;
}

function decideReachable({ result: { causes, works, usesPeer }, trace }: AssertedRequests): AssertionOutcome {
  const certain = causes.find(({ verdict, cause }) => verdict !== "unknown" && cause !== "not-advertised");
  if (certain !== undefined)
    return { state: "violated", reason: describeCause(certain), trace, causedBy: listFaultIds(certain) };
  const unknown = causes.find(({ verdict }) => verdict === "unknown");
  if (unknown !== undefined) return { state: "unknown", reason: describeCause(unknown) };
  return works && !usesPeer && causes.length === 0 ? SATISFIED : UNDECIDED;
}

function listFaultIds(cause: PathCause): FaultId[] {
  return isFaultCause(cause) ? [getFaultId(cause), ...(cause.causedBy ?? [])] : [];
}

/**
 * A path ends at a next hop. A default route also takes the traffic to a private network whose route was withdrawn,
 * so a working path to its next hop does not show that this network is reachable.
 */
function confirmRoutes(
  deployment: DeploymentState,
  domain: RoutingDomain,
  assertion: Assertion,
  ends: Readonly<Record<"from" | "to", AssertedEnd>>,
): AssertionOutcome {
  for (const side of ["to", "from"] as const) {
    const prefix = assertion[`${side}_prefix`];
    if (isUnroutedPrivatePrefix(deployment, domain, ends[side], prefix))
      return {
        state: "unknown",
        reason: `${assertion[side]} advertises only a default route for the private prefix ${prefix}`,
      };
  }
  return SATISFIED;
}

function decideUnreachable({
  result: { delivery, causes, example },
  trace,
}: AssertedRequests): AssertionOutcome {
  // `trace` simulates only typical requests.
  if (example !== undefined)
    return { state: "violated", reason: `requests ${example} are delivered`, trace: null };
  if (delivery === "delivered") return { state: "violated", reason: "requests are delivered", trace };
  if (delivery === "stopped") return SATISFIED;
  if (delivery === "peer") return UNDECIDED;
  const cause = causes.find(({ verdict }) => verdict === "unknown");
  return {
    state: "unknown",
    reason: cause ? describeCause(cause) : "a setting on the path is not simulated",
  };
}

/** A route or a VIP that is not advertised is not an end of paths. One trace can still show a violation. */
function decideWithoutNetwork(
  deployment: DeploymentState,
  assertion: Assertion,
  from: LocatedEnd,
  to: LocatedEnd,
): AssertionOutcome {
  const trace = buildExample(deployment, assertion, from, to);
  const [source, target] = (trace ?? []).slice(0, 2).map((text) => findTraceEndpoints(deployment, text)[0]);
  const traced =
    source && target && assertion.to_prefix !== undefined
      ? tracePacket(deployment, source, target, getService(assertion))
      : null;
  const obstacle = traced?.forward.paths.flatMap(({ obstacles }) => obstacles).find(({ certain }) => certain);
  if (obstacle !== undefined && assertion.expect === "reachable")
    return { state: "violated", reason: describeCause(obstacle), trace };
  if (from.router === null || to.router === null) return UNDECIDED;
  return { state: "unknown", reason: "an end has no connected or advertised network for this traffic" };
}

function getService({ protocol, port = 9 }: Assertion): TraceService | null {
  return protocol === "tcp" || protocol === "udp" ? { protocol, port } : null;
}

/** Returns the `trace` arguments for one request, or null if an end in a peer has no known address. */
function buildExample(
  { loadedZones }: DeploymentState,
  assertion: Assertion,
  from: LocatedEnd,
  to: LocatedEnd,
): string[] | null {
  const family = parsePrefix(assertion.from_prefix ?? assertion.to_prefix ?? "")?.family;
  const format = ({ zone, router }: LocatedEnd, end: string, text = "") => {
    const view = loadedZones.get(zone)?.view;
    const networks = view && router ? [...getEdgeNetworks(view, router).values()] : [];
    const prefix =
      parsePrefix(text) ??
      networks.find((one) => one.kind === "connected" && one.prefix.family === family)?.prefix;
    if (prefix === undefined) return view ? end : null;
    const { first, last } = encodePrefix(prefix);
    // A router usually has the first or the last address.
    const address = formatAddress(decodeAddress(prefix.family, (first + last) / 2n));
    return `${zone}/${address}${view ? `%${splitEnd(end).router}` : ""}`;
  };
  const [source, target] = [
    format(from, assertion.from, assertion.from_prefix),
    format(to, assertion.to, assertion.to_prefix),
  ];
  const service = getService(assertion);
  if (source === null || target === null) return null;
  return [source, target, ...(service === null ? [] : [`--${service.protocol}=${service.port}`])];
}
