/** What comes and goes again and again is told of once, until it has come to rest. */
import { expect, it } from "vitest";
import { Flaps } from "../../../../../src/core/insight/index.ts";

const MINUTE = 60_000;

it("five changes within a moment are one too many; after three half-lives it rests, and that is told once", () => {
  const flaps = new Flaps<string>(MINUTE);
  const states = [0, 1, 2, 3, 4, 5].map((n) => flaps.note("ts1", `change ${n}`, n * 1000));
  expect(states).toEqual(["steady", "steady", "steady", "steady", "begins to flap", "flaps"]);
  expect(flaps.rested(5000)).toEqual([]);
  const next = flaps.next() ?? 0;
  expect(next / MINUTE).toBeCloseTo(2.6, 1);
  expect(flaps.rested(next - 1)).toEqual([]);
  expect(flaps.rested(next + 1)).toEqual(["change 5"]);
  expect(flaps.rested(next + 2)).toEqual([]);
  expect(flaps.next()).toBeNull();
});

it("what changes once in a half-life never flaps, however often it is asked about; with 0 nothing does", () => {
  const flaps = new Flaps<null>(MINUTE);
  for (let n = 0; n < 100; n++) {
    expect(flaps.note("ts1", null, n * MINUTE)).toBe("steady");
    expect(flaps.rested(n * MINUTE + 1)).toEqual([]);
  }
  const never = new Flaps<null>(0);
  for (let n = 0; n < 100; n++) expect(never.note("ts1", null, n)).toBe("steady");
});

it("things of one name that change together have changed once", () => {
  const flaps = new Flaps<null>(MINUTE);
  for (const at of [0, 1000]) for (let n = 0; n < 10; n++) expect(flaps.note("lr", null, at)).toBe("steady");
});
