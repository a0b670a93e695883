// What `ovn-ic route explain` says to people: the verdict, the rules that led to it, and what to do next.

import type { ChangeCause } from "#core/events/index";
import type {
  FailedRule,
  LearnResult,
  RouteExplanation,
  RoutePath,
  RouterOutcome,
  RuleResult,
} from "#core/explain/index";
import { findNextFailedRule, listFailedRules, PARTICIPATION_RULES } from "#core/explain/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../colours.ts";
import { formatTextTable, shellQuote } from "../output.ts";

export function formatRouteExplanation(
  found: RouteExplanation,
  verbose: boolean,
  palette: TerminalPalette,
): string {
  const parts = [`${formatRouteVerdict(found)}\n`];
  const shown = verbose ? found.paths : selectRelevantPaths(found.paths);
  const rows = shown.flatMap((path) => formatPathRows(path, verbose));
  const more = found.paths.length - shown.length;
  if (rows.length > 0) parts.push(formatTextTable(["WHERE", "STATE", "RULES"], rows, process.stdout));
  if (more > 0) parts.push(`${formatCountedNoun(more, "more way", "more ways")}: -v shows all.\n`);
  const choices = found.routers.flatMap(formatRouterRows);
  if (choices.length > 0)
    parts.push(formatTextTable(["ROUTER", "PACKETS", "ROUTE"], choices, process.stdout));
  const near = found.nearby.map(({ prefix, relation }) => [prefix, relation.replace("-", " ")]);
  if (near.length > 0) parts.push(formatTextTable(["THERE IS", ""], near, process.stdout));
  const next = suggestRouteCommands(found);
  if (next.length > 0) parts.push(`${next.map((line) => palette.heading(line)).join("\n")}\n`);
  return parts.join("\n");
}

/** So many ways are shown, unless somebody wants all. */
const MAX_DISPLAYED_PATHS = 8;

/** Those that say most: on which something stops the route. */
function selectRelevantPaths(paths: readonly RoutePath[]): readonly RoutePath[] {
  const stops = (path: RoutePath) =>
    [path, ...path.learnResults].some(({ checks }) => checks.some(({ state }) => state === "rejected"));
  if (paths.length <= MAX_DISPLAYED_PATHS) return paths;
  return [...paths].sort((a, b) => Number(stops(b)) - Number(stops(a))).slice(0, MAX_DISPLAYED_PATHS);
}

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

function formatRouterName({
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

function formatPathRows(path: RoutePath, verbose: boolean): string[][] {
  const { prefix, source, transitSwitch, advertised, checks } = path;
  const where =
    transitSwitch === null ? formatRouterName(path) : `${formatRouterName(path)} to ${transitSwitch}`;
  const from = `${prefix}, ${path.origin ?? ""} ${source.table} ${source.name || source.uuid}`;
  const end = advertised === null ? [] : [["", "advertised", advertised.name]];
  const [first] = listFailedRules(checks);
  const rows = [[where, "from", from], ...formatRuleRows(checks, first, verbose), ...end];
  return [
    ...rows,
    ...path.learnResults.flatMap((learnResult) => formatLearnRows(path, learnResult, verbose)),
  ];
}

function formatLearnRows(path: RoutePath, learnResult: LearnResult, verbose: boolean): string[][] {
  const { transitSwitch, checks } = path;
  const where = `${transitSwitch ?? ""} to ${formatRouterName(learnResult)}`;
  if (learnResult.state === "unknown") return [[where, "?", "its databases were not read"]];
  const end =
    learnResult.learned === null
      ? []
      : [["", "learned", `${learnResult.learned.table} ${learnResult.learned.name}`]];
  const [stop] = listFailedRules(learnResult.state === "not-reached" ? checks : learnResult.checks);
  const [top = ["", "", ""], ...rest] = [...formatRuleRows(learnResult.checks, stop, verbose), ...end];
  return [[where, ...top.slice(1)], ...rest];
}

/** What somebody has to know besides: who else has the prefix there, and where else it goes. */
function formatRouterRows(router: RouterOutcome): string[][] {
  const { bestRoute, overrides, redistribution } = router;
  const candidates = bestRoute?.candidates ?? [];
  const { release, certain } = bestRoute?.northd ?? { release: "", certain: true };
  const northd = release === "" ? "" : ` (northd ${release}${certain ? "" : ", guessed by the schema"})`;
  const rows = candidates.map(({ kind, row, nexthop, best }) => [
    best ? "take" : "don't take",
    `${kind} ${row.name}${nexthop === null ? "" : ` via ${nexthop}`}`,
  ]);
  const allRows = [
    ...(candidates.length > 1 ? rows : []),
    ...overrides.slice(0, MAX_LISTED_NAMES).map(({ text }) => ["elsewhere", text]),
    ...(overrides.length > MAX_LISTED_NAMES
      ? [["elsewhere", `${overrides.length - MAX_LISTED_NAMES} more, which --json shows`]]
      : []),
    ...(redistribution === null ? [] : [["", describeRedistribution(redistribution)]]),
  ];
  return allRows.map((row, i) => [i === 0 ? `${formatRouterName(router)}${northd}` : "", ...row]);
}

function describeRedistribution({ token, ports }: NonNullable<RouterOutcome["redistribution"]>): string {
  return ports.length === 0
    ? `stays within OVN: no port has "${token}" in dynamic-routing-redistribute`
    : `leaves by its routing protocol as "${token}" on ${ports.join(", ")}`;
}

const RULE_STATE_LABELS: Readonly<Record<RuleResult["state"], string>> = {
  passed: "passed",
  rejected: "STOPPED",
  "not-reached": "not reached",
};

/** @param first what stops the route, here or before it gets here */
function formatRuleRows(
  results: readonly RuleResult[],
  first: FailedRule | undefined,
  verbose: boolean,
): string[][] {
  const formatRule = (result: RuleResult) => {
    if (result.reason === undefined) return result.rule;
    const near =
      result.moreSpecific === undefined
        ? ""
        : `: it allows only ${formatTruncatedNames(result.moreSpecific)} of it`;
    const reason = `${formatCause(result)}${near}`;
    return reason.startsWith(result.rule) ? reason : `${result.rule}: ${reason}`;
  };
  if (verbose) return results.map((result) => ["", RULE_STATE_LABELS[result.state], formatRule(result)]);
  const passed = results.filter(({ state }) => state === "passed").length;
  const stopped = results.filter(({ state }) => state === "rejected");
  const next = first === undefined ? undefined : findNextFailedRule(results, first);
  return [
    ...(passed === 0 ? [] : [["", RULE_STATE_LABELS.passed, formatCountedNoun(passed, "rule")]]),
    ...rejected.map((result) => ["", RULE_STATE_LABELS.stopped, formatRule(result)]),
    ...(first === undefined
      ? []
      : [["", "next stop", next === undefined ? "none, once this is mended" : formatRule(next)]]),
  ];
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
