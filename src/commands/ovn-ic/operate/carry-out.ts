// What all commands that write have in common: they plan, show the plan, ask, and do just that, or nothing.
//
// The plan is the command lines that do the same by hand. Each is one transaction, so that a command which
// was killed can be run again: what is done is no more to be done.

import { OvsdbError } from "ovsdb-client-ts";
import { count } from "../../../core/insight/index.ts";
import type { DatabaseName } from "../../../core/model/index.ts";
import type { Edit } from "../../../core/operate/index.ts";
import { Moved, write as makeEdit, Refusal, rehearse } from "../../../core/operate/index.ts";
import { printable } from "../../../core/printable.ts";
import { CommandError, show } from "../../cli/index.ts";
import { ask } from "../ask.ts";
import { EXIT, pasted, print, printJson } from "../insight/output.ts";
import { timeoutMs } from "../seconds.ts";
import { commandLine } from "./command-line.ts";
import type { Rows } from "./databases.ts";
import { driftOf } from "./drift.ts";

export interface CarryOutOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
  /** Whether it is only told what is other than it should be, and nothing if all is well. */
  readonly quiet?: boolean;
  /** Seconds that a server has for an answer. */
  readonly timeout: number;
}

/** An edit with the rows that it is about. */
export interface Step {
  /** Whose databases it writes to; null: global ones. */
  readonly zone: string | null;
  /** The words of the command line that does it; none if there is nothing to be done. */
  readonly plan: () => Promise<string[]>;
  /** What is other than it should be, for who only wants to know. */
  readonly drift: () => Promise<string[]>;
  /** @throws Moved if that is no more what the plan says; Refusal for what the server refuses */
  readonly write: (planned: readonly string[], timeout: number) => Promise<void>;
}

export function stepOf<D extends DatabaseName>(edit: Edit<D>, rows: Rows<D>): Step {
  const plan = async () => commandLine(edit.database, await rehearse(edit, rows));
  const write = async (planned: readonly string[], timeout: number): Promise<void> => {
    const isLeft = async () => {
      const now = await plan();
      if (now.length > 0 && pasted(now) !== pasted(planned))
        throw new Moved("rows have moved since it was planned, and it was not written: run it again");
      return now.length > 0;
    };
    await leaveToOthers(edit, rows, edit.missing === undefined ? PATIENCE : timeoutMs(timeout));
    await makeEdit(edit, rows.replica, timeoutMs(timeout), isLeft);
  };
  const drift = async () => driftOf(edit.database, (await rehearse(edit, rows)).changes);
  return { zone: edit.zone, plan, drift, write };
}

/** Milliseconds that a controller has for what is its to do: usually it takes some. */
const PATIENCE = 2000;

async function leaveToOthers<D extends DatabaseName>(
  { given, missing, ...edit }: Edit<D>,
  rows: Rows<D>,
  patience: number,
): Promise<void> {
  if (given === undefined) return;
  const isDone = async () => (await rehearse({ ...edit, fill: given }, rows)).changes.length === 0;
  if (await isDone()) return;
  const signal = AbortSignal.timeout(patience);
  try {
    for await (const _ of rows.replica.changes({ signal })) if (await isDone()) return;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (missing !== undefined) throw new Refusal(missing);
}

/** What can't be done is told in one line. */
export async function refusable<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof Refusal || error instanceof OvsdbError ? new CommandError(error.message) : error;
  }
}

/** How often others may write meanwhile, before it is left to whoever asks. */
const PLANS = 20;

/**
 * @param stepsOf the steps, as rows are: asked again when others have written meanwhile
 * @returns the exit status
 */
export function carryOut(
  name: string,
  stepsOf: () => readonly Step[],
  options: CarryOutOptions,
): Promise<number> {
  const done: Line[] = [];
  return refusable(async () => {
    for (let plans = 1; ; plans++) {
      try {
        return await carryOutOnce(name, stepsOf(), options, done);
      } catch (error) {
        if (!(error instanceof Moved) || plans === PLANS) throw error;
        show(2, `ovn-ic ${name}: others have written meanwhile: planned again\n`);
      }
    }
  });
}

const NOBODY = "it asks on a terminal before it writes, and there is none: see --yes";

/** @param done what was done by earlier plans */
async function carryOutOnce(
  name: string,
  steps: readonly Step[],
  { dryRun = false, yes = false, json = false, quiet = false, timeout }: CarryOutOptions,
  done: Line[],
): Promise<number> {
  const plans = await Promise.all(steps.map(async (step) => ({ step, argv: await step.plan() })));
  const todo = plans.filter(({ argv }) => argv.length > 0);
  const lines = todo.map(({ step: { zone }, argv }) => ({ zone, argv }));
  if (todo.length === 0 && quiet) return EXIT.fine;
  if (quiet && !json) {
    const told = await Promise.all(
      todo.map(async ({ step }) =>
        (await step.drift()).map((line) => `${step.zone === null ? "" : `${step.zone}: `}${line}`),
      ),
    );
    print(
      `${told
        .flat()
        .map((line) => printable(line))
        .join("\n")}\n`,
    );
    return EXIT.found;
  }
  if (!json) print(todo.length === 0 ? "Nothing is left to be done.\n" : textOf(lines, dryRun));
  const isAgreed = todo.length === 0 || (!dryRun && (yes || (await ask("Do it?", NOBODY))));
  if (isAgreed)
    for (const { step, argv } of todo) {
      await step.write(argv, timeout);
      done.push({ zone: step.zone, argv });
    }
  if (json) printJson(name, { done: isAgreed && !dryRun, commands: isAgreed ? done : lines });
  else if (isAgreed && todo.length > 0) print("Done.\n");
  return isAgreed ? EXIT.fine : EXIT.found;
}

/** Commands of one line that are shown, unless somebody wants all. */
const SHOWN = 20;

interface Line {
  readonly zone: string | null;
  readonly argv: readonly string[];
}

function textOf(lines: readonly Line[], dryRun: boolean): string {
  const texts = lines.map(({ zone, argv }) => {
    const commands = pasted(argv).split(" -- ");
    const more = commands.length - SHOWN;
    const shown =
      more > 0
        ? [...commands.slice(0, SHOWN), `... and ${count(more, "more command")}: see --json`]
        : commands;
    const where = zone === null ? "" : `  # in ${printable(zone)}`;
    return `  ${shown.join(" \\\n    -- ")}${where}\n`;
  });
  return `${dryRun ? "To be done" : "What is to be done"}, as it would be typed:\n${texts.join("")}`;
}
