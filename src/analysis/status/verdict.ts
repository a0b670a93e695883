/** Summarizes a deployment in one line, for the first line of `status` and the title of the web UI. */

import { formatCountedNoun } from "#core/util/counted-noun";
import { formatNameList } from "#core/util/summarize-names";
import type { Degradation } from "../doctor/index.ts";
import type { DeploymentStatus, Health, HealthState, TenantStatus, ZoneStatus } from "./status.ts";
import { HEALTH_STATES } from "./status.ts";

/** The overall health of a deployment. */
export interface DeploymentVerdict {
  /** The worst state of the zones, the tenants and the IC databases. */
  readonly state: HealthState;
  /** @example "az2 is degraded (redundancy lost); 2 zones are healthy" */
  readonly text: string;
}

/** The singular and plural phrase for each group of zones or tenants, in output order. */
const PHRASES = {
  failed: ["has failed", "have failed"],
  lost: [
    "did not respond to the probe, and may have failed",
    "did not respond to the probe, and may have failed",
  ],
  unknown: ["could not be fully checked", "could not be fully checked"],
  degraded: ["is degraded", "are degraded"],
  affected: ["is affected", "are affected"],
  healthy: ["is healthy", "are healthy"],
  silent: ["is a peer that did not respond to the probe", "are peers that did not respond to the probe"],
  peer: ["is a peer", "are peers"],
  drained: ["is drained", "are drained"],
  unattached: ["is not attached to a transit switch", "are not attached to a transit switch"],
} as const;

/** A selection of routing domains hides a zone's ports on other transit switches. */
const SELECTION_PHRASES = {
  ...PHRASES,
  unattached: [
    "has no transit ports in the selected routing domains",
    "have no transit ports in the selected routing domains",
  ],
} as const;

const REASONS: Readonly<Record<Degradation, string>> = {
  "redundancy-lost": "redundancy lost",
  "failure-foreseeable": "failure foreseeable",
  "no-routes": "routes missing",
  "paths-broken": "paths broken",
  "paths-waiting": "paths wait for a change",
  "sync-overdue": "sync from cron overdue",
};

const TENANT_NOUNS = {
  "transit-switch": ["transit switch", "transit switches"],
  "transit-router": ["transit router", "transit routers"],
  router: ["detached router", "detached routers"],
} as const;

/** More zones with the same state are only counted. */
const MAX_NAMED_ZONES = 3;

/** Lists the transit switches, transit routers and detached routers that have a fault of their own, worst first. */
export function listTenantFaults({ transits, detachedRouters }: DeploymentStatus): TenantStatus[] {
  const own = [...transits, ...detachedRouters].filter(({ cause }) => cause === "tenant");
  return HEALTH_STATES.flatMap((state) => own.filter((one) => one.state === state));
}

/**
 * Returns the worst state, and one clause for each state. The text is not escaped.
 *
 * @param isSelected whether only some routing domains were read; the text then starts with their states
 */
export function summarizeStatus(status: DeploymentStatus, isSelected = false): DeploymentVerdict {
  const { zones, ic, paths, unreachable } = status;
  const states = [ic, ...zones, ...listTenantFaults(status)].map(({ state }) => state);
  if (zones.length === 0) states.push("unknown");
  const state = HEALTH_STATES.find((one) => states.includes(one)) ?? "unknown";
  if (unreachable.length > 0 && state !== "failed")
    return {
      state,
      text: `Status unknown: cannot read ${unreachable.length === 1 ? "one of " : ""}the IC databases`,
    };
  const tenants = (isSelected ? describeSelectedTenants : describeTenantFaults)(status);
  const ofZones = describeZones(status, isSelected, tenants.length > 0);
  const clauses = isSelected ? [...tenants, ...ofZones] : [...ofZones, ...tenants];
  if (paths !== null && paths.unknown > 0)
    clauses.push(`${formatCountedNoun(paths.unknown, "path is", "paths are")} unknown`);
  const sentences = [clauses.join("; ")];
  if (ic.state === "failed") sentences.unshift("The IC databases have an error");
  if (ic.state === "degraded") sentences.unshift(`The IC databases are degraded${describeReasons([ic])}`);
  return { state, text: sentences.join(". ") };
}

function describeZones({ zones }: DeploymentStatus, isSelected: boolean, namesTenants: boolean): string[] {
  if (zones.length === 0) return ["No availability zone has registered yet"];
  return Object.entries(isSelected ? SELECTION_PHRASES : PHRASES).flatMap(([group, phrases]) => {
    const own = zones.filter((zone) => getZoneGroup(zone) === group);
    if (own.length === 0) return [];
    const names = own
      .map(({ zone, mode, state }) => (mode === "peer" && state !== "peer" ? `${zone} (peer)` : zone))
      .join(", ");
    const phrase = selectPhrase(phrases, own);
    // "All zones are healthy" must not open the verdict of a deployment that has a fault.
    if (own.length === zones.length && (group !== "healthy" || !namesTenants)) {
      const [zone, all] = isSelected && namesTenants ? ["zone", "all"] : ["Zone", "All"];
      return `${own.length === 1 ? `${zone} ${names}` : `${all} ${own.length} zones`} ${phrase}`;
    }
    const isCounted =
      (group === "healthy" && !zones.some(({ mode }) => mode === "peer")) || own.length > MAX_NAMED_ZONES;
    return `${isCounted ? formatCountedNoun(own.length, "zone") : names} ${phrase}`;
  });
}

function getZoneGroup({ state, mode, isAffected, isSilent, contact }: ZoneStatus): keyof typeof PHRASES {
  if (isSilent && state === "peer") return "silent";
  if (isSilent && state === "unknown" && contact !== undefined) return "lost";
  if (state !== "healthy") return state;
  if (isAffected) return "affected";
  return mode === "active" ? state : mode;
}

/** Returns clauses such as "1 of 300 transit switches has failed: ts-t106". */
function describeTenantFaults(status: DeploymentStatus): string[] {
  const faults = listTenantFaults(status);
  return HEALTH_STATES.flatMap((state) =>
    Object.entries(TENANT_NOUNS).flatMap(([kind, [noun, nouns]]) => {
      const own = faults.filter((one) => one.state === state && one.kind === kind);
      if (own.length === 0) return [];
      const total = status.transits.filter((one) => one.kind === kind).length;
      const subject =
        total > 1 ? `${own.length} of ${total} ${nouns}` : formatCountedNoun(own.length, noun, nouns);
      return `${subject} ${selectPhrase(PHRASES[state], own)}: ${formatNameList(own.map(({ name }) => name))}`;
    }),
  );
}

/** Returns clauses such as "ts1 is healthy". */
function describeSelectedTenants({ transits, detachedRouters }: DeploymentStatus): string[] {
  return HEALTH_STATES.flatMap((state) => {
    const own = [...transits, ...detachedRouters].filter((one) => one.state === state);
    if (own.length === 0) return [];
    const phrases =
      state === "peer" ? (["is used only by peers", "are used only by peers"] as const) : PHRASES[state];
    return `${formatNameList(own.map(({ name }) => name))} ${selectPhrase(phrases, own)}`;
  });
}

function selectPhrase([singular, plural]: readonly [string, string], subjects: readonly Health[]): string {
  return (subjects.length === 1 ? singular : plural) + describeReasons(subjects);
}

function describeReasons(subjects: readonly Health[]): string {
  const reasons = new Set(subjects.flatMap(({ reason }) => (reason === undefined ? [] : REASONS[reason])));
  return reasons.size === 0 ? "" : ` (${[...reasons].join(", ")})`;
}
