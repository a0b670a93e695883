import { groupByKeys } from "#core/util/group-by";
import { describeUnreachable } from "#deployment/state/database-dump";
import type { DoctorProblem } from "../doctor/index.ts";
import { getCheck, getProblemState } from "../doctor/index.ts";
import type { DeploymentStatus } from "../status/status.ts";
import { HEALTH_STATES } from "../status/status.ts";
import { listTenantFaults } from "../status/verdict.ts";
import type { TopologyCause, ViolatedAssertion } from "./model.ts";

const isViolation = ({ code }: DoctorProblem) => getCheck(code).assertionKind !== undefined;

/**
 * Lists the reasons for the states that are not healthy, worst first.
 *
 * @param problems the findings from which `status` was derived, after `groupByCause`
 */
export function listCauses(status: DeploymentStatus, problems: readonly DoctorProblem[]): TopologyCause[] {
  const faults = problems.flatMap((problem, index): TopologyCause[] => {
    const { zone, text, paths } = problem;
    const state = getProblemState(problem);
    if (state === "healthy" || isViolation(problem)) return [];
    const zones = zone === null ? [] : [zone];
    return [{ state, text, zones, affectedZones: paths?.zones ?? [], problem: index }];
  });
  const unchecked = [...status.zones, ...listTenantFaults(status)].filter(
    ({ state, code }) => state === "unknown" && code === undefined,
  );
  const gaps = [
    ...status.unreachable.map((database) => ({ text: describeUnreachable(database), zones: [] })),
    ...[...groupByKeys(unchecked, ({ text }) => [text])].map(([text, subjects]) => ({
      text,
      zones: subjects.flatMap((subject) => ("zone" in subject ? subject.zone : [])),
    })),
  ].map((gap): TopologyCause => ({ state: "unknown", ...gap, affectedZones: [] }));
  return HEALTH_STATES.flatMap((state) => [...faults, ...gaps].filter((cause) => cause.state === state));
}

/** @param findings the findings before `groupByCause`, which combines the violations that have one cause */
export function listViolatedAssertions(findings: readonly DoctorProblem[]): ViolatedAssertion[] {
  return findings.filter(isViolation).map(({ rows, text }) => ({ transitSwitch: rows[0]?.name ?? "", text }));
}
