/** Decides whether a finding is the fault of a zone or of a tenant, which has its own transit switches or routers. */

import { isFaultOfKind } from "#core/model/diagnostics/faults";
import { selectDistinct } from "#core/util/group-by";
import { findIntendedSwitch } from "#deployment/domains/former-switches";
import { listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import { hasTransit } from "#deployment/domains/routing-domains";
import { listRowDomains, listRowMembers } from "#deployment/domains/row-domains";
import { hasTagRules, preferPrivate } from "#deployment/domains/shared-transits";
import { findRowPortName } from "#deployment/domains/tenant-domains";
import type { TenantShare } from "#deployment/domains/tenants";
import { findTenant, findTransitTenants, getTagShare, hasTenants } from "#deployment/domains/tenants";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { createCauseFinder } from "../doctor/causes.ts";
import type { DoctorFinding } from "../doctor/index.ts";
import { listObservedFaults, listObservedTunnels } from "../trace/index.ts";
import type { TenantBlame } from "./blamed-tenants.ts";
import { blameTenants } from "./blamed-tenants.ts";
import type { LostPort } from "./lost-ports.ts";
import { findLostPort, isLocated, isWithdrawal } from "./lost-ports.ts";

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
 * Lists the routing domains of a finding's rows. If some of them have a transit datapath, the others are
 * omitted.
 */
function listFindingDomains(deployment: DeploymentState, { rows }: DoctorFinding): RoutingDomain[] {
  const domains = [...new Set(rows.flatMap((row) => listRowDomains(deployment, row)))];
  return domains.some(hasTransit) ? domains.filter(hasTransit) : domains;
}
