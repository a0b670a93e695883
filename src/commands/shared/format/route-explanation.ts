// Verdicts, causes and suggested commands for a route, shared by `route`, `trace`, `wait` and others.

import type { ChangeCause } from "#core/events/index";
import type { RouteExplanation, RoutePath, RouterOutcome } from "#core/explain/index";
import { listFailedRules, PARTICIPATION_RULES } from "#core/explain/index";
import { shellQuote, toPrintable } from "#core/util/printable";

/** What has become of a route, in a sentence. */
export function formatRouteVerdict(found: RouteExplanation): string {
  const { query, prefix, verdict, routers, unavailable } = found;
  if (prefix === null && verdict !== "unknown")
    return `${toPrintable(query)}: no prefix that anybody has covers it.`;
  const what = toPrintable(prefix === null || query === prefix ? query : `${query} (${prefix})`);
  const learners = routers.filter(({ state }) => state === "learned").map(formatRouterName);
  switch (verdict) {
    case "learned":
      return `${what} is learned by ${formatTruncatedNames(learners)}${formatUnusedRouteSuffix(routers)}.`;
    case "advertised":
      return `${what} is advertised by ${formatTruncatedNames([...new Set(found.paths.map(formatRouterName))])}, and there is no other router that could learn it.`;
    case "not-found":
      return `${what}: no router of any zone has it, and no zone advertises it.`;
    case "unknown": {
      const [first] = unavailable;
      const reason = first === undefined ? "" : ` (${first.zone ?? "global"}: ${first.reason})`;
      return `${what}: it can't be told, for not all that it takes could be read${toPrintable(reason)}.`;
    }
    case "rejected": {
      const some = learners.length === 0 ? "" : ` It is learned by ${formatTruncatedNames(learners)}.`;
      return `${what} ${toPrintable(describeRejection(found))}.${some}`;
    }
  }
}

/** That a router has the route doesn't mean that packets take it. */
function formatUnusedRouteSuffix(routers: readonly RouterOutcome[]): string {
  const isUnused = ({ bestRoute }: RouterOutcome) => {
    const learned = bestRoute?.candidates.filter(({ kind }) => kind === "learned") ?? [];
    return learned.length > 0 && learned.every(({ best }) => !best);
  };
  const unused = routers.filter(isUnused);
  const partly = routers.filter((router) => !isUnused(router) && router.overrides.length > 0);
  const isOnly = routers.filter(({ state }) => state === "learned").length === 1;
  const formatClause = (some: readonly RouterOutcome[], what: string) =>
    some.length === 0
      ? ""
      : `, ${isOnly ? "which" : `but ${formatTruncatedNames(some.map(formatRouterName))}`} sends ${what} another way`;
  return formatClause(unused, "packets") + formatClause(partly, "some packets");
}

function describeRejection({ paths, routers }: RouteExplanation): string {
  // A router may have learned it all the same, over another switch.
  const missing = new Set(routers.filter(({ state }) => state === "rejected").map(formatRouterName));
  for (const path of paths)
    for (const learnResult of path.learnResults)
      if (learnResult.state === "rejected" && missing.has(formatRouterName(learnResult)))
        return `of ${formatRouterName(path)} is not learned by ${formatRouterName(learnResult)}: ${formatCause(listFailedRules(learnResult.checks)[0] ?? {})}`;
  // The one that got furthest is what somebody is likely to ask about.
  const stopped = paths.filter(({ advertised }) => advertised === null);
  const passed = ({ checks }: RoutePath) => checks.filter(({ state }) => state === "passed").length;
  const [furthest] = stopped.sort((a, b) => passed(b) - passed(a));
  if (furthest === undefined) return "is not learned";
  return `is not advertised by ${formatRouterName(furthest)}: ${formatCause(listFailedRules(furthest.checks)[0] ?? {})}`;
}

/** Formats a router as ZONE/ROUTER, or as ZONE if the router is unknown. */
export function formatRouterName({
  zone,
  router,
}: {
  readonly zone: string;
  readonly router: string | null;
}): string {
  return router === null ? zone : `${zone}/${router}`;
}

/** So many are named. */
export const MAX_LISTED_NAMES = 3;

/** @param total how many there are, if not all names are known */
export function formatTruncatedNames(names: readonly string[], total = names.length): string {
  const more = total > MAX_LISTED_NAMES ? ` and ${total - MAX_LISTED_NAMES} more` : "";
  return toPrintable(`${names.slice(0, MAX_LISTED_NAMES).join(", ")}${more}`);
}

/** The reason of a stop, with the row and the option that decide. */
export function formatCause({ reason = "?", decidedBy }: ChangeCause): string {
  if (decidedBy === undefined) return reason;
  const { table, name, uuid, option, value } = decidedBy;
  const set =
    option === undefined
      ? ""
      : value === undefined
        ? ` has no ${option}`
        : ` ${option}=${truncateValue(value)}`;
  return `${reason} (${table} ${name || uuid}${set})`;
}

/** Lists of prefixes can be long: `--json` has them whole. */
const MAX_VALUE_LENGTH = 60;

function truncateValue(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}...` : text;
}

/** Reasons that no single option mends, and for which doctor has a command. */
const DOCTOR_REASONS: ReadonlySet<string> = new Set([
  "nexthop-not-on-network",
  "nexthop-is-own-address",
  "own-static-route-wins",
  "own-load-balancer-wins",
  "no-ipv4-address-on-port",
  "no-ipv6-address-on-port",
]);

/** What to type next, as lines. */
export function suggestRouteCommands({ paths, routers, verdict, prefix }: RouteExplanation): string[] {
  if (verdict === "not-found" || prefix === null) return ["Next: ovn-ic route list"];
  // doctor has the command that lets packets pass before the policy is asked.
  if (
    verdict === "learned" &&
    routers.some(({ overrides }) => overrides.some(({ kind }) => kind === "policy"))
  )
    return ["Next: ovn-ic doctor --check IC0616"];
  if (verdict !== "rejected") return [];
  const steps = paths.flatMap((path) =>
    [path, ...path.learnResults].flatMap(({ zone, checks }) => {
      const stop = checks.find(({ state }) => state === "rejected");
      if (stop?.fix !== undefined) return [`Next, in ${toPrintable(zone)}: ${shellQuote(stop.fix.command)}`];
      if (stop === undefined) return [];
      const isUpToZone = PARTICIPATION_RULES.includes(stop.rule) && stop.rule !== "controller";
      if (isUpToZone) return [`Next: ${shellQuote(["ovn-ic", "status", zone])}`];
      return stop.rule === "controller" || DOCTOR_REASONS.has(stop.reason ?? "")
        ? ["Next: ovn-ic doctor"]
        : [];
    }),
  );
  return [...new Set(steps)].slice(0, MAX_LISTED_NAMES);
}
