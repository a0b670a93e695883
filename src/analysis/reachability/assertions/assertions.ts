/** Decides the assertions that are stored on the transit switches. */

import { hasTransitPort } from "#analysis/routing/transit-routes";
import { omitObservedFaults } from "#analysis/trace/index";
import type { RowRef } from "#core/model/index";
import { routerRef, switchPortRef } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { describeAssertion, listStoredAssertions, splitEnd } from "#core/model/transit/assertions";
import { findPeerRouterPort, findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { formatAddress, isPrivate, parsePrefix } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { decide } from "#core/util/enumeration";
import type { Steps } from "#core/util/steps";
import { memoizeSteps, runSteps } from "#core/util/steps";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { findRoutingDomain, hasTransit } from "#deployment/domains/routing-domains";
import { walkLinkedSwitches } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer, withMemoizationInSteps } from "#deployment/state/deployment-state";
import { findDomainRouter, getDomainState } from "../ends/domains.ts";
import { decodeAddress } from "../packets/encoding.ts";
import { isDefaultRouteBlock, selectAddresses } from "./asserted-networks.ts";
import type { AssertedEnd } from "./asserted-traffic.ts";
import { traceForbiddenTraffic, traceRequiredTraffic } from "./asserted-traffic.ts";
import type { AssertionOutcome, AssertionState } from "./assertion-outcome.ts";
import {
  applyUnknownColumn,
  isProved,
  SATISFIED,
  selectWorstOutcome,
  UNDECIDED,
} from "./assertion-outcome.ts";
import type { RouterLocation } from "./router-addresses.ts";

/** The number of assertions in each state. */
export type AssertionCounts = Readonly<Record<AssertionState, number>>;

export interface AssertionResult extends AssertionOutcome {
  readonly assertion: Assertion;
  readonly transitSwitch: RowRef;
  /** The first zone of the two ends that was read, or null. */
  readonly zone: string | null;
  /** Identifies the assertion in all states of a deployment. */
  readonly key: string;
}

/** Evaluates all assertions. IC-NB and IC-SB must have been read. */
export function evaluateAssertions(deployment: DeploymentState): AssertionResult[] {
  return runSteps(evaluateAssertionsInSteps(deployment));
}

/** Like `evaluateAssertions`, with which it shares the result. */
export const evaluateAssertionsInSteps = memoizeSteps((state: DeploymentState) => {
  // An assertion is about the configuration, and a tunnel that is down has its own finding.
  const deployment = omitObservedFaults(state);
  return withMemoizationInSteps(deployment, evaluateStoredAssertions(deployment));
});

function* evaluateStoredAssertions(deployment: DeploymentState): Steps<AssertionResult[]> {
  const results: AssertionResult[] = [];
  for (const { _uuid: uuid, name, external_ids } of deployment.ic.icNb.Transit_Switch) {
    if (deployment.scope?.assertedTransits?.includes(name)) continue;
    for (const assertion of listStoredAssertions(external_ids).flatMap(({ assertions }) => assertions)) {
      const outcome = evaluateAssertion(deployment, name, assertion);
      const isIsolated = assertion.expect === "unreachable" && isProved(outcome);
      results.push({
        ...((isIsolated && findMirror(deployment, assertion.to)) || applyUnknownColumn(outcome)),
        assertion,
        transitSwitch: { database: "icNb", table: "Transit_Switch", uuid, name },
        zone: listAssertedZones(assertion).find((zone) => deployment.loadedZones.has(zone)) ?? null,
        key: `${name}: ${describeAssertion(assertion)}`,
      });
      yield;
    }
  }
  return results;
}

export function listAssertedZones({ from, to }: Assertion): string[] {
  return [from, to].map((end) => splitEnd(end).zone);
}

export function countAssertions(results: readonly Pick<AssertionResult, "state">[]): AssertionCounts {
  const counts = { violated: 0, invalid: 0, unknown: 0, undecided: 0, obsolete: 0, satisfied: 0 };
  for (const { state } of results) counts[state]++;
  return counts;
}

/** Returns a sentence such as `ts1: az1/red must not reach az2/blue, but requests are delivered`. */
export function describeAssertionResult({ key, state, reason }: AssertionResult): string {
  if (state === "undecided") return `${key}, but this depends on a peer`;
  if (state === "obsolete") return `${key}, but the assertion is obsolete: ${reason}`;
  return `${key}, but ${state === "unknown" ? "this cannot be decided: " : ""}${reason}`;
}

/** An end of an assertion. `location` is null if it is a peer without a port in the domain of the transit switch. */
interface LocatedEnd {
  readonly zone: string;
  readonly location: RouterLocation | null;
}

function evaluateAssertion(
  deployment: DeploymentState,
  name: string,
  assertion: Assertion,
): AssertionOutcome {
  const domain = findRoutingDomain(deployment, { kind: "transit-switch", name });
  const from = locateEnd(deployment, domain, assertion.from);
  const to = locateEnd(deployment, domain, assertion.to);
  if ("state" in from) return from;
  if ("state" in to) return to;
  const peers = [from, to].filter(({ zone }) => isPeer(deployment.zones.get(zone)));
  if (peers.length === 2) return UNDECIDED;
  const detached = [from, to].filter(({ location }) => location?.domain.domain !== domain);
  const unattached = detached.find(
    ({ location }) => location !== null && !hasTransit(location.domain.domain),
  );
  if (detached.length > 0) {
    const reason = `${detached[0] === from ? assertion.from : assertion.to} is not connected to ${name}`;
    if (assertion.expect === "reachable")
      return { state: "violated", reason, trace: peers.length > 0 ? null : [assertion.from, assertion.to] };
    // The removal of the second router must not count as the loss of a proof.
    const isSeparate =
      unattached !== undefined && from.location?.domain.domain !== to.location?.domain.domain;
    if (detached.length === 2 && peers.length > 0) return UNDECIDED;
    if (detached.length === 2 && !isSeparate) return { state: "unknown", reason };
  }
  const ends = from.location && to.location && selectEnds(assertion, from.location, to.location);
  if (detached.length > 0) {
    // Separate domains can still share a physical network or a VM.
    const outcomes = ends === null ? [] : takeUntilViolated(traceAssertion(assertion, ends));
    const worst = selectWorstOutcome([...outcomes, decideSeparateDomains(deployment, domain)]) ?? UNDECIDED;
    if (worst.state !== "satisfied" || unattached === undefined) return worst;
    return {
      ...worst,
      state: "obsolete",
      reason: `${unattached === from ? assertion.from : assertion.to} is not attached`,
    };
  }
  if (ends === null) return UNDECIDED;
  const traced = traceAssertion(assertion, ends);
  const outcomes = peers.length === 0 ? takeUntilViolated(traced) : [...traced];
  const worst =
    selectWorstOutcome([...outcomes, ...listGaps(assertion, ends)]) ?? reportNoTraffic(assertion, ends);
  if (peers.length === 0 || worst.state === "satisfied") return worst;
  // If the peer's end has no prefix, it can include networks of the peer's other routers. A violation is then
  // certain only if all traffic violates the assertion.
  const isExact = (peers[0] === from ? assertion.from_prefix : assertion.to_prefix) !== undefined;
  const isCertain = isExact || outcomes.every(({ state }) => state === "violated");
  return isCertain && worst.state === "violated" ? worst : UNDECIDED;
}

/**
 * Returns an `unknown` outcome if a port mirror can copy packets to a port at or behind an end of an
 * assertion. Mirrored packets need no route, so no trace shows them.
 */
function findMirror(deployment: DeploymentState, end: string): AssertionOutcome | undefined {
  const { zone } = splitEnd(end);
  const view = deployment.loadedZones.get(zone)?.view;
  const [router] = findAssertedRouters(deployment, end);
  if (view === undefined || router === undefined) return undefined;
  const getDomain = ({ _uuid: uuid }: LogicalRouter) =>
    findRoutingDomain(deployment, { kind: "router", zone, uuid }) ?? uuid;
  const isAtEnd = (candidate: LogicalRouter) =>
    candidate === router || (!hasTransitPort(view, candidate) && getDomain(candidate) === getDomain(router));
  for (const { name, type, sink } of view.nb.Mirror) {
    const hasPortSink = decide(type, { lport: true, gre: false, erspan: false, local: false, unknown: true });
    const port = hasPortSink ? view.nbIndexes.switchPortByName.get(sink) : undefined;
    const ls = port && findPortSwitch(view, port);
    if (port === undefined || ls === undefined) continue;
    const routers = [...walkLinkedSwitches(deployment, view, ls)]
      .flatMap((linked) => (linked.view === view ? listSwitchPorts(view, linked.ls) : []))
      .flatMap((switchPort) => view.nbIndexes.routerByPort.find(findPeerRouterPort(view, switchPort)?._uuid));
    if (!routers.some(isAtEnd)) continue;
    const reason = `mirror ${name} copies packets to port ${sink}`;
    return { state: "unknown", reason, subject: { zone, row: switchPortRef(port) } };
  }
  return undefined;
}

function locateEnd(
  deployment: DeploymentState,
  domain: RoutingDomain | null,
  end: string,
): LocatedEnd | AssertionOutcome {
  const { zone, router: name } = splitEnd(end);
  const state = deployment.zones.get(zone);
  if (state === undefined) return { state: "invalid", reason: `zone ${zone} does not exist` };
  if (isPeer(state)) {
    const isAttached = domain?.unreadZones.includes(zone) === true;
    return {
      zone,
      location: isAttached ? { domain: getDomainState(deployment, domain), zone, owner: null } : null,
    };
  }
  if (!isLoaded(state)) return { state: "unknown", reason: `zone ${zone} was not read` };
  const [router, ...others] = findAssertedRouters(deployment, end);
  if (router === undefined || others.length > 0)
    return {
      state: "invalid",
      reason: `zone ${zone} has ${router ? "several routers" : "no router"} named ${name}`,
    };
  const own = findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid });
  if (own === null) return { zone, location: null };
  const located = getDomainState(deployment, own);
  const owner = findDomainRouter(located, { zone, view: state.view, router });
  return { zone, location: { domain: located, zone, owner } };
}

/**
 * Decides whether two ends in different routing domains are isolated. No packet leaves a routing domain,
 * unless a zone that was not read links it with another one.
 */
function decideSeparateDomains({ zones }: DeploymentState, domain: RoutingDomain | null): AssertionOutcome {
  const unread = domain?.unreadZones.find((zone) => !isPeer(zones.get(zone)));
  if (unread !== undefined) return { state: "unknown", reason: `zone ${unread} was not read` };
  return domain?.complete ? SATISFIED : UNDECIDED;
}

type AssertedEnds = Readonly<Record<"from" | "to", AssertedEnd>>;

function selectEnds(assertion: Assertion, from: RouterLocation, to: RouterLocation): AssertedEnds {
  return {
    from: { ...from, blocks: selectAddresses(assertion, "from", from, to) },
    to: { ...to, blocks: selectAddresses(assertion, "to", to, from) },
  };
}

/** The first violation is the worst outcome, so the remaining traffic need not be traced. */
function takeUntilViolated(outcomes: Iterable<AssertionOutcome>): AssertionOutcome[] {
  const taken: AssertionOutcome[] = [];
  for (const outcome of outcomes) {
    taken.push(outcome);
    if (outcome.state === "violated") break;
  }
  return taken;
}

function* traceAssertion(assertion: Assertion, { from, to }: AssertedEnds): Iterable<AssertionOutcome> {
  if (assertion.expect === "reachable") {
    // Do not trace the addresses of a prefix that belong to no network, because losing their packets is not
    // an outage. `listGaps` reports these addresses instead.
    const omitUnused = (end: AssertedEnd, prefix: string | undefined) =>
      prefix !== undefined && hasNetwork(end) ? selectBlocks(end, "assigned") : end;
    return yield* traceRequiredTraffic(
      assertion,
      omitUnused(from, assertion.from_prefix),
      omitUnused(to, assertion.to_prefix),
    );
  }
  yield* traceForbiddenTraffic(assertion, selectBlocks(from, "assigned"), to);
  // A source address that belongs to no network is traced without a switch or an ingress port. Their filters
  // could still stop the packet, so its delivery does not prove a violation.
  for (const outcome of traceForbiddenTraffic(assertion, selectBlocks(from, "unassigned"), to))
    yield outcome.state === "violated"
      ? { ...reportUnassigned(assertion, "from", from), trace: outcome.trace }
      : outcome;
}

function selectBlocks(end: AssertedEnd, kind: "assigned" | "unassigned"): AssertedEnd {
  return {
    ...end,
    blocks: end.blocks.filter(({ role }) => (role === "unassigned") === (kind === "unassigned")),
  };
}

function hasNetwork({ blocks }: AssertedEnd): boolean {
  return blocks.some(({ role }) => role !== "unassigned");
}

/** Lists the reasons why the traces do not prove an assertion, whatever their results are. */
function listGaps(assertion: Assertion, ends: AssertedEnds): AssertionOutcome[] {
  return (["to", "from"] as const).flatMap((side) => {
    const end = ends[side];
    const text = assertion[`${side}_prefix`];
    const prefix = parsePrefix(text ?? "");
    if (prefix === null) return [];
    // An isolation assertion whose prefix selects no network is probably mistyped, and protects nothing.
    if (assertion.expect === "unreachable")
      return hasNetwork(end) ? [] : reportUnassigned(assertion, side, end);
    if (end.blocks.some(({ role }) => role === "unassigned")) return reportUnassigned(assertion, side, end);
    // A default route does not prove that a private network is reachable, because it would still match after
    // the route to that network was withdrawn.
    return isPrivate(prefix) && end.blocks.every(isDefaultRouteBlock)
      ? reportUnknownEnd(end, `${assertion[side]} has only a default route for the private prefix ${text}`)
      : [];
  });
}

function reportUnassigned(assertion: Assertion, side: "from" | "to", end: AssertedEnd): AssertionOutcome {
  const [block] = selectBlocks(end, "unassigned").blocks;
  const address = decodeAddress(block?.network.prefix.family ?? 4, block?.addresses[0]?.first ?? 0n);
  return reportUnknownEnd(end, `no network of ${assertion[side]} contains ${formatAddress(address)}`);
}

function reportNoTraffic(assertion: Assertion, ends: AssertedEnds): AssertionOutcome {
  const side = ends.from.blocks.length === 0 ? "from" : "to";
  return reportUnknownEnd(
    ends[side],
    `${assertion[side]} has no connected or advertised network for this traffic`,
  );
}

function reportUnknownEnd({ zone, owner }: AssertedEnd, reason: string): AssertionOutcome {
  return { state: "unknown", reason, ...(owner && { subject: { zone, row: routerRef(owner.router) } }) };
}
