/** Selects the next steps that `status` and the web UI show. */

import { groupByKeys, putDistinctFirst } from "#core/util/group-by";
import { shellQuote } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { formatNameList } from "#core/util/summarize-names";
import { nameZone } from "#core/util/zone-name";
import { isAbsentDatabase } from "#deployment/state/database-dump";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import { describeLostSite, isSilence, LOST_SITE_GUIDE } from "../doctor/assessment/lost-site.ts";
import type { PeerContact } from "../doctor/index.ts";
import { isMuteFix } from "../fixes/mute.ts";
import { isUndoFix } from "../fixes/undo.ts";
import type { DeploymentStatus, Health } from "./health.ts";
import { HEALTH_STATES, listTenantFaults, listUnavailableIc } from "./health.ts";

/** An action that the operator should take. */
export interface NextStep {
  /** The subject of the commands, such as `for az1 (IC0404)`, or an instruction that has no command. */
  readonly text: string;
  readonly fix: readonly Fix[];
  readonly contact?: PeerContact;
}

/** The maximum number of faults that get a step, and of commands in such a step. */
const MAX_LISTED = 3;
/** Six rows of 80 columns. */
const MAX_COMMAND_LENGTH = 480;

const UNREACHABLE_HINT = "check that the database servers are running";
/** A server without its file starts empty, and OVN's controller then deletes its zone's transit switches. */
const UNREACHABLE_IC_HINT = `${UNREACHABLE_HINT}. If the IC database files are lost, do not start the servers; follow "Restoring the IC databases" in docs/recovery.md`;

/**
 * Returns the hint for database servers that may be down. Returns undefined if no error suggests that, for
 * example if access to a socket was denied.
 */
export function findServerHint(
  failures: readonly Pick<UnavailableDatabase, "zone" | "kind">[],
): string | undefined {
  const down = failures.filter(isSilence);
  if (down.length === 0) return undefined;
  return down.some(({ zone }) => zone === null) ? UNREACHABLE_IC_HINT : UNREACHABLE_HINT;
}

/** Returns the hint for zones whose database servers may be down, or undefined if there is no such zone. */
export function findZoneServerHint({ unavailable }: DeploymentStatus): string | undefined {
  const down = unavailable.filter((database) => database.zone !== null && isSilence(database));
  if (down.length === 0) return undefined;
  const silent = [...groupByKeys(down, ({ zone }) => (zone === null ? [] : [zone]))].flatMap(
    ([zone, databases]) => (databases.length > 1 ? zone : []),
  );
  return silent.length === 0
    ? UNREACHABLE_HINT
    : `${UNREACHABLE_HINT}. If ${describeLostSite(formatNameList(silent))}, follow ${LOST_SITE_GUIDE}`;
}

/** Lists the next steps. The IC databases must work before any other fault can be repaired. */
export function listNextSteps(status: DeploymentStatus): NextStep[] {
  const hints = listIcHints(status);
  if (hints.length === 0 && !listUnavailableIc(status).every(isAbsentDatabase))
    hints.push(
      findServerHint(listUnavailableIc(status)) ?? "check the remotes, and the permissions of local sockets",
    );
  if (hints.length > 0) return hints.map((text) => ({ text, fix: [] }));
  const steps = listRepairSteps(status);
  if (steps.length > 0) return steps;
  const zoneHint = findZoneServerHint(status);
  if (zoneHint !== undefined) return [{ text: zoneHint, fix: [] }];
  // No fault has a short fix, so the web UI shows the start of the fix for the worst fault.
  return listFaults(status)
    .filter(({ code }) => code !== undefined)
    .slice(0, 1)
    .map((fault) => {
      const { text, fix } = toStep(fault);
      const rest = fix.length > MAX_LISTED ? `, the first ${MAX_LISTED} of ${fix.length} commands` : "";
      if (fix.length > 0) return { text: text + rest, fix: fix.slice(0, MAX_LISTED) };
      return { text: `${text}, run ${suggestCommand("doctor", `--explain=${fault.code}`)}`, fix };
    });
}

/** Returns the steps that repair the IC databases that are not working, without duplicates. */
export function listIcHints({ ic: { databases } }: DeploymentStatus): string[] {
  return [...new Set([...databases.icNb.hints, ...databases.icSb.hints])];
}

/**
 * Lists the fixes for the worst faults, at most `MAX_LISTED`.
 *
 * @param maxSteps the preferred number of steps. It is exceeded if a check would otherwise get no step.
 */
export function listRepairSteps(status: DeploymentStatus, maxSteps = MAX_LISTED): NextStep[] {
  const fixable = listFaults(status)
    // An undo must not make the fix of a check too long to be shown.
    .map((fault) =>
      hasStep(fault) ? fault : { ...fault, fix: fault.fix?.filter((fix) => !isUndoFix(fix)) ?? [] },
    )
    .filter(hasStep);
  const limit = Math.min(MAX_LISTED, Math.max(maxSteps, new Set(fixable.map(getCheckKey)).size));
  const kept = new Set(putDistinctFirst(fixable, getCheckKey).slice(0, limit));
  // A mute repairs nothing, and another step may end the loss.
  const onlyMutes = ({ fix }: NextStep) => Number(fix.length > 0 && fix.every(isMuteFix));
  return fixable
    .filter((finding) => kept.has(finding))
    .map(toStep)
    .sort((left, right) => onlyMutes(left) - onlyMutes(right));
}

type NamedHealth = Health & { readonly zone: string };

function listFaults(status: DeploymentStatus): NamedHealth[] {
  const all: readonly NamedHealth[] = [
    { ...status.ic, zone: "the IC databases" },
    ...status.zones,
    // All transit datapaths of a routing domain have the same findings.
    ...new Map(
      listTenantFaults(status).map((fault) => [fault.text, { ...fault, zone: fault.name }]),
    ).values(),
  ];
  const sorted = HEALTH_STATES.flatMap((state) => all.filter((fault) => fault.state === state));
  // A fault with several suspects counts against each of them, but needs one step.
  const getKey = (fault: NamedHealth) => [
    fault.fix?.length ? JSON.stringify([fault.code, fault.fix, fault.contact]) : fault,
  ];
  return [...groupByKeys(sorted, getKey).values()].flatMap((same) => {
    const names = same.map(({ zone }) => nameZone(zone));
    const zone = names.length === 2 ? names.join(" and ") : formatNameList(names);
    return same.slice(0, 1).map((fault) => ({ ...fault, zone }));
  });
}

function toStep({ zone, code, fix = [], contact }: NamedHealth): NextStep {
  const text = `for ${zone}${code === undefined ? "" : ` (${code})`}`;
  return { text, fix, ...(contact && { contact }) };
}

/** Returns a key that is equal for the faults that one check reports with the same state. */
export function getCheckKey({ state, code }: Health): string {
  return `${state} ${code}`;
}

/** Checks whether a command is short enough to be shown without `doctor -v`. */
export function isShortCommand({ argv }: Fix): boolean {
  return shellQuote(argv).length <= MAX_COMMAND_LENGTH;
}

function hasStep({ fix = [], contact }: Health): boolean {
  return contact !== undefined || (fix.length > 0 && fix.length <= MAX_LISTED && fix.every(isShortCommand));
}
