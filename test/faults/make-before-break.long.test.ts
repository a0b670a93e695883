/** Runs the make-before-break sequences at length. `OVSDB_TEST_GAP_SEQUENCES` sets their number. */
import { it } from "vitest";
import { runGapSequences } from "../harness/route-gaps/gap-sequences.ts";
import { HOUR_MS } from "../harness/wait.ts";

const COUNT = Number(process.env.OVSDB_TEST_GAP_SEQUENCES ?? 1000);

it(`leaves no gap in ${COUNT} random sequences of changes and faults`, { timeout: HOUR_MS }, async () => {
  console.log(JSON.stringify(await runGapSequences(COUNT)));
});
