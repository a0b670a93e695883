/** The reference for the reachability analysis: every pair of networks is traced in full, and the pairs share nothing. */
import { expect } from "vitest";
import type { PathCause, PathCrossing, PathGroup, PathSet } from "#analysis/paths/paths";
import { getCauseKey } from "#analysis/paths/paths";
import { groupDomains } from "#analysis/reachability/ends/domains";
import { EndGroup, listEndGroups } from "#analysis/reachability/ends/end-groups";
import type { PathEnd } from "#analysis/reachability/ends/networks";
import { getOfferTest, isSource } from "#analysis/reachability/ends/networks";
import type { PathPrediction } from "#analysis/reachability/index";
import { analyzeReachability, evaluateAssertions, predictReachability } from "#analysis/reachability/index";
import { hasPaths, listPathTransits, probePair } from "#analysis/reachability/probed-paths";
import type { ProbedPair } from "#analysis/reachability/probes/pair-results";
import { TrafficClassifier } from "#analysis/reachability/probes/traffic-classes";
import { buildPrediction, buildReachability } from "#analysis/reachability/reachability";
import type { Assertion } from "#core/model/transit/assertions";
import { DeploymentState, withMemoization } from "#deployment/state/deployment-state";

/** Traces each pair with a classifier of its own. */
function traceEveryPair(deployments: readonly DeploymentState[]): ProbedPair[] {
  const states = [...deployments.entries()];
  const splitGroup = ({ ends }: EndGroup) => ends.map((end) => new EndGroup(end, [end]));
  const tracePair = (from: EndGroup, to: EndGroup) =>
    probePair(new TrafficClassifier(from.family), { transits: listPathTransits(from, to), from, to }, states);
  const hasPath = (from: EndGroup, to: EndGroup) => to.family === from.family && hasPaths(from, to, states);
  const traceGroups = (from: EndGroup, to: EndGroup) =>
    splitGroup(from).flatMap((source) => splitGroup(to).map((destination) => tracePair(source, destination)));
  const traceAll = () =>
    groupDomains(deployments).flatMap((domains) => {
      const groups = listEndGroups(domains);
      const sources = groups.filter((group) => group.states.some((state) => state && isSource(state)));
      return sources.flatMap((from) => {
        const destinations = groups.filter((to) => hasPath(from, to));
        return destinations.flatMap((to) => traceGroups(from, to));
      });
    });
  return withMemoizationInAll(deployments, traceAll);
}

/** Runs `work` with memoization enabled in each of the deployments. */
function withMemoizationInAll<R>(deployments: readonly DeploymentState[], work: () => R): R {
  const [first, ...rest] = deployments;
  if (first === undefined) return work();
  return withMemoizationInAll(rest, () => withMemoization(first, work));
}

/** Returns a state with the same rows, and without the results that are cached for the original. */
export function copyState(deployment: DeploymentState): DeploymentState {
  const excluded = [...deployment.zones.keys()].filter((name) => !deployment.loadedZones.has(name));
  return new DeploymentState(deployment.dumps, deployment.rows, new Set(excluded));
}

/**
 * Checks that each path has the same verdict, causes, crossings and transits as in the reference. Returns the groups of
 * the analysis and the pairs of the reference, so that further assertions need not trace them again.
 */
export function expectPathsOfEveryPair(deployment: DeploymentState): {
  groups: readonly PathGroup[];
  pairs: ProbedPair[];
} {
  const { groups } = analyzeReachability(copyState(deployment));
  const state = copyState(deployment).withOptionalIc();
  const pairs = traceEveryPair([state]);
  expect(describeGroups(groups)).toEqual(describeGroups(buildReachability(state, pairs, 0).groups));
  return { groups, pairs };
}

/**
 * Checks that an assertion is violated if a request of the reference refutes it. Only the assertions without a prefix or
 * a protocol are compared, because they cover all requests between the offered networks of their routers.
 *
 * @param pairs the pairs of the reference, if the caller has them
 */
export function expectAssertionsOfEveryPair(
  deployment: DeploymentState,
  pairs = traceEveryPair([copyState(deployment).withOptionalIc()]),
): void {
  const isCovered = ({ states: [end] }: PathEnd) =>
    end?.kind === "connected" && end.localZones.length === 0 && getOfferTest(end.domain)(end);
  const isRefuted = ({ from, to, expect: expected, ...restrictions }: Assertion) =>
    Object.keys(restrictions).length === 0 &&
    pairs
      .filter((pair) => pair.from.router?.label === from && pair.to.router?.label === to)
      .flatMap(({ classes }) => classes)
      .filter(({ probes }) => probes.some((probe) => isCovered(probe.from) && isCovered(probe.to)))
      .some(({ result: [result] }) =>
        expected === "unreachable"
          ? result?.delivery === "delivered"
          : result?.causes.some(({ verdict }) => verdict !== "unknown"),
      );
  const refuted = evaluateAssertions(copyState(deployment)).filter(({ assertion }) => isRefuted(assertion));
  expect(refuted.filter(({ state }) => state !== "violated")).toEqual([]);
}

/**
 * Checks that the prediction for a change, and the paths of both states, are the same as in the reference. Returns the
 * pairs of the reference.
 */
export function expectPredictionOfEveryPair(
  before: DeploymentState,
  after: DeploymentState,
  onlyMovesPorts = false,
): ProbedPair[] {
  const [old, now] = [copyState(before), copyState(after)];
  const actual = describePrediction(predictReachability(old, now, undefined, onlyMovesPorts));
  const states = [before, after].map((deployment) => copyState(deployment).withOptionalIc());
  const pairs = traceEveryPair(states);
  expect(actual).toEqual(describePrediction(buildPrediction([before, after], pairs)));
  expect([old, now].map((deployment) => describeGroups(analyzeReachability(deployment).groups))).toEqual(
    states.map((state, i) => describeGroups(buildReachability(state, pairs, i).groups)),
  );
  return pairs;
}

/** Returns one line for each path, so that the result does not depend on how the paths are grouped. */
function describePaths<T extends PathSet>(sets: readonly T[], describe: (set: T) => unknown[]): string[] {
  const format = (ends: PathSet["sources"]) =>
    ends.map((end) => `${end.zone}/${end.router ?? end.switch}/${end.prefix}`);
  return sets
    .flatMap((set) => {
      const text = describe(set).join(" | ");
      return format(set.sources).flatMap((from) =>
        format(set.destinations).map((to) => `${from} > ${to}: ${text}`),
      );
    })
    .sort();
}

const listCauseKeys = (causes: readonly PathCause[]) => causes.map(getCauseKey).sort();
const listCrossings = (crossings: readonly PathCrossing[]) =>
  crossings.map((crossing) => JSON.stringify(crossing)).sort();

function describeGroup({ verdict, causes, crossings, transits, isOneWay }: PathGroup): unknown[] {
  return [verdict, listCauseKeys(causes), listCrossings(crossings), transits, isOneWay];
}

/** Returns one line for each path, with its result. */
export function describeGroups(groups: readonly PathGroup[]): string[] {
  return describePaths(groups, describeGroup);
}

/** Describes a prediction in a form that does not depend on how its paths are grouped. */
export function describePrediction({ changes, broken, routed }: PathPrediction) {
  return {
    changes: describePaths(changes, (change) => [
      change.effect,
      change.before,
      change.after,
      listCauseKeys(change.causes),
      listCrossings(change.removedCrossings),
      listCrossings(change.addedCrossings),
    ]),
    broken: describePaths(broken, (group) => [...describeGroup(group), group.wasUsed]),
    routed: routed
      .map((pair) =>
        [pair.from.label, pair.to.label, pair.isDelivered, pair.wasDelivered, pair.findBarrier()].join(),
      )
      .sort(),
  };
}
