import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RoundPause } from "#analysis/monitoring/round-pause";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const USUAL_ROUND = { hasChange: true, cpuMs: 100, evaluations: 1, dueInMs: Number.POSITIVE_INFINITY };

/** Returns the pause after a round, in milliseconds. */
async function runRound(pause: RoundPause, { cpuMs, evaluations, dueInMs } = USUAL_ROUND): Promise<number> {
  vi.spyOn(process, "cpuUsage").mockReturnValue({ user: cpuMs * 1000, system: 0 });
  const progress = { evaluations: 0, dueAt: 0 };
  await pause.measureRound(progress, async () => {
    Object.assign(progress, { evaluations, dueAt: performance.now() + dueInMs });
  });
  return pause.endsAt - performance.now();
}

test.each<[string, number, Partial<typeof USUAL_ROUND>]>([
  ["costs 100 ms", 1000, {}],
  ["costs 2 s", 1500, { cpuMs: 2000 }],
  ["leaves a shard due", 0, { dueInMs: 0 }],
  ["leaves a finding to confirm in 500 ms", 1000, { dueInMs: 500 }],
  ["follows only a probe", 0, { hasChange: false }],
  ["follows a change that concerns no shard", 0, { evaluations: 0 }],
])("a round that %s is followed by a pause of %i ms", async (_, expected, differences) => {
  const [pause, round] = [new RoundPause(), { ...USUAL_ROUND, ...differences }];
  pause.hasChange = round.hasChange;
  expect(await runRound(pause, round)).toBe(expected);
});

test("one change starts only one pause", async () => {
  const pause = new RoundPause();
  pause.hasChange = true;
  expect([await runRound(pause), await runRound(pause)]).toEqual([1000, 0]);
});
