import { expect, test } from "vitest";
import type { Judgement } from "./judge-mutation.ts";
import type { LimitName, LimitResult } from "./limits.ts";
import { evaluateLimits, LIMITS } from "./limits.ts";
import { DROPPED } from "./run-mutations.ts";
import { evaluateRun } from "./summary.ts";

const HARMLESS: Judgement = { ...DROPPED, outcome: "harmless" };
const REPORTED: Judgement = { ...DROPPED, outcome: "reported", lostFlows: 1 };
const MAXIMUMS = Object.entries(LIMITS).flatMap(([name, limit]) =>
  "maxPercent" in limit ? { name: name as LimitName, ...limit } : [],
);

const repeat = <T>(count: number, value: T) => Array.from({ length: count }, () => value);
const listFailed = (results: readonly LimitResult[]) =>
  results.filter(({ isMet }) => !isMet).map(({ name }) => name);
/** Fills a run with reported mutations up to 100 seeds. */
const judge = (judgements: readonly Judgement[]) =>
  listFailed(evaluateRun([...judgements, ...repeat(100 - judgements.length, REPORTED)]));

test("a run without excuses passes", () => {
  expect(judge(repeat(60, HARMLESS))).toEqual([]);
});

test("a run without seeds fails", () => {
  expect(listFailed(evaluateRun([]))).toContain("judged");
});

test.for(["dropped", "discarded"] as const)(
  "a run with 11 of 100 seeds %s has too few judged seeds",
  (outcome) => {
    expect(judge(repeat(11, { ...DROPPED, outcome }))).toEqual(["judged", outcome]);
  },
);

test("a run that loses no flow fails", () => {
  expect(judge(repeat(100, HARMLESS))).toEqual(["reported"]);
});

test("a run counts outcomes, further excuses and unknown flows", () => {
  const excused: Judgement = { ...REPORTED, outcome: "unknown", excuses: ["unknown-flows", "view-misses"] };
  expect(judge(repeat(50, excused))).toEqual(["unknown", "unknown-flows", "view-misses"]);
});

test.for(MAXIMUMS)(
  "$name passes with $maxPercent of 100, and fails with one more",
  ({ name, of, maxPercent }) => {
    const evaluate = (count: number) => listFailed(evaluateLimits(repeat(count, name), { [of]: 100 }));
    expect(evaluate(maxPercent)).not.toContain(name);
    expect(evaluate(maxPercent + 1)).toContain(name);
  },
);
