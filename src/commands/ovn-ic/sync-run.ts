// A run of `ovn-ic sync` that ends by itself: what is told meanwhile, and in the end.

import type { Note } from "../../core/model/index.ts";
import { ORPHANED } from "../../core/model/index.ts";
import { FORMER_ZONE, NAMELESS } from "../../core/planners/index.ts";
import type { PlannedTransaction } from "../../core/planning/index.ts";
import { describeRows } from "../../core/planning/index.ts";
import { printable } from "../../core/printable.ts";
import type { Rehearsal } from "../../core/rehearsal/index.ts";
import type { Controller } from "../../core/sync/run/index.ts";
import { Progress } from "../cli/progress.ts";
import { paintFor } from "./colours.ts";
import type { EndSignals } from "./end-signals.ts";
import { Findings } from "./findings.ts";
import { timeoutMs } from "./seconds.ts";
import type { End } from "./sync-endings.ts";
import {
  IMPATIENCE,
  missing,
  notConnected,
  notConverged,
  sayWhoIsMissing,
  whenHopeless,
} from "./sync-endings.ts";
import type { Options } from "./sync-options.ts";
import type { SyncReport, SyncStatus } from "./sync-output.ts";
import { formatJson, formatPlan, formatSummary, warn } from "./sync-output.ts";

const EXIT: Readonly<Record<SyncStatus, number>> = {
  "in-sync": 0,
  changes: 2,
  moved: 2,
  standby: 3,
  "not-converged": 4,
  error: 1,
};

/** What a controller tells while it runs. */
export class RunRecord {
  readonly transactions: PlannedTransaction[] = [];
  /** Of a dry run: nothing of it was written. */
  rehearsal: Rehearsal | null = null;
  readonly notes = new Map<string, Note>();
  readonly findings = new Findings();
  progress: Progress | null = null;
  readonly #silent: boolean;

  /** @param silent whether what there is to say will be said by another run */
  constructor(silent = false) {
    this.#silent = silent;
  }

  get written(): boolean {
    return this.transactions.length > 0;
  }

  /** Says something on standard error, above the line that shows progress. */
  say(text: string): void {
    this.progress?.clear();
    if (!this.#silent) warn(text);
  }

  /**
   * Keeps a warning, and says it: the first time, since the same bad row gives the same one in every pass.
   */
  warn(note: Note): void {
    const known = this.notes.has(note.text);
    this.notes.set(note.text, note);
    // These are what the run ends with.
    if (!known && note.reason !== FORMER_ZONE && note.reason !== ORPHANED) this.say(note.text);
  }
}

/** Runs a controller until it is done, and closes it. */
export async function drive(
  options: Options,
  signals: EndSignals,
  controller: Controller,
  record: RunRecord,
  done: () => boolean,
  judge: () => End | Promise<End>,
): Promise<SyncReport> {
  const clock = options.timeout === 0 ? [] : [AbortSignal.timeout(timeoutMs(options.timeout))];
  const progress = new Progress(process.stderr, !options.quiet && !options.json, () =>
    describeProgress(controller, record),
  );
  record.progress = progress;
  const impatience = setTimeout(() => sayWhoIsMissing(controller, (text) => record.say(text)), IMPATIENCE);
  const hopeless = whenHopeless(controller);
  controller.start();
  let end: End;
  try {
    await controller.until(done, AbortSignal.any([...clock, signals.aborted, hopeless]));
    end = await judge();
  } catch (error) {
    if (hopeless.aborted) end = { status: "error", message: notConnected(controller, record.written) };
    else if (signals.first !== undefined || isTimeout(error))
      end = notConverged(controller, record.written, signals.first ?? `${options.timeout} seconds`);
    else throw error;
  } finally {
    clearTimeout(impatience);
    progress.end();
  }
  const { zone } = controller.status;
  const { transactions, problems } = record.rehearsal ?? { ...controller.status, ...record };
  await controller.close();
  return {
    ...end,
    zone,
    transactions: transactions.length,
    rows: record.rehearsal?.rows ?? describeRows(transactions),
    notes: [...record.notes.values()],
    findings: record.findings.notes,
    problems,
  };
}

/** Prints what there is to say in the end, and sets the exit status. */
export async function conclude(options: Options, signals: EndSignals, result: SyncReport): Promise<void> {
  if (options.json) process.stdout.write(formatJson(result, options.dryRun ?? false));
  else if (!options.quiet && result.zone !== "") process.stdout.write(await formatText(options, result));
  if (result.message !== undefined && !(options.quiet && result.status === "standby")) warn(result.message);
  if (!options.quiet) sayFindings(result.findings);
  process.exitCode = signals.first === undefined ? EXIT[result.status] : signals.exitStatus;
}

/** Findings of one kind that are said one by one. */
const SAID = 10;

function sayFindings(findings: readonly Note[]): void {
  const kinds = new Map<string, Note[]>();
  // What the run ends with is said already.
  for (const note of findings)
    if (note.reason !== NAMELESS) kinds.set(note.reason, [...(kinds.get(note.reason) ?? []), note]);
  for (const [reason, notes] of kinds) {
    for (const { text } of notes.slice(0, SAID)) warn(text);
    if (notes.length > SAID) warn(`${reason}: ${notes.length - SAID} more, which --json lists`);
  }
}

async function formatText(options: Options, result: SyncReport): Promise<string> {
  if (!options.dryRun) return formatSummary(result);
  // A plan that could not be made is not an empty one.
  if (result.message !== undefined && result.rows.length === 0) return "";
  return formatPlan(result, await paintFor(process.stdout, process.env));
}

function describeProgress(controller: Controller, record: RunRecord): string {
  if (controller.state === "connecting") return `waiting for ${missing(controller).join("; ") || "rows"}`;
  const written = record.transactions.reduce(
    (sum, { parts }) => parts.reduce((count, { operations }) => count + operations.length, sum),
    0,
  );
  return `${printable(controller.status.zone)}: ${written} operations done, ${controller.status.left} objects left`;
}

function isTimeout(error: unknown): boolean {
  return error instanceof DOMException && error.name === "TimeoutError";
}
