// What all commands that write have in common: they plan, show the plan, ask, and do just that, or nothing.
//
// The plan is the command lines that do the same by hand. Each is one transaction, so that a command which
// was killed can be run again: what is done is no more to be done.

import { OvsdbError } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/admin/index";
import { ConflictError, commitEdit, PreconditionError, simulateEdit } from "#core/admin/index";
import type { DatabaseName } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import { promptConfirmation } from "../confirm.ts";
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
  /** Whether it is only told what is other than it should be, and nothing if all is well. */
  readonly quiet?: boolean;
  /** Seconds that a server has for an answer. */
  readonly timeout: number;
}

/** An edit with the rows that it is about. */
export interface EditStep {
  /** Whose databases it writes to; null: global ones. */
  readonly zone: string | null;
  /** The words of the command line that does it; none if there is nothing to be done. */
  readonly plan: () => Promise<string[]>;
  /** What is other than it should be, for who only wants to know. */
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
        throw new ConflictError("rows have moved since it was planned, and it was not written: run it again");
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

/** Milliseconds that a controller has for what is its to do: usually it takes some. */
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

/** What can't be done is told in one line. */
export async function withCommandErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof PreconditionError || error instanceof OvsdbError
      ? new CommandError(error.message)
      : error;
  }
}

/** How often others may write meanwhile, before it is left to whoever asks. */
const MAX_PLAN_ATTEMPTS = 20;

/**
 * @param buildSteps the steps, as rows are: asked again when others have written meanwhile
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
        writeEscaped(2, `ovn-icctl ${name}: others have written meanwhile: planned again\n`);
      }
    }
  });
}

const NO_TERMINAL_MESSAGE = "it asks on a terminal before it writes, and there is none: see --yes";

/** @param done what was done by earlier plans */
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
  if (!json)
    print(todo.length === 0 ? "Nothing is left to be done.\n" : formatPlannedCommands(lines, dryRun));
  const isConfirmed =
    todo.length === 0 || (!dryRun && (yes || (await promptConfirmation("Do it?", NO_TERMINAL_MESSAGE))));
  if (isConfirmed)
    for (const { step, argv } of todo) {
      await step.write(argv, timeout);
      done.push({ zone: step.zone, argv });
    }
  if (json) printJson(name, { done: isConfirmed && !dryRun, commands: isConfirmed ? done : lines });
  else if (isConfirmed && todo.length > 0) print("Done.\n");
  return isConfirmed ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

/** Commands of one line that are shown, unless somebody wants all. */
const MAX_DISPLAYED_COMMANDS = 20;

interface PlannedCommand {
  readonly zone: string | null;
  readonly argv: readonly string[];
}

function formatPlannedCommands(lines: readonly PlannedCommand[], dryRun: boolean): string {
  const texts = lines.map(({ zone, argv }) => {
    const commands = shellQuote(argv).split(" -- ");
    const more = commands.length - MAX_DISPLAYED_COMMANDS;
    const shown =
      more > 0
        ? [
            ...commands.slice(0, MAX_DISPLAYED_COMMANDS),
            `... and ${formatCountedNoun(more, "more command")}: see --json`,
          ]
        : commands;
    const where = zone === null ? "" : `  # in ${toPrintable(zone)}`;
    return `  ${shown.join(" \\\n    -- ")}${where}\n`;
  });
  return `${dryRun ? "To be done" : "What is to be done"}, as it would be typed:\n${texts.join("")}`;
}
