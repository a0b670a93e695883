// Formats the verdicts, causes and suggested commands for a route. This module is shared by `route`, `trace`,
// `wait` and other subcommands.

import type { ChangeCause } from "#analysis/events/index";
import type {
  RouteExplanation,
  RoutePath,
  RouterOutcome,
  RuleResult,
  UnattachedLearner,
} from "#analysis/explain/index";
import {
  isFilteredAsIntended,
  listFailedRules,
  PARTICIPATION_RULES,
  prefersDynamicRoute,
} from "#analysis/explain/index";
import { describeRouteTag, networkKey } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { formatCommandLine, toPrintable } from "#core/util/printable";
import { suggestArgv } from "#core/util/suggested-commands";
import { formatNameList, MAX_LISTED_NAMES } from "#core/util/summarize-names";
import type { RouterSelector } from "#deployment/names/router-selector";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { addCtlTarget } from "../databases/ctl-target.ts";
import type { SelectionOptions } from "./selection.ts";
import { formatFollowUp } from "./selection.ts";

/** Summarizes a route explanation, starting with the verdict. */
export function formatRouteVerdict(found: RouteExplanation): string {
  return describeVerdict(found) + describeHeldRoutes(found);
}

/** Reports the routes that wait for a replacement. */
function describeHeldRoutes({ held }: RouteExplanation): string {
  const [first] = held;
  if (first === undefined) return "";
  const names = formatTruncatedNames([...new Set(held.map(formatRouterName))]);
  return ` The route stays in ${names} while it waits for its replacement ${toPrintable(first.replacement)}.`;
}

function describeVerdict(found: RouteExplanation): string {
  const { query, prefix, verdict, aggregate, paths, unattached } = found;
  if (unattached !== null)
    return `${toPrintable(`${formatRouterName(unattached)} cannot learn ${query}: ${describeUnattached(unattached, paths)}`)}.${describeLeftoverRoutes(found.routers)}`;
  if (prefix === null && verdict !== "unknown") return `No known prefix covers ${toPrintable(query)}.`;
  const what = toPrintable(prefix === null || query === prefix ? query : `${query} (${prefix})`);
  if (aggregate === null || verdict === "unknown") return describeOutcome(what, found);
  const name = `aggregate ${aggregate.prefix}`;
  const owner = toPrintable(formatRouterName(aggregate));
  switch (aggregate.relation) {
    case "unused":
      return `${toPrintable(query)} is in an unused part of ${name}: its discard route on ${owner} drops the traffic.`;
    case "covered":
      return `${describeOutcome(what, found)} Routers that learn ${name} still send the traffic to ${owner}.`;
    case "aggregate": {
      const { length } = aggregate.contributors;
      const size = length === 0 ? "" : ` of ${formatCountedNoun(length, "route")}`;
      return `${describeOutcome(what, found)} It is an aggregate${size}.`;
    }
    case "suppressed": {
      if (verdict === "static") return describeOutcome(what, found);
      const isOwn = (path: RoutePath) => networkKey(path.prefix) === prefix;
      if (paths.some((path) => isOwn(path) && path.advertised !== null))
        return `${describeOutcome(what, found)} On some paths, ${name} replaces it.`;
      const state = verdict === "learned" ? "reachable through" : "suppressed by";
      const aggregatePaths = paths.filter((path) => !isOwn(path));
      return `${what} is ${state} ${name}. ${describeOutcome("The aggregate", { ...found, paths: aggregatePaths })}`;
    }
  }
}

/**
 * Explains that a router cannot learn a route because it shares no transit switch with the advertising
 * router. The text names the switches of both. If several routers advertise the route, only the first is
 * named.
 */
function describeUnattached(
  { router, transits, withdrawnPort }: UnattachedLearner,
  paths: readonly RoutePath[],
): string {
  if (withdrawnPort !== undefined)
    return `its port ${withdrawnPort} is withdrawn, because the switch was deleted and its name was reused`;
  const attached = paths.filter(({ transitSwitch }) => transitSwitch !== null);
  const [advertiser] = attached.map(formatRouterName);
  const own = formatNameList(transits);
  if (advertiser === undefined)
    return `the router is ${transits.length === 0 ? "not connected to a transit switch" : `alone on ${own}`}`;
  const switches = attached.flatMap(
    (path) => (formatRouterName(path) === advertiser && path.transitSwitch) || [],
  );
  const subject = router === null ? "the zone" : `the router${transits.length === 0 ? "" : ` (on ${own})`}`;
  return `${subject} shares no transit switch with ${advertiser} (on ${formatNameList([...new Set(switches)])})`;
}

/** Describes where a route is advertised and learned. `what` is the subject of the sentence. */
function describeOutcome(what: string, found: RouteExplanation): string {
  const { verdict, routers, unavailable } = found;
  const learners = routers.filter(({ state }) => state === "learned").map(formatRouterName);
  switch (verdict) {
    case "learned":
      return `${what} is learned by ${formatTruncatedNames(learners)}${formatUnusedRouteSuffix(routers)}.${describeStaleRoute(found)}${describeBackups(found)}`;
    case "static": {
      const names = [...new Set(found.staticPaths.map(formatRouterName))];
      const some = learners.length === 0 ? "" : ` It is learned by ${formatTruncatedNames(learners)}.`;
      const isDiverted = found.staticPaths.some(({ overrides }) => overrides.length > 0);
      return `${what} has a static route on ${formatTruncatedNames(names)}${isDiverted ? ", but some traffic does not follow it" : ""}.${some}`;
    }
    case "connected":
      return `${what} is connected to transit router ${toPrintable(found.paths[0]?.router ?? "")} in every zone, so it is not advertised.`;
    case "advertised": {
      const advertisers = formatTruncatedNames([...new Set(found.paths.map(formatRouterName))]);
      const backups = describeBackups(found);
      const isAlone = backups === "" && found.paths.every(({ learnResults }) => learnResults.length === 0);
      return `${what} is advertised by ${advertisers}${isAlone ? ", but no other router is meant to learn it" : ""}.${backups}`;
    }
    case "not-found":
      return routers.length === 0
        ? `${what} was not found on any router or in IC-SB.`
        : `${what} is not advertised by any zone.${describeLeftoverRoutes(routers)}`;
    case "unknown": {
      const [first] = unavailable;
      const reason = first === undefined ? "" : ` (${first.zone ?? "IC"}: ${first.reason})`;
      return `${what}: status unknown, cannot read all required databases${toPrintable(reason)}.`;
    }
    case "rejected": {
      const some = learners.length === 0 ? "" : ` It is learned by ${formatTruncatedNames(learners)}.`;
      return `${what} ${toPrintable(describeRejection(found))}.${describeIntent(found)}${some}${describeLeftoverRoutes(routers)}`;
    }
  }
}

/** Reports the routers that would learn the route if they lost their route from a routing protocol. */
function describeBackups({ paths }: RouteExplanation): string {
  const results = paths.flatMap(({ learnResults }) => learnResults).filter(prefersDynamicRoute);
  const names = [...new Set(results.map(formatRouterName))].sort();
  return names.length === 0 ? "" : ` It is the backup for a dynamic route on ${formatTruncatedNames(names)}.`;
}

/** Reports a route that is rejected by a rule but is still advertised or learned. */
function describeStaleRoute({ paths, held }: RouteExplanation): string {
  const steps = paths.flatMap((path) => [
    ...(path.advertised === null ? [] : [path]),
    ...path.learnResults.filter(({ state }) => state === "learned"),
  ]);
  // A router with several ports learns a route if at least one of the ports accepts the route.
  const accepting = new Set(
    steps.filter(({ checks }) => listFailedRules(checks).length === 0).map(formatRouterName),
  );
  const isHeld = (step: (typeof steps)[number]) =>
    held.some(
      ({ zone, router }) => zone === step.zone && router === ("advertised" in step ? null : step.router),
    );
  const stale = steps.find((step) => !accepting.has(formatRouterName(step)) && !isHeld(step));
  if (stale === undefined) return "";
  const cause = formatCause(listFailedRules(stale.checks)[0] ?? {});
  return toPrintable(` The controller of ${stale.zone} has not removed the route yet: ${cause}.`);
}

/** The explanation of routes whose `tie` is `unspecified`. */
export const UNSPECIFIED_ROUTE_NOTE = "no ECMP: one unspecified route of equal priority takes all traffic";

/** Reports the routers that still have a learned copy of a route that is not being advertised. */
function describeLeftoverRoutes(routers: readonly RouterOutcome[]): string {
  const names = routers
    .filter(
      ({ state, bestRoute }) =>
        state === "not-reached" && bestRoute?.candidates.some(({ kind }) => kind === "learned"),
    )
    .map(formatRouterName);
  return names.length === 0 ? "" : ` A learned route to it remains on ${formatTruncatedNames(names)}.`;
}

/** Lists the routers that have learned the route but do not use it to forward traffic. */
function formatUnusedRouteSuffix(routers: readonly RouterOutcome[]): string {
  const listLearned = ({ bestRoute }: RouterOutcome) =>
    bestRoute?.candidates.filter(({ kind }) => kind === "learned") ?? [];
  const isUnused = (router: RouterOutcome) =>
    listLearned(router).length > 0 && listLearned(router).every(({ best }) => !best);
  // Such a router may have no other path.
  const isIgnored = (router: RouterOutcome) => listLearned(router).every(({ port }) => port === null);
  const ignored = routers.filter((router) => isUnused(router) && isIgnored(router)).map(formatRouterName);
  const unused = routers.filter((router) => isUnused(router) && !isIgnored(router));
  const partly = routers.filter((router) => !isUnused(router) && router.overrides.length > 0);
  const isOnly = routers.filter(({ state }) => state === "learned").length === 1;
  const formatClause = (some: readonly RouterOutcome[], what: string) => {
    if (some.length === 0) return "";
    const subject = isOnly ? "which" : `but ${formatTruncatedNames(some.map(formatRouterName))}`;
    const verb = isOnly || some.length === 1 ? "forwards" : "forward";
    return `, ${subject} ${verb} ${what} on another path`;
  };
  const ignoredClause =
    ignored.length === 0 ? "" : `, but ovn-northd ignores it on ${formatTruncatedNames(ignored)}`;
  return ignoredClause + formatClause(unused, "the traffic") + formatClause(partly, "some traffic");
}

/** Reports that the filters reject a route only between routers that are not meant to reach each other. */
function describeIntent({ paths }: RouteExplanation): string {
  const missing = paths.flatMap((path) =>
    path.learnResults.flatMap((result) =>
      result.port === null || result.state === "learned" ? [] : [[path, result].some(isFilteredAsIntended)],
    ),
  );
  return missing.length > 0 && !missing.includes(false)
    ? " It is filtered as intended: the routers are not meant to reach each other."
    : "";
}

function describeRejection({ paths, routers }: RouteExplanation): string {
  // Consider only routers that have not learned the route at all. A router may reject the route on one
  // transit switch but learn it on another switch.
  const missing = new Set(routers.filter(({ state }) => state === "rejected").map(formatRouterName));
  const rejections = paths
    .flatMap((path) => path.learnResults.map((to) => ({ path, to, cause: listFailedRules(to.checks)[0] })))
    .filter(
      ({ to }) => to.state === "rejected" && !prefersDynamicRoute(to) && missing.has(formatRouterName(to)),
    );
  // Prefer any reason to `no-transit-port`. A route on a shared transit switch is also advertised on its
  // tenant's private switches, where this router is not meant to have a port.
  const shown = rejections.find(({ cause }) => cause?.reason !== "no-transit-port") ?? rejections[0];
  if (shown !== undefined)
    return `from ${formatRouterName(shown.path)} is not ${shown.to.learned === null ? "learned" : "usable"} by ${formatRouterName(shown.to)}: ${formatCause(shown.cause ?? {})}`;
  // Report the path on which the route passed the most rules, because the user is most likely asking about
  // that path.
  const stopped = paths.filter(({ advertised }) => advertised === null);
  const passed = ({ checks }: RoutePath) => checks.filter(({ state }) => state === "passed").length;
  const [furthest] = stopped.sort((a, b) => passed(b) - passed(a));
  if (furthest === undefined) return "is not learned";
  return `is not advertised by ${formatRouterName(furthest)}: ${formatCause(listFailedRules(furthest.checks)[0] ?? {})}`;
}

/** Formats a router as ZONE/ROUTER, or as ZONE if the router is unknown. */
export function formatRouterName({ zone, router }: RouterSelector): string {
  return router === null ? zone : `${zone}/${router}`;
}

/** Like `formatNameList`, but escapes the names. */
export function formatTruncatedNames(names: readonly string[]): string {
  return toPrintable(formatNameList(names));
}

/**
 * Formats a reason code. The text also identifies the database row and the option that caused the decision.
 */
export function formatCause({ reason = "?", decidedBy }: ChangeCause): string {
  if (decidedBy === undefined) return reason;
  const { table, name, uuid, option, value } = decidedBy;
  if (reason === "option-unsupported") return `${reason} (the zone's controller does not support ${option})`;
  if (reason === "zone-drained") return `zone ${name} is drained`;
  if (reason === "own-aggregate-wins" && option !== undefined)
    return `${reason} (${table} ${name || uuid} has the same aggregate in ${option})`;
  const set =
    option === undefined
      ? ""
      : value === undefined
        ? ` has no ${option}`
        : ` ${option}=${truncateValue(value)}`;
  return `${reason} (${table} ${name || uuid}${set}${describeRouteTag(decidedBy)})`;
}

/**
 * Maximum displayed length of an option value, because values such as prefix lists can be long. `--json`
 * prints values in full.
 */
const MAX_VALUE_LENGTH = 60;

function truncateValue(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}...` : text;
}

/**
 * The rejection reasons that cannot be fixed by changing a single option. In these cases, `doctor` suggests a
 * fix.
 */
const DOCTOR_REASONS: ReadonlySet<string> = new Set([
  "nexthop-not-on-network",
  "nexthop-is-own-address",
  "aggregate-overridden",
  "own-aggregate-wins",
  "own-static-route-wins",
  "own-load-balancer-wins",
  "no-ipv4-address-on-port",
  "no-ipv6-address-on-port",
  "transit-port-without-gateway",
]);

function formatRouteFix(
  zone: string,
  { command, admits, condition }: NonNullable<RuleResult["fix"]>,
  ctlTargets?: CtlTargets,
): string {
  const effect = admits === undefined ? "" : `\n  This admits ${toPrintable(admits)}.`;
  const caveat = condition === undefined ? "" : `\n  Only if ${toPrintable(condition)}.`;
  return `Next, in ${toPrintable(zone)}: ${formatCommandLine(addCtlTarget({ zone, argv: command }, ctlTargets))}${effect}${caveat}`;
}

/** The effects for which the fix of a filter is withheld. */
const WITHHELD_FIX_NOTES = {
  "opens-tenant": "connect routers that are not meant to reach each other",
  "violates-assertion": "admit traffic that an assertion forbids",
};

function suggestAttach({ zone, router }: RouterSelector): string[] {
  const argv = suggestArgv("attach", `${zone}/${router ?? "ROUTER"}`, "SWITCH");
  return [`Next: ${formatCommandLine({ argv, placeholders: ["ROUTER", "SWITCH"] })}`];
}

/** Returns the "Next:" lines for a route explanation. */
export function suggestRouteCommands(
  found: RouteExplanation,
  selection: SelectionOptions = {},
  ctlTargets?: CtlTargets,
): string[] {
  const suggest = (...words: string[]) => [`Next: ${formatFollowUp(words, selection)}`];
  const { paths, routers, staticPaths, verdict, prefix, aggregate, unattached } = found;
  if (aggregate?.relation === "unused") return suggest("route", "explain", aggregate.prefix);
  if (unattached?.withdrawnPort !== undefined) return suggest("doctor");
  // Routers on separate switches may be separate tenants, which a further attachment would join.
  if (unattached !== null) return unattached.transits.length === 0 ? suggestAttach(unattached) : [];
  const [held] = found.held;
  if (held !== undefined) return suggest("route", "explain", held.replacement);
  if (verdict === "not-found" && routers.length > 0) return suggest("doctor");
  if (verdict === "not-found" || prefix === null) return suggest("route", "list");
  const overrides = [...routers, ...staticPaths].flatMap((result) => result.overrides);
  if (verdict !== "rejected" && overrides.some(({ kind }) => kind === "policy" || kind === "source-route"))
    return suggest("doctor");
  if (verdict !== "rejected") return [];
  const steps = paths.flatMap((path) =>
    [path, ...path.learnResults].flatMap(({ zone, checks }) => {
      const stop = checks.find(({ state }) => state === "rejected");
      if (stop?.fix !== undefined) return [formatRouteFix(zone, stop.fix, ctlTargets)];
      if (stop === undefined || stop.fixWithheld === "intended") return [];
      if (stop.fixWithheld !== undefined) {
        const filter = toPrintable(`${stop.decidedBy?.option} in ${zone}`);
        return [`No fix: widening ${filter} would ${WITHHELD_FIX_NOTES[stop.fixWithheld]}.`];
      }
      // `status` does not report a router that is merely not attached.
      if (stop.reason === "no-transit-port")
        return paths.every(({ transitSwitch }) => transitSwitch === null) ? suggestAttach(path) : [];
      const isUpToZone = PARTICIPATION_RULES.includes(stop.rule) && stop.rule !== "controller";
      if (isUpToZone) return suggest("status", "--zone", zone);
      return stop.rule === "controller" || DOCTOR_REASONS.has(stop.reason ?? "") ? suggest("doctor") : [];
    }),
  );
  return [...new Set(steps)].slice(0, MAX_LISTED_NAMES);
}
