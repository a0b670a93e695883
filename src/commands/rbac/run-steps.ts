// Shows, confirms, applies and verifies the plans of `rbac enable` and `rbac disable`. The flow and the exit
// statuses are those of `runChange`, which cannot be used here because it simulates edits under a fixed schema.

import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { ProblemError, toProblemJson } from "#core/util/problem";
import { formatProblems } from "../shared/change/format.ts";
import type { WriteOptions } from "../shared/change/options.ts";
import { selectPalette } from "../shared/colours.ts";
import { promptConfirmation } from "../shared/confirm.ts";
import { CommandError } from "../shared/index.ts";
import { EXIT_STATUS, print, printError, printJson } from "../shared/output.ts";
import type { RbacState } from "./database.ts";
import { IcDatabase } from "./database.ts";
import { parseListener } from "./probe-listener.ts";

/** One change. A plan can be interrupted after any step, and the steps that remain are planned again. */
export interface RbacStep {
  readonly database: IcDatabase;
  readonly action: "write-schema" | "convert" | "role" | "owners" | "option" | "listener";
  readonly description: string;
  apply(): Promise<void>;
}

/** The steps in order, and the reasons to refuse them without `--force`. */
export interface RbacPlan {
  readonly steps: readonly RbacStep[];
  readonly errors: readonly Problem[];
}

/** The parts in which `rbac enable` and `rbac disable` differ. */
export interface RbacChange {
  readonly command: string;
  plan(states: readonly RbacState[]): Promise<RbacPlan>;
  /** Returns the problems that the contents of the databases do not show. */
  verify?(states: readonly RbacState[]): Promise<Problem[]>;
  /** The instructions to print after a change. */
  readonly nextSteps: readonly string[];
}

/**
 * Runs a change on both IC databases, and returns the exit status.
 *
 * @throws CommandError if the change is refused or a step fails
 */
export async function runRbacChange(change: RbacChange, options: WriteOptions): Promise<number> {
  const { json = false, force = false, dryRun = false, yes = false } = options;
  const databases = [new IcDatabase("icNb", options), new IcDatabase("icSb", options)];
  const read = () => Promise.all(databases.map((database) => database.read()));
  const initial = await read();
  for (const state of initial) await requireAdministrator(state);
  const { steps, errors } = await change.plan(initial);
  const palette = await selectPalette(process.stderr, process.env);
  let applied = 0;
  const report = (status: string, problems: readonly Problem[] = []) => {
    if (!json) return;
    const described = steps.map(({ database, action, description }, index) => ({
      database: database.name,
      action,
      description,
      written: status === "failed" && index === applied ? null : index < applied,
    }));
    printJson(change.command, {
      status,
      steps: described,
      errors: errors.map(toProblemJson),
      problems: problems.map(toProblemJson),
      nextSteps: change.nextSteps,
    });
  };

  if (!json && steps.length > 0) print(`Planned changes:\n${steps.map(formatStep).join("")}\n`);
  printError(formatProblems(force ? "warning" : "error", errors, palette));
  if (errors.length > 0 && !force) {
    report("refused");
    throw new CommandError(
      `refused because of ${formatCountedNoun(errors.length, "error")}\nNothing was written.`,
      { hints: ["correct the errors, or use --force to apply the changes anyway"] },
    );
  }
  if (steps.length > 0 && (dryRun || !(yes || (await confirmPlan(change, { steps, errors }, read))))) {
    if (!dryRun) printError("Nothing was written.\n");
    report("planned");
    return EXIT_STATUS.findings;
  }
  try {
    for (; applied < steps.length; applied++) await steps[applied]?.apply();
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    report("failed");
    throw new CommandError(
      `${error.message}\nCompleted ${applied} of ${formatCountedNoun(steps.length, "step")}.`,
      {
        hints: [
          ...error.hints,
          "correct the cause, and run the command again to apply the remaining changes",
        ],
      },
    );
  }

  const problems = await verifyChange(change, await read());
  report(steps.length === 0 ? "unchanged" : "applied", problems);
  if (problems.length > 0) {
    const verdict =
      steps.length === 0 ? "An earlier change is not fully in effect" : "Applied, but not in effect";
    printError(`${palette.failed(`${verdict}:`)}\n${formatProblems("error", problems, palette)}`);
  } else if (!json) print(steps.length === 0 ? "No changes.\n" : "Applied and verified.\n");
  if (!json && steps.length > 0) print(`\n${change.nextSteps.join("\n")}\n`);
  return problems.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

function formatStep({ database, description }: RbacStep): string {
  return `  ${database.label}: ${toPrintable(description, Number.POSITIVE_INFINITY)}\n`;
}

/** Omits the steps that set owners, because OVN's controller can add rows without an owner at any time. */
const omitOwnerSteps = (steps: readonly RbacStep[]) => steps.filter(({ action }) => action !== "owners");

/** Prompts the user, and then checks that the plan is still valid. */
async function confirmPlan(change: RbacChange, shown: RbacPlan, read: () => Promise<RbacState[]>) {
  if (!(await promptConfirmation("Apply these changes?", "cannot prompt without a terminal; use --yes")))
    return false;
  const summarize = ({ steps, errors }: RbacPlan) =>
    JSON.stringify([omitOwnerSteps(steps).map(formatStep), errors]);
  if (summarize(await change.plan(await read())) === summarize(shown)) return true;
  throw new CommandError("the databases changed after planning\nNothing was written.", {
    hints: ["run the command again"],
  });
}

async function verifyChange(change: RbacChange, states: readonly RbacState[]): Promise<Problem[]> {
  const remaining = omitOwnerSteps((await change.plan(states)).steps).map(({ database, description }) => ({
    zone: null,
    text: `${database.label}: this step is still needed: ${description}`,
    hints: ["run the command again"],
  }));
  return remaining.length > 0 ? remaining : ((await change.verify?.(states)) ?? []);
}

/** Rejects a connection through a listener that is restricted, or that the change would restrict or remove. */
async function requireAdministrator({ database, remote, listeners }: RbacState): Promise<void> {
  const usesManagedListener = listeners.some(
    ({ isManaged, target }) =>
      isManaged && remote.startsWith("ssl:") && remote.endsWith(`:${parseListener(target)?.port}`),
  );
  if (!usesManagedListener && !(await database.isRestricted())) return;
  throw new CommandError(
    `cannot configure RBAC in ${database.label}: ${remote} is a restricted listener for zones`,
    {
      hints: [
        `pass an unrestricted remote, such as the server's Unix socket, with --${database.label.toLowerCase()}-db`,
      ],
    },
  );
}
