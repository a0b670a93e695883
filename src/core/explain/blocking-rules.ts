/** Whether a route can come at all, as things are set. */
import type { RouteExplanation } from "./explain.ts";
import type { FailedRule } from "./rule-results.ts";
import { listFailedRules } from "./rule-results.ts";

/** The option that keeps a route back, if on every way it is one: then it is of no use to wait for it. */
export function findBlockingOption({ verdict, paths }: RouteExplanation): FailedRule | null {
  if (verdict !== "rejected") return null;
  const checkLists = paths.flatMap(({ advertised, checks, learnResults }) =>
    advertised === null ? [checks] : learnResults.map((learnResult) => learnResult.checks),
  );
  const first = checkLists.map((checks) => listFailedRules(checks)[0]);
  return first.every((stop) => stop?.decidedBy?.option !== undefined) ? (first[0] ?? null) : null;
}

/** The rules by which it is the zone, or its controller, that something is wrong with. */
export const PARTICIPATION_RULES: readonly string[] = ["registered", "transit-port", "controller"];

/** Whether it is only for controllers to do their part: then it is of use to wait. */
export function isPropagationPending({ paths }: Pick<RouteExplanation, "paths">): boolean {
  return paths.some(({ advertised, checks, learnResults }) => {
    const checkLists = advertised === null ? [checks] : learnResults.map((learnResult) => learnResult.checks);
    return checkLists.some((one) => PARTICIPATION_RULES.includes(listFailedRules(one)[0]?.rule ?? ""));
  });
}
