import { expect, test } from "vitest";
import type { Judgement } from "./judge-mutation.ts";
import type { LimitName, LimitResult } from "./limits.ts";
import { evaluateLimits, LIMITS } from "./limits.ts";
import { evaluateRun } from "./summary.ts";

const HARMLESS: Judgement = {
  outcome: "harmless",
  detail: "",
  isOutage: false,
  states: { withBaseline: "healthy", withoutBaseline: "healthy" },
  lostFlows: 0,
  viewPaths: 0,
  assertions: 0,
  falseClaims: [],
  wrongAssertions: [],
  status: null,
  excuses: [],
};
const REPORTED: Judgement = { ...HARMLESS, outcome: "reported", lostFlows: 1 };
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

test("a run with 11 of 100 seeds discarded has too few judged seeds", () => {
  expect(judge(repeat(11, { ...HARMLESS, outcome: "discarded" }))).toEqual(["judged", "discarded"]);
});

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
