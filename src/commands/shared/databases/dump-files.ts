// Files that stand for databases: snapshots, and recordings at any time.

import { existsSync } from "node:fs";
import { SnapshotError } from "#core/state/dump-codec";
import type { FleetDumps } from "#core/state/fleet-state";
import type { Recording } from "#core/state/recording";
import { isRecording, readRecording, reconstructDumpsAt } from "#core/state/recording";
import { readSnapshot } from "#core/state/snapshot";
import { readInputFile } from "../files.ts";
import { CommandError } from "../index.ts";

/**
 * What a file has: of a recording what there was at its end, or at the time that is named.
 *
 * @param name FILE, or FILE@TIME: `rec@14:05`, `rec@2026-12-18T14:05:30Z`
 * @throws CommandError
 */
export async function readDumpFile(name: string): Promise<FleetDumps> {
  const { file, time } = splitTimeSuffix(name);
  return withFileErrors(name, async () => {
    const bytes = readInputFile(file);
    if (isRecording(bytes)) {
      const recording = await readRecording(bytes);
      return time === null
        ? reconstructDumpsAt(recording, MAX_DATE)
        : await readRecordingAt(file, recording, time);
    }
    if (time !== null) throw new SnapshotError("it is a snapshot, which is of one time only");
    return (await readSnapshot(bytes)).dumps;
  });
}

/** @throws CommandError for what is no recording */
export async function openRecording(file: string): Promise<Recording> {
  return withFileErrors(file, async () => {
    const bytes = readInputFile(file);
    if (!isRecording(bytes))
      throw new SnapshotError("it is no recording: `ovn-ic watch --record` makes them");
    return readRecording(bytes);
  });
}

const MAX_DATE = new Date(8.64e15);

async function withFileErrors<T>(name: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const isFileError = error instanceof SnapshotError || (error instanceof Error && "code" in error);
    throw isFileError ? new CommandError(`${name}: ${error.message}`) : error;
  }
}

function splitTimeSuffix(name: string): { readonly file: string; readonly time: string | null } {
  const [, file = "", time = ""] = /^(.+)@([^@/]+)$/.exec(name) ?? [];
  return existsSync(name) || file === "" ? { file: name, time: null } : { file, time };
}

/** Older files lie beside it: FILE.1 is the one before FILE. */
async function readRecordingAt(file: string, last: Recording, text: string): Promise<FleetDumps> {
  const time = parseRecordingTime(text, last.end);
  let recording = last;
  for (let n = 1; time < new Date(recording.timestamp) && existsSync(`${file}.${n}`); n++)
    recording = await readRecording(readInputFile(`${file}.${n}`));
  return reconstructDumpsAt(recording, time);
}

/** Milliseconds after its last line that a recording still goes for: it has one a minute. */
const RECORDING_END_GRACE_MS = 60_000;

/**
 * A time of day is the last such one before a recording ended.
 *
 * @throws CommandError
 */
export function parseRecordingTime(text: string, end: string): Date {
  const [, hours, minutes, seconds = "0"] = /^(\d{1,2}):(\d\d)(?::(\d\d))?$/.exec(text) ?? [];
  if (hours === undefined) {
    const time = new Date(text);
    if (Number.isNaN(time.getTime()))
      throw new CommandError(`${text} is no time, as 14:05, 14:05:30 or 2026-12-18T14:05:30Z are`);
    return time;
  }
  const latest = Date.parse(end) + RECORDING_END_GRACE_MS;
  const time = new Date(end);
  time.setHours(Number(hours), Number(minutes), Number(seconds), 999);
  if (time.getTime() > latest) time.setDate(time.getDate() - 1);
  return time;
}
