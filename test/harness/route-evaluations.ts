/**
 * What `ovn-ic route` says of all routes of a world, as ladders: each either ends at a rule that stops the
 * route, or the route is where it leads.
 */
import type { FailedRule, RouteExplanation, RuleResult } from "#core/explain/index";
import { explainRoute, findNextFailedRule, listFailedRules, listRoutes } from "#core/explain/index";
import type { FleetState } from "#core/state/fleet-state";

export interface RouteEvaluation {
  /** What it is of, for people, and to find it again. */
  readonly name: string;
  /** The zone whose rules these are. */
  readonly zone: string;
  readonly results: readonly RuleResult[];
  /** Whether the route is where the ladder ends. */
  readonly isInstalled: boolean;
  /** Whether it got to the first rung. */
  readonly isReached: boolean;
}

/** All ladders of a world: to the global database, and from there to each port. */
export function collectRouteEvaluations(fleet: FleetState): RouteEvaluation[] {
  const prefixes = new Set(listRoutes(fleet).map(({ prefix }) => prefix));
  const found = [...prefixes].map((text) => explainRoute(fleet, { text, from: null, to: null }));
  const evaluations = found.flatMap(({ paths }: RouteExplanation) =>
    paths.flatMap((path) => {
      const name = [path.source.uuid, path.prefix, path.router, path.transitSwitch, path.origin].join(" ");
      return [
        {
          name,
          zone: path.zone,
          results: path.checks,
          isInstalled: path.advertised !== null,
          isReached: true,
        },
        ...path.learnResults.map((learnResult) => ({
          name: `${name} to ${learnResult.router} ${learnResult.port}`,
          zone: learnResult.zone,
          results: learnResult.checks,
          isInstalled: learnResult.learned !== null,
          isReached: learnResult.state !== "not-reached",
        })),
      ];
    }),
  );
  return evaluations.filter(({ results }) => results.length > 0);
}

/** Of controllers that have nothing left to do: the ladders that lead elsewhere than the route is. */
export function findInconsistentEvaluations(evaluations: readonly RouteEvaluation[]): string[] {
  return evaluations.flatMap(({ name, zone, results, isInstalled, isReached }) => {
    const stops = listFailedRules(results);
    // A zone that takes no part leaves everything as it is.
    if (!isReached || stops[0]?.reason === "zone-not-registered" || isInstalled === (stops.length === 0))
      return [];
    return [
      `${zone}: ${name}: ${isInstalled ? "it is there" : "it is not there"}, ${stops.map(formatRuleResult).join(", ")}`,
    ];
  });
}

/** The first stops of ladders that one command is said to mend. */
export function findFixableEvaluations(
  evaluations: readonly RouteEvaluation[],
): { readonly evaluation: RouteEvaluation; readonly stop: FailedRule }[] {
  return evaluations.flatMap((evaluation) => {
    const [stop] = listFailedRules(evaluation.results);
    return evaluation.isReached && stop?.fix !== undefined ? [{ evaluation, stop }] : [];
  });
}

/**
 * Where the routes of a ladder stop once its first stop is mended, as it is foretold: by the names of
 * ladders. What gets out of its zone then meets the rules of those who learn.
 */
export function predictStopsAfterFix(
  evaluations: readonly RouteEvaluation[],
  evaluation: RouteEvaluation,
  stop: FailedRule,
): Map<string, string> {
  const next = findNextFailedRule(evaluation.results, stop);
  const beyond = evaluations.filter(
    ({ name, isReached }) => next === undefined && !isReached && name.startsWith(`${evaluation.name} to `),
  );
  return new Map([
    [evaluation.name, formatRuleResult(next)],
    ...beyond.map(({ name, results }): [string, string] => [
      name,
      formatRuleResult(findNextFailedRule(results, stop)),
    ]),
  ]);
}

/** Where these ladders stop. */
export function getCurrentStops(
  evaluations: readonly RouteEvaluation[],
  names: Iterable<string>,
): Map<string, string> {
  const known = new Map(evaluations.map(({ name, results }) => [name, results]));
  return new Map(
    [...names].map((name) => {
      const results = known.get(name);
      return [name, results === undefined ? "gone" : formatRuleResult(listFailedRules(results)[0])];
    }),
  );
}

function formatRuleResult(result: RuleResult | undefined): string {
  if (result === undefined) return "nowhere";
  return [result.rule, result.reason, result.decidedBy?.uuid, result.decidedBy?.option].join(" ");
}
