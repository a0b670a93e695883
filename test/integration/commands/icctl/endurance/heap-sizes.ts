/** Measures the heaps of other Node.js processes. */
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { ROOT } from "#test/harness/programs/built-programs";

export const ENDURANCE_DIRECTORY = join(ROOT, "test/integration/commands/icctl/endurance");

/** The value of `NODE_OPTIONS` that makes a process measurable. */
export const HEAP_PROBE_OPTIONS = `--expose-gc --require "${ENDURANCE_DIRECTORY}/heap-probe.cjs"`;

/** A single sample can include the data of a running evaluation. */
const SAMPLES = 3;

/** Returns the size of a process's heap after a garbage collection, in KiB. */
export async function measureHeap(pid: number | undefined): Promise<number> {
  const sizes: number[] = [];
  while (sizes.length < SAMPLES)
    sizes.push(Number.parseInt(await text(connect(`${process.env.TMPDIR}/heap-${pid}.sock`)), 10));
  return Math.round(Math.min(...sizes) / 1024);
}
