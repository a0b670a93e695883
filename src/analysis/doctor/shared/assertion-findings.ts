import type { Finding } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { AssertionResult } from "#analysis/reachability/assertions";
import { describeAssertionResult, evaluateAssertions } from "#analysis/reachability/assertions";
import type { Assertion } from "#core/model/assertions";
import type { DeploymentState } from "#deployment/state/deployment-state";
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
