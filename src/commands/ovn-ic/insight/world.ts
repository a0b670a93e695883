// Reading all that a command looks at: live, or from a file.

import type { Command } from "commander";
import type { Environment } from "../../../core/databases.ts";
import type { Needs, Reading, Readings, ZoneReadings } from "../../../core/insight/index.ts";
import { capture, isCapture, narrowed, World } from "../../../core/insight/index.ts";
import type { DatabaseName } from "../../../core/model/index.ts";
import { setUpV8 } from "../../../platform/v8.ts";
import { CommandError } from "../../cli/index.ts";
import { parseSeconds, timeoutMs } from "../seconds.ts";
import type { Place } from "./config.ts";
import { readStored } from "./files.ts";
import type { PlaceOptions } from "./places.ts";
import { addPlaceOptions, findPlaces } from "./places.ts";

export interface WorldOptions extends PlaceOptions {
  readonly from?: string;
  readonly timeout: number;
}

/** Adds what says where to read. */
export function addWorldOptions(command: Command, live = false): Command {
  if (!live)
    command.option(
      "--from <FILE>",
      "a snapshot or a recording, or FILE@TIME of one, instead of live databases",
    );
  command.option(
    "--timeout <SECONDS>",
    "give up a server that doesn't answer for so long; 0: never",
    parseSeconds,
    30,
  );
  return addPlaceOptions(command);
}

/**
 * Reads all that can be read.
 *
 * @param needs what is needed. Default: all.
 * @param before what was read before: who did not answer then is not waited for again
 * @throws CommandError for what somebody typed or wrote into a config, and for a file that is no snapshot
 */
export async function readDatabases(
  options: WorldOptions,
  environment: Environment,
  needs?: Needs,
  before?: Readings,
): Promise<Readings> {
  setUpV8();
  if (options.from !== undefined) {
    const stored = await readStored(options.from);
    return needs === undefined ? stored : narrowed(stored, needs);
  }
  const places = findPlaces(options, environment);
  const read = async (
    database: DatabaseName,
    place: Place | null,
    known: Reading | undefined,
  ): Promise<Reading> => {
    if (known !== undefined && !isCapture(known)) return known;
    if (place === null) return { database, remote: null, reason: "nobody said where it is" };
    return capture(database, place.remotes, {
      tls: place.tls,
      timeout: timeoutMs(options.timeout),
      ...(needs === undefined ? {} : { needs: needs[database] }),
      ...(options.maxMessageSize === undefined ? {} : { maxMessageSize: options.maxMessageSize }),
    });
  };
  const zones = places.zones.map(async ({ name, nb, sb }, i): Promise<ZoneReadings> => {
    const known = before?.zones[i];
    const [ofNb, ofSb] = await Promise.all([read("nb", nb, known?.nb), read("sb", sb, known?.sb)]);
    return { name, nb: ofNb, sb: ofSb };
  });
  const [icNb, icSb, ...rest] = await Promise.all([
    read("icNb", places.icNb, before?.icNb),
    read("icSb", places.icSb, before?.icSb),
    ...zones,
  ]);
  return { icNb, icSb, zones: rest };
}

/**
 * The same, ready for questions. Its rows are there once only: what the servers said is let go.
 *
 * @throws CommandError as `readDatabases`, and for what is no database of OVN
 */
export async function readWorld(
  options: WorldOptions,
  environment: Environment,
  needs?: Needs,
): Promise<World> {
  return makeWorld(await readDatabases(options, environment, needs));
}

/** @throws CommandError */
export function makeWorld(readings: Readings): World {
  try {
    return new World(readings);
  } catch (error) {
    throw new CommandError(
      `what was read is no OVN database: ${error instanceof Error ? error.message : error}`,
    );
  }
}
