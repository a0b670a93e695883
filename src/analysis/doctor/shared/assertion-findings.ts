import type { DoctorProblem } from "#analysis/doctor/framework/problem";
import type { ChangeFinding, SimulatedChange } from "#analysis/doctor/framework/simulated-change";
import type { Finding } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { AssertionResult } from "#analysis/reachability/assertions";
import {
  describeAssertionResult,
  evaluateAssertions,
  listAssertedZones,
} from "#analysis/reachability/assertions";
import type { Assertion } from "#core/model/assertions";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { labelColumns } from "../framework/row-keys.ts";

/** Lists the violated assertions of one kind. */
export function findViolations(deployment: DeploymentState, expect: Assertion["expect"]): Finding[] {
  return evaluateAssertions(deployment)
    .filter(({ state, assertion }) => state === "violated" && assertion.expect === expect)
    .map(toAssertionFinding);
}

export function toAssertionFinding(result: AssertionResult): Finding {
  const { zone, assertion, transitSwitch, trace, causedBy } = result;
  const { from, to, from_prefix, to_prefix, protocol, port, expect } = assertion;
  return {
    zone,
    key: [
      transitSwitch,
      ...from.split("/"),
      expect,
      ...to.split("/"),
      ...labelColumns({ from_prefix, to_prefix, protocol, port }),
    ],
    isShared: true,
    text: describeAssertionResult(result),
    rows: [transitSwitch],
    ...(causedBy && { causedBy }),
    fix: trace ? [traceFix(trace)] : [],
  };
}

/** Warns about the assertions of one kind that can no longer be decided after a change. */
export function findNewlyUnknown(
  { baseline, after }: SimulatedChange,
  expect: Assertion["expect"],
): ChangeFinding[] {
  const listUnknown = (deployment: DeploymentState) =>
    evaluateAssertions(deployment).filter(
      ({ state, assertion }) => state === "unknown" && assertion.expect === expect,
    );
  return listUnknown(after)
    .filter(({ key }) => !listUnknown(baseline).some((earlier) => earlier.key === key))
    .map((result) => ({ ...toAssertionFinding(result), severity: "warning" }));
}

/** Excuses a new assertion about a peer: the first zone that applies a shared manifest cannot reach the others yet. */
export function excuseAwaitedPeer(
  { text }: DoctorProblem,
  { baseline, after }: SimulatedChange,
): "warn" | null {
  const result = evaluateAssertions(after).find((one) => describeAssertionResult(one) === text);
  if (result === undefined || evaluateAssertions(baseline).some(({ key }) => key === result.key)) return null;
  return listAssertedZones(result.assertion).some((zone) => isPeer(after.zones.get(zone))) ? "warn" : null;
}
