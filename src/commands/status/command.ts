// `ovn-ic status`: how far each zone has come, and what holds up those that are not there.

import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import type { Severity } from "#core/diagnostics/severity";
import { describeUnreachable } from "#core/state/database-dump";
import type { PingResults } from "#core/status/ping-controllers";
import { pingControllers } from "#core/status/ping-controllers";
import type { FleetStatus, StageState, ZoneStatus } from "#core/status/status";
import { computeStatus, findDecisiveStage, requiresPortDetails } from "#core/status/status";
import { COUNTED_STATUS_TABLES, STATUS_TABLES, withPortDetailTables } from "#core/status/tables";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colours.ts";
import { selectPalette } from "../shared/colours.ts";
import { ClientPool } from "../shared/databases/client-pool.ts";
import { resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import type { WorldOptions } from "../shared/databases/read-fleet.ts";
import { addWorldOptions, readWorld } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { formatJsonOutput } from "../shared/json-output.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  formatTextTable,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
  shellQuote,
} from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";

interface StatusCommandOptions extends WorldOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly probe?: boolean;
  readonly watch?: boolean;
  readonly failOn: FailOnSeverity;
}

export function statusCommand(): Command {
  const command = new Command("status")
    .description("how far each availability zone has come, and what holds it up")
    .argument("[ZONE...]", "these zones only, with all steps")
    .option("-v, --verbose", "all steps of all zones, and how many routes there are")
    .option("--probe", "ask each zone's controller for an answer, and time it: this writes a sequence number")
    .option("--watch", "print it again whenever it has changed, until Ctrl-C")
    .option("--json", "print JSON")
    .addOption(failOnOption());
  return addWorldOptions(command).action((zones: readonly string[], options: StatusCommandOptions) =>
    runSubcommand("status", () =>
      options.watch === true ? watchStatus(zones, options) : runStatus(zones, options),
    ),
  );
}

const SEVERITY_BY_STATE: Readonly<Record<StageState, Severity | null>> = {
  failed: "error",
  unknown: "warning",
  off: "info",
  ok: null,
};

async function runStatus(names: readonly string[], options: StatusCommandOptions): Promise<number> {
  const { shown, text } = await collectStatus(names, options);
  if (options.json === true) printJson("status", shown);
  else print(text);
  for (const database of shown.unreachable)
    writeEscaped(2, `ovn-ic status: ${toPrintable(describeUnreachable(database))}\n`);
  return computeExitStatus(shown, options.failOn);
}

interface StatusOutput {
  readonly shown: FleetStatus;
  /** For people. */
  readonly text: string;
}

async function collectStatus(names: readonly string[], options: StatusCommandOptions): Promise<StatusOutput> {
  const isDetailed = options.verbose === true || names.length > 0;
  const pings = options.probe === true ? await probeControllers(options) : undefined;
  const tables = isDetailed ? COUNTED_STATUS_TABLES : STATUS_TABLES;
  const first = await readWorld(options, process.env, tables);
  const fleet = requiresPortDetails(first)
    ? await readWorld(options, process.env, withPortDetailTables(tables))
    : first;
  const unknown = names.find((name) => !fleet.zones.has(name));
  if (unknown !== undefined && fleet.isAvailable("icSb")) {
    const known = [...fleet.zones.keys()].join(", ") || "none";
    throw new CommandError(`there is no zone ${toPrintable(unknown)}: there are ${toPrintable(known)}`);
  }
  const all = computeStatus(fleet, { counted: isDetailed, ...(pings === undefined ? {} : { pings }) });
  const zones = names.length === 0 ? all.zones : all.zones.filter(({ zone }) => names.includes(zone));
  const shown: FleetStatus = { ...all, zones };
  const palette = await selectPalette(process.stdout, process.env);
  return {
    shown,
    text: formatStatus(shown, { verbose: isDetailed, live: options.from === undefined }, palette),
  };
}

/** Seconds between two looks; more, if to look takes long: servers have other things to do. */
const WATCH_INTERVAL_SECONDS = 2;
const MAX_POLL_DUTY_CYCLE = 0.1;
/** Has a terminal go to its first line, and empty itself. */
const CLEAR_SCREEN = "\u001b[H\u001b[J";

async function watchStatus(names: readonly string[], options: StatusCommandOptions): Promise<number> {
  if (options.from !== undefined) throw new CommandError("--watch: a file never changes");
  // Whatever a look waits for then: what was printed is written, and nothing else can be lost.
  new TerminationSignals().onSignal = () => process.exit(EXIT_STATUS.ok);
  for (let last = ""; ; ) {
    const began = performance.now();
    const { shown, text } = await collectStatus(names, options);
    if (text !== last) {
      const next = process.stdout.isTTY ? `${CLEAR_SCREEN}${text}` : `${last === "" ? "" : "\n"}${text}`;
      // Nobody reads on (`| head`): as with `tail -f`, that shows when there is more to say.
      if (!print(options.json === true ? formatJsonOutput("status", shown) : next)) return EXIT_STATUS.ok;
    }
    last = text;
    await delay(Math.max(WATCH_INTERVAL_SECONDS * 1000, (performance.now() - began) / MAX_POLL_DUTY_CYCLE));
  }
}

async function probeControllers(options: StatusCommandOptions): Promise<PingResults> {
  if (options.from !== undefined) throw new CommandError("--probe asks controllers: a file has none");
  const clients = new ClientPool(options);
  try {
    return await pingControllers(
      clients.openIc(resolveFleetEndpoints(options, process.env)),
      toTimeoutMs(options.timeout),
    );
  } catch (error) {
    if (error instanceof SchemaError)
      throw new CommandError("--probe: the servers' schemas have no sequence numbers, by which zones answer");
    throw error instanceof OvsdbError ? new CommandError(`--probe: ${error.message}`) : error;
  } finally {
    await clients.close();
  }
}

function computeExitStatus({ zones, unreachable }: FleetStatus, failOn: FailOnSeverity): number {
  const severities = zones.flatMap(({ state }) => SEVERITY_BY_STATE[state] ?? []);
  if (severities.includes("error") && meetsFailThreshold("error", failOn)) return EXIT_STATUS.findings;
  if (unreachable.length > 0) return EXIT_STATUS.unknown;
  return severities.some((severity) => meetsFailThreshold(severity, failOn))
    ? EXIT_STATUS.findings
    : EXIT_STATUS.ok;
}

interface FormatOptions {
  readonly verbose: boolean;
  /** Not from a file. */
  readonly live: boolean;
}

function formatStatus(
  status: FleetStatus,
  { verbose, live }: FormatOptions,
  palette: TerminalPalette,
): string {
  const parts = [`${formatHeadline(status)}\n`];
  if (status.zones.length > 0)
    parts.push(verbose ? formatDetailTable(status.zones) : formatOverviewTable(status.zones));
  parts.push(`${formatIcSummary(status)}\n`);
  const next = suggestCommands(status, live);
  if (next.length > 0) parts.push(`${next.map((line) => palette.heading(line)).join("\n")}\n`);
  return parts.join("\n");
}

function formatHeadline({ zones, unreachable }: FleetStatus): string {
  const failed = zones.filter(({ state }) => state === "failed").length;
  // Without one of these nothing is exchanged any more, and no zone is known to be in order.
  if (unreachable.length > 0 && failed === 0)
    return `It can't be told: ${unreachable.length === 1 ? "a global database" : "the global databases"} could not be read.`;
  if (zones.length === 0) return "No availability zone has registered yet.";
  const unclear = zones.filter(({ state }) => state === "unknown").length;
  if (failed > 0)
    return zones.length === 1
      ? `Zone ${toPrintable(zones[0]?.zone ?? "")} is not in order.`
      : `${failed} of ${formatCountedNoun(zones.length, "zone")} ${failed === 1 ? "is" : "are"} not in order.`;
  if (unclear > 0)
    return `${formatCountedNoun(zones.length, "zone")}, no step failed; of ${unclear} not all could be told.`;
  const off = zones.filter(({ state }) => state === "off").length;
  if (off > 0)
    return `${formatCountedNoun(zones.length, "zone")}, nothing broken; ${off} with something switched off.`;
  // There is more that can be wrong than these steps show.
  return `${formatCountedNoun(zones.length, "zone")}, all steps done.`;
}

const STATE_LABELS: Readonly<Record<StageState, string>> = {
  ok: "ok",
  failed: "FAILED",
  off: "off",
  unknown: "?",
};

function formatOverviewTable(zones: readonly ZoneStatus[]): string {
  const rows = zones.map((zone) => {
    const step = findDecisiveStage(zone.steps);
    const text = step === undefined ? summarizeZone(zone) : `${step.stage}: ${step.text}`;
    return [zone.zone, STATE_LABELS[zone.state], text];
  });
  return formatTextTable(["ZONE", "STATE", ""], rows, process.stdout);
}

/** What of a zone in order is worth a line. */
function summarizeZone({ steps }: ZoneStatus): string {
  const summarySteps = steps.filter(({ stage }) =>
    ["gateways", "ports", "advertised-routes", "learned-routes"].includes(stage),
  );
  return summarySteps.map(({ text }) => text).join(", ");
}

function formatDetailTable(zones: readonly ZoneStatus[]): string {
  const rows = zones.flatMap(({ zone, steps }) =>
    steps.map(({ stage, state, text }, i) => [i === 0 ? zone : "", stage, STATE_LABELS[state], text]),
  );
  return formatTextTable(["ZONE", "STEP", "STATE", ""], rows, process.stdout);
}

function formatIcSummary({ ic, unreachable }: FleetStatus): string {
  if (unreachable.length > 0) return "Not all of the global databases could be read.";
  const { transitSwitches, transitRouters, routes } = ic;
  const counts = [
    formatCountedNoun(transitSwitches, "transit switch", "transit switches"),
    formatCountedNoun(transitRouters, "transit router"),
    ...(routes === null ? [] : [formatCountedNoun(routes, "route")]),
  ];
  const missing =
    ic.nbIcCfg === null
      ? "\nWhether controllers run can't be told: databases of OVN before 24.03 don't show it. Ask each, in its zone:\n`ovn-appctl -t ovn-ic status`."
      : "";
  return `${counts.join(", ")}.${missing}`;
}

/** What to type next. */
function suggestCommands({ zones, ic, unreachable }: FleetStatus, live: boolean): string[] {
  if (unreachable.length > 0) {
    if (!live) return [];
    // Both are looked for on this machine, and aren't there: most likely nobody has said where they are.
    const usesDefaultRemotes = unreachable.every(
      ({ remote }) => remote === null || remote.startsWith("unix:"),
    );
    if (!usesDefaultRemotes || unreachable.length < 2)
      return ["Next: see whether the servers run that could not be read, and ask again"];
    return [
      "Next: say where they are (OVN_IC_NB_DB and OVN_IC_SB_DB, or --ic-nb-db and --ic-sb-db), or start them here:",
      "/usr/share/ovn/scripts/ovn-ctl start_ic_ovsdb",
    ];
  }
  if (zones.length === 0)
    return [
      "Next: name a zone (ovn-nbctl set NB_Global . name=az1), and run its controller (ovn-ic sync, or ovn-ic).",
    ];
  const fixes = zones.flatMap((zone) => {
    const fix = findDecisiveStage(zone.steps)?.fix;
    return fix === undefined ? [] : [`Next, in ${toPrintable(zone.zone)}: ${shellQuote(fix)}`];
  });
  if (fixes.length > 0) return fixes;
  // Where there are ports on some, a database without any is not the one that they come from.
  const hasPorts = zones.some(({ steps }) =>
    steps.some(({ stage, state }) => stage === "ports" && state === "ok"),
  );
  if (ic.transitSwitches + ic.transitRouters === 0 && !hasPorts)
    return ["Next: ovn-ic-nbctl ts-add ts1"];
  const isFailed = zones.some(({ state }) => state === "failed");
  return [isFailed ? "Next: ovn-ic doctor" : "If packets don't arrive all the same: ovn-ic doctor"];
}
