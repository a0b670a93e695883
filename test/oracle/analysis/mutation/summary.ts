/** Formats the results of a run of mutations, and evaluates its limits. */
import type { Judgement } from "./judge-mutation.ts";
import { listMisses, MISSES } from "./judge-mutation.ts";
import type { LimitName, LimitResult } from "./limits.ts";
import { evaluateLimits, LIMITS } from "./limits.ts";
import type { MutationResult } from "./run-mutations.ts";
import { formatStateTables } from "./state-tables.ts";

/** Evaluates the limits of a run that has one judgement for each seed. */
export function evaluateRun(judgements: readonly Judgement[]): LimitResult[] {
  const sum = (key: "lostFlows" | "viewPaths" | "assertions") =>
    judgements.reduce((total, judgement) => total + judgement[key], 0);
  return evaluateLimits(judgements.flatMap(listCounted), {
    seeds: judgements.length,
    "lost flows": sum("lostFlows"),
    "view paths": sum("viewPaths"),
    assertions: sum("assertions"),
  });
}

function listCounted({ outcome, excuses, status }: Judgement): LimitName[] {
  const isJudged = outcome !== "discarded";
  return [
    ...[outcome].filter((name): name is LimitName => name in LIMITS),
    ...(isJudged ? (["judged"] as const) : []),
    ...excuses,
    ...(status?.accepted ?? []),
  ];
}

/** Formats a result with its seed and its evidence. */
export function formatResult(result: MutationResult): string {
  const { seed, outcome, excuses, setting, description, detail, falseClaims, wrongAssertions, status } =
    result;
  const all = [...excuses, ...(status?.accepted ?? [])];
  const uses = [...new Set(all)].map(
    (name) => `${all.filter((otherName) => otherName === name).length} ${name}`,
  );
  return [
    `seed ${seed}: ${[outcome, ...uses].join(", ")}: ${setting}`,
    description,
    detail,
    ...falseClaims,
    ...wrongAssertions,
    ...(status?.misses.map((miss) => `${miss.name}: ${miss.detail}`) ?? []),
  ]
    .filter((line) => line !== "")
    .join("\n  ");
}

/** Formats the number of mutations with each outcome, each limit, and the states of `status`. */
export function formatSummary(results: readonly MutationResult[]): string {
  const names: string[] = results.flatMap((result) =>
    result.outcome === "harmless" ? [result.outcome, ...listMisses(result)] : listMisses(result),
  );
  const formatCount = (name: string, text: string) => {
    const count = names.filter((otherName) => otherName === name).length;
    return `${String(count).padStart(6)} ${name.padEnd(19)} ${text}`;
  };
  return [
    `${results.length} mutations of ${new Set(results.map(({ setting }) => setting)).size} settings`,
    formatCount("harmless", "no flow is lost, and no path becomes broken"),
    ...Object.entries(MISSES).map(([name, text]) => formatCount(name, `MISS: ${text}`)),
    ...evaluateRun(results).map(({ text }) => text),
    "",
    formatStateTables(results),
  ].join("\n");
}
