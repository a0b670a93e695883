import { setTimeout as delay } from "node:timers/promises";
import { Command, Option } from "commander";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { reportUnreadableDatabases, selectZoneDumps } from "#commands/icctl/databases/unreadable-zones";
import { baselineOption } from "#commands/icctl/health/baseline";
import { addSourceOptions, asksMonitor } from "#commands/icctl/health/monitor-options";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { formatJsonOutput } from "#commands/shared/json-output";
import { zoneOption } from "#commands/shared/names";
import {
  EXIT_STATUS,
  failOnOption,
  print,
  printJson,
  printVerdict,
  runSubcommand,
} from "#commands/shared/output";
import { hideProgress } from "#commands/shared/progress";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { toPrintable } from "#core/util/printable";
import type { StatusCommandOptions } from "./collect.ts";
import { collectStatus, presentStatus } from "./collect.ts";

export function statusCommand(): Command {
  const command = new Command("status")
    .addOption(zoneOption("Only these zones, with all stages"))
    .option(
      "-v, --verbose",
      "Show the stages, components and versions of every zone, and every tenant with a fault",
    )
    .addOption(baselineOption())
    .option("--probe", "Increment the sequence numbers, to test that changes propagate")
    .option("--watch", "Refresh the output after each change, until interrupted")
    .addOption(
      new Option("--history", "List the incidents that the monitor at --from URL has recorded").conflicts([
        "failOn",
        "watch",
      ]),
    )
    .option("--json", "Print JSON")
    .addOption(failOnOption({ countsPaths: true }));
  return addSourceOptions(addScopeOptions(command)).action((options: StatusCommandOptions) =>
    runSubcommand("status", () => (options.watch === true ? watchStatus(options) : runStatus(options))),
  );
}

async function printMonitorStatus(options: StatusCommandOptions): Promise<number> {
  const { askMonitor, getMonitorCtlTargets } = await import("#commands/icctl/health/monitor-client");
  const results = await askMonitor("status", options);
  const { shown, text, exitStatus } = await presentStatus(results, options, getMonitorCtlTargets(options));
  if (options.json === true) printJson("status", shown);
  else printVerdict(text);
  for (const error of results.findings.readErrors)
    writeEscaped(2, `ovn-icctl status: monitor: ${toPrintable(error)}\n`);
  return exitStatus;
}

async function runStatus(options: StatusCommandOptions): Promise<number> {
  if (options.history === true) {
    if (asksMonitor(options)) return (await import("./history.ts")).printHistory(options);
    throw new CommandError("--history requires --from URL: only a monitor records incidents", {
      hints: ["pass the monitor's address, by default --from http://127.0.0.1:9477"],
    });
  }
  if (asksMonitor(options)) return printMonitorStatus(options);
  if (options.probe === true && options.from !== undefined)
    throw new CommandError("--probe cannot be used with --from");
  const { shown, text, dumps, exitStatus } = await collectStatus(options);
  if (options.json === true) printJson("status", shown);
  else printVerdict(text);
  return reportUnreadableDatabases("status", selectZoneDumps(dumps, options.zone), exitStatus);
}

/**
 * The minimum polling interval. If polls are expensive, a longer interval is used to limit the load on the
 * servers. The cost is measured in CPU time, because a poll also waits for components that do not respond.
 */
const WATCH_INTERVAL_SECONDS = 2;
const MAX_POLL_DUTY_CYCLE = 0.1;
/** Moves the cursor to the top left and clears the screen. */
const CLEAR_SCREEN = "\u001b[H\u001b[J";

async function watchStatus(options: StatusCommandOptions): Promise<number> {
  if (options.from !== undefined) throw new CommandError("--watch cannot be used with --from");
  // Periodic writes would make ovn-northd and OVN's controllers recompute.
  if (options.probe === true) throw new CommandError("--probe cannot be used with --watch");
  // Exiting during a poll is safe: output is written synchronously.
  new TerminationSignals().onSignal = () => process.exit(EXIT_STATUS.ok);
  for (let last = ""; ; ) {
    const began = process.cpuUsage();
    const { shown, text } = await collectStatus(options);
    hideProgress();
    if (text !== last) {
      const next = process.stdout.isTTY ? `${CLEAR_SCREEN}${text}` : `${last === "" ? "" : "\n"}${text}`;
      // As with `tail -f`, a closed pipe is not detected until the next write.
      if (!print(options.json === true ? formatJsonOutput("status", shown) : next)) return EXIT_STATUS.ok;
    }
    last = text;
    const { user, system } = process.cpuUsage(began);
    await delay(Math.max(WATCH_INTERVAL_SECONDS * 1000, (user + system) / 1000 / MAX_POLL_DUTY_CYCLE));
  }
}
