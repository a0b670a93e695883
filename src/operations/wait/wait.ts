/** Waits until zones, routes and ports are ready. `wait-conditions.ts` evaluates each condition. */

import { OvsdbError } from "ovsdb-client-ts";
import { findDatabaseError } from "#core/connection/cluster-guard";
import type { ConnectionPool, IcClients } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import { createUnconfiguredZoneError } from "#core/connection/endpoints";
import { readZoneName } from "#core/connection/zone-name";
import type { Clock } from "#core/util/clock";
import { getConnectionErrorCode, getReadFailureKind } from "#core/util/connection-failures";
import { requireKnownNames } from "#core/util/known-names";
import { ProblemError } from "#core/util/problem";
import { readRegisteredZones } from "#deployment/reader/index";
import type { FlowBarrier } from "../pipeline/verify/flow-barrier.ts";
import { createFlowBarrier } from "../pipeline/verify/flow-barrier.ts";
import { requireLogicalFlows } from "./route-in-flows.ts";
import type { WaitCondition } from "./wait-conditions.ts";
import {
  portBoundCondition,
  routeOfferedCondition,
  routePresentCondition,
  zoneReadyCondition,
  zoneRemovedCondition,
} from "./wait-conditions.ts";
import { ZoneReadiness } from "./zone-readiness.ts";

/** A route that a zone must have. If `router` is null, any router of the zone counts. */
export interface AwaitedRoute {
  readonly prefix: string;
  readonly zone: string;
  readonly router: string | null;
}

/** The objects to wait for. */
export interface WaitTargets {
  /** The zones whose controller, ovn-northd and gateways must respond. */
  readonly zones: readonly string[];
  /** Adds all registered zones to `zones`, except for those in this list. Null adds none. */
  readonly allZonesExcept: readonly string[] | null;
  readonly routes: readonly AwaitedRoute[];
  /** The transit ports that must be bound to a gateway. */
  readonly ports: readonly string[];
  /** The zones that must no longer be registered. */
  readonly removedZones: readonly string[];
}

/** The options of `waitForConditions`. */
export interface WaitOptions {
  /** Whether one met condition is enough. */
  readonly any: boolean;
  /** The time limit in milliseconds. */
  readonly timeout: number;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Returns why the configuration prevents a condition from being met, or null. Called periodically. */
  findUnsatisfiableReason(): Promise<string | null>;
  /** Receives the status of an unmet condition whenever it changes. */
  onUnmet(text: string): void;
}

export type WaitOutcome = "met" | "timeout" | "unsatisfiable";

/**
 * Builds one condition for each target, and opens the databases that the conditions monitor.
 *
 * @throws ProblemError if a zone is unknown or not configured, or if the registered zones cannot be read
 */
export async function buildWaitConditions(
  endpoints: DeploymentEndpoints,
  pool: ConnectionPool,
  { zones, allZonesExcept: except, routes, ports, removedZones }: WaitTargets,
  { timeout, signal }: Pick<WaitOptions, "timeout" | "signal">,
): Promise<WaitCondition[]> {
  const ic = pool.openIc(endpoints, { retry: true });
  const names = new Set(zones);
  if (except !== null) {
    const registered = await readRegisteredZones(ic.icSb, { signal, timeout }).catch(
      async (error: unknown) => {
        if (signal.aborted || !(error instanceof OvsdbError)) throw error;
        throw (
          (await findDatabaseError(pool.getServers("icSb", endpoints.icSb), timeout)) ??
          new ProblemError(`cannot list the zones: ${error.message}`, {
            code: getConnectionErrorCode(getReadFailureKind(error)),
            cause: error,
          })
        );
      },
    );
    requireKnownNames("zone", except, registered);
    for (const name of registered) if (!except.includes(name)) names.add(name);
  }
  const routeConditions: WaitCondition[] = [];
  const barriers = new Map<string, FlowBarrier>();
  for (const { prefix, zone, router } of routes) {
    const nb = await requireNbEndpoint(endpoints, zone, { pool, timeout, signal }, ic);
    if (nb === null) {
      routeConditions.push(routeOfferedCondition(ic, prefix, zone));
      continue;
    }
    const barrier = barriers.get(zone) ?? createFlowBarrier(nb, { pool, timeout, signal });
    barriers.set(zone, barrier);
    const inNb = routePresentCondition(pool.open("nb", nb, { retry: true }), prefix, zone, router);
    routeConditions.push(requireLogicalFlows(inNb, zone, barrier, pool.clock));
  }
  const readiness = new ZoneReadiness(endpoints, [...names], { pool, timeout, signal });
  return [
    ...[...names].map((zone) => zoneReadyCondition(ic, zone, readiness)),
    ...routeConditions,
    ...ports.map((port) => portBoundCondition(ic, port)),
    ...removedZones.map((zone) => zoneRemovedCondition(ic, zone)),
  ];
}

/**
 * Returns a zone's NB, or null for a peer. If the zone's label is wrong, the wait condition reports the mismatch
 * when it checks the zone name in the NB.
 *
 * @throws ProblemError if the zone is neither configured nor a peer
 */
async function requireNbEndpoint(
  { zones }: DeploymentEndpoints,
  zone: string,
  limits: Parameters<typeof readZoneName>[1] & Pick<WaitOptions, "signal">,
  { icSb }: IcClients,
): Promise<DatabaseEndpoint | null> {
  const labelled = zones.find(({ name }) => name === zone);
  if (labelled?.nb != null) return labelled.nb;
  // A renamed zone may still be configured under its old name.
  const names = await Promise.all(zones.map(({ nb }) => nb && readZoneName(nb, limits)));
  const renamed = zones[names.indexOf(zone)]?.nb;
  if (renamed != null) return renamed;
  const mayBePeer =
    labelled === undefined && names.length > 0 && !names.some((result) => result instanceof Error);
  const registered = mayBePeer ? await readRegisteredZones(icSb, limits).catch(() => null) : null;
  if (registered?.includes(zone)) return null;
  // The local zone has no label, and may not have started yet.
  const local = zones.find(({ name }) => name === null)?.nb;
  if (local != null) return local;
  throw createUnconfiguredZoneError(zone, zones);
}

/** How long a database may take to respond before it is reported as unreachable. */
const CONNECT_GRACE_MS = 1000;

/**
 * The maximum interval between two calls of `findUnsatisfiableReason`.
 */
const MAX_RECHECK_INTERVAL_MS = 60_000;

/**
 * Waits until the conditions are met or the timeout expires. Stops early if the conditions become impossible
 * to meet. If `signal` is aborted, the result is `timeout`. A first probe that is running at the timeout may
 * finish, because only its result names the component at fault.
 */
export function waitForConditions(
  goals: readonly WaitCondition[],
  { any, timeout, signal, clock, findUnsatisfiableReason, onUnmet }: WaitOptions,
): Promise<WaitOutcome> {
  return new Promise((resolve, reject) => {
    const lastMessages = new Map<WaitCondition, string>();
    let inGracePeriod = true;
    let isTimeUp = false;
    let finished = false;
    const cleanups: (() => void)[] = [];
    const finish = (end: WaitOutcome) => {
      finished = true;
      for (const stop of cleanups) stop();
      resolve(end);
    };
    const evaluateGoals = () => {
      const evaluations = goals.map((goal) => [goal, goal.evaluate()] as const);
      const reached = evaluations.filter(([, { state }]) => state === "reached").length;
      if (any ? reached > 0 : reached === goals.length) return finish("met");
      const isHopeless = evaluations.every(
        ([, { state, isFinal }]) => state === "reached" || isFinal === true,
      );
      for (const [goal, { state, text, isInProgress }] of evaluations) {
        if (isInProgress === true) continue;
        if (lastMessages.get(goal) === text || (state === "unknown" && inGracePeriod && !isHopeless))
          continue;
        lastMessages.set(goal, text);
        if (state !== "reached") onUnmet(text);
      }
      const isProbing = evaluations.some(([, { isInProgress }]) => isInProgress === true);
      if (isHopeless || (isTimeUp && !isProbing)) finish("timeout");
    };
    const giveUp = () => finish("timeout");
    const endGracePeriod = () => {
      inGracePeriod = false;
      evaluateGoals();
    };
    const timeUp = () => {
      isTimeUp = true;
      // Report unresponsive databases even if the timeout is shorter than the grace period.
      endGracePeriod();
    };
    const after = (milliseconds: number, work: () => void) => {
      const timer = setTimeout(work, milliseconds);
      cleanups.push(() => clearTimeout(timer));
    };
    // Check repeatedly whether the configuration blocks a requested route, because the configuration can
    // change at any time. Use exponential backoff, because each check reads the databases.
    const checkSatisfiable = (pause: number) => {
      findUnsatisfiableReason().then((text) => {
        if (finished) return;
        if (text === null)
          return after(pause, () => checkSatisfiable(Math.min(2 * pause, MAX_RECHECK_INTERVAL_MS)));
        onUnmet(text);
        // With `any`, another condition can still be met.
        if (!any) finish("unsatisfiable");
      }, reject);
    };
    const listPending = () =>
      goals.map((goal) => goal.evaluate()).flatMap(({ state, text }) => (state === "reached" ? [] : text));
    const notice = { name: "connection notice", timeout: CONNECT_GRACE_MS, isNotice: true, listPending };
    cleanups.push(clock.startTimer(notice, endGracePeriod));
    after(CONNECT_GRACE_MS, () => checkSatisfiable(2 * CONNECT_GRACE_MS));
    cleanups.push(clock.startTimer({ name: "wait", timeout, listPending }, timeUp));
    signal.addEventListener("abort", giveUp);
    cleanups.push(() => signal.removeEventListener("abort", giveUp));
    for (const goal of goals) cleanups.push(goal.subscribe(evaluateGoals));
    evaluateGoals();
  });
}
