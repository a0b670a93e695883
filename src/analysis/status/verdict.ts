/** Summarizes a deployment in one line, for the first line of `status` and the title of the web UI. */

import { DATABASE_LABELS } from "#core/model/index";
import { formatAllOf, formatCountedNoun } from "#core/util/counted-noun";
import { formatNameList, MAX_LISTED_NAMES } from "#core/util/summarize-names";
import { upperFirst } from "#core/util/upper-first";
import { nameZone, UNNAMED_ZONE } from "#core/util/zone-name";
import { ABSENT_REASON, isAbsentDatabase } from "#deployment/state/database-dump";
import type { Degradation } from "../doctor/index.ts";
import type { PathCounts } from "../paths/summary.ts";
import type { DeploymentStatus, Health, HealthState, TenantStatus, ZoneStatus } from "./health.ts";
import { getWorstState, HEALTH_STATES, listTenantFaults, listUnavailableIc } from "./health.ts";

/** The overall health of a deployment. */
export interface DeploymentVerdict {
  /** The worst state of the zones, the tenants and the IC databases. */
  readonly state: HealthState;
  /** @example "az2 has failed; 2 paths are broken" */
  readonly text: string;
}

/** A negative phrase has a third form, which follows "neither zone" or "none of the 3 zones". */
type Phrases = readonly [singular: string, plural: string, afterNone?: string];

/** The phrases for each group of zones or tenants. */
const PHRASES = {
  failed: ["has failed", "have failed"],
  lost: [
    "did not respond to the probe, and may have failed",
    "did not respond to the probe, and may have failed",
  ],
  unknown: ["could not be fully checked", "could not be fully checked", "could be fully checked"],
  degraded: ["is degraded", "are degraded"],
  affected: ["is affected", "are affected"],
  healthy: ["is healthy", "are healthy"],
  silent: ["is a peer that did not respond to the probe", "are peers that did not respond to the probe"],
  peer: ["is a peer", "are peers"],
  drained: ["is drained", "are drained"],
  unattached: [
    "is not attached to a transit switch",
    "are not attached to a transit switch",
    "is attached to a transit switch",
  ],
} as const;

/** A selection of routing domains hides a zone's ports on other transit switches. */
const SELECTION_PHRASES = {
  ...PHRASES,
  unattached: [
    "has no transit ports in the selected routing domains",
    "have no transit ports in the selected routing domains",
    "has transit ports in the selected routing domains",
  ],
} as const;

const REASONS: Readonly<Record<Degradation, string | null>> = {
  "redundancy-lost": "redundancy lost",
  "failure-foreseeable": "at risk of failure",
  "no-routes": "routes missing",
  "backends-unreachable": "load balancer backends unreachable",
  "vms-unreachable": "VMs unreachable",
  "hypervisor-not-responding": "hypervisor not responding",
  "chassis-outdated": "chassis older than ovn-northd",
  "large-packets-lost": "large packets lost",
  // Another clause counts the broken paths.
  "paths-broken": null,
  "paths-lost": null,
  "paths-waiting": "paths waiting for a change",
  "sync-overdue": "sync from cron overdue",
  "write-conflict": "another client reverts the controller's writes",
};

const TENANT_NOUNS = {
  "transit-switch": ["transit switch", "transit switches"],
  "transit-router": ["transit router", "transit routers"],
  "route-tag": ["tagged tenant", "tagged tenants"],
  "hub-tenant": ["hub tenant", "hub tenants"],
  router: ["detached router", "detached routers"],
} as const;

/** A part of the verdict. */
interface Clause {
  readonly topic: (typeof TOPICS)[number];
  /** The text at the start of the verdict. */
  readonly text: string;
  /** Set if the first word is not a name, and is therefore in lower case after another clause. */
  readonly isCapitalized?: boolean;
  /** The zones, tenants or IC databases whose state the clause reports. */
  readonly subjects?: readonly Health[];
}

const FAULT_TOPICS = ["failed", "lost", "unknown", "degraded", "paths", "affected"] as const;
/** The order of the clauses. */
const TOPICS = [...FAULT_TOPICS, "healthy", "silent", "peer", "drained", "unattached"] as const;
/** The tables below the verdict have the remaining states. */
const MAX_CLAUSES_WITH_FAULT = 2;

/**
 * Returns the worst state, and one clause for each state. With a fault, the text has only the two most severe clauses,
 * and omits the healthy parts. The text is not escaped.
 *
 * @param isSelected whether only some routing domains were read; the text then names them even if they are healthy
 */
export function summarizeStatus(status: DeploymentStatus, isSelected = false): DeploymentVerdict {
  const state = getWorstState(status);
  if (listUnavailableIc(status).length > 0 && state !== "failed")
    return { state, text: `Status unknown: ${describeUnreadDatabases(status)}` };
  const blocked = isSelected ? describeBlockedPaths(status.paths) : [];
  return { state, text: joinClauses([...selectClauses(status, isSelected), ...blocked]) };
}

/**
 * Returns the worst state of some tenants, and a text such as "ts1 has failed".
 *
 * @param paths the counts of these tenants' paths
 */
export function summarizeTenants(
  tenants: readonly TenantStatus[],
  paths: PathCounts | null = null,
): DeploymentVerdict {
  return {
    state: HEALTH_STATES.find((worst) => tenants.some(({ state }) => state === worst)) ?? "unknown",
    text: joinClauses([...describeSelectedTenants(tenants), ...describeBlockedPaths(paths)]),
  };
}

/** Returns the clauses of `summarizeStatus` about faults. The text is empty without a fault. */
export function summarizeFaults(status: DeploymentStatus, isSelected = false): string {
  return listUnavailableIc(status).length > 0
    ? summarizeStatus(status, isSelected).text
    : joinClauses(selectClauses(status, isSelected).filter(isFault));
}

/** Lists the zones, tenants and IC databases whose faults `summarizeStatus` reports, up to the limit of its names. */
export function listVerdictSubjects(status: DeploymentStatus): Health[] {
  return selectClauses(status, false)
    .filter(isFault)
    .flatMap(({ subjects = [] }) => subjects.slice(0, MAX_LISTED_NAMES));
}

function isFault({ topic }: Clause): boolean {
  return FAULT_TOPICS.some((fault) => fault === topic);
}

function selectClauses(status: DeploymentStatus, isSelected: boolean): Clause[] {
  const all = listClauses(status, isSelected).sort(
    (left, right) => TOPICS.indexOf(left.topic) - TOPICS.indexOf(right.topic),
  );
  if (!all.some(isFault)) return all;
  return all.filter(({ topic }) => topic !== "healthy").slice(0, MAX_CLAUSES_WITH_FAULT);
}

function listClauses(status: DeploymentStatus, isSelected: boolean): Clause[] {
  const ic = describeIcDatabases(status).map((clause) => ({ ...clause, subjects: [status.ic] }));
  const zones = describeZones(status, isSelected).map((clause) => ({
    ...clause,
    subjects: status.zones.filter((zone) => getZoneGroup(zone) === clause.topic),
  }));
  const paths = describePaths(status);
  return isSelected
    ? [...ic, ...describeSelectedTenants([...status.transits, ...status.detachedRouters]), ...zones, ...paths]
    : [...ic, ...zones, ...describeTenantFaults(status), ...paths];
}

function joinClauses(clauses: readonly Clause[]): string {
  return clauses
    .map(({ text, isCapitalized }, i) => (i > 0 && isCapitalized ? lowerFirst(text) : text))
    .join("; ");
}

const lowerFirst = (text: string) => text.charAt(0).toLowerCase() + text.slice(1);

function createSentence(topic: Clause["topic"], text: string): Clause {
  return { topic, text: upperFirst(text), isCapitalized: true };
}

function describeUnreadDatabases(status: DeploymentStatus): string {
  const unread = listUnavailableIc(status);
  const [absent, other] = unread.filter(isAbsentDatabase);
  if (absent === undefined) return `cannot read ${unread.length === 1 ? "one of " : ""}the IC databases`;
  const subject = other ? "the IC databases are" : `the ${DATABASE_LABELS[absent.database]} database is`;
  return `${subject} ${ABSENT_REASON}`;
}

function describeIcDatabases(status: DeploymentStatus): Clause[] {
  const { ic } = status;
  if (ic.state === "failed") return [createSentence("failed", "the IC databases have an error")];
  if (ic.state === "unknown") return [createSentence("unknown", describeUnreadDatabases(status))];
  if (ic.state !== "degraded") return [];
  return [createSentence("degraded", `the IC databases are degraded${describeReasons([ic])}`)];
}

function describePaths({ paths, waitingPaths: waiting = 0 }: DeploymentStatus): Clause[] {
  if (paths === null) return [];
  const counts = {
    broken: paths.broken - waiting,
    "partly broken": paths["partly-broken"],
    unknown: paths.unknown,
    waiting,
  };
  const parts = Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(
      ([verdict, count], i) =>
        `${i === 0 ? formatCountedNoun(count, "path is", "paths are") : count} ${verdict}`,
    );
  return parts.length === 0 ? [] : [{ topic: "paths", text: parts.join(", ") }];
}

/** Blocked paths change no state, because they can be intended. A healthy tenant can still have no traffic at all. */
function describeBlockedPaths(paths: PathCounts | null): Clause[] {
  if (!paths?.blocked) return [];
  const total = Object.values(paths).reduce((sum, count) => sum + count) - paths["not-connected"];
  const verb = paths.blocked === 1 ? "is" : "are";
  return [
    { topic: "paths", text: `${paths.blocked} of ${formatCountedNoun(total, "path")} ${verb} blocked` },
  ];
}

function describeZones({ zones }: DeploymentStatus, isSelected: boolean): Clause[] {
  if (zones.length === 0) return [createSentence("unknown", "no availability zone has registered yet")];
  return TOPICS.flatMap((topic) => {
    const own = zones.filter((zone) => getZoneGroup(zone) === topic);
    const [first] = own;
    if (topic === "paths" || first === undefined) return [];
    const phrases = (isSelected ? SELECTION_PHRASES : PHRASES)[topic];
    const { suspectZones: suspects } = first;
    if (suspects && own.every(({ suspectZones }) => suspectZones?.join() === suspects.join())) {
      const ends = suspects.length === 2 ? suspects.join(" and ") : formatNameList(suspects);
      return createSentence(topic, `the connection between ${ends} ${selectPhrase(phrases, [first])}`);
    }
    if (own.every(({ suspectZones }) => suspectZones !== undefined)) {
      const ends = formatNameList([...new Set(own.flatMap(({ suspectZones = [] }) => suspectZones))].sort());
      return createSentence(topic, `several connections between ${ends} ${selectPhrase(phrases, own)}`);
    }
    if (own.length === zones.length && own.length > 1)
      return createSentence(topic, describeAllZones(phrases, own));
    const phrase = selectPhrase(phrases, own);
    const isCounted =
      topic === "healthy" && own.length < zones.length && !zones.some(({ mode }) => mode === "peer");
    if (isCounted || own.length > MAX_LISTED_NAMES)
      return { topic, text: `${formatCountedNoun(own.length, "zone")} ${phrase}` };
    const names = own
      .map(({ zone, mode, state }) =>
        mode === "peer" && state !== "peer" ? `${zone} (peer)` : nameZone(zone),
      )
      .join(", ");
    if (first.zone === UNNAMED_ZONE) return createSentence(topic, `${names} ${phrase}`);
    return zones.length === 1
      ? createSentence(topic, `zone ${names} ${phrase}`)
      : { topic, text: `${names} ${phrase}` };
  });
}

function describeAllZones(phrases: Phrases, zones: readonly ZoneStatus[]): string {
  const [, , afterNone] = phrases;
  if (afterNone === undefined) return `${formatAllOf(zones.length, "zones")} ${selectPhrase(phrases, zones)}`;
  return `${zones.length === 2 ? "neither zone" : `none of the ${zones.length} zones`} ${afterNone}`;
}

function getZoneGroup({ state, mode, isAffected, isSilent, contact }: ZoneStatus): keyof typeof PHRASES {
  if (isSilent && state === "peer") return "silent";
  if (isSilent && state === "unknown" && contact !== undefined) return "lost";
  if (state !== "healthy") return state;
  if (isAffected) return "affected";
  return mode === "active" ? state : mode;
}

/** Returns clauses such as "1 of 300 transit switches has failed: ts-t106". */
function describeTenantFaults(status: DeploymentStatus): Clause[] {
  const faults = listTenantFaults(status);
  return HEALTH_STATES.flatMap((state) =>
    Object.entries(TENANT_NOUNS).flatMap(([kind, [noun, nouns]]) => {
      const own = faults.filter((fault) => fault.state === state && fault.kind === kind);
      if (own.length === 0) return [];
      const total = status.transits.filter((transit) => transit.kind === kind).length;
      const subject =
        total > 1 ? `${own.length} of ${total} ${nouns}` : formatCountedNoun(own.length, noun, nouns);
      const names = formatNameList(own.map(({ name }) => name));
      return {
        topic: state,
        text: `${subject} ${selectPhrase(PHRASES[state], own)}: ${names}`,
        subjects: own,
      };
    }),
  );
}

/** Returns clauses such as "ts1 is healthy". */
function describeSelectedTenants(tenants: readonly TenantStatus[]): Clause[] {
  // Omit a shared transit, because the states of its tenants include its faults.
  const divided = new Set(tenants.map(({ transit }) => transit));
  const hubs = new Set(tenants.flatMap(({ kind, transit }) => (kind === "hub-tenant" ? [transit] : [])));
  const shown = tenants.filter(({ kind, name }) => !(kind === "transit-switch" ? divided : hubs).has(name));
  return HEALTH_STATES.flatMap((state) => {
    const own = shown.filter((tenant) => tenant.state === state);
    if (own.length === 0) return [];
    const phrases =
      state === "peer" ? (["is used only by peers", "are used only by peers"] as const) : PHRASES[state];
    return {
      topic: state,
      text: `${formatNameList(own.map(({ name }) => name))} ${selectPhrase(phrases, own)}`,
    };
  });
}

function selectPhrase([singular, plural]: Phrases, subjects: readonly Health[]): string {
  return (subjects.length === 1 ? singular : plural) + describeReasons(subjects);
}

function describeReasons(subjects: readonly Health[]): string {
  const reasons = new Set(subjects.flatMap(({ reason }) => (reason && REASONS[reason]) ?? []));
  return reasons.size === 0 ? "" : ` (${[...reasons].join(", ")})`;
}
