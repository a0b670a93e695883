import { expect, it } from "vitest";
import { FlapDampener } from "#analysis/events/index";

const MINUTE_MS = 60_000;

it("starts flapping on the fifth rapid change and reports once when the penalty has decayed", () => {
  const flaps = new FlapDampener<string>(MINUTE_MS);
  const states = [0, 1, 2, 3, 4, 5].map((n) => flaps.recordChange("ts1", `change ${n}`, n * 1000));
  expect(states).toEqual(["steady", "steady", "steady", "steady", "started-flapping", "flapping"]);
  expect(flaps.takeStabilized(5000)).toEqual([]);
  const next = flaps.nextReuseTime() ?? 0;
  expect(next / MINUTE_MS).toBeCloseTo(2.6, 1);
  expect(flaps.takeStabilized(next - 1)).toEqual([]);
  expect(flaps.takeStabilized(next + 1)).toEqual(["change 5"]);
  expect(flaps.takeStabilized(next + 2)).toEqual([]);
  expect(flaps.nextReuseTime()).toBeNull();
});

it("never flaps with one change per half-life, or with a half-life of 0", () => {
  const flaps = new FlapDampener<null>(MINUTE_MS);
  for (let n = 0; n < 100; n++) {
    expect(flaps.recordChange("ts1", null, n * MINUTE_MS)).toBe("steady");
    expect(flaps.takeStabilized(n * MINUTE_MS + 1)).toEqual([]);
  }
  const never = new FlapDampener<null>(0);
  for (let n = 0; n < 100; n++) expect(never.recordChange("ts1", null, n)).toBe("steady");
});

it("counts simultaneous changes to one name once", () => {
  const flaps = new FlapDampener<null>(MINUTE_MS);
  for (const at of [0, 1000])
    for (let n = 0; n < 10; n++) expect(flaps.recordChange("lr", null, at)).toBe("steady");
});
