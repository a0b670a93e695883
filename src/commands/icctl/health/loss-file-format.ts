/**
 * The format of the file in which a monitor keeps its losses; see FILES in ovn-icctl-monitor(8). Every later release
 * must read version 1.
 */
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import type { LossRecord, LossRecords } from "#analysis/monitoring/index";
import { SavedState, selectBaselines } from "#analysis/monitoring/index";
import { LOSS_GRADES } from "#analysis/paths/paths";
import { is } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Steps } from "#core/util/steps";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { DeploymentState } from "#deployment/state/deployment-state";
import { redactBundle } from "#deployment/state/redact";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { LISTING_MEMBERS, ZONES } from "./path-file-format.ts";
import type { StateFormat } from "./state-file.ts";
import { parseStateJson } from "./state-file.ts";
import { NETWORKS, TIME } from "./state-rules.ts";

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

interface StoredLosses extends Omit<LossRecords, "baselines"> {
  readonly version: number;
  readonly baselines: readonly StoredBaseline[];
}

const LOSS = is.object<LossRecord>({
  sources: NETWORKS,
  destinations: NETWORKS,
  grade: is.required(is.oneOf(...LOSS_GRADES)),
  since: is.required(TIME),
  wasStopped: is.required(is.boolean),
  hasDrainedEnd: is.required(is.boolean),
  isExpired: is.boolean,
  findings: is.array(is.name),
  listing: is.object<NonNullable<LossRecord["listing"]>>(LISTING_MEMBERS),
  baseline: is.required(is.nullable(is.number)),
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
  zones: ZONES,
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
    left === right ||
    (left.baselines.every((baseline, i) => baseline === right.baselines[i]) &&
      JSON.stringify([left.losses, left.zones]) === JSON.stringify([right.losses, right.zones])),
};

/** A baseline does not change, so it is encoded only once. */
const encodedBaselines = new WeakMap<SavedState, StoredBaseline>();

/**
 * Returns the text of the file, and the number of losses that exceed its limits. The losses take precedence over
 * the baselines, which only supply the undo commands. Among both, the most severe ones are kept.
 *
 * @param maxBytes the maximum size of the text
 */
export async function encodeLosses(
  records: LossRecords,
  maxBytes = MAX_FILE_BYTES,
): Promise<{ text: string; omitted: number }> {
  const { baselines, zones } = records;
  let [bytes, rows] = [ENVELOPE_BYTES + countBytes(zones ?? []), 0];
  const losses: LossRecord[] = [];
  for (const loss of records.losses) {
    const size = countBytes(loss);
    if (bytes + size > maxBytes) break;
    bytes += size;
    losses.push(loss);
  }
  const ranked = new Set([
    ...losses.flatMap(({ baseline }) => baseline ?? []),
    ...losses.flatMap(({ lastWorking }) => lastWorking ?? []),
  ]);
  const selected = new Set<number>();
  for (const position of ranked) {
    const baseline = baselines[position];
    if (baseline === undefined || rows + baseline.rowCount > MAX_ROWS) continue;
    const size = countBytes(await encodeBaseline(baseline));
    if (bytes + size > maxBytes) break;
    bytes += size;
    rows += baseline.rowCount;
    selected.add(position);
  }
  const kept = selectBaselines({ baselines, losses }, (position) => selected.has(position));
  const stored: StoredLosses = {
    version: VERSION,
    baselines: await Promise.all(kept.baselines.map(encodeBaseline)),
    losses: kept.losses,
    zones,
  };
  return { text: `${JSON.stringify(stored)}\n`, omitted: records.losses.length - losses.length };
}

/** Parses the text of a file. @throws Error if it is invalid, or has another version */
export async function decodeLosses(text: string): Promise<LossRecords> {
  const stored = parseStateJson<StoredLosses>(text, VERSION, STORED_LOSSES);
  const baselines: SavedState[] = [];
  for (const baseline of stored.baselines) baselines.push(await decodeBaseline(baseline));
  if (
    stored.losses.some(
      ({ baseline, listing }) => (baseline === null ? listing : baselines[baseline]) === undefined,
    )
  )
    throw new Error("a loss has no baseline");
  return { baselines, losses: stored.losses, zones: stored.zones };
}

/** Includes the comma that follows an element, and allows for two positions that become null. */
function countBytes(element: object): number {
  return Buffer.byteLength(JSON.stringify(element)) + 2 * "null".length;
}

async function encodeBaseline(saved: SavedState): Promise<StoredBaseline> {
  const known = encodedBaselines.get(saved);
  if (known !== undefined) return known;
  const dumps = await runBetweenEvents(saved.dump());
  const snapshot = await writeSnapshot(
    redactBundle({ dumps, reports: new Map() }).dumps,
    new Date().toISOString(),
  );
  const stored = { transitCount: dumps.scope?.transitCount ?? null, snapshot: snapshot.toString("base64") };
  encodedBaselines.set(saved, stored);
  return stored;
}

/** The result is encoded again for the next write, because an earlier release has not redacted it. */
async function decodeBaseline({ transitCount, snapshot }: StoredBaseline): Promise<SavedState> {
  const { dumps } = await readSnapshot(Buffer.from(snapshot, "base64"), MAX_DECOMPRESSED_SNAPSHOT_BYTES);
  const whole = markIgnoredZones(new DeploymentState(dumps));
  const scope = transitCount === null ? {} : { scope: { selector: {}, transitCount } };
  return new SavedState(new DeploymentState({ ...whole.dumps, ...scope }, whole.rows), whole);
}

async function runBetweenEvents<R>(steps: Steps<R>): Promise<R> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    await yieldToEventLoop();
  }
}
