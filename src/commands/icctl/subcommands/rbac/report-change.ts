// The output of `rbac enable` and `rbac disable`, whose plans consist of described steps instead of rows.

import { formatProblems } from "#commands/icctl/change/format";
import { LockNotices } from "#commands/icctl/change/lock-notices";
import type { WriteOptions } from "#commands/icctl/change/options";
import { confirmChanges } from "#commands/icctl/change/terminal-reporter";
import { selectPalette } from "#commands/shared/colors";
import { toProblemJson } from "#commands/shared/hints";
import { CommandError } from "#commands/shared/index";
import { EXIT_STATUS, print, printError, printJson } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { ConflictError } from "#core/model/tables/database-edit";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { ChangeOptions, ChangeReporter, ChangeResult } from "#operations/pipeline/index";
import { ChangeError } from "#operations/pipeline/index";
import type { RbacPlan, RbacStep } from "#operations/rbac/change";

type RbacResult = ChangeResult<RbacPlan>;

/**
 * Runs an RBAC operation, prints its plan and its result, and returns the exit status.
 *
 * @throws ProblemError if the change is refused or a step fails
 */
export async function reportRbacChange(
  command: string,
  { json = false, force = false, dryRun = false, yes = false, comment }: WriteOptions,
  operation: (options: ChangeOptions<RbacPlan>) => Promise<RbacResult>,
): Promise<number> {
  const palette = await selectPalette(process.stderr, process.env);
  const lockNotices = new LockNotices(command);
  const reporter: ChangeReporter<RbacPlan> = {
    onLock: (event) => lockNotices.report(event),
    onPlan({ steps, errors }) {
      if (!json && steps.length > 0) print(`Planned changes:\n${steps.map(formatStep).join("")}\n`);
      printError(formatProblems(force ? "warning" : "error", errors, palette, { verbose: true }));
      if (!dryRun) showProgress("Applying the changes");
    },
    ...(!yes && { confirm: confirmChanges }),
  };
  showProgress("Planning the changes");
  const result = await operation({ force, dryRun, comment, reporter }).catch((error: unknown) => {
    if (!(error instanceof ChangeError)) throw error;
    // The cast is safe because the error comes from `operation`.
    const failed = error.result as RbacResult;
    const { status, steps } = failed;
    const isStepFailure = steps.some(({ written }) => written === null);
    if (json && (status === "refused" || isStepFailure)) printJson(command, describeResult(failed));
    throw describeFailure(error, isStepFailure);
  });
  const { status, plan, verification } = result;
  if (status === "planned" && !dryRun) printError("Nothing was written.\n");
  if (json) printJson(command, describeResult(result));
  if (verification === null) return EXIT_STATUS.findings;
  const { findings } = verification;
  if (findings.length > 0) {
    const verdict =
      status === "unchanged" ? "An earlier change is not fully in effect" : "Applied, but not in effect";
    printError(
      `${palette.failed(`${verdict}:`)}\n${formatProblems("error", findings, palette, { verbose: true })}`,
    );
  } else if (!json) print(status === "unchanged" ? "No changes.\n" : "Applied and verified.\n");
  if (!json && status === "applied") print(`\n${plan.nextSteps.join("\n")}\n`);
  return findings.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.appliedWithProblems;
}

function formatStep({ database, description }: RbacStep): string {
  return `  ${database.label}: ${toPrintable(description, Number.POSITIVE_INFINITY)}\n`;
}

function describeResult({ status, plan, steps, verification }: RbacResult): object {
  return {
    status,
    steps: steps.map(({ step: { database, action, description }, written }) => ({
      database: database.name,
      action,
      description,
      written,
    })),
    errors: plan.errors.map(toProblemJson),
    findings: (verification?.findings ?? []).map(toProblemJson),
    nextSteps: plan.nextSteps,
  };
}

/** Returns an error that also states how many steps were completed. */
function describeFailure(error: ChangeError, isStepFailure: boolean): Error {
  const { message, hints, cause, result } = error;
  if (result.status === "refused") return new CommandError(`${message}\nNothing was written.`, { hints });
  const completed = result.steps.filter(({ written }) => written).length;
  if (cause instanceof ConflictError && completed === 0)
    return new CommandError(`${message}\nNothing was written.`, {
      hints: [...hints, "run the command again"],
    });
  if (!isStepFailure && completed === 0) return error;
  return new CommandError(
    `${message}\nCompleted ${completed} of ${formatCountedNoun(result.steps.length, "step")}.`,
    {
      hints: [...hints, "correct the cause, and run the command again to apply the remaining changes"],
    },
  );
}
