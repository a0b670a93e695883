/**
 * The format of the file in which a monitor keeps its losses; see FILES in ovn-icctl-monitor(8). Every later release
 * must read version 1.
 */
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import type { LossRecord, LossRecords } from "#analysis/monitoring/index";
import { SavedState, selectRecords } from "#analysis/monitoring/index";
import type { PathNetwork } from "#analysis/paths/paths";
import { LOSS_GRADES } from "#analysis/paths/paths";
import { is } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Steps } from "#core/util/steps";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { DeploymentState } from "#deployment/state/deployment-state";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import type { StateFormat } from "./state-file.ts";

const VERSION = 1;
/** The maximum size of the file. */
const MAX_FILE_BYTES = 16 * 1024 * 1024;
/** Limits the memory for encoding and loading. Unlike a running monitor's baselines, loaded ones share no rows. */
const MAX_ROWS = 200_000;
const MAX_DECOMPRESSED_SNAPSHOT_BYTES = 256 * 1024 * 1024;
/** An upper bound for the text around the baselines and the losses. */
const ENVELOPE_BYTES = 100;

interface StoredBaseline {
  /** See `DeploymentScope`; null if the snapshot has all routing domains. */
  readonly transitCount: number | null;
  /** A snapshot file in base64. */
  readonly snapshot: string;
}

interface StoredLosses {
  readonly version: number;
  readonly baselines: readonly StoredBaseline[];
  readonly losses: readonly LossRecord[];
}

const NETWORKS = is.required(
  is.array(
    is.object<PathNetwork>({
      zone: is.name,
      router: is.required(is.nullable(is.string)),
      switch: is.string,
      prefix: is.name,
    }),
  ),
);
const LOSS = is.object<LossRecord>({
  sources: NETWORKS,
  destinations: NETWORKS,
  grade: is.required(is.oneOf(...LOSS_GRADES)),
  since: is.required(
    is.matching<string>("a time", (value) => typeof value === "string" && !Number.isNaN(Date.parse(value))),
  ),
  wasStopped: is.required(is.boolean),
  hasDrainedEnd: is.required(is.boolean),
  baseline: is.required(is.number),
  lastWorking: is.required(is.nullable(is.number)),
});
const BASELINE = is.object<StoredBaseline>({
  transitCount: is.required(is.nullable(is.number)),
  snapshot: is.name,
});
const STORED_LOSSES = is.object<StoredLosses>({
  version: is.required(is.number),
  baselines: is.required(is.array(BASELINE)),
  losses: is.required(is.array(LOSS)),
});

/** The loss file. It exists only while there are losses. */
export const LOSS_FORMAT: StateFormat<LossRecords> = {
  extension: "losses",
  subject: "losses",
  maxBytes: MAX_FILE_BYTES,
  decode: decodeLosses,
  async encode(records) {
    if (records.losses.length === 0) return { text: null };
    const { text, omitted } = await encodeLosses(records);
    return {
      text,
      omitted: omitted === 0 ? undefined : `${formatCountedNoun(omitted, "set")} of lost paths`,
    };
  },
  isSame: (left, right) =>
    left.baselines.every((baseline, i) => baseline === right.baselines[i]) &&
    JSON.stringify(left.losses) === JSON.stringify(right.losses),
};

/** A baseline does not change, so it is encoded only once. */
const encodedBaselines = new WeakMap<SavedState, StoredBaseline>();

/**
 * Returns the text of the file, and the number of losses that exceed its limits. The most severe losses are kept.
 *
 * @param maxBytes the maximum size of the text
 */
export async function encodeLosses(
  records: LossRecords,
  maxBytes = MAX_FILE_BYTES,
): Promise<{ text: string; omitted: number }> {
  const { baselines, losses } = records;
  const lossBytes = new Map<number, number>();
  for (const loss of losses)
    lossBytes.set(loss.baseline, (lossBytes.get(loss.baseline) ?? 0) + countBytes(loss));
  const ranked = new Set([...lossBytes.keys(), ...losses.flatMap(({ lastWorking }) => lastWorking ?? [])]);
  const selected = new Set<number>();
  let [bytes, rows] = [ENVELOPE_BYTES, 0];
  for (const position of ranked) {
    const baseline = baselines[position];
    if (baseline === undefined || rows + baseline.rowCount > MAX_ROWS) continue;
    const size = countBytes(await encodeBaseline(baseline)) + (lossBytes.get(position) ?? 0);
    if (bytes + size > maxBytes) break;
    bytes += size;
    rows += baseline.rowCount;
    selected.add(position);
  }
  const kept = selectRecords(records, (position) => selected.has(position));
  const stored: StoredLosses = {
    version: VERSION,
    baselines: await Promise.all(kept.baselines.map(encodeBaseline)),
    losses: kept.losses,
  };
  return { text: `${JSON.stringify(stored)}\n`, omitted: losses.length - kept.losses.length };
}

/** Parses the text of a file. @throws Error if it is invalid, or has another version */
export async function decodeLosses(text: string): Promise<LossRecords> {
  const json: unknown = JSON.parse(text);
  const { version }: { version?: unknown } = Object(json);
  if (typeof version === "number" && version !== VERSION)
    throw new Error(`unsupported format version ${version}`);
  const error = STORED_LOSSES(json, "file");
  if (error !== undefined) throw new Error(error);
  // The cast is safe because the rule has checked every member.
  const stored = json as StoredLosses;
  const baselines: SavedState[] = [];
  for (const baseline of stored.baselines) baselines.push(await decodeBaseline(baseline));
  if (stored.losses.some(({ baseline }) => baselines[baseline] === undefined))
    throw new Error("a loss has no baseline");
  return { baselines, losses: stored.losses };
}

/** Includes the comma that follows an element, and allows for a `lastWorking` that becomes null. */
function countBytes(element: object): number {
  return Buffer.byteLength(JSON.stringify(element)) + "null".length;
}

async function encodeBaseline(saved: SavedState): Promise<StoredBaseline> {
  const known = encodedBaselines.get(saved);
  if (known !== undefined) return known;
  const dumps = await runBetweenEvents(saved.dump());
  const snapshot = await writeSnapshot(dumps, new Date().toISOString());
  const stored = { transitCount: dumps.scope?.transitCount ?? null, snapshot: snapshot.toString("base64") };
  encodedBaselines.set(saved, stored);
  return stored;
}

async function decodeBaseline(stored: StoredBaseline): Promise<SavedState> {
  const { transitCount, snapshot } = stored;
  const { dumps } = await readSnapshot(Buffer.from(snapshot, "base64"), MAX_DECOMPRESSED_SNAPSHOT_BYTES);
  const whole = markIgnoredZones(new DeploymentState(dumps));
  const scope = transitCount === null ? {} : { scope: { selector: {}, transitCount } };
  const saved = new SavedState(new DeploymentState({ ...whole.dumps, ...scope }, whole.rows), whole);
  encodedBaselines.set(saved, stored);
  return saved;
}

async function runBetweenEvents<R>(steps: Steps<R>): Promise<R> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    await yieldToEventLoop();
  }
}
