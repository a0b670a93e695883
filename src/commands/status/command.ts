import { setTimeout as delay } from "node:timers/promises";
import { Command } from "commander";
import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import type { Severity } from "#core/diagnostics/severity";
import { describeUnreachable } from "#core/state/database-dump";
import type { FleetDumps } from "#core/state/fleet-state";
import type { PingResults } from "#core/status/ping-controllers";
import { pingControllers } from "#core/status/ping-controllers";
import type { FleetStatus, StageState } from "#core/status/status";
import { computeStatus, requiresPortDetails } from "#core/status/status";
import { COUNTED_STATUS_TABLES, STATUS_TABLES, withPortDetailTables } from "#core/status/tables";
import { toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import { ClientPool } from "../shared/databases/client-pool.ts";
import { resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { formatJsonOutput } from "../shared/json-output.ts";
import { requireKnownNames } from "../shared/names.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";
import { formatStatus } from "./format.ts";

interface StatusCommandOptions extends FleetOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly probe?: boolean;
  readonly watch?: boolean;
  readonly failOn: FailOnSeverity;
}

export function statusCommand(): Command {
  const command = new Command("status")
    .argument("[ZONE...]", "Show only these zones, with all stages")
    .option("-v, --verbose", "Show all stages and the route counts of every zone")
    .option("--probe", "Measure each controller's response time (writes a sequence number)")
    .option("--watch", "Refresh the output on changes until interrupted")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addFleetOptions(command).action((zones: readonly string[], options: StatusCommandOptions) =>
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
  const { shown, text, dumps } = await collectStatus(names, options);
  if (options.json === true) printJson("status", shown);
  else print(text);
  for (const database of shown.unreachable)
    writeEscaped(2, `ovn-icctl status: ${toPrintable(describeUnreachable(database))}\n`);
  const zones = dumps.zones.filter(({ name }) => names.length === 0 || name === null || names.includes(name));
  return reportUnreadableZones("status", { zones }, computeExitStatus(shown, options.failOn));
}

interface StatusOutput {
  readonly shown: FleetStatus;
  readonly dumps: FleetDumps;
  readonly text: string;
}

async function collectStatus(names: readonly string[], options: StatusCommandOptions): Promise<StatusOutput> {
  const isDetailed = options.verbose === true || names.length > 0;
  const pings = options.probe === true ? await probeControllers(options) : undefined;
  const tables = isDetailed ? COUNTED_STATUS_TABLES : STATUS_TABLES;
  const first = await readFleet(options, process.env, tables);
  const fleet = requiresPortDetails(first)
    ? await readFleet(options, process.env, withPortDetailTables(tables))
    : first;
  if (fleet.isAvailable("icSb")) requireKnownNames("zone", names, fleet.zones.keys());
  const all = computeStatus(fleet, { counted: isDetailed, ...(pings === undefined ? {} : { pings }) });
  const zones = names.length === 0 ? all.zones : all.zones.filter(({ zone }) => names.includes(zone));
  const shown: FleetStatus = { ...all, zones };
  const palette = await selectPalette(process.stdout, process.env);
  return {
    shown,
    dumps: fleet.dumps,
    text: formatStatus(shown, { verbose: isDetailed, live: options.from === undefined }, palette),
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

async function probeControllers(options: StatusCommandOptions): Promise<PingResults> {
  if (options.from !== undefined) throw new CommandError("--probe cannot be used with --from");
  const clients = new ClientPool(options);
  try {
    return await pingControllers(
      clients.openIc(resolveFleetEndpoints(options, process.env)),
      toTimeoutMs(options.timeout),
    );
  } catch (error) {
    if (error instanceof SchemaError)
      throw new CommandError(
        "--probe requires the sequence numbers of OVN 24.03 or later in the IC databases",
      );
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
