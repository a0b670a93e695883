/** Compares the live databases with the predicted result of a change. */

import type { DoctorFinding } from "#analysis/doctor/index";
import { checkRows, subtractFindings, toChangeProblem, ZoneDryRuns } from "#analysis/doctor/index";
import { isFaultOfKind } from "#core/model/diagnostics/faults";
import { findBoundChassis, findRedirectChassis } from "#core/model/gateways/chassis";
import { groupByKeys, joinKey } from "#core/model/index";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import type { ForwardingDiff, ForwardingEntry, ForwardingState } from "#core/sync/impact/forwarding-state";
import { diffForwarding } from "#core/sync/impact/forwarding-state";
import type { Impact } from "#core/sync/impact/impact";
import { affectsTraffic, summarizeImpact } from "#core/sync/impact/impact";
import type { Problem } from "#core/util/problem";
import { findConnectedRouterPort, isUnusedTransitSwitch } from "#deployment/ports/resolved-ports";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangePlan, ChangeRequest, PredictedOutcome } from "../plan/change.ts";
import type { Probed } from "../plan/probe-components.ts";
import { findPendingWrites } from "../simulate/controller-writes.ts";
import { summarizeForwarding } from "../simulate/deployment-forwarding.ts";
import { ChangeFootprint } from "./own-effects.ts";

/** The prediction that a verification compares with the live databases. */
export interface ExpectedChange extends Pick<ChangePlan, "outcome" | "unknownZones" | "components"> {
  readonly request: ChangeRequest;
  /** The routing domains on which `outcome` was predicted. Default: all rows of the session. */
  readonly scope?: DomainSelector | null;
  /** The components that were not working or unknown before the change. */
  readonly faults: readonly Probed[];
  /** False if the requested edits were already applied, so that no reaction to a recent write is expected. */
  readonly isWritten: boolean;
}

/** The state of the live databases, relative to a predicted outcome. */
export interface Observation {
  /** The visible effects of the change. */
  readonly impact: readonly Impact[];
  /** The predicted changes that the controllers have not made yet. */
  readonly pending: readonly Problem[];
  /** Whether any of the pending changes alters the path of traffic. */
  readonly isTrafficPending: boolean;
  /** Whether a zone still uses a port's old gateway or address, and therefore loses traffic. */
  readonly isPortOutdated: boolean;
  /** The errors and losses within the change's footprint that were neither present before nor predicted. */
  readonly errors: readonly Problem[];
  /**
   * The ports that have not been claimed by the predicted gateway. A port is listed only if no existing
   * traffic is lost as a result.
   */
  readonly unclaimed: readonly Problem[];
}

/** Determines which parts of a predicted outcome are visible in the live databases. */
export function observeOutcome(live: DeploymentState, outcome: PredictedOutcome): Observation {
  const { before, after, diff, listKnownProblems, retiredZones } = outcome;
  const deployment = new DeploymentState(live.dumps, live.rows, new Set(retiredZones));
  const state = summarizeForwarding(deployment);
  const missing = [...diff.added].flatMap(([key, entry]) => (state.has(key) ? [] : entry));
  const remaining = [...diff.removed].flatMap(([key, entry]) => (state.has(key) ? entry : []));
  // ovn-controller binds each port to a gateway, and selects a standby gateway if the preferred chassis is
  // down.
  const isGateway = ({ kind }: ForwardingEntry) => kind === "gateway";
  const [notAdded, notRemoved] = [
    missing.filter((e) => !isGateway(e)),
    remaining.filter((e) => !isGateway(e)),
  ];
  const outdatedGateways = findOutdatedGateways(deployment, new Set(outcome.gatewayPorts));
  const isPortOutdated = outdatedGateways.length > 0 || hasOutdatedPort(notAdded, diff);
  const pendingEntries = [
    ...describePending(notAdded, "added"),
    ...describePending(notRemoved, "removed"),
    ...outdatedGateways,
    ...findSwitchesWithoutKey(deployment, diff),
  ];
  const dryRuns = new ZoneDryRuns();
  const pending =
    pendingEntries.length > 0 ? pendingEntries : findPendingWrites(deployment, outcome.writes, dryRuns);

  const unclaimed = missing.filter(isGateway);
  const footprint = new ChangeFootprint(deployment, outcome);
  const ownErrors = pending.length > 0 ? [] : findOwnErrors(deployment, outcome, footprint, dryRuns);
  const harmlessPorts = new Set<string>(
    unclaimed
      .filter((port) => !carriesExistingTraffic(port, outcome))
      .flatMap(({ zone, name }) => {
        const view = deployment.loadedZones.get(zone)?.view;
        return (view && findConnectedRouterPort(view, name)?._uuid) ?? [];
      }),
  );
  const isHarmless = ({ faults = [], rows }: DoctorFinding) =>
    faults.some((id) => isFaultOfKind(id, "gateway-not-bound")) &&
    rows.some((row) => harmlessPorts.has(row.uuid));
  const lost = new Map(
    [...before].filter(
      ([key, entry]) =>
        listKnownProblems !== null && !state.has(key) && after.has(key) && footprint.includesRule(entry),
    ),
  );
  const selectOwn = (entries: ForwardingState, planned: ForwardingState) =>
    new Map(
      [...entries].filter(
        ([key, entry]) => planned.has(key) || lost.has(key) || footprint.includesGateway(entry),
      ),
    );
  const { added, removed } = diffForwarding(before, state);
  return {
    impact: summarizeImpact(
      { added: selectOwn(added, diff.added), removed: selectOwn(removed, diff.removed) },
      state,
    ),
    pending,
    isTrafficPending: isPortOutdated || [...notAdded, ...notRemoved].some(affectsTraffic),
    isPortOutdated,
    errors: [
      ...ownErrors.filter((problem) => !isHarmless(problem)).map(toChangeProblem),
      ...describeUnplannedLosses(lost, state),
    ],
    unclaimed: unclaimed.map(({ zone, name, location }) => ({
      zone,
      text: `gateway ${location} has not claimed port ${name}`,
      hints: [`check that ovn-controller is running on ${location}`],
    })),
  };
}

/**
 * Returns the errors that the change may have caused: the new errors about rows and ports that it has
 * touched. If the plan is empty, returns all errors of the ports that the request configures.
 */
function findOwnErrors(
  deployment: DeploymentState,
  { listKnownProblems, configuredRows }: PredictedOutcome,
  footprint: ChangeFootprint,
  dryRuns: ZoneDryRuns,
): DoctorFinding[] {
  if (listKnownProblems === null && configuredRows.size === 0) return [];
  const errors = checkRows(deployment, dryRuns).filter(({ severity }) => severity === "error");
  if (errors.length === 0) return [];
  return listKnownProblems === null
    ? errors.filter(({ rows }) => rows.some(({ uuid }) => configuredRows.has(uuid)))
    : subtractFindings(errors, listKnownProblems()).filter((problem) => footprint.includesProblem(problem));
}

/**
 * Reports the new transit switches that have no tunnel key while RBAC restricts every readable zone. Restricted
 * controllers create such a switch in their zones, but cannot allocate its key.
 */
function findSwitchesWithoutKey({ ic, loadedZones }: DeploymentState, { added }: ForwardingDiff): Problem[] {
  if (!ic.hasRbac || [...loadedZones.values()].some(({ view }) => !view.restricted)) return [];
  const names = new Set([...added.values()].flatMap(({ kind, name }) => (kind === "switch" ? name : [])));
  return [...names]
    .filter((name) => !ic.icSbIndexes.datapathBySwitch.has(name))
    .map((name) => ({
      zone: null,
      text: `no tunnel key has been allocated for transit switch ${name}`,
      hints: ["connect the controller of a trusted zone to the unrestricted listeners"],
    }));
}

/** Describes the routes and NAT rules that disappeared unexpectedly. */
function describeUnplannedLosses(removed: ForwardingState, state: ForwardingState): Problem[] {
  const losses = summarizeImpact({ added: new Map(), removed }, state).filter(
    ({ effect }) => effect === "removed",
  );
  return losses.map(({ text }) => ({ zone: null, text: `${text}, which was not planned` }));
}

/**
 * Reports the zones whose controllers have not yet propagated a port's new gateway. The zone that owns the
 * port copies the gateway from its SB to IC-SB. Every other zone copies the gateway from IC-SB to its own SB.
 */
function findOutdatedGateways(deployment: DeploymentState, moved: ReadonlySet<string>): Problem[] {
  const bindings = [...deployment.ic.icSb.Port_Binding].filter(({ logical_port }) => moved.has(logical_port));
  return bindings.flatMap(({ logical_port: port, transit_switch: transit, gateway }) =>
    [...deployment.loadedZones.values()].flatMap(({ name: zone, view }) => {
      if (isUnusedTransitSwitch(deployment, zone, transit)) return [];
      const routerPort = findConnectedRouterPort(view, port);
      const chassis = (routerPort ? findRedirectChassis(view, routerPort.name) : findBoundChassis(view, port))
        ?.name;
      if (chassis === undefined || chassis === gateway) return [];
      if (routerPort !== undefined)
        return { zone, text: `gateway ${chassis} of port ${port} has not been published in IC-SB` };
      return gateway === ""
        ? []
        : { zone, text: `port ${port} is still bound to its old gateway ${chassis}` };
    }),
  );
}

/**
 * Checks whether a port is still published with its old MAC or IP addresses after they have changed. In that
 * case, other zones send traffic to an address that no longer exists.
 */
function hasOutdatedPort(notAdded: readonly ForwardingEntry[], { removed }: ForwardingDiff): boolean {
  const isPort = ({ kind }: ForwardingEntry) => kind === "port" || kind === "remote-port";
  const replaced = new Set([...removed.values()].filter(isPort).map(({ name }) => name));
  return notAdded.some((entry) => isPort(entry) && replaced.has(entry.name));
}

/**
 * Checks whether any existing traffic depends on a port. This is true in two cases:
 * - The port was bound before the change.
 * - The port's transit switch has a new route, and the route's prefix is equal to or more specific than the
 * prefix of an existing route between zones. If the plan is empty, the routes through unclaimed ports count as new.
 */
function carriesExistingTraffic(port: ForwardingEntry, { before, diff, steps }: PredictedOutcome): boolean {
  const entries = [...before.values()];
  if (entries.some(({ kind, name }) => kind === "gateway" && name === port.name)) return true;
  const planned = [...diff.added.values()];
  const unclaimed = steps.length === 0 ? planned.filter(({ kind }) => kind === "gateway") : [];
  const isNew = (entry: ForwardingEntry) => unclaimed.some((unclaimedPort) => usesPort(entry, unclaimedPort));
  const added = listRoutes(
    steps.length === 0
      ? entries.filter((entry) => usesPort(entry, port))
      : planned.filter(({ transitSwitch }) => transitSwitch === port.transitSwitch),
  );
  const existing = groupByKeys(listRoutes(entries.filter((entry) => !isNew(entry))), ({ router }) => [
    router,
  ]);
  return added.some(({ router, prefix }) =>
    existing.get(router)?.some((route) => prefixContains(route.prefix, prefix)),
  );
}

/** Checks whether a route leads to a transit port, or leaves the port's router through it. */
function usesPort(route: ForwardingEntry, { zone, router, transitSwitch, name }: ForwardingEntry): boolean {
  const isLocal = route.zone === zone && route.router === router && route.transitSwitch === transitSwitch;
  return isLocal || route.nexthopPort === name;
}

/** Returns the prefix of each learned or static route, with a key that identifies the route's router. */
function listRoutes(entries: readonly ForwardingEntry[]) {
  return entries.flatMap(({ kind, zone, router = "", name }) => {
    const prefix = kind === "learned-route" || kind === "static-route" ? parsePrefix(name) : null;
    return prefix === null ? [] : { router: joinKey(zone, router), prefix };
  });
}

const PENDING_NOUNS: Readonly<Record<ForwardingEntry["kind"], string>> = {
  "learned-route": "the learned route",
  "connected-route": "the transit router network",
  "static-route": "the next hop of static route",
  policy: "the next hop of policy",
  advertisement: "the advertised route",
  nat: "NAT rule",
  gateway: "the gateway of port",
  port: "the IC-SB binding of port",
  zone: "the registration of zone",
  switch: "transit switch",
  "remote-port": "remote port",
};

/** Describes the first pending entry of each zone. */
function describePending(entries: readonly ForwardingEntry[], effect: Impact["effect"]): Problem[] {
  return [...new Set(entries.map(({ zone }) => zone))].sort().flatMap((zone) => {
    const [first, ...others] = entries.filter((entry) => entry.zone === zone);
    if (first === undefined) return [];
    const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
    return [{ zone, text: `${PENDING_NOUNS[first.kind]} ${first.name} has not been ${effect}${more}` }];
  });
}
