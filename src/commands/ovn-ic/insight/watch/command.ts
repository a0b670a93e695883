// `ovn-ic watch`: what changes, in words and with its cause, until it is told to end.

import { Command, InvalidArgumentError } from "commander";
import type { ChangeEvent, Follower, World } from "../../../../core/insight/index.ts";
import { CHANGE_NEEDS, Chronicle, compare, count, eventsOf } from "../../../../core/insight/index.ts";
import { show } from "../../../cli/index.ts";
import { paintFor } from "../../colours.ts";
import { EndSignals } from "../../end-signals.ts";
import { parseSeconds } from "../../seconds.ts";
import { Clients } from "../clients.ts";
import { EXIT, run } from "../output.ts";
import type { PlaceOptions } from "../places.ts";
import { addPlaceOptions, findPlaces } from "../places.ts";
import { readWorld } from "../world.ts";
import { addFilterOptions } from "./filter.ts";
import { LiveFeed } from "./live.ts";
import { Recorder } from "./recorder.ts";
import type { TellerOptions } from "./teller.ts";
import { Teller } from "./teller.ts";
import { Troubles } from "./troubles.ts";

interface Options extends PlaceOptions, TellerOptions {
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
  return addPlaceOptions(addTellerOptions(addFilterOptions(command))).action((options: Options) =>
    run("watch", () => watch(options)),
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
  const signals = new EndSignals();
  const clients = new Clients(options);
  try {
    const places = findPlaces(options, process.env);
    const teller = new Teller("watch", options, await paintFor(process.stdout, process.env));
    // A recording is to answer what nobody has asked yet.
    const feed = new LiveFeed(
      clients.openAll(places),
      options.record === undefined ? CHANGE_NEEDS : undefined,
    );
    const { follower } = feed;
    const { databases } = follower;
    const troubles = new Troubles(databases);
    await feed.ready(signals.aborted);
    const world = follower.world();
    const chronicle = new Chronicle(world);
    const recorder = recorderOf(options, follower);
    await recorder?.begin();
    const followed = databases.filter(({ trouble }) => trouble === null);
    show(2, `ovn-ic watch: following ${count(followed.length, "database")}\n`);
    if (!teller.tell(await changedSince(options, world))) return EXIT.fine;
    while (signals.first === undefined) {
      const at = new Date().toISOString();
      if (!teller.tell(troubles.events(at, follower.world())) || !teller.tellRested(at)) return EXIT.fine;
      const deadline = Math.min(
        Date.now() + QUIET,
        troubles.next,
        teller.nextRest ?? Number.POSITIVE_INFINITY,
      );
      const moment = await feed.next(deadline, signals.aborted);
      for (const [database, tables] of moment.touched) chronicle.touch(database, tables);
      const now = follower.world();
      const isHeard = teller.tell(eventsOf(chronicle.tell(now), now, moment.at));
      if (moment.loaded.length > 0) chronicle.learn(now);
      await recorder?.add(moment);
      if (!isHeard) return EXIT.fine;
    }
    return EXIT.fine;
  } finally {
    signals.release();
    await clients.close();
  }
}

function recorderOf({ record: file, maxSize, keep }: Options, follower: Follower): Recorder | null {
  return file === undefined ? null : new Recorder({ file, keep, maxSize: maxSize * 2 ** 20 }, follower);
}

async function changedSince(options: Options, now: World): Promise<ChangeEvent[]> {
  if (options.since === undefined) return [];
  const before = await readWorld({ ...options, from: options.since, timeout: 0 }, process.env);
  return eventsOf(compare(before, now).differences, now, new Date().toISOString());
}
