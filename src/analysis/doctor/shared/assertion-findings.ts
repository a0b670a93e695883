import type { Finding } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { ExcusableProblem, SimulatedChange } from "#analysis/fixes/simulated-change";
import type { AssertionResult } from "#analysis/reachability/assertions";
import {
  describeAssertionResult,
  evaluateAssertions,
  listAssertedZones,
} from "#analysis/reachability/assertions";
import type { Assertion } from "#core/model/assertions";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { labelColumns } from "./label-columns.ts";

/** Lists the violated assertions of one kind. */
export function findViolations(deployment: DeploymentState, expect: Assertion["expect"]): Finding[] {
  return evaluateAssertions(deployment)
    .filter(({ state, assertion }) => state === "violated" && assertion.expect === expect)
    .map(toAssertionFinding);
}

export function toAssertionFinding(result: AssertionResult): Finding {
  const { zone, assertion, transitSwitch, subject, trace, causedBy } = result;
  const { from, to, from_prefix, to_prefix, protocol, port, expect } = assertion;
  return {
    zone: subject?.zone ?? zone,
    key: [
      transitSwitch,
      ...from.split("/"),
      expect,
      ...to.split("/"),
      ...labelColumns({ from_prefix, to_prefix, protocol, port }),
    ],
    isShared: true,
    text: describeAssertionResult(result),
    rows: [transitSwitch, ...(subject ? [subject.row] : [])],
    ...(causedBy && { causedBy }),
    fix: trace ? [traceFix(trace)] : [],
  };
}

/** Excuses an unknown assertion, unless it is a claim of isolation that was proved before the change. */
export function excuseUnprovedAssertion(
  { text }: ExcusableProblem,
  { baseline, after }: SimulatedChange,
): "warn" | null {
  const result = findResult(after, text);
  const wasSatisfied = evaluateAssertions(baseline).some(
    ({ key, state }) => key === result?.key && state === "satisfied",
  );
  return wasSatisfied && result?.assertion.expect === "unreachable" ? null : "warn";
}

function findResult(deployment: DeploymentState, text: string): AssertionResult | undefined {
  return evaluateAssertions(deployment).find((one) => describeAssertionResult(one) === text);
}

/** Excuses a new assertion about a peer: the first zone that applies a shared manifest cannot reach the others yet. */
export function excuseAwaitedPeer(
  { text }: ExcusableProblem,
  { baseline, after }: SimulatedChange,
): "warn" | null {
  const result = findResult(after, text);
  if (result === undefined || evaluateAssertions(baseline).some(({ key }) => key === result.key)) return null;
  return listAssertedZones(result.assertion).some((zone) => isPeer(after.zones.get(zone))) ? "warn" : null;
}
