import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import type { DoctorReport } from "#core/analysis/doctor/index";
import type { FleetStatus, HealthState } from "#core/analysis/status/status";
import { deriveStatus } from "#core/analysis/status/status";
import { describeUnreachable } from "#core/deployment/state/database-dump";
import type { FleetDumps } from "#core/deployment/state/fleet-state";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import type { Severity } from "#core/util/severity";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { formatJsonOutput } from "../shared/json-output.ts";
import { diagnoseWithMutes } from "../shared/mute-file.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "../shared/output.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";
import { formatStatus } from "./format.ts";

interface StatusCommandOptions extends FleetOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly failOn: FailOnSeverity;
}

export function statusCommand(): Command {
  const command = new Command("status")
    .argument("[ZONE...]", "Show only these zones, with all stages")
    .option("-v, --verbose", "Show the stages and software versions of every zone")
    .option("--watch", "Refresh the output after each change, until interrupted")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addFleetOptions(command).action((zones: readonly string[], options: StatusCommandOptions) =>
    runSubcommand("status", () =>
      options.watch === true ? watchStatus(zones, options) : runStatus(zones, options),
    ),
  );
}

const SEVERITY_BY_STATE: Readonly<Record<HealthState, Severity | null>> = {
  failed: "error",
  unknown: "warning",
  degraded: "warning",
  healthy: null,
};

async function runStatus(names: readonly string[], options: StatusCommandOptions): Promise<number> {
  const { shown, text, dumps, report } = await collectStatus(names, options);
  if (options.json === true) printJson("status", shown);
  else print(text);
  for (const database of shown.unreachable)
    writeEscaped(2, `ovn-icctl status: ${toPrintable(describeUnreachable(database))}\n`);
  const zones = dumps.zones.filter(({ name }) => names.length === 0 || name === null || names.includes(name));
  return reportUnreadableZones("status", { zones }, computeExitStatus(shown, report, options.failOn));
}

interface StatusOutput {
  readonly shown: FleetStatus;
  readonly dumps: FleetDumps;
  readonly report: DoctorReport;
  readonly text: string;
}

async function collectStatus(names: readonly string[], options: StatusCommandOptions): Promise<StatusOutput> {
  const isDetailed = options.verbose === true || names.length > 0;
  const fleet = await readFleet({ ...options, diagnosesSplit: true }, process.env);
  if (fleet.isAvailable("icSb")) requireKnownNames("zone", names, fleet.zones.keys());
  const { diagnosis: report, mutes } = diagnoseWithMutes(fleet, options.config);
  const muted = mutes.reduce((sum, { state, problems }) => sum + (state === "active" ? problems : 0), 0);
  const all = deriveStatus(fleet, report);
  const zones = names.length === 0 ? all.zones : all.zones.filter(({ zone }) => names.includes(zone));
  const shown: FleetStatus = { ...all, zones };
  const palette = await selectPalette(process.stdout, process.env);
  return {
    shown,
    dumps: fleet.dumps,
    report,
    text: formatStatus(shown, { verbose: isDetailed, live: options.from === undefined, muted }, palette),
  };
}

/**
 * The minimum polling interval. If polls are slow, a longer interval is used to limit the load on the
 * servers.
 */
const WATCH_INTERVAL_SECONDS = 2;
const MAX_POLL_DUTY_CYCLE = 0.1;
/** Moves the cursor to the top left and clears the screen. */
const CLEAR_SCREEN = "\u001b[H\u001b[J";

async function watchStatus(names: readonly string[], options: StatusCommandOptions): Promise<number> {
  if (options.from !== undefined) throw new CommandError("--watch cannot be used with --from");
  // Exiting during a poll is safe: output is written synchronously.
  new TerminationSignals().onSignal = () => process.exit(EXIT_STATUS.ok);
  for (let last = ""; ; ) {
    const began = performance.now();
    const { shown, text } = await collectStatus(names, options);
    if (text !== last) {
      const next = process.stdout.isTTY ? `${CLEAR_SCREEN}${text}` : `${last === "" ? "" : "\n"}${text}`;
      // As with `tail -f`, a closed pipe is not detected until the next write.
      if (!print(options.json === true ? formatJsonOutput("status", shown) : next)) return EXIT_STATUS.ok;
    }
    last = text;
    await delay(Math.max(WATCH_INTERVAL_SECONDS * 1000, (performance.now() - began) / MAX_POLL_DUTY_CYCLE));
  }
}

/**
 * Returns the exit status. The status is at least as severe as the status that `doctor` would return for the
 * displayed zones.
 */
function computeExitStatus(
  { zones, ic }: FleetStatus,
  { problems, skipped }: DoctorReport,
  failOn: FailOnSeverity,
): number {
  const names = new Set([null, ...zones.map(({ zone }) => zone)]);
  const states = [ic, ...zones].map(({ state }) => state);
  const meetsThreshold = (severity: Severity | null) =>
    severity !== null && meetsFailThreshold(severity, failOn);
  if (problems.some(({ zone, severity }) => names.has(zone) && meetsThreshold(severity)))
    return EXIT_STATUS.findings;
  if (states.includes("failed") && meetsThreshold("error")) return EXIT_STATUS.findings;
  if (skipped.some(({ zone, failed }) => failed && names.has(zone))) return EXIT_STATUS.unknown;
  return states.some((state) => meetsThreshold(SEVERITY_BY_STATE[state]))
    ? EXIT_STATUS.findings
    : EXIT_STATUS.ok;
}
