/** Decides whether a finding is the fault of a zone or of a tenant, which has its own transit switches or routers. */

import { isFaultOfKind } from "#core/model/diagnostics/faults";
import type { Assertion } from "#core/model/transit/assertions";
import { splitEnd } from "#core/model/transit/assertions";
import { selectDistinct } from "#core/util/group-by";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import { findIntendedSwitch } from "#deployment/domains/former-switches";
import { listLinkedRouters, listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain, hasTransit, listTransits } from "#deployment/domains/routing-domains";
import { listRowDomains, listRowMembers } from "#deployment/domains/row-domains";
import { hasTagRules, preferPrivate } from "#deployment/domains/shared-transits";
import { findRowPortName, listRowTenantPorts } from "#deployment/domains/tenant-domains";
import type { Tenant, TenantShare } from "#deployment/domains/tenants";
import {
  findTenant,
  findTransitTenants,
  getTagShare,
  hasStatePerTransit,
  hasTenants,
  listDomainTenants,
  listTenantShares,
} from "#deployment/domains/tenants";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { isDomainTable } from "#deployment/scope/scoped-database";
import { listSelectedMembers } from "#deployment/scope/select-domains";
import type { TenantSelection } from "#deployment/scope/selected-tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listSummarizedPaths, summarizeBrokenPaths } from "../doctor/assessment/broken-paths.ts";
import { createCauseFinder } from "../doctor/causes.ts";
import type { DoctorCheck, DoctorFinding } from "../doctor/index.ts";
import { getCheck, getFindingState } from "../doctor/index.ts";
import { getAssertionKind } from "../doctor/model/check.ts";
import type { DoctorReport, InspectOptions } from "../doctor/run/run-checks.ts";
import { runChecks } from "../doctor/run/run-checks.ts";
import type { SkippedChecks } from "../doctor/run/skipped-checks.ts";
import { traceFix } from "../fixes/fixes.ts";
import type { PathGroup } from "../paths/paths.ts";
import { countByVerdict, noteLocalPaths } from "../paths/summary.ts";
import { analyzeReachability, countAssertions, evaluateAssertions } from "../reachability/index.ts";
import { listObservedFaults, listObservedTunnels } from "../trace/index.ts";
import type { TenantBlame } from "./blamed-tenants.ts";
import { blameTenants } from "./blamed-tenants.ts";
import type { LostPort } from "./lost-ports.ts";
import { findLostPort, isLocated, isWithdrawal, listDisconnectedPorts } from "./lost-ports.ts";

/** A finding, with the routing domains that its rows belong to, and the zone that can repair it. */
export interface AttributedFinding extends Pick<DoctorFinding, "zone" | "suspectZones"> {
  readonly finding: DoctorFinding;
  readonly domains: readonly RoutingDomain[];
  /** The transit switches and routers that the finding counts against. */
  readonly transits: readonly string[];
  /** The tenants of shared transits that the finding counts against. It does not count against the other tenants of their switch. */
  readonly tenants: readonly TenantShare[];
  readonly blame: TenantBlame;
  /** The port whose loss the finding reports, or is an effect of. */
  readonly lostPort: LostPort | undefined;
  /** The router that the finding counts against, as ZONE/ROUTER, if it concerns none of the router's remaining switches. */
  readonly detachedRouter: string | undefined;
  /** False if the finding counts against `zone`. */
  readonly isTenantFault: boolean;
  /** The transit datapaths that use the failed tunnel or gateway, whether or not their paths are known to be broken. */
  readonly dependents: readonly string[];
  /** Whether the finding concerns only `transits` and `dependents`, and leaves the other tenants' states unchanged. */
  readonly isConfined: boolean;
}

/**
 * Attributes each finding by its cause. It is a tenant's fault unless the cause is a component or a setting that all
 * tenants share, or is part of the failure of a whole zone or gateway.
 *
 * @param unscoped the state from which `deployment` was selected, which has the ports of the other tenants
 */
export function attributeFindings(
  deployment: DeploymentState,
  findings: readonly DoctorFinding[],
  unscoped = deployment,
): AttributedFinding[] {
  if (findings.length === 0) return [];
  const findCause = createCauseFinder(unscoped, findings);
  return findings.map((finding) => {
    // A withdrawn port belongs to a former tenant, even if the deployment has only one other.
    const hasSeveralTenants = hasTenants(deployment) || isWithdrawal(finding);
    const { root, outage } = findCause(finding);
    const isOwnShared = isSharedFault(deployment, finding);
    const isCauseShared = outage !== undefined || (root !== finding && isSharedFault(deployment, root));
    const lostPort =
      isOwnShared || isCauseShared
        ? undefined
        : (findLostPort(deployment, finding) ?? findLostPort(deployment, root));
    const blame = blameTenants(deployment, finding);
    const transits = listFindingTransits(deployment, finding, lostPort).filter(
      (name) => !blame.providers.some(({ privateTransits }) => privateTransits.includes(name)),
    );
    const { zone, suspectZones } = isCauseShared && !isOwnShared ? root : finding;
    const domains = listFindingDomains(deployment, finding);
    const dependents = listDependents(deployment, finding);
    // A controller or ovn-northd serves all tenants, even if only the rows of one show that it has stopped.
    const isOfDaemon = finding.faults?.some((id) => isFaultOfKind(id, "behind"));
    const isOfRows = !isOfDaemon && domains.length > 0 && transits.length > 0;
    return {
      finding,
      domains,
      transits,
      tenants: transits.flatMap((transit) => listFindingTenants(deployment, finding, transit, blame)),
      blame,
      lostPort,
      detachedRouter: nameDetachedRouter(deployment, finding, transits, lostPort),
      isTenantFault: hasSeveralTenants && !isOwnShared && !isCauseShared,
      // A fault of the IC databases would put the router's other switches in doubt.
      zone: zone ?? (lostPort?.hasOtherTransits ? lostPort.router.zone : null),
      ...(suspectZones && { suspectZones }),
      isConfined: isLocated(lostPort) || (hasSeveralTenants && (dependents !== null || isOfRows)),
      dependents: dependents ?? [],
    };
  });
}

/** Names a router that still has other switches, if none of the switches that its finding counts against exists. */
function nameDetachedRouter(
  deployment: DeploymentState,
  { rows }: DoctorFinding,
  transits: readonly string[],
  lostPort: LostPort | undefined,
): string | undefined {
  const { transitSwitchByName, transitRouterByName } = deployment.ic.icNbIndexes;
  if (transits.some((name) => transitSwitchByName.has(name) || transitRouterByName.has(name)))
    return undefined;
  const members = lostPort ? [lostPort.router] : rows.flatMap((row) => listRowMembers(deployment, row));
  const router = members.find(isRouter);
  const near = router === undefined ? [] : listNearestTransits(deployment, router);
  if (router === undefined || near.every((name) => transits.includes(name))) return undefined;
  const { zone, uuid } = router;
  return `${zone}/${deployment.loadedZones.get(zone)?.view.nb.Logical_Router.get(uuid)?.name || uuid}`;
}

function isRouter(member: RoutingDomainMember): member is RouterMember {
  return member.kind === "router";
}

const SHARED_FAULT_KINDS = ["behind", "gateway-not-working", "cut-off"] as const;

/** Checks whether a controller, ovn-northd, a gateway or a whole zone is at fault, or a row that belongs to no routing domain. */
function isSharedFault(deployment: DeploymentState, finding: DoctorFinding): boolean {
  const { faults = [], causedBy = [], rows } = finding;
  return (
    [...faults, ...causedBy.slice(0, 1)].some((id) =>
      SHARED_FAULT_KINDS.some((kind) => isFaultOfKind(id, kind)),
    ) ||
    rows.some(({ database, table }) => !isDomainTable(database, table)) ||
    !rows.some((row) => listRowDomains(deployment, row).length > 0)
  );
}

/** The tables whose rows belong to a switch, which the routers of many tenants can share. */
const SWITCH_TABLES: ReadonlySet<string> = new Set(["Logical_Switch", "Logical_Switch_Port", "Port_Binding"]);

/**
 * Lists the transit switches and routers that a finding counts against.
 *
 * - For a lost port, this is only the switch that the port has left. The router's other switches still work.
 * - For a port on the wrong switch, this is only the switch that the port was meant for, because the tenant
 *   of its current switch still works.
 * - Otherwise, the list has those that the finding's paths and rows name.
 * - A row of a router adds the router's own transit switches and routers, unless one of them is already
 *   named. Lost paths add none, because they name the switches that the router had when they worked.
 * - A row of a switch counts as a row of each of its routers, unless the paths show which of them need it.
 */
function listFindingTransits(
  deployment: DeploymentState,
  { zone, rows, paths, grade }: DoctorFinding,
  lostPort: LostPort | undefined,
): string[] {
  if (lostPort?.transit !== undefined) return [lostPort.transit];
  const view = deployment.loadedZones.get(zone)?.view;
  const intended = rows.flatMap(({ uuid }) => {
    const port = view?.nb.Logical_Router_Port.get(uuid);
    return (view && port && findIntendedSwitch(view, port)) ?? [];
  });
  if (intended.length > 0) return [...new Set(intended)];
  const hasPaths = paths !== undefined && paths.transits.length > 0;
  const members = rows.flatMap((row) => {
    const own = listRowMembers(deployment, row);
    return hasPaths && SWITCH_TABLES.has(row.table) ? own.filter((member) => !isRouter(member)) : own;
  });
  const named = new Set([
    ...(paths?.transits ?? []),
    ...members.flatMap((member) => (member.kind === "router" ? [] : member.name)),
  ]);
  if (lostPort?.hasOtherTransits || (grade !== undefined && named.size > 0)) return [...named];
  const implied = members.flatMap((member) => {
    const near = member.kind === "router" ? listOwnTransits(deployment, member) : [];
    return near.some((name) => named.has(name)) ? [] : preferPrivate(deployment, near);
  });
  return [...new Set([...named, ...implied])];
}

/** Lists the nearest transits of a router. If it has lost them all, lists those of its tenant. */
function listOwnTransits(deployment: DeploymentState, router: RouterMember): readonly string[] {
  const near = listNearestTransits(deployment, router);
  const tenant = near.length > 0 ? null : findTenant(deployment, router);
  if (tenant === null) return near;
  const lost = tenant.ports.filter(({ isLost }) => isLost).map(({ transit }) => transit);
  return lost.length > 0 ? lost : tenant.privateTransits;
}

/**
 * Lists the transit datapaths that use the tunnels or the gateway whose failure a finding reports. Returns null for
 * any other finding.
 */
function listDependents(
  deployment: DeploymentState,
  { faults = [], rows, zone }: DoctorFinding,
): string[] | null {
  if (!faults.some((id) => isFaultOfKind(id, "tunnel-down") || isFaultOfKind(id, "gateway-not-working")))
    return null;
  const own = listObservedFaults(deployment).filter(({ id }) => faults.includes(id));
  const pairs = new Set(own.flatMap(({ tunnels }) => tunnels.map(String)));
  if (pairs.size > 0)
    return listObservedTunnels(deployment).flatMap(({ gateways, transits }) =>
      pairs.has(String(gateways)) ? transits : [],
    );
  const state = deployment.zones.get(zone);
  const ports = state === undefined ? [] : listZoneTransitPorts(deployment, state);
  return ports.flatMap(({ active, transit }) => (rows.some(({ name }) => name === active) ? transit : []));
}

/** Returns an empty list if no row belongs to a tenant of the switch, so that the finding concerns all tenants. */
function listFindingTenants(
  deployment: DeploymentState,
  { rows }: DoctorFinding,
  transit: string,
  { culprits, victims }: TenantBlame,
): TenantShare[] {
  if (findTransitTenants(deployment, transit) === null) return [];
  const ports = [...culprits, ...victims].filter((port) => port.transit === transit);
  // A port that has lost its router port has lost its tag too.
  const isOfPort = rows.some((row) => findRowPortName(deployment, row) !== undefined);
  if (ports.length === 0 && isOfPort && hasTagRules(deployment, transit)) return [getTagShare(transit, null)];
  return selectDistinct(ports, ({ tenantName }) => tenantName).map(({ tenantName, tag }) => ({
    transit,
    tenantName,
    tag,
  }));
}

/**
 * Returns a test for the transit datapaths that `--switch` and `--router` select among the tenants of a domain. A
 * switch that has lost a port is selected with the port's router, but not with the other switches of its domain.
 */
function createSelectionTest(deployment: DeploymentState): (transit: string) => boolean {
  const selector = deployment.scope?.selector;
  if (selector === undefined) return () => true;
  const lostPorts = listDisconnectedPorts(deployment);
  const selected = listSelectedMembers(deployment, selector).flatMap((member) => {
    const domain = findRoutingDomain(deployment, member);
    const whole = domain !== null && !hasSeparateStates(deployment, domain) ? listTransits(domain) : null;
    if (member.kind !== "router")
      return [
        member.name,
        ...(whole ?? []).filter((name) => !lostPorts.some(({ transit }) => transit === name)),
      ];
    const left = lostPorts.filter(({ router }) => areLinked(deployment, member, router));
    return [
      ...(whole ?? listNearestTransits(deployment, member)),
      ...left.flatMap(({ transit }) => transit ?? []),
    ];
  });
  const selection = getTenantSelection(deployment);
  const shared = [...(selection?.named ?? [])].flatMap(({ ports }) => ports.map(({ transit }) => transit));
  const own = [...(selection?.named ?? [])].flatMap((tenant) =>
    hasStatePerTransit(deployment, tenant) ? [] : tenant.privateTransits,
  );
  // The state of a tenant on a shared transit can be that of its private transit.
  const named = [...new Set([...selected, ...shared])]
    .flatMap((transit) => listTenantShares(deployment, transit))
    .flatMap((share) => (selection?.excludesTenant(share) ? [] : share.tenantName));
  const all = new Set([...selected, ...shared, ...own, ...named]);
  return (transit) => all.has(transit);
}

/**
 * Checks whether a finding of a selected transit concerns the named tenants. A finding of a tenant that they are meant
 * to reach does, unless it is about that tenant's paths to others.
 */
function concernsNamedTenants(selection: TenantSelection, { finding, blame }: AttributedFinding): boolean {
  const ports = [...blame.culprits, ...blame.victims];
  const isNamed = (tenant: Tenant) => selection.named.has(tenant);
  if (ports.length === 0 || ports.some(({ tenant }) => isNamed(tenant)) || blame.providers.some(isNamed))
    return true;
  const isOfPaths = finding.paths !== undefined || getAssertionKind(getCheck(finding.code)) !== undefined;
  return !isOfPaths && !ports.some(selection.excludesTenant);
}

function hasSeparateStates(deployment: DeploymentState, domain: RoutingDomain): boolean {
  const tenants = listDomainTenants(deployment, domain);
  return tenants.length > 1 || tenants.some((tenant) => hasStatePerTransit(deployment, tenant));
}

function areLinked(deployment: DeploymentState, a: RouterMember, b: RouterMember): boolean {
  return listLinkedRouters(deployment, a).some(({ zone, uuid }) => zone === b.zone && uuid === b.uuid);
}

/**
 * Checks whether a finding that counts against no switch may concern a selected switch or router. A router that has
 * lost its only switch may belong to the selected tenant, unless that tenant only reuses the name. For a router with
 * other switches, the selected switch must use the subnet of the lost port.
 */
function mayConcern(
  deployment: DeploymentState,
  member: RoutingDomainMember,
  { finding, domains, lostPort }: AttributedFinding,
): boolean {
  const domain = findRoutingDomain(deployment, member);
  const isInDomain = domains.some((own) => own === domain);
  if (isRouter(member) || !lostPort?.hasOtherTransits) return isInDomain || !isWithdrawal(finding);
  return lostPort.candidates.includes(member.name);
}

/** Runs the checks, and applies `omitOtherTenants` to their report. */
export function checkSelectedTenants(
  deployment: DeploymentState,
  checks: readonly DoctorCheck[],
  options: InspectOptions,
): DoctorReport {
  return omitOtherTenants(deployment, runChecks(deployment, checks, options), options.baseline);
}

/**
 * Omits the findings of the tenants that were read only because they share a switch with the selected ones.
 *
 * @param baseline an earlier state, which still has the switches that a selected router has lost
 */
export function omitOtherTenants(
  deployment: DeploymentState,
  report: DoctorReport,
  baseline?: DeploymentState,
): DoctorReport {
  if (deployment.scope === null) return report;
  const tests = [deployment, ...(baseline ? [baseline] : [])].map(createSelectionTest);
  const isSelected = (transit: string) => tests.some((test) => test(transit));
  const selection = getTenantSelection(deployment);
  const isOfSelectedTenant = (transit: string, tenants: readonly TenantShare[]) => {
    const own = tenants.filter((tenant) => tenant.transit === transit);
    return own.length === 0 || own.some((tenant) => !selection?.excludesTenant(tenant));
  };
  const { selector } = deployment.scope;
  const mayBeSelected = (own: AttributedFinding) => {
    if (own.lostPort === undefined && !isWithdrawal(own.finding)) return true;
    const members = listSelectedMembers(deployment, selector);
    return members.length === 0 || members.some((member) => mayConcern(deployment, member, own));
  };
  const isShown = (own: AttributedFinding) =>
    (!own.isTenantFault && !isLocated(own.lostPort)) ||
    ((own.transits.length === 0 || own.detachedRouter !== undefined) && mayBeSelected(own)) ||
    (own.transits.some((name) => isSelected(name) && isOfSelectedTenant(name, own.tenants)) &&
      (selection === null || concernsNamedTenants(selection, own)));
  const attributed = attributeFindings(deployment, report.findings);
  const shown = attributed.filter(isShown).map(({ finding }) => finding);
  const findings = selection
    ? omitOtherEffects(deployment, selection, shown).flatMap((finding) => omitOtherPaths(selection, finding))
    : shown;
  const gaps = attributed
    .filter((finding) => !isShown(finding))
    .flatMap((finding) => listUnknownTagGaps(deployment, finding));
  const own =
    report.assertions &&
    evaluateAssertions(deployment).filter(
      ({ transitSwitch, assertion }) =>
        isSelected(transitSwitch.name) && isSelectedAssertion(deployment, assertion),
    );
  const paths = selection && report.paths && listSelectedPaths(deployment);
  const { hasLocalPaths: _, ...uncounted } = report;
  return {
    ...(paths ? { ...uncounted, paths: countByVerdict(paths), ...noteLocalPaths(paths) } : report),
    ...(own && { assertions: countAssertions(own) }),
    findings,
    skipped: [...report.skipped, ...selectDistinct(gaps, ({ reason }) => reason)].filter(
      ({ transit, tenant }) =>
        transit === undefined ||
        (isSelected(transit) &&
          (tenant === undefined || !selection?.excludesTenant({ transit, tenantName: tenant }))),
    ),
  };
}

/** Omits the effects that a shared fault has only on other tenants, provided that another finding reports the fault. */
function omitOtherEffects(
  deployment: DeploymentState,
  selection: TenantSelection,
  findings: readonly DoctorFinding[],
): DoctorFinding[] {
  const findCause = createCauseFinder(deployment, findings);
  const isOfOthers = (finding: DoctorFinding) => {
    const { root, outage } = findCause(finding);
    if (root === finding && outage === undefined) return false;
    const ports = finding.rows.flatMap((row) => listRowTenantPorts(deployment, row));
    const paths = listSummarizedPaths(finding.paths);
    return paths.length > 0
      ? paths.every(selection.excludesPaths)
      : ports.length > 0 && ports.every(selection.excludesTenant);
  };
  const own = new Set(findings.filter((finding) => !isOfOthers(finding)));
  const reported = new Set(Array.from(own, (finding) => findCause(finding).key));
  return findings.filter((finding) => own.has(finding) || !reported.has(findCause(finding).key));
}

/**
 * Restricts the paths of a finding that several tenants share, and its `trace` command, to the selected ones. Omits a
 * finding that only reports that the paths of other tenants wait for the next `sync`.
 */
function omitOtherPaths(selection: TenantSelection, finding: DoctorFinding): DoctorFinding | [] {
  const { paths, ...rest } = finding;
  const all = listSummarizedPaths(paths);
  const own = all.filter((set) => !selection.excludesPaths(set));
  if (paths === undefined || own.length === all.length) return finding;
  if (own.length === 0 && paths.isWaiting && finding.degrades === "paths-waiting") return [];
  const trace = own.flatMap(({ causes = [] }) => causes).find((cause) => cause.trace)?.trace ?? [];
  const replacement = trace.length > 0 ? [traceFix(trace)] : [];
  return {
    ...rest,
    ...(own.length > 0 && {
      paths: { ...paths, ...summarizeBrokenPaths(own, { isTotalLoss: paths.isTotalLoss, trace }) },
    }),
    fix: rest.fix.flatMap((command) => (command.argv[1] === "trace" ? replacement : command)),
  };
}

/** Checks whether an assertion names a selected tenant. One whose routers are all unknown may name any tenant. */
export function isSelectedAssertion(
  deployment: DeploymentState,
  { from, to }: Pick<Assertion, "from" | "to">,
): boolean {
  const selection = getTenantSelection(deployment);
  if (selection === null) return true;
  const tenants = [from, to].flatMap((end) =>
    findAssertedRouters(deployment, end).flatMap(
      ({ _uuid: uuid }) => findTenant(deployment, { kind: "router", zone: splitEnd(end).zone, uuid }) ?? [],
    ),
  );
  return tenants.length === 0 || tenants.some((tenant) => selection.named.has(tenant));
}

/**
 * Converts an omitted finding to skipped checks if it is about a port whose route tag cannot be read. The
 * port may belong to any tenant of its switch, so no tenant is known to be healthy. The finding itself stays
 * omitted, because its fix could change the rows of another tenant.
 */
function listUnknownTagGaps(
  deployment: DeploymentState,
  { finding, tenants }: AttributedFinding,
): SkippedChecks[] {
  if (getFindingState(finding) === "healthy") return [];
  const { zone, code, rows } = finding;
  const ports = rows.flatMap((row) => listRowTenantPorts(deployment, row));
  return tenants.flatMap(({ transit, tenantName }) => {
    if (
      tenantName !== getTagShare(transit, null).tenantName ||
      ports.some((port) => port.transit === transit && port.routerPort)
    )
      return [];
    const reason = `a port on ${transit} has a fault (${code}), and its tenant is unknown; check the whole switch`;
    return { zone, transit, reason, failed: false, checks: [code] };
  });
}

/** Omits the transit datapaths and the tenants that `--switch` and `--router` do not select. */
export function selectTransitStatuses<T extends { readonly name: string; readonly transit?: string }>(
  deployment: DeploymentState,
  statuses: readonly T[],
): T[] {
  const isSelected = createSelectionTest(deployment);
  const selection = getTenantSelection(deployment);
  return statuses.filter(({ name, transit }) =>
    transit === undefined
      ? isSelected(name)
      : isSelected(transit) && !selection?.excludesTenant({ transit, tenantName: name }),
  );
}

/** Lists the paths of a state, except those of the tenants that its scope excludes. */
export function listSelectedPaths(deployment: DeploymentState): readonly PathGroup[] {
  const selection = getTenantSelection(deployment);
  return analyzeReachability(deployment).groups.filter((paths) => !selection?.excludesPaths(paths));
}

/**
 * Lists the routing domains of a finding's rows. If some of them have a transit datapath, the others are
 * omitted.
 */
function listFindingDomains(deployment: DeploymentState, { rows }: DoctorFinding): RoutingDomain[] {
  const domains = [...new Set(rows.flatMap((row) => listRowDomains(deployment, row)))];
  return domains.some(hasTransit) ? domains.filter(hasTransit) : domains;
}
