/** The results of `status`, `doctor` and `gateway list` for a part of a deployment, in a form that can be merged. */

import { mergeBrokenPaths } from "#analysis/doctor/assessment/broken-paths";
import type { PathLoss } from "#analysis/doctor/baseline/comparison";
import { createPathMatcher } from "#analysis/doctor/confirmation/finding-confirmer";
import type { DoctorFinding, DoctorReport, FindingConfirmer, Mute } from "#analysis/doctor/index";
import { applyMutes, getFindingState } from "#analysis/doctor/index";
import { listFindingZones } from "#analysis/doctor/model/doctor-finding";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup, PathNetwork } from "#analysis/paths/paths";
import { isBroken, listEnds } from "#analysis/paths/paths";
import type { PathCounts } from "#analysis/paths/summary";
import { countAllPaths, countByVerdict } from "#analysis/paths/summary";
import type { AssertionState } from "#analysis/reachability/index";
import { attributeFindings } from "#analysis/status/attribution";
import type { FaultOwner } from "#analysis/status/fault-owners";
import { listFaultOwners } from "#analysis/status/fault-owners";
import type { ListedTransitPort } from "#analysis/status/gateways";
import { listGatewaysInSteps } from "#analysis/status/gateways";
import type { TenantStatus, ZoneStatus } from "#analysis/status/health";
import { getShownState, isDoubtful, SHOWN_STATES } from "#analysis/status/health";
import { deriveStatus } from "#analysis/status/status";
import { listShareZones, listUsedZones } from "#analysis/status/tenant-states";
import type { FaultId } from "#core/model/diagnostics/faults";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { SEVERITIES } from "#core/util/severity";
import type { Steps } from "#core/util/steps";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";

interface TenantSummary extends TenantStatus {
  /** The zones on which the state depends. */
  readonly zones: readonly string[];
}

/** Paths that the monitor has seen working, and that deliver less now. */
export interface LostPaths extends PathLoss {
  /** When the monitor first saw the loss, in ISO 8601 format. */
  readonly since: string;
  /** The identities of the findings that have reported the loss. */
  readonly findings?: readonly string[];
}

/**
 * The state of the paths of a loss finding, if they do not work again.
 *
 * - `lost`: they are still lost or unknown. Another finding may report them now.
 * - `retired`: they are gone, have a drained end, or are forbidden by an assertion.
 * - `expired`: the loss is no longer reported. It fails nothing and has lasted for 24 hours, or its paths were removed
 *   while the monitor was stopped.
 */
export type LossOutcome = "lost" | "retired" | "expired";

/** The health of some or all routing domains. It does not refer to the rows from which it was computed. */
export interface HealthSummary {
  readonly zones: readonly Pick<ZoneStatus, "zone" | "state" | "code" | "isAffected" | "isConfined">[];
  /** Whether the IC databases have an error or were not read. */
  readonly isIcDoubtful: boolean;
  /** All transit datapaths and tenants of shared transits, and the detached routers that have a fault. */
  readonly tenants: readonly TenantSummary[];
  /** The paths by the first of their `transits`, so that each path counts once. */
  readonly paths: readonly {
    readonly transit: string;
    /** Omits the broken paths that are muted or wait for cron. */
    readonly counts: PathCounts;
    readonly groups: readonly PathGroup[];
  }[];
  /** Whether a routing domain has no paths because a database was not read. */
  readonly hasUncountedPaths: boolean;
  readonly ports: readonly Pick<ListedTransitPort, "zone" | "name" | "transit" | "state">[];
  /** The confirmed findings that are not muted. */
  readonly findings: readonly DoctorFinding[];
  readonly mutedFindings: readonly DoctorFinding[];
  /** `name` is the transit switch that has the assertion. */
  readonly assertions: readonly {
    readonly name: string;
    readonly key: string;
    readonly state: AssertionState;
    readonly ends: Pick<Assertion, "from" | "to">;
  }[];
  /** The owners of the findings that fail or degrade a state. */
  readonly owners: readonly FaultOwner[];
  readonly skipped: DoctorReport["skipped"];
  /** The changes that a controller or ovn-northd has not applied in time, although it appears to work. */
  readonly overdueChanges: readonly { readonly zone: string | null; readonly key: string }[];
  /** Includes the paths whose findings are muted. */
  readonly lostPaths: readonly LostPaths[];
}

type Observation = Pick<
  ReturnType<FindingConfirmer["observe"]>,
  "report" | "reportsPaths" | "groups" | "pathsByFinding" | "assertions" | "overdue"
>;

/**
 * Summarizes an observation of `deployment`. If the paths were not evaluated, the result has only the findings and the
 * states that they cause.
 *
 * @param unscoped the state from which `deployment` was selected
 */
export function* summarizeHealth(
  deployment: DeploymentState,
  unscoped: DeploymentState,
  { report, reportsPaths, groups, pathsByFinding, assertions, overdue }: Observation,
  mutes: readonly Mute[],
): Steps<HealthSummary> {
  const ports = reportsPaths ? (yield* listGatewaysInSteps(deployment)).ports : [];
  yield;
  const { diagnosis } = applyMutes(report, mutes, new Date());
  const { findings } = diagnosis;
  const shown = new Set(findings);
  const { zones, ic, transits, detachedRouters } = deriveStatus(deployment, diagnosis, unscoped);
  const faults = findings.filter((finding) => getFindingState(finding) !== "healthy");
  const isReported = createPathMatcher(
    faults
      .filter(({ degrades }) => degrades !== "paths-waiting")
      .flatMap(({ id }) => pathsByFinding.get(id) ?? []),
  );
  const isKnown = ({ code, isAffected }: Pick<ZoneStatus, "code" | "isAffected">) =>
    reportsPaths || code !== undefined || isAffected;
  const listZones = ({ kind, name, transit = name }: TenantStatus) => {
    if (kind === "route-tag" || kind === "hub-tenant")
      return listShareZones(deployment, { transit, tenantName: name });
    const domain = kind === "router" ? null : findRoutingDomain(deployment, { kind, name });
    return domain === null ? [] : listUsedZones(domain);
  };
  return {
    zones: zones.filter(isKnown).map(({ zone, state, code, isAffected, isConfined }) => ({
      zone,
      state,
      ...(code && { code }),
      ...(isAffected && { isAffected }),
      ...(isConfined && { isConfined }),
    })),
    isIcDoubtful: isDoubtful(ic),
    tenants: [...transits, ...detachedRouters]
      .filter(isKnown)
      .map((tenant) => ({ ...tenant, zones: listZones(tenant) })),
    paths: [...groupByKeys(groups, ({ transits }) => transits.slice(0, 1))].map(([transit, own]) => ({
      transit,
      counts: countByVerdict(own.filter((group) => !isBroken(group.verdict) || isReported(group))),
      groups: own,
    })),
    hasUncountedPaths: reportsPaths && report.paths === null,
    ports: ports.map(({ zone, name, transit, state }) => ({ zone, name, transit, state })),
    findings,
    mutedFindings: report.findings.filter((finding) => !shown.has(finding)),
    assertions: assertions.map(({ transitSwitch: { name }, key, state, assertion: { from, to } }) => ({
      name,
      key,
      state,
      ends: { from, to },
    })),
    owners: attributeFindings(deployment.withOptionalIc(), faults, unscoped.withOptionalIc()).flatMap(
      (fault) => listFaultOwners(deployment, fault),
    ),
    skipped: report.skipped,
    lostPaths: [],
    overdueChanges: findings
      .filter(({ severity }) => severity === "error")
      .flatMap(({ id, zone }) => overdue.get(id)?.map((key) => ({ zone, key })) ?? []),
  };
}

/** Lists the paths of all routing domains of a summary. */
export function listPathGroups({ paths }: HealthSummary): PathGroup[] {
  return paths.flatMap(({ groups }) => groups);
}

/** Checks whether a summary is valid for the given mutes, because they hide exactly its muted findings. */
export function isValidForMutes({ findings, mutedFindings }: HealthSummary, mutes: readonly Mute[]): boolean {
  const { diagnosis } = applyMutes({ findings: [...findings, ...mutedFindings] }, mutes, new Date());
  return (
    diagnosis.findings.length === findings.length && findings.every((own, i) => own === diagnosis.findings[i])
  );
}

/** Omits the findings that report the given faults or their effects. A zone whose state they decided becomes unknown. */
export function omitFaults(health: HealthSummary, ended: readonly FaultId[]): HealthSummary {
  if (ended.length === 0) return health;
  const hasEnded = ({ faults = [], causedBy = [] }: DoctorFinding) =>
    [...faults, ...causedBy].some((id) => ended.includes(id));
  const reason = "a component has recovered, and the analysis is being repeated";
  const gaps = health.findings
    .filter(hasEnded)
    .flatMap((finding) => listFindingZones(finding).map((zone) => ({ zone, code: finding.code })))
    .filter(({ zone, code }) => health.zones.some((status) => zone === status.zone && code === status.code))
    .map(({ zone, code }) => ({ zone, reason, failed: false, checks: [code] }));
  return {
    ...health,
    zones: health.zones.map((status) =>
      gaps.some(({ zone }) => zone === status.zone) ? { zone: status.zone, state: "unknown" } : status,
    ),
    skipped: [...health.skipped, ...gaps],
    findings: health.findings.filter((finding) => !hasEnded(finding)),
  };
}

/**
 * Like `mergeHealth`, but also keeps the objects of summaries whose evidence is no longer valid, with unknown states.
 * For example, only such a summary has the paths to peers while IC-SB is down.
 */
export function mergeWithOutdated(
  current: readonly HealthSummary[],
  outdated: readonly HealthSummary[],
): HealthSummary {
  if (outdated.length === 0) return mergeHealth(current);
  const { tenants } = mergeHealth(outdated);
  // The name of a port depends on whether its zone was loaded, so equal names do not identify all duplicates.
  const listed = new Set<string>();
  const ports = [...current, ...outdated].flatMap((part, i) => {
    const added = part.ports.filter((port) => !listed.has(getAttachmentKey(port)));
    for (const port of added) listed.add(getAttachmentKey(port));
    return i < current.length ? [] : added;
  });
  const unknown: HealthSummary = {
    ...mergeHealth([]),
    tenants: tenants.filter(({ kind }) => kind !== "router").map(toUnknownTenant),
    ports: ports.map((port) => ({ ...port, state: "unknown" })),
  };
  const merged = mergeHealth([...current, unknown]);
  const byTransit = new Map(merged.paths.map((own) => [own.transit, own]));
  for (const earlier of outdated.flatMap(({ paths }) => paths))
    byTransit.set(earlier.transit, addUnknownPaths(earlier)(byTransit.get(earlier.transit) ?? NO_PATHS));
  return { ...merged, paths: [...byTransit.values()] };
}

type TransitPaths = HealthSummary["paths"][number];

const NO_PATHS: TransitPaths = { transit: "", counts: countByVerdict([]), groups: [] };

/**
 * Adds the earlier paths that the current ones omit, as unknown paths. The results are memoized, because each round
 * during an outage merges the paths of all shards again.
 */
const addUnknownPaths = memoizeByIdentity(({ transit, groups: earlier }: TransitPaths) =>
  memoizeByIdentity(({ groups, counts }: TransitPaths): TransitPaths => {
    // The networks of a zone that was read in only one of the two results have their routers only in that one.
    const unread = new Set(
      [...groups, ...earlier]
        .flatMap(listEnds)
        .flatMap((end) => (end.router === null && end.switch === undefined ? end.zone : [])),
    );
    const omitRouters = memoizeByIdentity((networks: readonly PathNetwork[]) =>
      unread.has(networks[0]?.zone ?? "") ? networks.map((own) => ({ ...own, router: null })) : networks,
    );
    const normalize = (group: PathGroup) => ({
      ...group,
      sources: omitRouters(group.sources),
      destinations: omitRouters(group.destinations),
    });
    const evaluated = new PathDivider(groups.map(normalize));
    const missing = earlier
      .map(normalize)
      .flatMap((group) =>
        evaluated
          .subtract(group)
          .map((set): PathGroup => ({ ...group, ...set, verdict: "unknown", causes: [], crossings: [] })),
      );
    const total = { ...counts, unknown: counts.unknown + countAllPaths(missing) };
    return { transit, counts: total, groups: [...groups, ...missing] };
  }),
);

function getAttachmentKey({ zone, transit }: HealthSummary["ports"][number]): string {
  return joinKey(zone ?? "", transit);
}

function toUnknownTenant({ kind, name, transit, tag, zones }: TenantSummary): TenantSummary {
  return {
    kind,
    name,
    ...(transit !== undefined && { transit }),
    ...(tag !== undefined && { tag }),
    zones,
    state: "unknown",
    text: "a zone or database has failed or was not checked",
    cause: "zone",
  };
}

/** Merges summaries. An object that several of them contain counts once, with its worst state. */
export function mergeHealth(parts: readonly HealthSummary[]): HealthSummary {
  const merge = <T>(
    select: (part: HealthSummary) => readonly T[],
    getKey: (item: T) => string,
    getRank?: (item: T) => number,
  ): T[] => selectDistinct(parts.flatMap(select), getKey, getRank);
  const byState = (health: Pick<ZoneStatus, "state" | "isAffected">) =>
    SHOWN_STATES.indexOf(getShownState(health));
  const zones = merge(
    (part) => part.zones,
    ({ zone }) => zone,
    byState,
  );
  // Derive the unknown tenants again from the merged zones. The failure of a zone may be visible in only one
  // part, for example as a change that ovn-northd does not apply.
  const doubtfulZones = new Set(
    parts.flatMap((part) => part.zones.filter(isDoubtful)).map(({ zone }) => zone),
  );
  const isIcDoubtful = parts.some((part) => part.isIcDoubtful);
  const becomesUnknown = (tenant: TenantSummary) =>
    tenant.state !== "failed" &&
    tenant.cause !== "tenant" &&
    (isIcDoubtful || tenant.zones.some((zone) => doubtfulZones.has(zone)));
  return {
    zones: zones.map(({ isConfined, ...status }) =>
      isConfined && !doubtfulZones.has(status.zone) ? { ...status, isConfined } : status,
    ),
    isIcDoubtful,
    tenants: merge(
      ({ tenants }) => tenants,
      ({ kind, name }) => joinKey(kind, name),
      byState,
    ).map((tenant) => (becomesUnknown(tenant) ? toUnknownTenant(tenant) : tenant)),
    paths: merge(
      ({ paths }) => paths,
      ({ transit }) => transit,
      ({ counts }) => counts.reachable + counts.peer,
    ),
    hasUncountedPaths: parts.some((part) => part.hasUncountedPaths),
    ports: merge(
      ({ ports }) => ports,
      ({ zone, name }) => joinKey(zone ?? "", name),
      ({ state }) => Number(state === "redundant"),
    ),
    findings: mergeFindings(parts.flatMap(({ findings }) => findings)),
    mutedFindings: mergeFindings(parts.flatMap(({ mutedFindings }) => mutedFindings)),
    assertions: merge(
      ({ assertions }) => assertions,
      ({ key }) => key,
    ),
    owners: parts.flatMap(({ owners }) => owners),
    skipped: merge(
      ({ skipped }) => skipped,
      (gap) => JSON.stringify(gap),
    ),
    overdueChanges: merge(
      ({ overdueChanges }) => overdueChanges,
      ({ key }) => key,
    ),
    lostPaths: parts.flatMap(({ lostPaths }) => lostPaths),
  };
}

/** Returns the most severe finding of each identity, with the paths of all parts, because a gateway serves many domains. */
function mergeFindings(findings: readonly DoctorFinding[]): DoctorFinding[] {
  const byId = groupByKeys(findings, ({ id }) => [id]);
  const bySeverity = ({ severity }: DoctorFinding) => -SEVERITIES.indexOf(severity);
  return selectDistinct(findings, ({ id }) => id, bySeverity).map((worst) => {
    const all = byId.get(worst.id)?.flatMap(({ paths }) => paths ?? []) ?? [];
    const paths =
      all.some((own) => own !== worst.paths) &&
      mergeBrokenPaths(selectDistinct(all, ({ transits }) => transits.join()));
    return paths ? { ...worst, paths } : worst;
  });
}
