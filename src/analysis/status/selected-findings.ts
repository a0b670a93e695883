/** Narrows a report to the tenants that `--switch` and `--router` select. */

import type { Assertion } from "#core/model/transit/assertions";
import { splitEnd } from "#core/model/transit/assertions";
import { selectDistinct } from "#core/util/group-by";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import { listLinkedRouters, listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain, listTransits } from "#deployment/domains/routing-domains";
import { listRowTenantPorts } from "#deployment/domains/tenant-domains";
import type { Tenant, TenantShare } from "#deployment/domains/tenants";
import {
  findTenant,
  getTagShare,
  hasStatePerTransit,
  listDomainTenants,
  listTenantShares,
} from "#deployment/domains/tenants";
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
import type { AttributedFinding } from "./attribution.ts";
import { attributeFindings } from "./attribution.ts";
import { isLocated, isWithdrawal, listDisconnectedPorts } from "./lost-ports.ts";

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
  if (member.kind === "router" || !lostPort?.hasOtherTransits) return isInDomain || !isWithdrawal(finding);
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
