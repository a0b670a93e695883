/** IC05: options by which routes are kept out or in. */

import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import { removeOptionFix, setOptionFix } from "../diagnostics/fixes.ts";
import type { RejectionGroup, ZoneDryRun } from "../diagnostics/zone-plan.ts";
import { suggestRouteFix } from "../explain/index.ts";
import type { Diagnostic, PrefixFilter, ZoneView } from "../model/index.ts";
import {
  createPrefixFilter,
  getZoneFilter,
  isLearnedRoute,
  isTransitPort,
  isTrue,
  nbGlobalRef,
  networkKey,
  routerPortRef,
  routerRef,
} from "../model/index.ts";
import { clearHostBits, formatPrefix, parsePrefix } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPort } from "../schema/nb.ts";
import { defineDiagnosticCheck, toRowRef } from "./diagnostic-check.ts";
import { defineRejectedRouteCheck } from "./rejected-route-check.ts";
import { findNonBooleanOptions, findUnknownOptions } from "./route-options.ts";

export const FILTER_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0501",
    name: "filter-entry-invalid",
    severity: "warning",
    title: "an entry of a list of prefixes is none",
    findIn: findInvalidFilterEntries,
  },
  {
    code: "IC0502",
    name: "filter-blocks-all",
    severity: "error",
    title: "a list of allowed prefixes has none, and so lets nothing pass",
    findIn: findEmptyAllowLists,
  },
  {
    code: "IC0503",
    name: "filter-blocks-family",
    severity: "warning",
    title: "a list of allowed prefixes has IPv4 only, or IPv6 only, and so keeps out the other",
    findIn: findSingleFamilyAllowLists,
  },
  {
    code: "IC0504",
    name: "filter-without-effect",
    severity: "info",
    title: "a list of denied prefixes keeps nothing out",
    findIn: findUnusedDenyLists,
  },
  {
    code: "IC0505",
    name: "blacklist-ignored",
    severity: "warning",
    title: "a zone has a deny list under its new and its old name, and the old one is ignored",
    findIn: findIgnoredBlacklist,
  },
  defineDiagnosticCheck({
    code: "IC0506",
    name: "option-invalid",
    severity: "warning",
    title: "an option's value is no good, and is ignored",
    reasons: ["invalid-option"],
    getKey: ({ subject, decidedBy }) => `${subject.uuid} ${decidedBy?.option}`,
    fix: ({ subject, decidedBy }, zone) =>
      decidedBy?.option === undefined ? [] : [removeOptionFix(zone, subject, decidedBy.option)],
  }),
  {
    code: "IC0507",
    name: "filter-entry-too-broad",
    severity: "warning",
    title: "an entry of a list of prefixes stands for much more than is written",
    findIn: findOverbroadEntries,
  },
  defineRejectedRouteCheck({
    code: "IC0508",
    name: "all-routes-filtered",
    severity: "warning",
    title: "a zone exchanges no routes at all, as a filter keeps them back",
    reasons: ["deny-list", "allow-list", "tag"],
    isPersistent: blocksAllRoutes,
    because: ({ decidedBy, example }) =>
      `${decidedBy?.option}=${decidedBy?.value} keeps that back, and the zone ${isRemoteRoute(example) ? "learns" : "advertises"} nothing else`,
    fix: ({ reason, decidedBy, example }, { name: zone, view }) => {
      const [prefix = ""] = example.text.split(" ");
      const fix = decidedBy === undefined ? null : suggestRouteFix(view, { reason, decidedBy }, { prefix });
      return fix === null ? [] : [{ zone, argv: fix.command, condition: "it is wanted" }];
    },
  }),
  {
    code: "IC0509",
    name: "option-unknown",
    severity: "warning",
    title: "an option about routes has a name that nobody reads",
    findIn: findUnknownOptions,
  },
  {
    code: "IC0510",
    name: "option-not-boolean",
    severity: "warning",
    title: "an option that is to be true is something else, and so is off",
    findIn: findNonBooleanOptions,
  },
];

/** Whether it is another zone's route that was left out, and not one of its own. */
function isRemoteRoute({ subject }: Diagnostic): boolean {
  return subject.database === "icSb";
}

/** Whether nothing gets past a filter. That a list has no prefix is a mistake by itself (IC0502). */
function blocksAllRoutes({ reason, decidedBy, example }: RejectionGroup, { view }: LoadedZone): boolean {
  if (reason === "allow-list" && view.getPrefixList(decidedBy?.value).prefixes.length === 0) return false;
  return isRemoteRoute(example)
    ? ![...view.nb.Logical_Router_Static_Route].some(isLearnedRoute)
    : view.icSbIndexes.routeByZone.count(view.zone ?? "") === 0;
}

const ALLOW_LIST_OPTIONS = ["ic-route-filter-adv", "ic-route-filter-learn"];
const DENY_LIST_OPTIONS = ["ic-route-deny-adv", "ic-route-deny-learn"];
const ZONE_DENY_LIST_OPTIONS = ["ic-route-denylist", "ic-route-blacklist", "ic-route-deny-learn"];

function getRouterFilter(view: ZoneView, row: LogicalRouter, option: string): PrefixFilter {
  return createPrefixFilter(view, routerRef(row), option, row.options.get(option));
}

function getPortFilter(view: ZoneView, row: LogicalRouterPort, option: string): PrefixFilter {
  return createPrefixFilter(view, routerPortRef(row), option, row.options.get(option));
}

/** All lists that a zone has under some names of options. */
function* listFilters(
  view: ZoneView,
  options: readonly string[],
  zoneWide: readonly string[] = [],
): Generator<PrefixFilter> {
  const all = [
    ...zoneWide.map((option) => getZoneFilter(view, option)),
    ...[...view.nb.Logical_Router].flatMap((row) =>
      options.map((option) => getRouterFilter(view, row, option)),
    ),
    ...[...view.nb.Logical_Router_Port].flatMap((row) =>
      options.map((option) => getPortFilter(view, row, option)),
    ),
  ];
  for (const filter of all) if (filter.list.exists) yield filter;
}

/** The same list with a place for each entry that is no prefix. */
function replaceInvalidEntriesFix(
  zone: Pick<LoadedZone, "name" | "view">,
  { subject, option, value, list }: PrefixFilter,
): Fix {
  const bad = new Set(list.invalid);
  const entries = value.split(",").map((entry) => (bad.has(entry.trimStart()) ? "PREFIX" : entry.trim()));
  return { ...setOptionFix(zone, subject, option, entries.join(",")), placeholders: ["PREFIX"] };
}

function describeFilter({ subject, option, value }: PrefixFilter): string {
  const where = subject.table === "NB_Global" ? "the zone's" : `${subject.name}'s`;
  return `${where} ${option} (${value})`;
}

function createFilterFinding(zone: string, filter: PrefixFilter, text: string, fix: readonly Fix[]): Finding {
  const { subject, option } = filter;
  return { zone, text, rows: [toRowRef(subject)], key: `${subject.uuid} ${option}`, fix };
}

function* findInvalidFilterEntries({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(
    view,
    [...ALLOW_LIST_OPTIONS, ...DENY_LIST_OPTIONS],
    ZONE_DENY_LIST_OPTIONS,
  )) {
    const { invalid, prefixes } = filter.list;
    const blocksAll = prefixes.length === 0 && ALLOW_LIST_OPTIONS.includes(filter.option);
    if (invalid.length === 0 || blocksAll) continue;
    const entries = invalid.map((entry) => JSON.stringify(entry)).join(", ");
    const text = `${describeFilter(filter)}: ${entries} is no prefix, and is ignored`;
    yield createFilterFinding(name, filter, text, [replaceInvalidEntriesFix({ name, view }, filter)]);
  }
}

function* findEmptyAllowLists({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(view, ALLOW_LIST_OPTIONS)) {
    if (filter.list.prefixes.length > 0) continue;
    const text = `${describeFilter(filter)} has no prefix, and so lets nothing pass`;
    yield createFilterFinding(name, filter, text, [replaceInvalidEntriesFix({ name, view }, filter)]);
  }
}

const DEFAULT_PREFIXES = { 4: "0.0.0.0/0", 6: "::/0" } as const;

/** Of the lists of a port and of its router an entry of either is enough. */
function* findSingleFamilyAllowLists({ name, view }: LoadedZone): Generator<Finding> {
  const offered = firstPrefixPerFamily(
    (function* () {
      for (const route of view.icSb.Route) if (route.availability_zone !== view.zone) yield route.ip_prefix;
    })(),
  );
  for (const router of view.nb.Logical_Router) {
    const ports = router.ports.flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []);
    const transit = ports.filter((port) => isTransitPort(view, router, port));
    const own = firstPrefixPerFamily(
      ports.filter((one) => !transit.includes(one)).flatMap(({ networks }) => networks),
    );
    for (const port of transit) {
      for (const option of ALLOW_LIST_OPTIONS) {
        const lists = [getPortFilter(view, port, option), getRouterFilter(view, router, option)];
        const [filter] = lists.filter(({ list }) => list.exists);
        const families = new Set(lists.flatMap(({ list }) => list.prefixes).map(({ family }) => family));
        if (filter === undefined || families.size !== 1) continue;
        const other = families.has(4) ? 6 : 4;
        const blocked = (option.endsWith("adv") ? own : offered)[other];
        if (blocked === undefined) continue;
        const text = `${describeFilter(filter)} has no IPv${other} prefix, and so keeps out all of these, ${blocked} for example`;
        const all = `${filter.value},${DEFAULT_PREFIXES[other]}`;
        yield createFilterFinding(name, filter, text, [
          setOptionFix({ name, view }, filter.subject, option, all),
        ]);
      }
    }
  }
}

/** The first prefix of each family. */
function firstPrefixPerFamily(texts: Iterable<string>): { 4?: string; 6?: string } {
  const first: { 4?: string; 6?: string } = {};
  for (const text of texts) {
    const family = text.includes(":") ? 6 : 4;
    first[family] ??= text;
    if (first[4] !== undefined && first[6] !== undefined) break;
  }
  return first;
}

/** What is off keeps out everything before a list is asked; then nothing can be told of the list. */
function* findUnusedDenyLists({ name, view }: LoadedZone, { rejections }: ZoneDryRun): Generator<Finding> {
  if (!isTrue(view.options.get("ic-route-learn")) || !isTrue(view.options.get("ic-route-adv"))) return;
  const others =
    view.icSb.Route.size - (view.zone === null ? 0 : view.icSbIndexes.routeByZone.count(view.zone));
  if (others === 0) return;
  const hidden = isOptionSet(view, "ic-route-denylist") ? ["ic-route-blacklist"] : [];
  for (const filter of listFilters(view, DENY_LIST_OPTIONS, ZONE_DENY_LIST_OPTIONS)) {
    const { subject, option, list } = filter;
    if (list.prefixes.length === 0 || hidden.includes(option)) continue;
    const hits = rejections.some(
      ({ reason, decidedBy }) =>
        reason === "deny-list" && decidedBy?.uuid === subject.uuid && decidedBy.option === option,
    );
    if (hits) continue;
    const remove = removeOptionFix({ name, view }, subject, option);
    const text = `${describeFilter(filter)} keeps nothing out now`;
    yield createFilterFinding(name, filter, text, [{ ...remove, condition: "it is not meant for what may come" }]);
  }
}

function isOptionSet(view: ZoneView, option: string): boolean {
  return (view.options.get(option) ?? "") !== "";
}

function* findIgnoredBlacklist({ name, view }: LoadedZone): Generator<Finding> {
  if (!isOptionSet(view, "ic-route-denylist") || !isOptionSet(view, "ic-route-blacklist")) return;
  const [current = "", old = ""] = ["ic-route-denylist", "ic-route-blacklist"].map((key) =>
    view.options.get(key),
  );
  const both = [...new Set([...current.split(","), ...old.split(",")].map((entry) => entry.trim()))];
  const subject = nbGlobalRef(view);
  yield {
    zone: name,
    text: `ic-route-blacklist (${old}) is ignored, since there is ic-route-denylist (${current})`,
    rows: [subject],
    fix: [
      setOptionFix({ name, view }, subject, "ic-route-denylist", both.join(",")),
      removeOptionFix({ name, view }, subject, "ic-route-blacklist"),
    ],
  };
}

function* findOverbroadEntries(zone: LoadedZone): Generator<Finding> {
  yield* findShortPrefixEntries(zone);
  yield* findDenyAllEntries(zone);
}

/** `0.0.0.0/0` denies what it covers: not the default route alone, which is kept out without a list. */
function* findDenyAllEntries({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(view, DENY_LIST_OPTIONS, ZONE_DENY_LIST_OPTIONS)) {
    const { subject, option, value } = filter;
    const entries = value.split(",").map((entry) => entry.trim());
    const others = entries.filter((entry) => parsePrefix(entry)?.length !== 0);
    const [all] = entries.filter((entry) => !others.includes(entry));
    if (all === undefined) continue;
    const fix =
      others.length === 0
        ? removeOptionFix({ name, view }, subject, option)
        : setOptionFix({ name, view }, subject, option, others.join(","));
    const text = `${describeFilter(filter)}: ${all} keeps out all IPv${all.includes(":") ? 6 : 4} routes, and not the default route alone`;
    yield createFilterFinding(name, filter, text, [{ ...fix, condition: "the others are wanted" }]);
  }
}

/** `10.0.1.0/2` is a quarter of all addresses; most likely it was to be `10.0.1.0/24`. */
function* findShortPrefixEntries({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(
    view,
    [...ALLOW_LIST_OPTIONS, ...DENY_LIST_OPTIONS],
    ZONE_DENY_LIST_OPTIONS,
  )) {
    const entries = filter.value
      .split(",")
      .map((entry) => ({ entry: entry.trim(), meant: guessIntendedPrefix(entry) }));
    const wide = entries.flatMap(({ entry, meant }) => (meant === null ? [] : [entry]));
    if (wide.length === 0) continue;
    const stands = wide.map((entry) => `${entry} stands for ${networkKey(entry)}`).join(", ");
    const all = entries.map(({ entry, meant }) => meant ?? entry).join(",");
    yield createFilterFinding(name, filter, `${describeFilter(filter)}: ${stands}`, [
      { ...setOptionFix({ name, view }, filter.subject, filter.option, all), condition: "that was meant" },
    ]);
  }
}

/**
 * The network that somebody has written with too short a length; null if the length fits. A host's address
 * with its length, as `10.0.1.1/24`, is no mistake.
 */
function guessIntendedPrefix(entry: string): string | null {
  const prefix = parsePrefix(entry.trim());
  if (prefix === null) return null;
  const { family, length, words } = prefix;
  const [bits, step] = family === 4 ? [32, 8] : [128, 16];
  const holds = (one: number) => clearHostBits({ ...prefix, length: one }).words.join() === words.join();
  if (holds(length) || !holds(bits - step)) return null;
  let whole = step;
  while (!holds(whole)) whole += step;
  return formatPrefix({ ...prefix, length: whole });
}
