/** Decides whether a finding is the fault of a zone or of a tenant, which has its own transit switches or routers. */

import { describeUnusableGateway } from "#core/model/chassis";
import { listAssignedGateways } from "#core/model/gateways";
import { memoizeByIdentity, routerPortRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { hasTransit } from "#deployment/domain-rows";
import { listInterconnectionPorts } from "#deployment/resolved-ports";
import type { RoutingDomain } from "#deployment/routing-domains";
import { findRoutingDomain, listRoutingDomains } from "#deployment/routing-domains";
import { listRowDomains, listRowMembers } from "#deployment/row-domains";
import { listSelectedMembers } from "#deployment/scope/select-domains";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { listNearestTransits, listTransits, preferPrivate } from "#deployment/tenant-transits";
import type { DoctorProblem } from "../doctor/index.ts";
import type { DoctorReport } from "../doctor/run-checks.ts";
import { getCheck } from "../doctor/run-checks.ts";
import { countAssertions, evaluateAssertions } from "../reachability/assertions.ts";

/** A finding, with the routing domains that its rows belong to. */
export interface AttributedProblem {
  readonly problem: DoctorProblem;
  readonly domains: readonly RoutingDomain[];
  /** The transit switches and routers that the finding counts against. */
  readonly transits: readonly string[];
  /** False if the finding counts against its zone, or against the IC databases. */
  readonly isTenantFault: boolean;
}

/** The groups of checks, and the tables, that describe components which all tenants share. */
const SHARED_GROUPS = new Set(["gateways", "zones", "servers"]);
const SHARED_TABLES = new Set(["NB_Global", "Availability_Zone", "Chassis", "Gateway", "Encap"]);

/** A conflict involves two domains. A finding about more of them has a common cause. */
const MAX_DOMAINS_PER_FAULT = 2;

/**
 * Attributes each finding. A finding is a tenant's fault if its rows belong to that tenant, unless it is the
 * symptom of a shared component that has failed.
 *
 * @param unscoped the state from which `deployment` was selected, which shows whether other tenants use a gateway
 */
export function attributeProblems(
  deployment: DeploymentState,
  problems: readonly DoctorProblem[],
  unscoped = deployment,
): AttributedProblem[] {
  if (problems.length === 0) return [];
  const hasSeveralTenants = hasTenants(deployment);
  const located = problems.map((problem) => {
    const domains = listProblemDomains(deployment, problem);
    const isShared =
      SHARED_GROUPS.has(problem.group) ||
      problem.rows.some(({ table }) => SHARED_TABLES.has(table)) ||
      domains.length === 0 ||
      domains.length > MAX_DOMAINS_PER_FAULT;
    return { problem, isShared, domains };
  });
  const failedZones = new Set(
    located.flatMap(({ problem, isShared }) =>
      isShared && problem.severity === "error" ? [problem.zone] : [],
    ),
  );
  const isSymptom = ({ code, zone, rows }: DoctorProblem) => {
    const check = getCheck(code);
    if (check.awaits !== undefined && (failedZones.has(zone) || failedZones.has(null))) return true;
    const state = unscoped.zones.get(zone);
    if (check.dependsOnGateway !== true || state === undefined) return false;
    return rows.some(({ uuid }) => getPortsOfFailedGateways(unscoped)(state).has(uuid));
  };
  return located.map(({ problem, domains, isShared }) => ({
    problem,
    domains,
    transits: listProblemTransits(deployment, problem),
    isTenantFault: hasSeveralTenants && !isShared && !isSymptom(problem),
  }));
}

export function hasTenants(deployment: DeploymentState): boolean {
  const { Transit_Switch: switches, Transit_Router: routers } = deployment.ic.icNb;
  const hasUnreadDomains = (deployment.scope?.transitCount ?? 0) > switches.size + routers.size;
  const domains = listRoutingDomains(deployment).filter(isInUse);
  return hasUnreadDomains || domains.length > 1 || domains.some((one) => hasSeparateRouters(deployment, one));
}

/** Checks whether a zone has routers that are attached to different transit datapaths, and not linked in the zone. */
function hasSeparateRouters(deployment: DeploymentState, { routers }: RoutingDomain): boolean {
  const byZone = groupByKeys(routers, ({ zone, name }) => (name === null ? [] : [zone]));
  return [...byZone.values()].some(
    (own) =>
      new Set(
        own.map(({ zone, uuid }) => listNearestTransits(deployment, { kind: "router", zone, uuid }).join()),
      ).size > 1,
  );
}

/** A row of a router counts against the router's own switches, unless a path or another row identifies one of them. */
function listProblemTransits(deployment: DeploymentState, { rows, paths }: DoctorProblem): string[] {
  const members = rows.flatMap((row) => listRowMembers(deployment, row));
  const named = new Set([
    ...(paths?.transits ?? []),
    ...members.flatMap((one) => (one.kind === "router" ? [] : one.name)),
  ]);
  const implied = members.flatMap((member) => {
    const near = member.kind === "router" ? listNearestTransits(deployment, member) : [];
    return near.some((name) => named.has(name)) ? [] : preferPrivate(deployment, near);
  });
  return [...new Set([...named, ...implied])];
}

/** Returns a test for the transit datapaths that `--switch` and `--router` select among the tenants of a domain. */
export function createSelectionTest(deployment: DeploymentState): (transit: string) => boolean {
  const selector = deployment.scope?.selector;
  if (selector === undefined) return () => true;
  const selected = listSelectedMembers(deployment, selector).flatMap((member) => {
    const domain = findRoutingDomain(deployment, member);
    if (domain !== null && !hasSeparateRouters(deployment, domain)) return listTransits(domain);
    return member.kind === "router" ? listNearestTransits(deployment, member) : member.name;
  });
  return (transit) => selected.includes(transit);
}

/** Omits the findings of the tenants that were read only because they share a hub with the selected ones. */
export function omitOtherTenants(deployment: DeploymentState, report: DoctorReport): DoctorReport {
  if (deployment.scope === null) return report;
  const isSelected = createSelectionTest(deployment);
  const problems = attributeProblems(deployment, report.problems)
    .filter(
      ({ isTenantFault, transits }) => !isTenantFault || transits.length === 0 || transits.some(isSelected),
    )
    .map(({ problem }) => problem);
  const own =
    report.assertions && evaluateAssertions(deployment).filter((one) => isSelected(one.transitSwitch.name));
  return {
    ...report,
    ...(own && { assertions: countAssertions(own) }),
    problems,
    skipped: report.skipped.filter(({ transit }) => transit === undefined || isSelected(transit)),
  };
}

function isInUse(domain: RoutingDomain): boolean {
  return hasTransit(domain) && domain.routers.length + domain.switches.length > 0;
}

/** A router without a transit datapath counts only if no row belongs to a domain that has one. */
function listProblemDomains(deployment: DeploymentState, { rows }: DoctorProblem): RoutingDomain[] {
  const domains = [...new Set(rows.flatMap((row) => listRowDomains(deployment, row)))];
  return domains.some(hasTransit) ? domains.filter(hasTransit) : domains;
}

const getPortsOfFailedGateways = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((zone: ZoneState) => findPortsOfFailedGateways(deployment, zone)),
);

/**
 * Returns the UUIDs of the router ports that are assigned to a failed gateway of the zone. A chassis that is missing
 * or is not a gateway counts only if several domains use it, because it is otherwise one tenant's mistake. A state
 * with only some domains cannot rule out other users.
 */
function findPortsOfFailedGateways(deployment: DeploymentState, zone: ZoneState): Set<string> {
  if (!isLoaded(zone)) return new Set();
  const { view, liveness } = zone;
  const portsByGateway = groupByKeys(
    [...view.nb.Logical_Router].flatMap((router) => listInterconnectionPorts(view, router)),
    (port) => listAssignedGateways(view, port).map(({ chassis }) => chassis),
  );
  const isShared = (ports: readonly LogicalRouterPort[]) => {
    const domains = new Set<RoutingDomain>();
    return ports.some((port) =>
      listRowDomains(deployment, routerPortRef(port)).some((one) => domains.add(one).size > 1),
    );
  };
  const failed = [...portsByGateway].filter(
    ([gateway, ports]) =>
      liveness.gateways.some((one) => one.name === gateway && one.liveness.state === "not-working") ||
      (describeUnusableGateway(view, gateway) !== null && (deployment.scope !== null || isShared(ports))),
  );
  return new Set(failed.flatMap(([, ports]) => ports.map(({ _uuid }) => _uuid)));
}
