// The workflow of all commands that write to a database: plan, print the plan, ask for confirmation, apply.
//
// A plan is a list of equivalent ctl command lines, and each command line is one transaction. If a command is
// interrupted, it can be run again and skips the transactions that were already committed.

import { OvsdbError } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/admin/index";
import { ConflictError, commitEdit, PreconditionError, simulateEdit } from "#core/admin/index";
import type { DatabaseName } from "#core/model/index";
import { shellQuote, toPrintable } from "#core/util/printable";
import { promptConfirmation } from "../confirm.ts";
import { formatTransaction } from "../format/shell-command.ts";
import { CommandError, writeEscaped } from "../index.ts";
import { EXIT_STATUS, print, printJson } from "../output.ts";
import { toTimeoutMs } from "../seconds.ts";
import { buildCtlCommandLine } from "./ctl-command-line.ts";
import { describeDrift } from "./drift.ts";
import type { OpenDatabase } from "./open-database.ts";

export interface ConfirmAndApplyOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
  /** Whether to report only the differences from the desired state. Nothing is printed if there are none. */
  readonly quiet?: boolean;
  /** The server response timeout in seconds. */
  readonly timeout: number;
}

/** One transaction of a plan. */
export interface EditStep {
  /** The zone whose database is written, or null for the IC databases. */
  readonly zone: string | null;
  /** Returns the equivalent command line, or [] if nothing needs to change. */
  readonly plan: () => Promise<string[]>;
  /** Describes how the database differs from the desired state. */
  readonly drift: () => Promise<string[]>;
  /** @throws ConflictError if the plan is out of date; PreconditionError if the server rejects it */
  readonly write: (planned: readonly string[], timeout: number) => Promise<void>;
}

export function createEditStep<D extends DatabaseName>(
  edit: DatabaseEdit<D>,
  rows: OpenDatabase<D>,
): EditStep {
  const plan = async () => buildCtlCommandLine(edit.database, await simulateEdit(edit, rows));
  const write = async (planned: readonly string[], timeout: number): Promise<void> => {
    const isStillNeeded = async () => {
      const now = await plan();
      if (now.length > 0 && shellQuote(now) !== shellQuote(planned))
        throw new ConflictError(
          "the database changed after planning, so this step was not applied; run the command again",
        );
      return now.length > 0;
    };
    await waitForControllerRows(
      edit,
      rows,
      edit.prerequisiteError === undefined ? CONTROLLER_WAIT_MS : toTimeoutMs(timeout),
    );
    await commitEdit(edit, rows.replica, toTimeoutMs(timeout), isStillNeeded);
  };
  const drift = async () => describeDrift(edit.database, (await simulateEdit(edit, rows)).changes);
  return { zone: edit.zone, plan, drift, write };
}

/** How long to wait for the controller to create prerequisite rows. */
const CONTROLLER_WAIT_MS = 2000;

async function waitForControllerRows<D extends DatabaseName>(
  { prerequisite, prerequisiteError, ...edit }: DatabaseEdit<D>,
  rows: OpenDatabase<D>,
  waitMs: number,
): Promise<void> {
  if (prerequisite === undefined) return;
  const isDone = async () => (await simulateEdit({ ...edit, fill: prerequisite }, rows)).changes.length === 0;
  if (await isDone()) return;
  const signal = AbortSignal.timeout(waitMs);
  try {
    for await (const _ of rows.replica.changes({ signal })) if (await isDone()) return;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (prerequisiteError !== undefined) throw new PreconditionError(prerequisiteError);
}

/** Runs `work`, converting precondition and OVSDB errors to `CommandError`. */
export async function withCommandErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof PreconditionError || error instanceof OvsdbError
      ? new CommandError(error.message)
      : error;
  }
}

/** Maximum number of times that a command builds its plan when concurrent changes keep invalidating it. */
const MAX_PLAN_ATTEMPTS = 20;

/**
 * Plans, confirms and applies a list of steps.
 *
 * @param buildSteps builds the steps from the current rows; called again after a conflict
 * @returns the exit status
 */
export function confirmAndApply(
  name: string,
  buildSteps: () => readonly EditStep[],
  options: ConfirmAndApplyOptions,
): Promise<number> {
  const done: PlannedCommand[] = [];
  return withCommandErrors(async () => {
    for (let plans = 1; ; plans++) {
      try {
        return await confirmAndApplyOnce(name, buildSteps(), options, done);
      } catch (error) {
        if (!(error instanceof ConflictError) || plans === MAX_PLAN_ATTEMPTS) throw error;
        writeEscaped(2, `ovn-icctl ${name}: the database changed concurrently; replanning\n`);
      }
    }
  });
}

const NO_TERMINAL_MESSAGE = "cannot prompt without a terminal; use --yes";

/** @param done the commands applied so far, including those of earlier attempts */
async function confirmAndApplyOnce(
  name: string,
  steps: readonly EditStep[],
  { dryRun = false, yes = false, json = false, quiet = false, timeout }: ConfirmAndApplyOptions,
  done: PlannedCommand[],
): Promise<number> {
  const plans = await Promise.all(steps.map(async (step) => ({ step, argv: await step.plan() })));
  const todo = plans.filter(({ argv }) => argv.length > 0);
  const lines = todo.map(({ step: { zone }, argv }) => ({ zone, argv }));
  if (todo.length === 0 && quiet) return EXIT_STATUS.ok;
  if (quiet && !json) {
    const driftLines = await Promise.all(
      todo.map(async ({ step }) =>
        (await step.drift()).map((line) => `${step.zone === null ? "" : `${step.zone}: `}${line}`),
      ),
    );
    print(
      `${driftLines
        .flat()
        .map((line) => toPrintable(line))
        .join("\n")}\n`,
    );
    return EXIT_STATUS.findings;
  }
  if (!json) print(todo.length === 0 ? "No changes.\n" : formatPlannedCommands(lines, dryRun));
  const isConfirmed =
    todo.length === 0 ||
    (!dryRun && (yes || (await promptConfirmation("Apply these changes?", NO_TERMINAL_MESSAGE))));
  if (isConfirmed)
    for (const { step, argv } of todo) {
      await step.write(argv, timeout);
      done.push({ zone: step.zone, argv });
    }
  if (json) printJson(name, { done: isConfirmed && !dryRun, commands: isConfirmed ? done : lines });
  else if (isConfirmed && todo.length > 0) print("Done.\n");
  return isConfirmed ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

interface PlannedCommand {
  readonly zone: string | null;
  readonly argv: readonly string[];
}

function formatPlannedCommands(lines: readonly PlannedCommand[], dryRun: boolean): string {
  const commands = lines.map((line) => `  ${formatTransaction(line)}\n`);
  return `Planned changes${dryRun ? " (dry run)" : ""}:\n${commands.join("")}`;
}
