// Connects an operation of the core to the terminal: options, saved plans, output and exit status.

import { omitExpiredMutes } from "#analysis/doctor/index";
import { selectPalette } from "#commands/shared/colors";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { formatJsonOutput } from "#commands/shared/json-output";
import { EXIT_STATUS, print, printError, printJson } from "#commands/shared/output";
import { omitUndefined } from "#core/util/arguments";
import { ProblemError } from "#core/util/problem";
import { RefusalError } from "#operations/pipeline/execute-change";
import type { ChangeOptions, ChangeResult, ChangeSession, Verification } from "#operations/pipeline/index";
import { ChangeError } from "#operations/pipeline/index";
import { checkOverwrite, STANDARD_STREAM, writeFileAtomically } from "../files/files.ts";
import { followMuteFile } from "../files/mute-file.ts";
import { describeResult, formatVerification, formatWrittenDatabases } from "./format.ts";
import { readPlan } from "./plan-file.ts";
import type { ReportOptions } from "./terminal-reporter.ts";
import { TerminalReporter } from "./terminal-reporter.ts";
import type { SessionPart } from "./with-session.ts";
import { withChangeSession } from "./with-session.ts";

export interface RunChangeOptions extends ReportOptions {
  /**
   * A callback that receives the JSON output. If the callback is set, the output is not printed. Commands use
   * this callback to embed the output in their own JSON document.
   */
  readonly onResult?: (result: object) => void;
}

const VERIFICATION_EXIT_STATUS: Readonly<Record<Verification["result"], number>> = {
  verified: EXIT_STATUS.ok,
  unverified: EXIT_STATUS.ok,
  scheduled: EXIT_STATUS.ok,
  pending: EXIT_STATUS.timeout,
  failed: EXIT_STATUS.appliedWithProblems,
  reverted: EXIT_STATUS.appliedWithProblems,
  "rolled-back": EXIT_STATUS.timeout,
  incomplete: EXIT_STATUS.appliedWithProblems,
};

/**
 * Runs an operation, and prints its plan and its result.
 *
 * @param command the subcommand's name, for messages and JSON output
 * @throws ProblemError if the change is refused or a transaction fails
 * @example const { exitStatus } = await runOperation("detach", options, (run) => detachRouter(session, spec, run));
 */
export async function runOperation<Result extends ChangeResult>(
  command: string,
  options: RunChangeOptions,
  operation: (options: ChangeOptions) => Promise<Result>,
): Promise<{ readonly result: Result; readonly exitStatus: number }> {
  const { force, allow, comment, dryRun = false, out, overwrite = false, plan: planFile } = options;
  if (out !== undefined && !dryRun) throw new CommandError("--out requires --dry-run");
  if (out === STANDARD_STREAM)
    throw new CommandError("--out needs a file", {
      hints: ["to print the plan instead, use --dry-run --json"],
    });
  if (out !== undefined) checkOverwrite(out, overwrite);
  const approvedPlan = planFile === undefined ? undefined : await readPlan(planFile, command);
  const expectedDigest = approvedPlan?.digest;
  const reporter = new TerminalReporter(command, options);
  const mutes = followMuteFile(options.config, (line) => printError(`warning: ${line}\n`))();
  try {
    const run = omitUndefined({
      force,
      allow,
      comment,
      mutedFindings: omitExpiredMutes(mutes, new Date()).flatMap(({ ids }) => ids),
      dryRun,
      expectedDigest,
      approvedPlan,
      reporter,
      signal: reporter.abortSignal,
    });
    const result = await operation(run).finally(() => reporter.end());
    if (out !== undefined) await savePlan(out, command, result);
    await printResult(result, options);
    reportJson(command, result, options);
    return { result, exitStatus: reporter.signalExitStatus ?? getExitStatus(result) };
  } catch (error) {
    if (!(error instanceof ChangeError)) throw error;
    // The cast is safe because the error comes from `operation`.
    const result = error.result as ChangeResult;
    reportJson(command, result, options);
    const isOutdated = expectedDigest !== undefined && expectedDigest !== result.plan.digest;
    throw describeFailure(isOutdated ? createOutdatedPlanError(planFile) : error, result);
  }
}

/** Opens a session, runs an operation in it as `runOperation` does, and returns the exit status. */
export function runInSession(
  command: string,
  options: Omit<RunChangeOptions, "ctlTargets">,
  operation: (session: ChangeSession, options: ChangeOptions) => Promise<ChangeResult>,
  part?: SessionPart,
): Promise<number> {
  return withChangeSession(
    options,
    async (session, ctlTargets) =>
      (await runOperation(command, { ...options, ctlTargets }, (run) => operation(session, run))).exitStatus,
    part,
  );
}

function getExitStatus({ status, verification }: ChangeResult): number {
  if (verification !== null) return VERIFICATION_EXIT_STATUS[verification.result];
  return status === "planned" ? EXIT_STATUS.findings : EXIT_STATUS.ok;
}

/** @throws ChangeError if the file cannot be written */
async function savePlan(file: string, command: string, result: ChangeResult): Promise<void> {
  try {
    await writeFileAtomically(file, formatJsonOutput(command, describeResult(result)));
  } catch (error) {
    throw error instanceof ProblemError ? new ChangeError(error, { ...result, status: "failed" }) : error;
  }
  const replaced = result.plan.storedState === null ? "--dry-run --out" : "--dry-run --out --from";
  writeEscaped(
    2,
    `Saved the plan to ${file}. To apply it, repeat the command with --plan instead of ${replaced}.\n`,
  );
}

async function printResult(result: ChangeResult, options: RunChangeOptions): Promise<void> {
  const { dryRun = false, json = false, omit } = options;
  const { verification } = result;
  if (verification === null) {
    if (!dryRun) printError(`${formatWrittenDatabases(result)}\n`);
    return;
  }
  const isVerified = verification.result === "verified";
  if (isVerified && (json || omit === "all")) return;
  const stream = isVerified ? process.stdout : process.stderr;
  const palette = await selectPalette(stream, process.env);
  (isVerified ? print : printError)(formatVerification(verification, result, palette, options));
}

function reportJson(command: string, result: ChangeResult, { json, omit, onResult }: RunChangeOptions): void {
  if (onResult !== undefined) onResult(describeResult(result));
  else if (json === true && omit !== "all") printJson(command, describeResult(result));
}

function createOutdatedPlanError(file: string | undefined): ProblemError {
  return new CommandError(
    `saved plan ${file} does not match the current plan: the databases or the arguments have changed`,
    { hints: ["create a new plan with --dry-run --out FILE"] },
  );
}

/** Returns an error that also states which databases were modified. */
function describeFailure({ message, hints, cause }: ProblemError, result: ChangeResult): CommandError {
  const text = cause instanceof RefusalError ? cause.summary : message;
  const isStarted = result.steps.some(({ written }) => written !== false);
  return new CommandError(`${text}\n${formatWrittenDatabases(result)}`, {
    hints: isStarted ? [...hints, "run the command again to apply the remaining changes"] : hints,
  });
}
