/**
 * Derives the status of each zone and tenant from the `doctor` findings, so that a deployment never appears
 * healthier than the findings indicate.
 */

import type { DatabaseLiveness } from "#core/connection/database-liveness";
import type { FaultId } from "#core/model/diagnostics/faults";
import { isFaultOfKind } from "#core/model/diagnostics/faults";
import { SEQUENCE_NUMBERS_FEATURE } from "#core/model/index";
import { requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Fix } from "#core/util/problem";
import { hasTransit } from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import type { TagTenant } from "#deployment/domains/tag-tenants";
import { formatTenant, listTagTenants, listTenantPorts } from "#deployment/domains/tag-tenants";
import { hasTenants } from "#deployment/domains/tenant-transits";
import type { DrainedGateway } from "#deployment/gateways/gateway-drains";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import { describeUnreachable } from "#deployment/state/database-dump";
import type { DeploymentState, UnavailableDatabase, ZoneState } from "#deployment/state/deployment-state";
import {
  DEPLOYMENT,
  getDatabaseLiveness,
  isLoaded,
  listUnavailableDatabases,
} from "#deployment/state/deployment-state";
import { listSummarizedPaths, mergeBrokenPaths } from "../doctor/assessment/broken-paths.ts";
import { createFixCompleter } from "../doctor/assessment/loss-fixes.ts";
import { describeIcOutage } from "../doctor/facts/zones/zone-liveness.ts";
import type {
  BaselineOptions,
  Degradation,
  DoctorFinding,
  DoctorReport,
  Occurrences,
  PeerContact,
  StatusStage,
} from "../doctor/index.ts";
import {
  buildPeerContact,
  DOCTOR_CHECKS,
  getCheck,
  getFindingState,
  groupByCause,
  listFixesWithTrace,
} from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import { BASELINE_OPTIONS } from "../doctor/run/run-checks.ts";
import { countPaths } from "../paths/paths.ts";
import type { LossCounts, PathCounts } from "../paths/summary.ts";
import type { AssertionCounts } from "../reachability/index.ts";
import { listObservedTunnels } from "../trace/index.ts";
import type { AttributedFinding } from "./attribution.ts";
import { attributeFindings, checkSelectedTenants, selectTransitStatuses } from "./attribution.ts";
import type { ZoneMode } from "./stages.ts";
import { describeStage, getZoneMode, STATUS_STAGES } from "./stages.ts";
import type { ZoneVersions } from "./versions.ts";
import { detectVersions } from "./versions.ts";

/**
 * - `failed`: traffic that is configured to flow is lost, or changes cannot propagate.
 * - `unknown`: no failure was found, but some checks could not run, or no path of a routing domain can be evaluated.
 * - `degraded`: see `Degradation`.
 * - `healthy`: none of these. `doctor` may still report warnings and notes.
 * - `peer`: the zone is not configured, or only such zones use the tenant, and IC-SB shows no fault.
 */
export type HealthState = "healthy" | "degraded" | "failed" | "unknown" | "peer";

/** A health state and the main reason for it. */
export interface Health {
  readonly state: HealthState;
  /** Set if the state is `degraded`. */
  readonly reason?: Degradation;
  /** Describes the first finding, or summarizes the configuration if there is no finding. */
  readonly text: string;
  /** The code of the `doctor` check that reported the finding. */
  readonly code?: string;
  /** The commands that fix the finding. */
  readonly fix?: readonly Fix[];
  /** Present if the finding combines several findings with one cause. */
  readonly occurrences?: Occurrences;
  /** The next step if a peer must act. */
  readonly contact?: PeerContact;
  /** See `DoctorFinding.suspectZones`. */
  readonly suspectZones?: readonly string[];
  /** See `DoctorFinding.since`. */
  readonly since?: string | null;
}

/** The health of one part of a zone. */
export interface StageResult extends Health {
  readonly stage: StatusStage;
}

/** The health of one zone. It equals the health of the zone's worst stage. */
export interface ZoneStatus extends Health {
  readonly zone: string;
  readonly mode: ZoneMode;
  /** Set if the zone is healthy, but a fault in another zone or in the IC databases breaks its paths. */
  readonly isAffected?: true;
  /** Set if the zone has failed or is unknown only for some tenants, as with a failed tunnel. The others keep their states. */
  readonly isConfined?: true;
  /** Set if the zone is a peer whose controller did not respond to `--probe`, and is not known to have failed. */
  readonly isSilent?: true;
  /** The value is null if the zone's databases were not read. */
  readonly drainedGateways: readonly DrainedGateway[] | null;
  readonly steps: readonly StageResult[];
  readonly versions: ZoneVersions;
  /** Whether the controller, ovn-northd and the gateways are working, regardless of muted findings. */
  readonly liveness: Omit<ZoneLiveness, "zone" | "configIndex">;
}

/** The health of a transit switch, a transit router, a tenant that a route tag defines, or a detached router. */
export interface TenantStatus extends Health {
  readonly kind: "transit-switch" | "transit-router" | "route-tag" | "router";
  /** The name has the form SWITCH/TAG for the kind `route-tag`, and ZONE/ROUTER for a detached router. */
  readonly name: string;
  /** For the kind `route-tag`, the transit switch. The state of that switch omits the faults of single tenants. */
  readonly transit?: string;
  /** For the kind `route-tag`, the tag; null for the ports that have no tag, or whose tag is unknown. */
  readonly tag?: string | null;
  /**
   * `tenant` means that the fault is in a tenant's own rows, and does not count against a zone. `zone` means that
   * the state follows from that of a zone or of the IC databases, as it always does in a deployment with one
   * tenant. The value is null if the state is `healthy`.
   */
  readonly cause: "tenant" | "zone" | null;
}

/** The findings that belong to no zone, and a summary of the IC databases. */
export interface IcStatus extends Health {
  readonly transitSwitches: number;
  readonly transitRouters: number;
  readonly routes: number;
  /** The sequence number that zones must acknowledge, or null if the schemas have no sequence number. */
  readonly nbIcCfg: number | null;
  /** The effect on traffic, as a sentence. Set if an IC database is unreachable or not working. */
  readonly impact?: string;
  /** The quorum and the members of each database. */
  readonly databases: Readonly<Record<"icNb" | "icSb", DatabaseLiveness>>;
}

/** The health of each part of a deployment. */
export interface DeploymentStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: IcStatus;
  /** All transit switches and transit routers. A switch is followed by the tenants that route tags define on it. */
  readonly transits: readonly TenantStatus[];
  /** The routers that have a fault of their own, and no connection to the transit switch that the fault concerns. */
  readonly detachedRouters: readonly TenantStatus[];
  /**
   * The number of paths between all zones with each verdict; null if the paths could not be evaluated. A path that a
   * finding reports as closed or removed counts as broken.
   */
  readonly paths: PathCounts | null;
  /** How many of the broken paths only wait for the next run of `sync` from cron. Absent if none does. */
  readonly waitingPaths?: number;
  /** The paths that deliver less than in the baseline. Absent without a baseline; null if no path could be evaluated. */
  readonly losses?: LossCounts | null;
  /** Absent if there are no assertions. */
  readonly assertions?: AssertionCounts;
  /**
   * The tunnels between the active gateways of the selected zones and other zones. The state is `unknown` without a
   * current record of `gateway ping --watch`.
   */
  readonly tunnels?: readonly {
    readonly gateways: readonly [string, string];
    readonly state: "up" | "down" | "unknown";
    /** Set if a missing reply was ignored, because the configuration drops the probes. */
    readonly dropsProbes?: true;
  }[];
  /** The databases that could not be read. */
  readonly unavailable: readonly UnavailableDatabase[];
}

/** The result of `computeStatus`. */
export interface StatusReport extends DeploymentStatus {
  /**
   * The worst state of the zones, the tenants and the IC databases. It is `affected` if they are healthy, but a zone
   * that is not selected breaks their paths.
   */
  readonly state: HealthState | "affected";
}

/** @internal Lists the transit datapaths, tenants by tag and detached routers that have a fault of their own, worst first. */
export function listTenantFaults({ transits, detachedRouters }: DeploymentStatus): TenantStatus[] {
  const own = [...transits, ...detachedRouters].filter(({ cause }) => cause === "tenant");
  return HEALTH_STATES.flatMap((state) => own.filter((fault) => fault.state === state));
}

/** @internal Returns the worst state of the zones, the tenants' own faults and the IC databases. */
export function getWorstState(status: DeploymentStatus): HealthState {
  const states = [status.ic, ...status.zones, ...listTenantFaults(status)].map(({ state }) => state);
  if (status.zones.length === 0) states.push("unknown");
  return HEALTH_STATES.find((candidate) => states.includes(candidate)) ?? "unknown";
}

/** @internal Lists the IC databases that could not be read. */
export function listUnavailableIc({
  unavailable,
}: Pick<DeploymentStatus, "unavailable">): UnavailableDatabase[] {
  return unavailable.filter(({ zone }) => zone === null);
}

/**
 * Runs all checks of `ovn-icctl doctor` and summarizes them for each zone, like `ovn-icctl status`. No
 * findings are muted. Ignored zones and unselected tenants are omitted.
 * @example for (const { zone, state } of computeStatus(deployment).zones) console.log(zone, state);
 */
export function computeStatus(deployment: DeploymentState, options: BaselineOptions = {}): StatusReport {
  requireArguments(arguments, { deployment: DEPLOYMENT, options: BASELINE_OPTIONS });
  const report = checkSelectedTenants(deployment, DOCTOR_CHECKS, options);
  return selectShownStatus(deployment, deriveStatus(deployment, report));
}

/**
 * @internal Omits the zones and transit datapaths that the user has not selected, and adds the overall state.
 *
 * @param names the selected zones; by default, all that are not ignored
 */
export function selectShownStatus(
  deployment: DeploymentState,
  status: DeploymentStatus,
  names: readonly string[] = [],
): StatusReport {
  const isShown = (zone: string) =>
    names.length === 0 ? deployment.zones.get(zone)?.kind !== "ignored" : names.includes(zone);
  const shown = {
    ...status,
    zones: status.zones.filter(({ zone }) => isShown(zone)),
    transits: selectTransitStatuses(deployment, status.transits),
    tunnels: listObservedTunnels(deployment)
      .filter(({ ends }) => ends.some(({ zone }) => isShown(zone.name)))
      .map(({ gateways, state, dismissed }) => ({
        gateways,
        state,
        ...(dismissed.length > 0 && { dropsProbes: true as const }),
      })),
    unavailable: status.unavailable.filter(({ zone }) => zone === null || isShown(zone)),
  };
  const state = getWorstState(shown);
  const isAffected = state === "healthy" && shown.zones.some((zone) => zone.isAffected);
  return { state: isAffected ? "affected" : state, ...shown };
}

/**
 * @internal Summarizes a report, which must come from running all checks on `deployment`.
 * @param unscoped the state from which `deployment` was selected, if the caller has it
 */
export function deriveStatus(
  deployment: DeploymentState,
  {
    findings,
    skipped,
    paths,
    losses,
    assertions,
  }: Pick<DoctorReport, "findings" | "skipped" | "paths" | "losses" | "assertions">,
  unscoped = deployment,
): DeploymentStatus {
  const { icNb, icSb } = deployment.ic;
  // Complete the fixes before the findings are divided, because a loss and its port can have different owners.
  const faults = findings
    .filter((finding) => getFindingState(finding) !== "healthy")
    .map(createFixCompleter(findings));
  const attributed = attributeFindings(deployment.withOptionalIc(), faults, unscoped.withOptionalIc());
  const breaking = groupByKeys(attributed, ({ finding, isTenantFault }) =>
    isTenantFault ? [] : (finding.paths?.zones ?? []),
  );
  const byZone = groupByKeys(attributed, ({ zone, suspectZones, isTenantFault }) =>
    isTenantFault ? [] : (suspectZones ?? [zone !== null && deployment.zones.has(zone) ? zone : null]),
  );
  const getFindings = (zone: string | null) => (byZone.get(zone) ?? []).map(({ finding }) => finding);
  const unavailable = listUnavailableDatabases(deployment);
  const selection = getTenantSelection(deployment);
  const counts = {
    transitSwitches: [...icNb.Transit_Switch].filter(({ name }) => !selection?.excludesTransit(name)).length,
    transitRouters: [...icNb.Transit_Router].filter(({ name }) => !selection?.excludesTransit(name)).length,
    routes: [...icSb.Route].filter((route) => !selection?.excludesRoute(route)).length,
  };
  const transits = [
    formatCountedNoun(counts.transitSwitches, "transit switch", "transit switches"),
    formatCountedNoun(counts.transitRouters, "transit router"),
    formatCountedNoun(counts.routes, "route"),
  ];
  const icResults = [
    ...assessCauses(deployment, getFindings(null)),
    ...listUnavailableIc({ unavailable }).map((dump) => unknown(describeUnreachable(dump))),
  ];
  const icHealth = findWorst(icResults) ?? { state: "healthy", text: transits.join(", ") };
  // If the deployment has several tenants, the skipped checks of one transit switch or router count against
  // that tenant. Otherwise, they count against the zones, as findings do.
  const isTenantGap = skipped.some(({ transit }) => transit !== undefined) && hasTenants(deployment);
  const gaps = groupByKeys(
    [...skipped, ...listUndecidedOutages(unscoped, attributed)],
    ({ transit, tag }) => {
      if (!isTenantGap || transit === undefined) return [undefined];
      return [tag === undefined ? transit : formatTenant({ transit, tag })];
    },
  );
  const zones = [...deployment.zones.values()].map((zone): ZoneStatus => {
    const assess = (own: DoctorFinding[]) =>
      deriveZoneStatus(deployment, zone, own, gaps.get(undefined) ?? []);
    const status = markIfAffected(assess(getFindings(zone.name)), breaking.get(zone.name) ?? []);
    const zoneWide = (byZone.get(zone.name) ?? []).flatMap((own) => (own.isConfined ? [] : own.finding));
    return isDoubtful(status) && !isDoubtful(assess(zoneWide)) ? { ...status, isConfined: true } : status;
  });
  const byDomain = groupByKeys(attributed, ({ domains }) => domains);
  const byTransit = groupByKeys(attributed, (finding) =>
    finding.transits.filter((name) => !finding.tenants.some(({ transit }) => transit === name)),
  );
  const byTag = groupByKeys(attributed, (finding) => finding.tenants.map(formatTenant));
  const byDependent = groupByKeys(attributed, ({ dependents }) => dependents);
  const faultyTags = attributed.flatMap((finding) => finding.tenants);
  const tenants = listRoutingDomains(deployment).flatMap((domain) => {
    const domainStatus = { zones, ic: icHealth, used: listUsedZones(domain) };
    return listTenants(domain).flatMap(({ kind, name }): TenantStatus[] => {
      const shared = { ...domainStatus, outages: byDependent.get(name) ?? [] };
      const findings = (kind === "router" ? byDomain.get(domain) : byTransit.get(name)) ?? [];
      const ownGaps = gaps.get(name) ?? [];
      const tags = kind === "transit-switch" ? listShownTags(deployment, name, faultyTags) : [];
      const ofTags = tags.map((tenant): TenantStatus => {
        const own = [...findings, ...(byTag.get(formatTenant(tenant)) ?? [])];
        const used = listTagZones(deployment, tenant);
        const health = deriveTenantHealth(
          deployment,
          own,
          [...ownGaps, ...(gaps.get(formatTenant(tenant)) ?? [])],
          {
            ...shared,
            used,
          },
        );
        return { kind: "route-tag", name: formatTenant(tenant), transit: name, tag: tenant.tag, ...health };
      });
      return [{ kind, name, ...deriveTenantHealth(deployment, findings, ownGaps, shared) }, ...ofTags];
    });
  });
  const byRouter = groupByKeys(attributed, ({ detachedRouter }) =>
    detachedRouter === undefined ? [] : [detachedRouter],
  );
  for (const [name, own] of byRouter) {
    const shared = { zones, ic: icHealth, used: [], outages: [] };
    tenants.push({ kind: "router", name, ...deriveTenantHealth(deployment, own, [], shared) });
  }
  const impact = describeIcOutage(deployment);
  const pathCounts = paths && countLossesAsBroken(deployment, paths, findings, tenants);
  const waitingPaths = countWaitingPaths(findings, pathCounts, losses);
  return {
    zones,
    ic: {
      ...icHealth,
      ...(impact && { impact }),
      ...counts,
      nbIcCfg: deployment.ic.supports(SEQUENCE_NUMBERS_FEATURE)
        ? Number(icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0)
        : null,
      databases: {
        icNb: getDatabaseLiveness(deployment, "icNb"),
        icSb: getDatabaseLiveness(deployment, "icSb"),
      },
    },
    transits: tenants.filter(({ kind }) => kind !== "router"),
    detachedRouters: tenants.filter(({ kind, cause }) => kind === "router" && cause === "tenant"),
    paths: pathCounts,
    ...(waitingPaths > 0 && { waitingPaths }),
    ...(losses !== undefined && { losses }),
    ...(assertions && { assertions }),
    unavailable,
  };
}

/**
 * Counts the paths that a finding reports as closed or removed as broken. Their verdict cannot show the outage if a
 * filter, a policy or an ACL stops them, or if they no longer exist.
 */
function countLossesAsBroken(
  deployment: DeploymentState,
  verdicts: PathCounts,
  findings: readonly DoctorFinding[],
  tenants: readonly TenantStatus[],
): PathCounts {
  const stopped = findings.filter(({ grade }) => grade === "closed" || grade === "removed");
  const names = new Set(tenants.map(({ name }) => name));
  const counts = { ...verdicts };
  for (const set of new Set(stopped.flatMap(({ paths }) => listSummarizedPaths(paths)))) {
    // One finding can include the paths of tenants that are not selected.
    const isInScope = deployment.scope === null || set.transits.some((name) => names.has(name));
    if (!isInScope || getTenantSelection(deployment)?.excludesPaths(set) || set.after === "partly-broken")
      continue;
    // The monitor can have newer verdicts than losses.
    const count = Math.min(countPaths(set), set.after ? counts[set.after] : Number.POSITIVE_INFINITY);
    if (set.after) counts[set.after] -= count;
    counts.broken += count;
  }
  return counts;
}

/** Counts the broken paths that only wait for cron. A path that is known to have worked earlier stays broken. */
function countWaitingPaths(
  findings: readonly DoctorFinding[],
  paths: PathCounts | null,
  losses: LossCounts | null | undefined,
): number {
  const waiting = mergeBrokenPaths(findings.flatMap(({ paths }) => (paths?.isWaiting ? paths : [])));
  const lost = (losses?.closed ?? 0) + (losses?.removed ?? 0);
  return Math.min(waiting?.count ?? 0, (paths?.broken ?? 0) - lost);
}

/** @internal The tenant, the zone or the IC databases against which a finding counts. */
export interface FaultOwner {
  /** The identity of the finding. */
  readonly id: string;
  readonly kind: "tenant" | "zone" | "ic";
  /** Empty for the IC databases. Several suspect zones are separated by commas, so that they share one alert. */
  readonly name: string;
}

/** @internal Returns the owner of a finding. A tenant with several transit switches is named by the first one. */
export function getFaultOwner({ zones }: DeploymentState, fault: AttributedFinding): FaultOwner {
  const {
    finding: { id },
    isTenantFault,
    zone,
    suspectZones,
    tenants,
    transits,
    domains,
    detachedRouter,
  } = fault;
  if (!isTenantFault && suspectZones) return { id, kind: "zone", name: suspectZones.join() };
  if (!isTenantFault)
    return zone !== null && zones.has(zone) ? { id, kind: "zone", name: zone } : { id, kind: "ic", name: "" };
  const [name = ""] = [
    ...tenants.map(formatTenant),
    ...transits,
    ...(detachedRouter === undefined ? [] : [detachedRouter]),
    ...domains.flatMap(listTenants).map((tenant) => tenant.name),
  ];
  return { id, kind: "tenant", name };
}

/**
 * Returns a skipped check for each gateway fault that is attributed to a tenant, if only some routing domains
 * were read. The gateway may have failed for the unread tenants too, which would be a fault of the zone.
 */
function listUndecidedOutages(
  { scope }: DeploymentState,
  attributed: readonly AttributedFinding[],
): DoctorReport["skipped"] {
  if (scope === null) return [];
  const reason = "a port has no working gateway, and the ports of the other routing domains were not read";
  const isOfGateway = (id: FaultId) =>
    isFaultOfKind(id, "gateway-not-bound") || isFaultOfKind(id, "gateway-not-interconn");
  return attributed
    .filter(({ isTenantFault, finding }) => isTenantFault && finding.causedBy?.some(isOfGateway))
    .map(({ zone, finding }) => ({ zone, reason, failed: false, checks: [finding.code] }));
}

/**
 * All states, from worst to best. A zone whose state is unknown may have failed, so `unknown` is worse than
 * `degraded`.
 */
export const HEALTH_STATES: readonly HealthState[] = ["failed", "unknown", "degraded", "healthy", "peer"];

const MODE_TEXTS: Readonly<Record<ZoneMode, string | null>> = {
  active: null,
  peer: null,
  drained: "drained: advertises no routes until it is undrained",
  unattached: "not attached to a transit switch",
};

function deriveZoneStatus(
  deployment: DeploymentState,
  zone: ZoneState,
  findings: readonly DoctorFinding[],
  skipped: DoctorReport["skipped"],
): ZoneStatus {
  const gaps = skipped.filter((gap) => gap.zone === zone.name || (gap.zone === null && gap.failed));
  const mode = getZoneMode(deployment, zone);
  const normal = mode === "peer" ? "peer" : "healthy";
  const isProbed = deployment.dumps.liveness?.incremented === true;
  const isSilent = mode === "peer" && isProbed && zone.liveness.controller.state === "unknown";
  const doubts: Health[] = [];
  const steps = STATUS_STAGES.map((stage): StageResult => {
    const isInStage = (code: string | undefined) => code !== undefined && getCheck(code).stage === stage;
    const results: Health[] = [
      ...assessCauses(
        deployment,
        findings.filter(({ code }) => isInStage(code)),
      ),
      ...gaps.filter(({ checks }) => checks.some(isInStage)).map(({ reason }) => unknown(reason)),
      ...(isSilent && stage === "controller" ? assessSilentPeer(zone) : []),
    ];
    if (zone.row === undefined && stage !== "databases") results.push(unknown("the zone is not registered"));
    for (const result of results) if (result.code === undefined) doubts.push(result);
    return {
      stage,
      ...(findWorst(results) ?? { state: normal, text: describeStage(deployment, zone, stage) }),
    };
  });
  // The zone can be attached to transit switches outside of the selected routing domains.
  const modeText =
    mode === "unattached" && deployment.scope != null
      ? "no transit ports in the selected routing domains"
      : MODE_TEXTS[mode];
  const summary = steps.filter(({ stage }) => stage !== "databases" && stage !== "controller");
  // The findings come first, because `doctor` lists a cause before its effects.
  const health = findWorst([...assessCauses(deployment, findings), ...doubts]) ?? {
    state: normal,
    text: modeText ?? summary.map(({ text }) => text).join(", "),
  };
  const drainedGateways = isLoaded(zone) ? listGatewayDrains(deployment, zone) : null;
  const { activeController, controller, cronJob, northd, gateways } = zone.liveness;
  const liveness = { activeController, controller, ...(cronJob && { cronJob }), northd, gateways };
  return {
    zone: zone.name,
    ...health,
    ...(isSilent && { isSilent }),
    mode,
    drainedGateways,
    steps,
    versions: detectVersions(zone),
    liveness,
  };
}

/**
 * Returns the state `unknown` for a peer whose controller is able to respond, but has not responded. For
 * other controllers, a missing response is normal.
 */
function assessSilentPeer({ name, liveness: { controller } }: ZoneState): Health[] {
  if (controller.state !== "unknown" || controller.cause === undefined) return [];
  const text = `the controller ${controller.text}`;
  return [{ ...unknown(`${text}; ${controller.hint}`), contact: buildPeerContact(name, { text }) }];
}

/**
 * @internal Checks whether the state of a zone or of the IC databases makes that of their tenants `unknown`. The
 * findings of a failed component do not name every domain that it affects.
 */
export function isDoubtful({ state, isConfined }: Pick<ZoneStatus, "state" | "isConfined">): boolean {
  return !isConfined && (state === "failed" || state === "unknown");
}

/** @internal Lists the zones on which the state of a domain depends. */
export function listUsedZones({ routers, switches, unreadZones }: RoutingDomain): string[] {
  return [...new Set([...[...routers, ...switches].map(({ zone }) => zone), ...unreadZones])];
}

/** @internal Lists the zones on which the state of a tenant by tag depends. A port with an unknown tag may be its own. */
export function listTagZones(deployment: DeploymentState, tenant: TagTenant): string[] {
  const unknown = listTenantPorts(deployment, { ...tenant, tag: null }).filter((port) => !port.routerPort);
  return [...new Set([...listTenantPorts(deployment, tenant), ...unknown].map(({ zone }) => zone))];
}

/** Lists the tenants of a switch that have a port or a fault, sorted by name. */
function listShownTags(deployment: DeploymentState, name: string, faulty: readonly TagTenant[]): TagTenant[] {
  const all = [...listTagTenants(deployment, name), ...faulty.filter(({ transit }) => transit === name)];
  return [...new Map(all.map((tenant) => [tenant.tag, tenant])).values()].sort((left, right) =>
    compareNatural(formatTenant(left), formatTenant(right)),
  );
}

interface SharedStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: Health;
  /** The zones of the tenant's routing domain. */
  readonly used: readonly string[];
  /** The faults of the tunnels and gateways that the tenant uses. */
  readonly outages: readonly AttributedFinding[];
}

/** Lists the transit datapaths of a domain, or its first router if it has none. */
function listTenants(domain: RoutingDomain): Pick<TenantStatus, "kind" | "name">[] {
  const { transitSwitches, transitRouters, routers } = domain;
  if (!hasTransit(domain))
    return routers
      .slice(0, 1)
      .map(({ zone, name, uuid }) => ({ kind: "router", name: `${zone}/${name || uuid}` }));
  return [
    ...transitSwitches.map((name) => ({ kind: "transit-switch", name }) as const),
    ...transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
  ];
}

function deriveTenantHealth(
  deployment: DeploymentState,
  findings: readonly AttributedFinding[],
  gaps: DoctorReport["skipped"],
  { zones, ic, used, outages }: SharedStatus,
): Omit<TenantStatus, "kind" | "name"> {
  const listOutages = (state: HealthState) =>
    outages.filter(({ finding }) => getFindingState(finding) === state);
  const failedZones = listOutages("failed").flatMap(listFindingZones);
  const doubts = [
    ...zones
      .filter((zoneStatus) => isDoubtful(zoneStatus) || failedZones.includes(zoneStatus.zone))
      .filter(({ zone }) => used.includes(zone))
      .map(
        ({ zone, state }) =>
          `zone ${zone} ${state === "failed" ? "has failed" : "could not be fully checked"}`,
      ),
    ...(isDoubtful(ic) ? ["the IC databases have an error or were not read"] : []),
  ];
  const ownGaps = doubts.length > 0 ? [] : gaps;
  const own = findWorst([
    ...assessCauses(
      deployment,
      findings.filter(({ isTenantFault }) => isTenantFault).map(({ finding }) => finding),
    ),
    ...ownGaps.map(({ reason }) => unknown(reason)),
  ]);
  const inherited = findWorst([
    ...findings.filter(({ isTenantFault }) => !isTenantFault).map(({ finding }) => toHealth(finding)),
    ...listOutages("degraded").map(({ finding }) => toHealth(finding)),
    ...doubts.map(unknown),
  ]);
  let health: Omit<TenantStatus, "kind" | "name"> = {
    state: "healthy",
    text: "no errors or warnings",
    cause: null,
  };
  const isOfPeer = (name: string) => zones.some(({ zone, mode }) => zone === name && mode === "peer");
  if (used.length > 0 && used.every(isOfPeer))
    health = { state: "peer", text: "only peers use it", cause: null };
  if (inherited !== undefined) health = { ...inherited, cause: "zone" };
  if (own !== undefined && (own.state === "failed" || inherited?.state !== "failed"))
    health = { ...own, cause: "tenant" };
  return health;
}

/**
 * Returns the result with the worst state. If several results have that state, the first one is returned. The
 * number of other findings is appended to the result's text.
 */
function findWorst(results: readonly Health[]): Health | undefined {
  const [worst] = HEALTH_STATES.flatMap((state) => results.find((result) => result.state === state) ?? []);
  const others = results.filter((result) => result !== worst && result.code !== undefined).length;
  if (worst === undefined || others === 0) return worst;
  return { ...worst, text: `${worst.text} (and ${formatCountedNoun(others, "more finding")})` };
}

/** `HEALTH_STATES` with `affected`, worst first. */
export const SHOWN_STATES = ["failed", "unknown", "degraded", "affected", "healthy", "peer"] as const;

/** Returns the state that the web UI and the metrics show for a zone, as in the table of `status`. */
export function getShownState({
  state,
  isAffected,
}: Pick<ZoneStatus, "state" | "isAffected">): HealthState | "affected" {
  return state === "healthy" && isAffected ? "affected" : state;
}

function markIfAffected(status: ZoneStatus, faults: readonly AttributedFinding[]): ZoneStatus {
  if (status.state !== "healthy" || faults.length === 0) return status;
  const owners = new Set(
    faults.flatMap(({ zone, suspectZones }) => suspectZones ?? zone ?? "the IC databases"),
  );
  const names = [...owners].sort(compareNatural).join(", ");
  const isWaiting = faults.every(({ finding }) => finding.paths?.isWaiting);
  const text = `paths are ${isWaiting ? "waiting for the next sync" : "broken by a fault"} in ${names}`;
  return { ...status, isAffected: true, text };
}

function assessCauses(deployment: DeploymentState, findings: readonly DoctorFinding[]): Health[] {
  return groupByCause(deployment, findings).map(toHealth);
}

function toHealth(finding: DoctorFinding): Health {
  const { degrades: reason, text, code, fix, occurrences, contact, suspectZones, since } = finding;
  return {
    state: getFindingState(finding),
    ...(reason && { reason }),
    text,
    code,
    // A warning gets no command that changes forwarding, so the operator continues with `trace`.
    fix: finding.severity === "warning" ? listFixesWithTrace(finding) : fix,
    ...(occurrences && { occurrences }),
    ...(contact && { contact }),
    ...(suspectZones && { suspectZones }),
    ...(since !== undefined && { since }),
  };
}

function unknown(text: string): Health {
  return { state: "unknown", text };
}
