import type { Finding } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { AssertionResult } from "#analysis/reachability/assertions";
import { describeAssertionResult, evaluateAssertions } from "#analysis/reachability/assertions";
import type { Assertion } from "#core/model/assertions";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** Lists the violated assertions of one kind. */
export function findViolations(deployment: DeploymentState, expect: Assertion["expect"]): Finding[] {
  return evaluateAssertions(deployment)
    .filter(({ state, assertion }) => state === "violated" && assertion.expect === expect)
    .map(toAssertionFinding);
}

export function toAssertionFinding(result: AssertionResult): Finding {
  const { zone, key, transitSwitch, trace, causedBy } = result;
  return {
    zone,
    key,
    text: describeAssertionResult(result),
    rows: [transitSwitch],
    ...(causedBy && { causedBy }),
    fix: trace ? [traceFix(trace)] : [],
  };
}
