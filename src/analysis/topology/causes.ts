import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { describeUnreachable } from "#deployment/state/database-dump";
import type { DoctorFinding } from "../doctor/index.ts";
import { getAssertionKind, getCheck, getFindingState } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import { describeCause } from "../paths/descriptions.ts";
import type { PathCause, PathGroup } from "../paths/paths.ts";
import { isBroken, listFaultIds } from "../paths/paths.ts";
import type { DeploymentStatus, Health } from "../status/health.ts";
import { HEALTH_STATES, listTenantFaults, listUnavailableIc } from "../status/health.ts";
import { listVerdictSubjects } from "../status/verdict.ts";
import type { CauseOnset, TopologyCause, ViolatedAssertion } from "./model.ts";

const isViolation = ({ code }: DoctorFinding) => getAssertionKind(getCheck(code)) !== undefined;

const isUnchecked = ({ state, code }: Health) => state === "unknown" && code === undefined;

/**
 * Lists the reasons for the states that are not healthy, worst first.
 *
 * @param findings the findings from which `status` was derived, after `groupByCause`
 */
export function listCauses(
  status: DeploymentStatus,
  findings: readonly DoctorFinding[],
  paths: readonly PathGroup[],
  muted: readonly DoctorFinding[] = [],
): TopologyCause[] {
  const faults = findings.flatMap((finding, index): TopologyCause[] => {
    const { text, paths, since } = finding;
    const state = getFindingState(finding);
    if (state === "healthy" || isViolation(finding)) return [];
    const zones = listFindingZones(finding);
    return [
      { state, text, zones, affectedZones: paths?.zones ?? [], finding: index, ...describeCauseOnset(since) },
    ];
  });
  const hasUnreadDatabase = (zone: string | null) =>
    status.unavailable.some((unread) => unread.zone === zone);
  // An unreadable IC database is also the reason why the zones are unknown.
  const reasons: { text: string; subject: Health; zone?: string; isUnreadable: boolean }[] = [
    ...listUnavailableIc(status).map((database) => ({
      text: describeUnreachable(database),
      subject: status.ic,
      isUnreadable: true,
    })),
    ...status.zones.filter(isUnchecked).map((subject) => {
      const { text, zone } = subject;
      return { text, subject, zone, isUnreadable: hasUnreadDatabase(zone) };
    }),
    ...listTenantFaults(status)
      .filter(isUnchecked)
      .map((subject) => ({ text: subject.text, subject, isUnreadable: false })),
  ];
  const gapBySubject = new Map<Health, TopologyCause>();
  const gaps = [...groupByKeys(reasons, ({ text }) => [text])].map(([text, group]) => {
    const gap: TopologyCause = {
      state: "unknown",
      text,
      zones: group.flatMap(({ zone }) => zone ?? []),
      affectedZones: [],
      ...(group.some(({ isUnreadable }) => isUnreadable) && { isUnreadable: true }),
    };
    for (const { subject } of group) if (isUnchecked(subject)) getOrCreate(gapBySubject, subject, () => gap);
    return gap;
  });
  const all = [
    ...faults,
    ...gaps,
    ...listPathCauses([...faults, ...gaps], paths, findings, muted, hasUnreadDatabase),
  ];
  const sorted = HEALTH_STATES.flatMap((state) => all.filter((cause) => cause.state === state));
  const findReported = (member: "id" | "code", value: string | undefined) =>
    sorted.find(({ finding }) => finding !== undefined && findings[finding]?.[member] === value);
  // A tenant refers to a single finding, which `groupByCause` may have combined with others.
  const findCause = (subject: Health) =>
    gapBySubject.get(subject) ??
    findReported("id", subject.findingId) ??
    findReported("code", subject.code) ??
    sorted.find(({ state }) => state === subject.state);
  const named = new Set([
    ...listVerdictSubjects(status).map(findCause),
    sorted.find(breaksPaths),
    ...all.slice(faults.length + gaps.length),
  ]);
  return sorted.map((cause) => (named.has(cause) ? { ...cause, isMain: true } : cause));
}

/** Converts `DoctorFinding.since` to the members of a cause. */
export function describeCauseOnset(since: DoctorFinding["since"]): CauseOnset {
  if (since === undefined) return {};
  return since === null ? { predatesMonitor: true } : { since };
}

const breaksPaths = ({ affectedZones }: TopologyCause) => affectedZones.length > 0;

/** Explains the broken and unknown paths if none of `causes` does. The verdict counts them although they change no state. */
function listPathCauses(
  causes: readonly TopologyCause[],
  paths: readonly PathGroup[],
  findings: readonly DoctorFinding[],
  muted: readonly DoctorFinding[],
  hasUnreadDatabase: (zone: string | null) => boolean,
): TopologyCause[] {
  const describeReporter = (cause: PathCause): CauseOnset & Pick<TopologyCause, "isMuted"> => {
    const ids = listFaultIds(cause);
    const reporter = [...findings, ...muted].find(({ faults }) => faults?.some((id) => ids.includes(id)));
    return {
      ...describeCauseOnset(reporter?.since),
      ...(reporter && muted.includes(reporter) && { isMuted: true }),
    };
  };
  const explain = (state: Health["state"], isCounted: (group: PathGroup) => boolean) =>
    (paths.find((group) => isCounted(group) && group.causes.length > 0)?.causes ?? [])
      .slice(0, 1)
      .map((cause) => ({
        state,
        text: describeCause(cause),
        zones: [],
        affectedZones: [],
        ...describeReporter(cause),
        ...(cause.cause === "zone-unavailable" &&
          hasUnreadDatabase(cause.zone) && { isUnreadable: true as const }),
      }));
  return [
    ...(causes.some(breaksPaths) ? [] : explain("degraded", ({ verdict }) => isBroken(verdict))),
    ...(causes.some(({ state }) => state === "unknown")
      ? []
      : explain("unknown", ({ verdict }) => verdict === "unknown")),
  ];
}

/** @param findings the findings before `groupByCause`, which combines the violations that have one cause */
export function listViolatedAssertions(findings: readonly DoctorFinding[]): ViolatedAssertion[] {
  return findings.filter(isViolation).map(({ rows, text, since }) => ({
    transitSwitch: rows[0]?.name ?? "",
    text,
    ...describeCauseOnset(since),
  }));
}
