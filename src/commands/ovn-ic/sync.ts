// `ovn-ic sync`: the controller's reconciliation, once, continuously, or as a plan.
//
// Exit status: 0 in sync; 1 error; 2 a dry run found changes, or a plan is out of date; 3 another instance is
// active for this zone; 4 not in sync in time; 128 and more: ended by a signal (--watch ends with 0 then).

import type { Command } from "commander";
import { ConnectionError } from "ovsdb-client-ts";
import { RULES } from "../../core/planners/index.ts";
import { describeProblem } from "../../core/planning/index.ts";
import { rehearse } from "../../core/rehearsal/index.ts";
import type { ControllerOptions } from "../../core/sync/run/index.ts";
import { Controller } from "../../core/sync/run/index.ts";
import { setUpV8 } from "../../platform/v8.ts";
import { CommandError } from "../cli/index.ts";
import { checkRemotes } from "../cli/remotes.ts";
import { EndSignals } from "./end-signals.ts";
import { notTakingPart, refused } from "./sync-endings.ts";
import { northdHasBound } from "./sync-northd.ts";
import type { Options } from "./sync-options.ts";
import { connectOptions, syncOptions } from "./sync-options.ts";
import type { SyncReport } from "./sync-output.ts";
import { carryOut, keepPlan } from "./sync-plan.ts";
import { conclude, drive, RunRecord } from "./sync-run.ts";
import { watch } from "./sync-watch.ts";
import { checkPlace } from "./write-file.ts";

/** The subcommand `sync` of `ovn-ic`. */
export function syncCommand(): Command {
  return syncOptions().action((options: Options) => run(options));
}

async function run(options: Options): Promise<void> {
  setUpV8();
  const signals = new EndSignals();
  // A reader that has seen enough (`| head -1`) is no reason to stop half-way.
  process.stdout.on("error", () => {});
  try {
    const { remotes, readFrom, tls } = connectOptions(options);
    checkRemotes([...Object.values(remotes), ...Object.values(readFrom ?? {})], tls);
    if (options.http !== undefined && options.watch !== true)
      throw new CommandError("--http serves a page while the controller runs: say --watch, too");
    if (options.watch) await watch(options, signals);
    else await conclude(options, signals, await runToItsEnd(options, signals));
  } catch (error) {
    if (!(error instanceof ConnectionError || error instanceof CommandError)) throw error;
    await conclude(options, signals, { ...NOTHING, message: error.message });
  } finally {
    signals.release();
  }
}

/** Of a run that could not begin. */
const NOTHING: SyncReport = {
  zone: "",
  status: "error",
  transactions: 0,
  rows: [],
  notes: [],
  findings: [],
  problems: [],
};

async function runToItsEnd(options: Options, signals: EndSignals): Promise<SyncReport> {
  const { dryRun, out, plan, force = false } = options;
  if (out !== undefined && !dryRun) throw new CommandError("--out keeps what --dry-run finds: say both");
  if (plan !== undefined) {
    return carryOut(plan, {
      look: () => rehearsed(options, signals, new RunRecord(true)),
      write: (forbid) => once(options, signals, { forbid }),
    });
  }
  if (!dryRun) return once(options, signals);
  if (out !== undefined) checkPlace(out, force);
  const report = await rehearsed(options, signals);
  if (out !== undefined) keepPlan(out, report);
  return report;
}

async function once(
  options: Options,
  signals: EndSignals,
  more: Pick<ControllerOptions, "forbid"> = {},
): Promise<SyncReport> {
  const record = new RunRecord();
  const { findings } = record;
  const controller = new Controller({
    ...connectOptions(options),
    ...more,
    // A single pass needs all four databases, and must write exactly the rows of a saved plan.
    rules: { ...RULES, failover: undefined },
    observers: [findings],
    finding: findings.finding,
    committed: (transaction) => record.transactions.push(transaction),
    warn: (note) => record.warn(note),
    problem: (problem) => record.say(describeProblem(problem)),
  });
  return drive(
    options,
    signals,
    controller,
    record,
    () => controller.state === "standby" || controller.settled || controller.stuck,
    async () => {
      if (controller.settled) await northdHasBound(controller, record.transactions, signals.aborted);
      if (controller.state === "standby")
        return {
          status: "standby",
          message: "another instance is active for this availability zone: if it does nothing, restart it",
        };
      return notTakingPart(controller) ?? (controller.settled ? { status: "in-sync" } : refused(controller));
    },
  );
}

/** Plans everything to its end, and writes nothing. */
async function rehearsed(
  options: Options,
  signals: EndSignals,
  record = new RunRecord(),
): Promise<SyncReport> {
  // What is needed later follows from what is written before: all is read at once.
  const rules = { ...RULES, needs: [] };
  const controller = new Controller({ ...connectOptions(options), rules, readOnly: true });
  return drive(
    options,
    signals,
    controller,
    record,
    () => controller.state !== "connecting" && controller.caughtUp,
    async () => {
      const { findings } = record;
      record.rehearsal = await rehearse(controller.sources, RULES.planners, {
        observers: [findings],
        warn: (note) => record.warn(note),
        finding: findings.finding,
      });
      const { rows, problems, unfinished } = record.rehearsal;
      for (const problem of problems) record.say(describeProblem(problem));
      if (unfinished !== null) return { status: "error", message: unfinished };
      return notTakingPart(controller) ?? { status: rows.length === 0 ? "in-sync" : "changes" };
    },
  );
}
