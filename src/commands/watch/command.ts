// `ovn-ic watch`: what changes, in words and with its cause, until it is told to end.

import { Command, InvalidArgumentError } from "commander";
import type { ChangeEvent } from "#core/events/index";
import { buildChangeEvents, CHANGE_TABLES, ChangeTracker, compareFleets } from "#core/events/index";
import type { FleetMonitor } from "#core/state/fleet-monitor";
import type { FleetState } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { selectPalette } from "../shared/colours.ts";
import { ClientPool } from "../shared/databases/client-pool.ts";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import { FleetWatcher } from "../shared/databases/fleet-watcher.ts";
import { OutageEventSource } from "../shared/databases/outage-events.ts";
import { readWorld } from "../shared/databases/read-fleet.ts";
import { writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";
import { parseSeconds } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";
import type { EventPrinterOptions } from "./event-printer.ts";
import { EventPrinter } from "./event-printer.ts";
import { addEventFilterOptions } from "./filter.ts";
import { RecordingWriter } from "./recorder.ts";

interface Options extends EndpointOptions, EventPrinterOptions {
  readonly since?: string;
  readonly record?: string;
  /** MiB. */
  readonly maxSize: number;
  readonly keep: number;
}

export function watchCommand(): Command {
  const command = new Command("watch")
    .description("what changes in all zones, and why, as it happens")
    .option("--since <FILE>", "begin with what has changed since a snapshot, or FILE@TIME of a recording")
    .option("--record <FILE>", "keep all that changes in a file, for `ovn-ic replay` and every --from")
    .option("--max-size <MIB>", "begin a new file when it has grown so large", wholeNumber, 100)
    .option("--keep <N>", "keep so many files before it: FILE.1, FILE.2, ...", wholeNumber, 5);
  return addEndpointOptions(addTellerOptions(addEventFilterOptions(command))).action((options: Options) =>
    runSubcommand("watch", () => watch(options)),
  );
}

export function addTellerOptions(command: Command): Command {
  return command
    .option("-v, --verbose", "each of many changes that happen at once")
    .option("--json", "print a line of JSON for each change")
    .option(
      "--half-life <SECONDS>",
      "forget so slowly that something comes and goes; 0: tell it all",
      parseSeconds,
      60,
    );
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1) throw new InvalidArgumentError("It is a number from 1 on.");
  return value;
}

/** Milliseconds after which a recording notes that nothing has changed. */
const QUIET = 60_000;

async function watch(options: Options): Promise<number> {
  const signals = new TerminationSignals();
  const clients = new ClientPool(options);
  try {
    const places = resolveFleetEndpoints(options, process.env);
    const teller = new EventPrinter("watch", options, await selectPalette(process.stdout, process.env));
    // A recording is to answer what nobody has asked yet.
    const feed = new FleetWatcher(
      clients.openAll(places),
      options.record === undefined ? CHANGE_TABLES : undefined,
    );
    const { follower } = feed;
    const { databases } = follower;
    const troubles = new OutageEventSource(databases);
    await feed.ready(signals.abortSignal);
    const world = follower.fleet();
    const chronicle = new ChangeTracker(world);
    const recorder = recorderOf(options, follower);
    await recorder?.startFile();
    const followed = databases.filter(({ unavailableReason: trouble }) => trouble === null);
    writeEscaped(2, `ovn-ic watch: following ${formatCountedNoun(followed.length, "database")}\n`);
    if (!teller.printEvents(await changedSince(options, world))) return EXIT_STATUS.ok;
    while (signals.firstSignal === undefined) {
      const at = new Date().toISOString();
      if (!teller.printEvents(troubles.poll(at, follower.fleet())) || !teller.printStabilized(at))
        return EXIT_STATUS.ok;
      const deadline = Math.min(
        Date.now() + QUIET,
        troubles.nextDeadline,
        teller.nextStableAt ?? Number.POSITIVE_INFINITY,
      );
      const moment = await feed.next(deadline, signals.abortSignal);
      for (const [database, tables] of moment.touched) chronicle.markChanged(database, tables);
      const now = follower.fleet();
      const isHeard = teller.printEvents(buildChangeEvents(chronicle.takeDifferences(now), now, moment.at));
      if (moment.loaded.length > 0) chronicle.resetBaseline(now);
      await recorder?.add(moment);
      if (!isHeard) return EXIT_STATUS.ok;
    }
    return EXIT_STATUS.ok;
  } finally {
    signals.release();
    await clients.close();
  }
}

function recorderOf(
  { record: file, maxSize, keep }: Options,
  follower: FleetMonitor,
): RecordingWriter | null {
  return file === undefined
    ? null
    : new RecordingWriter({ file, keep, maxSize: maxSize * 2 ** 20 }, follower);
}

async function changedSince(options: Options, now: FleetState): Promise<ChangeEvent[]> {
  if (options.since === undefined) return [];
  const before = await readWorld({ ...options, from: options.since, timeout: 0 }, process.env);
  return buildChangeEvents(compareFleets(before, now).differences, now, new Date().toISOString());
}
