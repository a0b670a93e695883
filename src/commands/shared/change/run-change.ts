// The pipeline for all commands that modify databases: plan, validate, show, confirm, apply and verify.
// Each step of a plan is one transaction, and steps that have already been applied are omitted. An
// interrupted command can therefore be run again.

import { OvsdbError } from "ovsdb-client-ts";
import { ConflictError } from "#core/model/database-edit";
import type { ChangePlan, ChangeRequest, PlanStep } from "#core/operations/pipeline/index";
import { planChange } from "#core/operations/pipeline/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { getErrorHints, ProblemError, toProblemJson } from "#core/util/problem";
import { selectPalette } from "../colours.ts";
import { promptConfirmation } from "../confirm.ts";
import { checkOverwrite, writeFileAtomically } from "../files.ts";
import { formatDatabaseName } from "../format/plan.ts";
import { CommandError, writeEscaped } from "../index.ts";
import { formatJsonOutput } from "../json-output.ts";
import { EXIT_STATUS, print, printError, printJson } from "../output.ts";
import { toTimeoutMs } from "../seconds.ts";
import { StepCommitter } from "./commit-steps.ts";
import type { StepReport } from "./format.ts";
import { describeStep, formatPlan, formatProblems, formatVerification } from "./format.ts";
import { findGatewayMoveErrors } from "./gateway-moves.ts";
import type { WriteOptions } from "./options.ts";
import { computePlanDigest, readPlanDigest } from "./plan-file.ts";
import type { ChangeSession } from "./session.ts";
import type { Verification } from "./wait-for-outcome.ts";
import { waitForOutcome } from "./wait-for-outcome.ts";

/** The maximum number of planning attempts. Planning is repeated after a concurrent change. */
const MAX_PLAN_ATTEMPTS = 100;

export interface RunChangeOptions extends WriteOptions {
  /**
   * Selects which output to omit. This setting is for commands that print their own output. The value
   * `unchanged` omits the "No changes." message, and the value `all` omits the plan and the result. Warnings
   * and errors are always printed.
   */
  readonly omit?: "unchanged" | "all";
  /**
   * A callback that receives the JSON output. If the callback is set, the output is not printed. Commands use
   * this callback to embed the output in their own JSON document.
   */
  readonly onResult?: (result: object) => void;
}

/**
 * Builds the request from the current rows. This function is called again whenever the databases have
 * changed.
 */
export type BuildRequest = () => ChangeRequest | Promise<ChangeRequest>;

/** A plan with the data needed to show it. */
interface PreparedPlan {
  readonly request: ChangeRequest;
  readonly plan: ChangePlan;
  readonly steps: readonly StepReport[];
  readonly digest: string;
}

/** The `status` member of the JSON output. */
type ChangeStatus = "unchanged" | "planned" | "refused" | "applied" | "failed";

/**
 * Runs a change through the pipeline.
 *
 * @param command the subcommand's name, for messages and JSON output
 * @returns the exit status
 * @throws CommandError if the change is refused or a transaction fails
 * @example runChange("az drain", session, () => ({ edits: [edit] }), options)
 */
export function runChange(
  command: string,
  session: ChangeSession,
  buildRequest: BuildRequest,
  options: RunChangeOptions,
): Promise<number> {
  return new ChangeRun(command, session, buildRequest, options).run();
}

class ChangeRun {
  readonly #command: string;
  readonly #session: ChangeSession;
  readonly #buildRequest: BuildRequest;
  readonly #options: RunChangeOptions;
  readonly #committer: StepCommitter;
  /** The most recent plan; null until planning has succeeded. */
  #prepared: PreparedPlan | null = null;
  /** The step reports from all planning attempts so far. */
  readonly #reports = new Map<PlanStep, StepReport>();

  constructor(
    command: string,
    session: ChangeSession,
    buildRequest: BuildRequest,
    options: RunChangeOptions,
  ) {
    this.#command = command;
    this.#session = session;
    this.#buildRequest = buildRequest;
    this.#options = options;
    this.#committer = new StepCommitter(session, toTimeoutMs(options.timeout));
  }

  async run(): Promise<number> {
    const { out, overwrite = false, dryRun = false, plan: planFile } = this.#options;
    if (out !== undefined && !dryRun) throw new CommandError("--out requires --dry-run");
    if (out !== undefined) checkOverwrite(out, overwrite);
    const savedDigest = planFile === undefined ? null : readPlanDigest(planFile, this.#command);
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#attempt(savedDigest);
      } catch (error) {
        const canReplan =
          error instanceof ConflictError && savedDigest === null && attempt < MAX_PLAN_ATTEMPTS;
        if (!canReplan) throw await this.#handleFailure(error);
        if (this.#options.omit !== "all")
          writeEscaped(2, `ovn-icctl ${this.#command}: the databases changed concurrently; replanning\n`);
      }
    }
  }

  async #attempt(savedDigest: string | null): Promise<number> {
    const { force = false, dryRun = false, yes = false, out, plan: planFile, timeout } = this.#options;
    const prepared = await this.#prepare();
    const { request, plan, digest } = prepared;
    this.#prepared = prepared;
    await this.#show(prepared);
    if (savedDigest !== null && savedDigest !== digest)
      throw new RefusalError(
        `saved plan ${planFile} does not match the current plan: the databases or the arguments have changed`,
        { hints: ["create a new plan with --dry-run --out FILE"] },
      );
    if (plan.errors.length > 0 && !force) {
      const hint = "correct the errors, or use --force to apply the changes anyway";
      throw new RefusalError(`refused because of ${formatCountedNoun(plan.errors.length, "error")}`, {
        hints: [hint],
      });
    }
    if (dryRun) {
      const status = plan.steps.length === 0 ? "unchanged" : "planned";
      if (out !== undefined) {
        writeFileAtomically(out, formatJsonOutput(this.#command, this.#toJson(status)));
        writeEscaped(
          2,
          `Saved the plan to ${out}. To apply it, repeat the command with --plan instead of --dry-run --out.\n`,
        );
      }
      return this.#finish(status, plan.steps.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.findings);
    }
    if (plan.steps.length > 0 && !yes && savedDigest === null) {
      if (!(await promptConfirmation("Apply these changes?", "cannot prompt without a terminal; use --yes")))
        return await this.#decline();
      // Compute the plan again, because the user may have taken a long time to answer the prompt.
      if ((await this.#prepare()).digest !== digest)
        throw new ConflictError("the databases changed after planning");
    }
    for (const step of plan.steps) await this.#committer.commit(step);

    const verification = await waitForOutcome(this.#session, plan, request, toTimeoutMs(timeout));
    await this.#showVerification(verification, plan);
    const status = this.#committer.written.length === 0 ? "unchanged" : "applied";
    return this.#finish(status, verification.exitStatus, verification);
  }

  async #prepare(): Promise<PreparedPlan> {
    const request = await this.#buildRequest();
    // Fail if a zone cannot be read. Otherwise the edit would be simulated on an empty database.
    for (const { database, zone } of request.edits)
      if (zone !== null) this.#session.openZone(database === "sb" ? "sb" : "nb", zone);
    const fleet = this.#session.fleet();
    const simulated = await planChange(fleet, request);
    // Compute the digest first, because the replicas can change while the controllers are probed.
    const digest = computePlanDigest(simulated, fleet);
    const steps = simulated.steps.map((step) => {
      const report = describeStep(this.#session, step);
      this.#reports.set(step, report);
      return report;
    });
    const errors = [...simulated.errors, ...(await findGatewayMoveErrors(this.#session, fleet, simulated))];
    return { request, plan: { ...simulated, errors }, steps, digest };
  }

  async #show({ request, plan, steps }: PreparedPlan): Promise<void> {
    // If there is no prompt, omit the manual steps here, because they are printed with the result shortly
    // afterwards.
    const isReviewed = this.#options.dryRun === true || this.#options.yes !== true;
    const manualSteps = isReviewed ? (request.manualSteps ?? []) : [];
    const { json = false, omit, commands = false } = this.#options;
    const [stdout, stderr] = await Promise.all([
      selectPalette(process.stdout, process.env),
      selectPalette(process.stderr, process.env),
    ]);
    if (!json && omit !== "all" && steps.length > 0) print(formatPlan(plan, steps, stdout, commands));
    if (!json && omit === undefined && steps.length === 0) print("No changes.\n");
    printError(
      formatProblems("warning", [...plan.warnings, ...manualSteps], stderr) +
        formatProblems("error", plan.errors, stderr),
    );
  }

  async #showVerification(verification: Verification, plan: ChangePlan): Promise<void> {
    const { json = false, omit } = this.#options;
    const isVerified = verification.result === "verified";
    if (isVerified && (json || omit === "all")) return;
    const palette = await selectPalette(isVerified ? process.stdout : process.stderr, process.env);
    (isVerified ? print : printError)(formatVerification(verification, plan, palette));
  }

  async #decline(): Promise<number> {
    // An earlier attempt may have committed some steps before a conflict occurred.
    await this.#committer.rollBack();
    printError(`${this.#describeProgress()}\n`);
    return this.#finish("planned", EXIT_STATUS.findings);
  }

  /**
   * Rolls back the committed steps where possible. Returns an error that states which databases were
   * modified.
   */
  async #handleFailure(error: unknown): Promise<unknown> {
    const isExpected = error instanceof ProblemError || error instanceof OvsdbError;
    if (!isExpected || this.#prepared === null) return error;
    await this.#committer.rollBack();
    this.#finish(error instanceof RefusalError ? "refused" : "failed", EXIT_STATUS.unknown);
    const hints = [...getErrorHints(error)];
    const { written, uncertain } = this.#committer;
    if (written.length > 0 || uncertain !== null)
      hints.push("run the command again to apply the remaining changes");
    return new CommandError(`${error.message}\n${this.#describeProgress()}`, { hints });
  }

  #describeProgress(): string {
    const { written, uncertain } = this.#committer;
    if (written.length === 0 && uncertain === null) return "Nothing was written.";
    const remaining = (this.#prepared?.plan.steps ?? []).filter(
      (step) => step !== uncertain && !written.includes(step),
    );
    const groups = {
      Written: written,
      "Possibly written": uncertain === null ? [] : [uncertain],
      "Not written": remaining,
    };
    return Object.entries(groups)
      .filter(([, steps]) => steps.length > 0)
      .map(([label, steps]) => {
        const names = steps.flatMap((step) => this.#reports.get(step) ?? []).map(formatDatabaseName);
        return `${label}: ${[...new Set(names)].join(", ")}`;
      })
      .join("\n");
  }

  #finish(status: ChangeStatus, exitStatus: number, verification?: Verification): number {
    const { json = false, omit, onResult } = this.#options;
    if (onResult !== undefined) onResult(this.#toJson(status, verification));
    else if (json && omit !== "all") printJson(this.#command, this.#toJson(status, verification));
    return exitStatus;
  }

  #toJson(status: ChangeStatus, verification?: Verification): object {
    const { written, uncertain } = this.#committer;
    const {
      steps = [],
      impact = [],
      unknownZones = [],
      errors = [],
      warnings = [],
    } = this.#prepared?.plan ?? {};
    return {
      status,
      digest: this.#prepared?.digest,
      steps: [...new Set([...written, ...steps])].map((step) => ({
        ...this.#reports.get(step),
        written: step === uncertain ? null : written.includes(step),
      })),
      impact,
      unknownZones,
      errors: errors.map(toProblemJson),
      warnings: warnings.map(toProblemJson),
      verification: verification && {
        result: verification.result,
        impact: verification.impact,
        problems: verification.problems.map(toProblemJson),
      },
    };
  }
}

/** A change that is not applied because it failed validation or differs from the saved plan. */
class RefusalError extends CommandError {}
