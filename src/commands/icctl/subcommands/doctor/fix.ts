// `doctor --fix`: shows the automatic fixes and their result.

import type { DoctorFinding } from "#analysis/doctor/index";
import type { WriteOptions } from "#commands/icctl/change/options";
import { runOperation } from "#commands/icctl/change/run-change";
import { withChangeSession } from "#commands/icctl/change/with-session";
import { addHintTarget } from "#commands/icctl/databases/ctl-target";
import { shortenLines } from "#commands/shared/format/shorten";
import { formatError } from "#commands/shared/hints";
import { writeEscaped } from "#commands/shared/index";
import { formatJsonOutput } from "#commands/shared/json-output";
import { EXIT_STATUS, print } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { RepairSpec } from "#operations/repair/apply-fixes";
import { applyFixes } from "#operations/repair/apply-fixes";

const MAX_LISTED_FINDINGS = 10;

export interface FixResult {
  /** The JSON output of the change pipeline. */
  readonly change: object;
  readonly exitStatus: number;
}

/**
 * Applies the automatic fixes, and prints the progress.
 *
 * @throws ProblemError if the change cannot be planned
 */
export function runFixes(spec: RepairSpec, options: WriteOptions): Promise<FixResult> {
  return withChangeSession(options, async (session, ctlTargets) => {
    let change: object | undefined;
    let shown = "";
    const onFindings = (findings: readonly DoctorFinding[]) => {
      const lines = findings.map(({ code, text }) => `${code} ${toPrintable(text)}`);
      const list = shortenLines(lines, {
        verbose: options.verbose,
        maxItems: MAX_LISTED_FINDINGS,
        noun: "findings",
      })
        .map((line) => `  ${line}\n`)
        .join("");
      if (options.json !== true && list !== shown && list !== "") print(`Findings to fix:\n${list}\n`);
      shown = list;
      showProgress("Planning the changes");
    };
    const onResult = (result: object) => {
      change = JSON.parse(formatJsonOutput("doctor", result));
    };
    const exitStatus = await runOperation(
      "doctor",
      { ...options, ctlTargets, omit: "unchanged", onResult },
      (run) => applyFixes(session, spec, { ...run, onFindings }),
    ).then(
      ({ result, exitStatus }) =>
        exitStatus || (result.skipped.length > 0 ? EXIT_STATUS.unknown : exitStatus),
      (error: unknown) => {
        // Report the findings even if the change failed, because part of the change may have been written.
        if (!(error instanceof ProblemError) || change === undefined) throw error;
        const text = formatError(error, (hint) => addHintTarget(hint, ctlTargets));
        writeEscaped(2, `ovn-icctl doctor: ${text}\n`);
        return EXIT_STATUS.unknown;
      },
    );
    if (options.json !== true && shown !== "") print("\n");
    return { change: change ?? {}, exitStatus };
  });
}
