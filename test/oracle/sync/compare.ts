/** Plays a scenario with our controllers and with the C ones, each in a lab of its own, and compares. */
import { expect } from "vitest";
import { diffRows, normalizeContents } from "#test/harness/databases/normalize";
import type { Lab } from "#test/harness/lab/lab";
import { maskKnownDifferences } from "./differences.ts";

export interface LabPair {
  readonly ours: Lab;
  readonly upstream: Lab;
}

/** Empties both labs and starts controllers, in some zones only if so told. */
export async function resetLabs({ ours, upstream }: LabPair, zones?: readonly string[]): Promise<void> {
  await Promise.all([ours.reset(zones), upstream.reset(zones)]);
  await Promise.all([
    ours.startControllers(() => "ovn-ic-tools"),
    upstream.startControllers(() => "upstream"),
  ]);
}

export interface ComparedRows {
  readonly ours: readonly string[];
  readonly upstream: readonly string[];
  /** The same without what can be forgiven. */
  readonly forgiven: readonly string[];
}

/**
 * Does the same in both labs, waits until both have settled, and says what they hold then. Ours must have
 * nothing left to do.
 */
export async function applyToBothLabs(
  { ours, upstream }: LabPair,
  commands: readonly string[],
): Promise<ComparedRows> {
  await Promise.all([ours.run(commands), upstream.run(commands)]);
  await Promise.all([ours.settle(), upstream.settle()]);
  expect(ours.listPendingWrites(), commands.join("\n")).toEqual([]);
  const contents = await upstream.contents();
  const theirRows = normalizeContents(contents, upstream.newer);
  maskKnownDifferences(contents);
  return {
    ours: await ours.rows(),
    upstream: theirRows,
    forgiven: normalizeContents(contents, upstream.newer),
  };
}

/** The rows that only one side has. */
export function diffWithUpstream(ours: readonly string[], upstream: readonly string[]): string[] {
  return diffRows(ours, upstream, ["ovn-ic-tools", "upstream"]);
}

/** A fresh controller of ours, that knows nothing of what came before, writes nothing. */
export async function expectNothingToWrite(lab: Lab): Promise<void> {
  await lab.stopControllers();
  await lab.startControllers(() => "ovn-ic-tools");
  await lab.settle();
  expect(lab.written).toEqual([]);
}

/** The only change that this controller may plan after OVN's: recording the UUIDs of the IC databases. */
const MARKER_UPDATE = /^nb update NB_Global: interconnection:/;

/** Asserts that a dry run plans nothing but the NB_Global marker in any zone of a lab run by OVN. */
export async function expectDropIn(lab: Lab, commands: readonly string[]): Promise<void> {
  const planned = await lab.dryRun();
  const others = planned.filter((operation) => !MARKER_UPDATE.test(operation));
  expect(others, `dry run after:\n${commands.join("\n")}`).toEqual([]);
  // OVN never writes the marker, so an empty plan means that the planners did not run.
  expect(planned).not.toEqual([]);
}
