import { labelColumns } from "#analysis/doctor/identity/label-columns";
import type { Finding } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { ChangeFinding, ExcusableFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { ignoreUnknownColumns } from "#analysis/paths/simulated-result";
import type { AssertionResult } from "#analysis/reachability/index";
import {
  describeAssertionResult,
  evaluateAssertions,
  isProved,
  listAssertedZones,
} from "#analysis/reachability/index";
import type { RowRef } from "#core/model/index";
import { memoizeByIdentity, routerRef } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import { listRowTenantPorts } from "#deployment/domains/tenant-domains";
import { isProviderOf } from "#deployment/domains/tenant-intent";
import type { TenantShare } from "#deployment/domains/tenants";
import { findTransitTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

/** Lists the violated assertions of one kind. */
export function findViolations(deployment: DeploymentState, expect: Assertion["expect"]): Finding[] {
  return evaluateAssertions(deployment)
    .filter(({ state, assertion }) => state === "violated" && assertion.expect === expect)
    .map((result) => toAssertionFinding(deployment, result));
}

export function toAssertionFinding(deployment: DeploymentState, result: AssertionResult): Finding {
  const { zone, assertion, transitSwitch, subject, trace, causedBy } = result;
  return {
    zone: subject?.zone ?? zone,
    key: getStoredAssertionKey(transitSwitch.name, assertion),
    isShared: true,
    text: describeAssertionResult(result),
    rows: [transitSwitch, ...(subject ? [subject.row] : []), ...listResponsibleEnds(deployment, result)],
    ...(causedBy && { causedBy }),
    fix: trace ? [traceFix(trace)] : [],
  };
}

/** Returns the `Finding.key` of an assertion on a transit switch. */
export function getStoredAssertionKey(transitSwitch: string, assertion: Assertion): string[] {
  const { from, to, from_prefix, to_prefix, protocol, port, expect } = assertion;
  return [
    transitSwitch,
    ...from.split("/"),
    expect,
    ...to.split("/"),
    ...labelColumns({ from_prefix, to_prefix, protocol, port }),
  ];
}

/**
 * Lists the routers that are held responsible for an assertion if its switch is shared.
 * The other tenants of the switch are then not affected. The list is empty for any other switch.
 *
 * A `reachable` assertion counts only against one end, because many tenants can require one service. That is the
 * source, unless the source provides the service.
 */
function listResponsibleEnds(
  deployment: DeploymentState,
  { assertion, transitSwitch }: AssertionResult,
): RowRef[] {
  if (findTransitTenants(deployment, transitSwitch.name) === null) return [];
  const [from = [], to = []] = [assertion.from, assertion.to].map((end) =>
    findAssertedRouters(deployment, end).map(routerRef),
  );
  if (assertion.expect !== "reachable") return [...from, ...to];
  const [source, destination] = [from, to].map(
    ([row]) => row && listRowTenantPorts(deployment, row)[0]?.tenant,
  );
  return source && destination && isProviderOf(deployment, source, destination) ? to : from;
}

/**
 * Lists the tenants of a shared switch that an assertion counts against. If the list is empty, the
 * assertion counts against the whole switch.
 */
export function listAssertionTenants(deployment: DeploymentState, result: AssertionResult): TenantShare[] {
  return listResponsibleEnds(deployment, result)
    .flatMap((row) => listRowTenantPorts(deployment, row))
    .filter(({ transit }) => transit === result.transitSwitch.name);
}

/**
 * Lists the claims of isolation that were proved before a change, and are unknown or undecided after it. A claim that
 * is unknown only because of an unknown column must keep the proof that it has without that column.
 */
const listLostProofs = memoizeByIdentity(({ unchanged, after }: SimulatedChange): AssertionResult[] => {
  const unproved = evaluateAssertions(after).filter(
    ({ assertion, state }) => assertion.expect === "unreachable" && ["unknown", "undecided"].includes(state),
  );
  // After most changes, no `unreachable` assertion is in doubt, so the state without the change need not be
  // evaluated.
  if (unproved.length === 0) return [];
  const earlier = new Map(evaluateAssertions(unchanged).map((result) => [result.key, result]));
  return unproved.filter((now) => {
    const old = earlier.get(now.key);
    if (old === undefined) return false;
    return isProved(old) || (isProved(ignoreUnknownColumns(old)) && !isProved(ignoreUnknownColumns(now)));
  });
});

/** Refuses a change for each proof of isolation that it invalidates. */
export function findLostProofs(change: SimulatedChange): ChangeFinding[] {
  return listLostProofs(change).map((result) => ({
    ...toAssertionFinding(change.after, result),
    severity: "error",
    // Omit the row of the transit switch. `diagnoseChange` matches findings by row, so the findings about the
    // switch's other assertions would refuse the change too.
    rows: [],
  }));
}

/** Omits an unknown assertion that `findLostProofs` reports. */
export function excuseLostProof({ text }: ExcusableFinding, change: SimulatedChange): "ignore" | null {
  return listLostProofs(change).some((result) => describeAssertionResult(result) === text) ? "ignore" : null;
}

function findResult(deployment: DeploymentState, text: string): AssertionResult | undefined {
  return evaluateAssertions(deployment).find((result) => describeAssertionResult(result) === text);
}

/** Excuses a new assertion about a peer: the first zone that applies a shared manifest cannot reach the others yet. */
export function excuseAwaitedPeer(
  { text }: ExcusableFinding,
  { unchanged, after }: SimulatedChange,
): "warn" | null {
  const result = findResult(after, text);
  if (result === undefined || evaluateAssertions(unchanged).some(({ key }) => key === result.key))
    return null;
  return listAssertedZones(result.assertion).some((zone) => isPeer(after.zones.get(zone))) ? "warn" : null;
}
