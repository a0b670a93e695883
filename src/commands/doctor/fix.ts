// `doctor --fix`: applies the automatic fixes through the change pipeline.

import type { DoctorProblem } from "#core/analysis/doctor/index";
import { listFixEdits } from "#core/analysis/fixes/automatic-fixes";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { DatabaseEdit } from "#core/model/database-edit";
import type { ChangeRequest, ChangeSession } from "#core/operations/pipeline/index";
import { planChange } from "#core/operations/pipeline/index";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { formatError, ProblemError } from "#core/util/problem";
import type { WriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";
import { writeEscaped } from "../shared/index.ts";
import { formatJsonOutput } from "../shared/json-output.ts";
import { EXIT_STATUS, print } from "../shared/output.ts";

export interface FixResult {
  /** The JSON output of the change pipeline. */
  readonly change: object;
  readonly exitStatus: number;
}

/**
 * Applies the automatic fixes. A fix that fails validation is reported and skipped, and the others are
 * applied.
 *
 * @param findProblems a function that runs the selected checks; it is called each time the change is planned
 * @throws CommandError if the change cannot be planned
 */
export function applyFixes(
  options: WriteOptions,
  findProblems: (fleet: FleetState) => readonly DoctorProblem[],
): Promise<FixResult> {
  return withChangeSession(options, async (session) => {
    let change: object | undefined;
    let hasRefused = false;
    let shown = "";
    const buildRequest = async (): Promise<ChangeRequest> => {
      const fixable = findProblems(session.fleet()).filter(({ fix }) => listFixEdits(fix).length > 0);
      const refusals = await findRefusals(session, fixable, options.force === true);
      const accepted = fixable.filter((problem) => !refusals.has(problem));
      hasRefused = refusals.size > 0;
      const list = accepted.map(({ code, text }) => `  ${code} ${toPrintable(text)}\n`).join("");
      if (options.json !== true && list !== shown && list !== "") print(`Findings to fix:\n${list}\n`);
      shown = list;
      return { edits: listEdits(accepted), warnings: [...refusals].flatMap(describeRefusal) };
    };
    const onResult = (result: object) => {
      change = JSON.parse(formatJsonOutput("doctor", result));
    };
    const status = await runChange("doctor", session, buildRequest, {
      ...options,
      omit: "unchanged",
      onResult,
    }).catch((error: unknown) => {
      // Report the findings even if the change failed, because part of the change may have been written.
      if (!(error instanceof ProblemError) || change === undefined) throw error;
      writeEscaped(2, `ovn-icctl doctor: ${formatError(error)}\n`);
      return EXIT_STATUS.unknown;
    });
    if (options.json !== true && shown !== "") print("\n");
    return { change: change ?? {}, exitStatus: status || (hasRefused ? EXIT_STATUS.unknown : status) };
  });
}

function listEdits(problems: readonly DoctorProblem[]): DatabaseEdit[] {
  return problems.flatMap(({ fix }) => listFixEdits(fix));
}

/**
 * Returns the problems whose fixes would be refused by the change pipeline. Each entry includes the reason
 * for the refusal.
 */
async function findRefusals(session: ChangeSession, problems: readonly DoctorProblem[], force: boolean) {
  const validate = async (edits: DatabaseEdit[]): Promise<readonly Problem[]> => {
    try {
      for (const edit of edits) session.openTarget(edit);
      const { errors } = await planChange(session.fleet(), { edits });
      return force ? [] : errors;
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      return [{ zone: null, text: error.message, hints: error.hints }];
    }
  };
  const refusals = new Map<DoctorProblem, readonly Problem[]>();
  // Each validation simulates all zones. Therefore, validate the fixes one by one only if the combined fixes
  // fail validation.
  if ((await validate(listEdits(problems))).length === 0) return refusals;
  for (const problem of problems) {
    const reasons = await validate(listEdits([problem]));
    if (reasons.length > 0) refusals.set(problem, reasons);
  }
  return refusals;
}

function describeRefusal([problem, reasons]: [DoctorProblem, readonly Problem[]]): Problem[] {
  return reasons.map((reason) => {
    const location = reason.zone === null || reason.zone === problem.zone ? "" : `in ${reason.zone}, `;
    const text = `not fixing ${problem.code} (${problem.text}): ${location}${reason.text}`;
    return { ...reason, zone: problem.zone, text };
  });
}
