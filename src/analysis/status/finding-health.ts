/** Converts findings to the health of a zone, a tenant or the IC databases. */

import { formatCountedNoun } from "#core/util/counted-noun";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorFinding } from "../doctor/index.ts";
import { getFindingState, groupByCause, listFixesWithTrace } from "../doctor/index.ts";
import type { Health } from "./health.ts";
import { HEALTH_STATES } from "./health.ts";

/** Returns one result for each cause of the findings. */
export function assessCauses(deployment: DeploymentState, findings: readonly DoctorFinding[]): Health[] {
  return groupByCause(deployment, findings).map(toHealth);
}

/** Converts a finding to the health that it implies. */
export function toHealth(finding: DoctorFinding): Health {
  const { degrades: reason, text, id, code, fix, occurrences, contact, suspectZones, since } = finding;
  return {
    state: getFindingState(finding),
    ...(reason && { reason }),
    text,
    code,
    findingId: id,
    // A warning gets no command that changes forwarding, so the operator continues with `trace`.
    fix: finding.severity === "warning" ? listFixesWithTrace(finding) : fix,
    ...(occurrences && { occurrences }),
    ...(contact && { contact }),
    ...(suspectZones && { suspectZones }),
    ...(since !== undefined && { since }),
  };
}

/** Returns the state `unknown` with a reason that is not a finding. */
export function toUnknownHealth(text: string): Health {
  return { state: "unknown", text };
}

/**
 * Returns the result with the worst state. If several results have that state, the first one is returned. The
 * number of other findings is appended to the result's text.
 */
export function findWorst(results: readonly Health[]): Health | undefined {
  const [worst] = HEALTH_STATES.flatMap((state) => results.find((result) => result.state === state) ?? []);
  const others = results.filter((result) => result !== worst && result.code !== undefined).length;
  if (worst === undefined || others === 0) return worst;
  return { ...worst, text: `${worst.text} (and ${formatCountedNoun(others, "more finding")})` };
}
