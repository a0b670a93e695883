/** Zones that run from cron, under random faults. `OVSDB_TEST_CRON_SEQUENCES` sets the number of sequences. */
import { it } from "vitest";
import { runCronSequence } from "../harness/cron/cron-sequences.ts";
import { SEED } from "../harness/random.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

const COUNT = Number(process.env.OVSDB_TEST_CRON_SEQUENCES ?? 2);

it.each(Array.from({ length: COUNT }, (_, index) => SEED + index))(
  "killed runs, outages and reset IC databases delete no configured row, and the zones converge (seed %i)",
  { timeout: SLOW_TEST_TIMEOUT_MS },
  (seed) => runCronSequence(seed),
);
