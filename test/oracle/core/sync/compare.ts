/**
 * Runs a scenario with this controller and with OVN's ovn-ic in separate test deployments (labs), and
 * compares the resulting rows.
 */
import { expect } from "vitest";
import { diffRows, normalizeContents } from "#test/harness/databases/normalize";
import type { Lab } from "#test/harness/lab/lab";
import { maskKnownDifferences } from "./differences.ts";

export interface LabPair {
  readonly toolkit: Lab;
  readonly upstream: Lab;
}

/** Resets both labs and starts controllers in `zones`, by default in all zones. */
export async function resetLabs({ toolkit, upstream }: LabPair, zones?: readonly string[]): Promise<void> {
  await Promise.all([toolkit.reset(zones), upstream.reset(zones)]);
  await Promise.all([
    toolkit.startControllers(() => "ovn-ic-tools"),
    upstream.startControllers(() => "upstream"),
  ]);
}

export interface ComparedRows {
  readonly toolkit: readonly string[];
  readonly upstream: readonly string[];
  /** OVN's rows with the known differences masked. */
  readonly forgiven: readonly string[];
}

/**
 * Runs the commands in both test deployments, waits until the controllers are idle, and returns the rows of
 * both. Asserts that this controller has no pending writes.
 */
export async function applyToBothLabs(
  { toolkit, upstream }: LabPair,
  commands: readonly string[],
): Promise<ComparedRows> {
  await Promise.all([toolkit.run(commands), upstream.run(commands)]);
  const [, contents] = await Promise.all([toolkit.settle(), upstream.settledContents()]);
  expect(toolkit.listPendingWrites(), commands.join("\n")).toEqual([]);
  const theirRows = normalizeContents(contents, upstream.newer);
  maskKnownDifferences(contents);
  return {
    toolkit: await toolkit.rows(),
    upstream: theirRows,
    forgiven: normalizeContents(contents, upstream.newer),
  };
}

/** Returns the rows that exist in only one of the two deployments. */
export function diffWithUpstream(toolkit: readonly string[], upstream: readonly string[]): string[] {
  return diffRows(toolkit, upstream, ["ovn-ic-tools", "upstream"]);
}

/** Asserts that a newly started controller writes nothing. */
export async function expectNothingToWrite(lab: Lab): Promise<void> {
  await lab.stopControllers();
  await lab.startControllers(() => "ovn-ic-tools");
  await lab.settle();
  expect(lab.written).toEqual([]);
}

/**
 * The updates that record the UUIDs of the IC databases and of the transit switches. This controller must plan no other change when
 * it takes over from OVN's ovn-ic.
 */
const MARKER_UPDATE = /^nb update (NB_Global: interconnection:|Logical_Switch: switch-identities:)/;

/**
 * Asserts that this controller could replace OVN's ovn-ic in `lab`: a dry run in each zone must plan only
 * MARKER_UPDATE.
 */
export async function expectDropIn(lab: Lab, commands: readonly string[]): Promise<void> {
  const planned = await lab.dryRun();
  const others = planned.filter((operation) => !MARKER_UPDATE.test(operation));
  expect(others, `dry run after:\n${commands.join("\n")}`).toEqual([]);
  // OVN's ovn-ic never records the UUIDs of the IC databases in NB_Global, so the plan must contain that
  // update. An empty plan would mean that the reconcilers did not run.
  expect(planned).not.toEqual([]);
}
