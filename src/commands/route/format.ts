// Text output of `ovn-ic route explain`.

import type {
  FailedRule,
  LearnResult,
  RouteExplanation,
  RoutePath,
  RouterOutcome,
  RuleResult,
} from "#core/explain/index";
import { findNextFailedRule, listFailedRules } from "#core/explain/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { TerminalPalette } from "../shared/colours.ts";
import {
  formatCause,
  formatRouterName,
  formatRouteVerdict,
  formatTruncatedNames,
  MAX_LISTED_NAMES,
  suggestRouteCommands,
} from "../shared/format/route-explanation.ts";
import { formatTextTable } from "../shared/format/table.ts";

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

/** Number of paths shown without `--verbose`. */
const MAX_DISPLAYED_PATHS = 8;

/** Those that say most: on which something stops the route. */
function selectRelevantPaths(paths: readonly RoutePath[]): readonly RoutePath[] {
  const stops = (path: RoutePath) =>
    [path, ...path.learnResults].some(({ checks }) => checks.some(({ state }) => state === "rejected"));
  if (paths.length <= MAX_DISPLAYED_PATHS) return paths;
  return [...paths].sort((a, b) => Number(stops(b)) - Number(stops(a))).slice(0, MAX_DISPLAYED_PATHS);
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

/** Formats a router's competing routes, overrides and redistribution. */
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
  const rejected = results.filter(({ state }) => state === "rejected");
  const next = first === undefined ? undefined : findNextFailedRule(results, first);
  return [
    ...(passed === 0 ? [] : [["", RULE_STATE_LABELS.passed, formatCountedNoun(passed, "rule")]]),
    ...rejected.map((result) => ["", RULE_STATE_LABELS.rejected, formatRule(result)]),
    ...(first === undefined
      ? []
      : [["", "next stop", next === undefined ? "none, once this is mended" : formatRule(next)]]),
  ];
}
