/**
 * Determines whether a route can still be learned with the current configuration, so that a command does not
 * wait for a route that will never arrive.
 */
import { networkKey } from "#core/model/index";
import type { RouteExplanation } from "./explain.ts";
import type { FailedRule } from "./rules/rule-results.ts";
import { listFailedRules } from "./rules/rule-results.ts";

/**
 * Returns the first failed rule if configuration options block every propagation path of a route. Otherwise
 * returns null. A blocked route cannot be learned until the configuration changes.
 */
export function findBlockingOption({
  verdict,
  paths,
  prefix,
  aggregate,
}: RouteExplanation): FailedRule | null {
  const isSuppressed = aggregate?.relation === "suppressed";
  if (verdict !== "rejected" && verdict !== "static" && !isSuppressed) return null;
  const ownPaths = paths.filter((path) => networkKey(path.prefix) === prefix);
  const checkLists = ownPaths.flatMap(({ advertised, checks, learnResults }) =>
    advertised === null ? [checks] : learnResults.map((learnResult) => learnResult.checks),
  );
  const first = checkLists.map((checks) => listFailedRules(checks)[0]);
  return first.every((stop) => stop?.decidedBy?.option !== undefined) ? (first[0] ?? null) : null;
}

/** The rules that fail because of the state of the zone or its controller, not because of a filter. */
export const PARTICIPATION_RULES: readonly string[] = ["registered", "transit-port", "controller"];

/** Whether the route is only waiting for a controller to act. */
export function isPropagationPending({ paths }: Pick<RouteExplanation, "paths">): boolean {
  return paths.some(({ advertised, checks, learnResults }) => {
    const checkLists = advertised === null ? [checks] : learnResults.map((learnResult) => learnResult.checks);
    return checkLists.some((checkList) =>
      PARTICIPATION_RULES.includes(listFailedRules(checkList)[0]?.rule ?? ""),
    );
  });
}
