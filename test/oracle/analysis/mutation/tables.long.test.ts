import { expect, test } from "vitest";
import { HOUR_MS } from "#test/harness/wait";
import { listMisses } from "./judge-mutation.ts";
import { judgeCase } from "./run-mutations.ts";
import { LONG_SAMPLE, recordSample } from "./samples.ts";
import { checkStateTables } from "./state-tables.ts";
import { formatResult } from "./summary.ts";

/** The known gaps of the analysis without a baseline. The tables count these cases like all others. */
const KNOWN_MISSES = [
  // IC0656 skips a zone that still learns a route, and a transit switch with NAT or a VIP on one of its ports.
  "10180 outage-healthy",
  "10198 outage-healthy",
  // A peer advertises an address in one of the zone's own networks, and the zone alone reports a path to the peer.
  "10078 false-claim",
];

test("the long sample has only the known misses, and no cell of its tables is worse", {
  timeout: HOUR_MS,
}, async () => {
  const results = (await recordSample(LONG_SAMPLE)).map(judgeCase);
  const missed = results.filter((result) => listMisses(result).length > 0);
  const misses = missed.flatMap((result) => listMisses(result).map((miss) => `${result.seed} ${miss}`));
  expect.soft(misses, missed.map(formatResult).join("\n")).toEqual(KNOWN_MISSES);
  expect(checkStateTables(LONG_SAMPLE, results)).toEqual([]);
});
