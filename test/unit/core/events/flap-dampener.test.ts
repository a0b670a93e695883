/** What comes and goes again and again is told of once, until it has come to rest. */
import { expect, it } from "vitest";
import { FlapDampener } from "#core/events/index";

const MINUTE_MS = 60_000;

it("five changes within a moment are one too many; after three half-lives it rests, and that is told once", () => {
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

it("what changes once in a half-life never flaps, however often it is asked about; with 0 nothing does", () => {
  const flaps = new FlapDampener<null>(MINUTE_MS);
  for (let n = 0; n < 100; n++) {
    expect(flaps.recordChange("ts1", null, n * MINUTE_MS)).toBe("steady");
    expect(flaps.takeStabilized(n * MINUTE_MS + 1)).toEqual([]);
  }
  const never = new FlapDampener<null>(0);
  for (let n = 0; n < 100; n++) expect(never.recordChange("ts1", null, n)).toBe("steady");
});

it("things of one name that change together have changed once", () => {
  const flaps = new FlapDampener<null>(MINUTE_MS);
  for (const at of [0, 1000])
    for (let n = 0; n < 10; n++) expect(flaps.recordChange("lr", null, at)).toBe("steady");
});
