// Shows the progress of a change on the terminal, and asks for confirmation.

import { selectPalette } from "#commands/shared/colors";
import { writeEscaped } from "#commands/shared/index";
import { print, printError } from "#commands/shared/output";
import { hideProgress, showProgress } from "#commands/shared/progress";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { toPrintable } from "#core/util/printable";
import type { ChangeReporter, EditPlan, LockEvent } from "#operations/pipeline/index";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { formatStoredPlanNote } from "../format/stored-state.ts";
import { promptConfirmation } from "./confirm.ts";
import { formatPlan, formatProblems } from "./format.ts";
import { LockNotices } from "./lock-notices.ts";
import type { WriteOptions } from "./options.ts";

export interface ReportOptions extends WriteOptions {
  /**
   * Selects which output to omit. This setting is for commands that print their own output. The value
   * `unchanged` omits the "No changes." message, and the value `all` omits the plan and the result. Warnings
   * and errors are always printed.
   */
  readonly omit?: "unchanged" | "all";
  readonly ctlTargets: CtlTargets;
}

/** Asks on the terminal whether to apply the plan that has just been shown. */
export async function confirmChanges(): Promise<boolean> {
  const isConfirmed = await promptConfirmation();
  if (isConfirmed) showProgress("Applying the changes");
  return isConfirmed;
}

/** Prints plans, and shows a progress line. Call `end` before printing the result. */
export class TerminalReporter implements ChangeReporter {
  /** `declare` keeps the property absent with --yes, because it must not be undefined. */
  declare readonly confirm?: () => Promise<boolean>;
  readonly #command: string;
  readonly #lockNotices: LockNotices;
  readonly #options: ReportOptions;
  readonly #abort = new AbortController();
  /** Signals are caught only during verification. Until then, they terminate the process. */
  #signals: TerminationSignals | null = null;
  #hasWritten = false;

  constructor(command: string, options: ReportOptions) {
    this.#command = command;
    this.#lockNotices = new LockNotices(command);
    this.#options = options;
    if (options.yes !== true) this.confirm = confirmChanges;
    showProgress("Planning the changes");
  }

  /** Aborted when a termination signal interrupts the verification. */
  get abortSignal(): AbortSignal {
    return this.#abort.signal;
  }

  /** The exit status for the signal that has interrupted the verification, or null. */
  get signalExitStatus(): number | null {
    return this.#signals?.firstSignal === undefined ? null : this.#signals.exitStatus;
  }

  onLock(event: LockEvent): void {
    this.#lockNotices.report(event);
  }

  async onPlan(plan: EditPlan): Promise<void> {
    const { dryRun = false, yes = false, json = false, omit } = this.#options;
    // If there is no prompt, omit the manual steps here, because they are printed with the result shortly
    // afterwards.
    const manualSteps = dryRun || !yes ? plan.manualSteps : [];
    const [stdout, stderr] = await Promise.all([
      selectPalette(process.stdout, process.env),
      selectPalette(process.stderr, process.env),
    ]);
    // These lines are part of the plan, so that a reviewer who gets only standard output sees them.
    const [printNote, notePalette] = json || omit === "all" ? [printError, stderr] : [print, stdout];
    const leading = plan.warnings.filter(({ isLeading }) => isLeading);
    const warnings = plan.warnings.filter(({ isLeading }) => !isLeading);
    if (leading.length > 0) printNote(formatProblems("warning", leading, notePalette, this.#options));
    if (plan.storedState !== null) printNote(formatStoredPlanNote(plan.storedState));
    if (!json && omit !== "all" && plan.steps.length > 0) print(formatPlan(plan, stdout, this.#options));
    if (!json && omit === undefined && plan.steps.length === 0)
      print(this.#hasWritten ? "No further changes.\n" : "No changes.\n");
    printError(
      formatProblems("warning", warnings, stderr, this.#options) +
        formatProblems("warning", manualSteps, stderr, this.#options) +
        formatProblems("error", plan.errors, stderr, this.#options),
    );
    if (!dryRun) showProgress("Applying the changes");
  }

  onCommitted(): void {
    this.#hasWritten = true;
  }

  onReplan(): void {
    showProgress("Planning the changes");
    if (this.#options.omit !== "all")
      writeEscaped(
        2,
        `ovn-icctl ${this.#command}: the databases may have changed concurrently; replanning\n`,
      );
  }

  onVerifying(awaited: string | null): void {
    showProgress(awaited === null ? "Verifying" : `Waiting: ${toPrintable(awaited)}`);
    this.#signals ??= new TerminationSignals();
    this.#signals.onSignal = () => this.#abort.abort();
  }

  /** Erases the progress line, and stops catching signals. */
  end(): void {
    hideProgress();
    this.#signals?.release();
  }
}
