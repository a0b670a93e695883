/** Tests the undo commands of `doctor --baseline` with real packets. */
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { isUndoFix } from "#analysis/fixes/undo";
import { shellQuote } from "#core/util/printable";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { MutationInstance } from "./mutation.ts";

/** Returns the suggested undo commands as mutations, so that the testbed can apply them. */
export function listSuggestedUndos(baseline: DeploymentState, now: DeploymentState): MutationInstance[] {
  return runChecks(now, DOCTOR_CHECKS, { baseline }).findings.flatMap(({ text, fix }) =>
    fix.filter(isUndoFix).map(({ zone, argv }) => ({
      kind: "deliberate",
      description: text,
      commands: [`${zone}.nb ${shellQuote(argv.slice(1))}`],
    })),
  );
}
