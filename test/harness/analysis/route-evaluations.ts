/**
 * Collects the rule evaluations that the `route` subcommand reports for all routes in a deployment. Tests use
 * these evaluations to check that every route is either installed or rejected by a rule.
 */
import type { FailedRule, RouteExplanation, RoutePath, RuleResult } from "#analysis/explain/index";
import { explainRoute, findNextFailedRule, listFailedRules, listRoutes } from "#analysis/explain/index";
import type { DeploymentState } from "#deployment/state/deployment-state";

export interface RouteEvaluation {
  /** A readable, unique name. */
  readonly name: string;
  /** The zone whose rules are evaluated. */
  readonly zone: string;
  readonly results: readonly RuleResult[];
  /** Whether the route exists at the destination. */
  readonly isInstalled: boolean;
  /** Whether the route reached this stage of propagation. If it did, the stage's first rule was evaluated. */
  readonly isReached: boolean;
}

/**
 * Returns the rule evaluations for every route. Each route has one evaluation for being advertised to IC-SB,
 * and one evaluation for each port that could learn the route.
 */
export function collectRouteEvaluations(deployment: DeploymentState): RouteEvaluation[] {
  const prefixes = new Set(listRoutes(deployment).map(({ prefix }) => prefix));
  const found = [...prefixes].map((text) => explainRoute(deployment, { text, from: null, to: null }));
  const evaluations = found.flatMap(({ paths }: RouteExplanation) =>
    paths.flatMap((path) => {
      // A network has one path for each route table and port, and these paths have the same description.
      const alike = paths.filter((other) => describePath(other) === describePath(path));
      const name = `${describePath(path)} #${alike.indexOf(path)}`;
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

function describePath({ source, prefix, router, transitSwitch, origin }: RoutePath): string {
  return [source.uuid, prefix, router, transitSwitch, origin].join(" ");
}

/**
 * Returns the rule evaluations that contradict the database contents. Call this function only when the
 * controllers are idle.
 */
export function findInconsistentEvaluations(evaluations: readonly RouteEvaluation[]): string[] {
  return evaluations.flatMap(({ name, zone, results, isInstalled, isReached }) => {
    const stops = listFailedRules(results);
    // A controller does not write to the databases while its zone is unregistered, so that zone's routes may
    // not match the rules.
    if (!isReached || stops[0]?.reason === "zone-not-registered" || isInstalled === (stops.length === 0))
      return [];
    return [
      `${zone}: ${name}: ${isInstalled ? "installed" : "not installed"}, ${stops.map(formatRuleResult).join(", ")}`,
    ];
  });
}

/** Returns the evaluations in which a single command can fix the first rule that failed. */
export function findFixableEvaluations(
  evaluations: readonly RouteEvaluation[],
): { readonly evaluation: RouteEvaluation; readonly stop: FailedRule }[] {
  return evaluations.flatMap((evaluation) => {
    const [stop] = listFailedRules(evaluation.results);
    return evaluation.isReached && stop?.fix !== undefined ? [{ evaluation, stop }] : [];
  });
}

/**
 * Predicts which rules will still fail after the first failed rule is fixed. The result is keyed by
 * evaluation name. If the fix causes a route to be advertised, the learning rules of the other zones also
 * apply to that route.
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

/**
 * Returns the first failed rule of each evaluation in `names`, or "gone" if the evaluation no longer exists.
 */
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
