/** Restricts a state to some routing domains. */

import { listLoadBalancers, listRouterPorts } from "#core/model/index";
import { findAttachedSwitch, isExternalPort } from "#core/model/routing/next-hops";
import { MAX_PORTS_OPTION, MAX_ROUTES_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch, PortGroup } from "#core/schema/nb";
import { is, requireArguments } from "#core/util/arguments";
import { createUnknownNameError } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import { getDomainRows } from "../domains/domain-rows.ts";
import type { ZoneRouter } from "../domains/local-parts.ts";
import type { RoutingDomain, RoutingDomainMember } from "../domains/routing-domains.ts";
import { findRoutingDomain, hasTransit, listRoutingDomains } from "../domains/routing-domains.ts";
import { findSharedTransit } from "../domains/shared-transits.ts";
import { uniteTenants } from "../domains/tenant-domains.ts";
import { findTenant } from "../domains/tenants.ts";
import { inheritDownGateways } from "../gateways/bypassed-gateways.ts";
import { findTenantNameTransit, listNamedMembers, listTenantNames } from "../names/tenant-names.ts";
import { expandTransitName, isRouterName } from "../names/transit-names.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { DOMAIN_SELECTOR, uniteSelectors } from "../state/deployment-scope.ts";
import type { DeploymentRows } from "../state/deployment-state.ts";
import { DEPLOYMENT, DeploymentState, isPeer, listUnavailableDatabases } from "../state/deployment-state.ts";
import { markIgnoredZones } from "./ignored-zones.ts";
import { RowCollector } from "./row-collector.ts";
import type { PartialRows } from "./scoped-database.ts";

/** The zone options that limit the rows of all domains together, and the IC-SB tables that they count. */
const SHARED_LIMITS = [
  [MAX_PORTS_OPTION, "Port_Binding"],
  [MAX_ROUTES_OPTION, "Route"],
] as const;

/** Checks whether a zone has a limit through which one routing domain can affect another. */
export function hasSharedLimit({ loadedZones }: DeploymentState): boolean {
  return [...loadedZones.values()].some(({ view }) =>
    SHARED_LIMITS.some(([option]) => option.get(view) !== null),
  );
}

/** Checks whether a zone exceeds such a limit, so that no routing domain can be evaluated on its own. */
export function exceedsSharedLimit(deployment: DeploymentState): boolean {
  return findExceededLimitError(deployment, RowCollector.search(deployment, {})) !== null;
}

/**
 * Returns a state with only the selected routing domains and the rows that belong to no domain, such as zones and
 * gateways. Every analysis gives the same answers about these domains as on the whole deployment.
 *
 * @throws ProblemError if a switch or router is unknown, or if a limit makes the domains depend on each other
 * @example const status = computeStatus(selectDomains(await session.read(), { switches: ["ts-blue"] }));
 */
export function selectDomains(deployment: DeploymentState, selector: DomainSelector): DeploymentState {
  requireArguments(arguments, { deployment: DEPLOYMENT, selector: is.required(DOMAIN_SELECTOR) });
  const { rows, error } = collectRows(deployment, selector);
  if (error !== null) throw error;
  return markIgnoredZones(inheritDownGateways(buildScopedState(deployment, selector, rows), deployment));
}

/**
 * Like `selectDomains`, but unknown names select nothing, the limits are not checked, and no zone becomes ignored. Only
 * the selected ports show which gateways are down, so that a simulation can move them.
 */
export function restrictToDomains(deployment: DeploymentState, selector: DomainSelector): DeploymentState {
  return buildScopedState(deployment, selector, RowCollector.search(deployment, selector));
}

/**
 * Lists the routing domains that contain the selected switches and routers. The result differs from
 * `selectDomains` in two ways:
 * - It omits the domains that are related only through a fault, such as a duplicate tunnel key.
 * - It ends at the shared transits of a selected tenant.
 *
 * @throws ProblemError if a switch or router is unknown
 */
export function listSelectedDomains(deployment: DeploymentState, selector: DomainSelector): RoutingDomain[] {
  requireKnownDomains(deployment, selector);
  const members = listSelectedMembers(deployment, selector);
  const domains = members.flatMap((member) => {
    const tenant = findTenant(deployment, member);
    return tenant?.ports.length
      ? uniteTenants(deployment, [tenant])
      : (findRoutingDomain(deployment, member) ?? []);
  });
  return [...new Set(domains)];
}

/** @throws ProblemError if a switch or router is unknown */
export function requireKnownDomains(deployment: DeploymentState, selector: DomainSelector): void {
  const rows = RowCollector.search(deployment, {});
  const error = listUnknownNameErrors(deployment, selector, rows).find((candidate) => candidate !== null);
  if (error !== undefined) throw error;
}

/**
 * Lists the domain members that a selector names. A name in `selector.switches` can stand for a transit
 * switch or a transit router, so both are listed, whether or not they exist. The name of a tenant stands for its routers.
 */
export function listSelectedMembers(
  deployment: DeploymentState,
  selector: DomainSelector,
): RoutingDomainMember[] {
  const rows = RowCollector.search(deployment, {});
  const { switches = [], routers = [] } = selector;
  return [
    ...switches.flatMap((text) => listNamedMembers(deployment, text)),
    ...[...switches.filter((text) => isRouterName(deployment, text)), ...routers]
      .flatMap((text) => rows.findRouters(text))
      .map(([zone, { _uuid }]): RoutingDomainMember => ({ kind: "router", zone: zone.name, uuid: _uuid })),
  ];
}

/** Two states of a deployment. */
interface DeploymentPair {
  readonly before: DeploymentState;
  readonly now: DeploymentState;
}

/**
 * Like `selectDomains`, for states that will be compared. A name need only exist in one state, and a router or
 * transit switch that is selected in one state is selected in both. A null `selector` selects everything.
 */
export function selectDomainsInBoth(pair: DeploymentPair, selector: DomainSelector | null): DeploymentPair {
  if (selector === null) return pair;
  const listErrors = (deployment: DeploymentState) =>
    listSelectionErrors(deployment, selector, RowCollector.search(deployment, selector));
  const earlierErrors = listErrors(pair.before);
  const error = listErrors(pair.now).find((candidate, i) => candidate !== null && earlierErrors[i] !== null);
  if (error) throw error;
  for (let members = selector, known = -1; ; ) {
    const select = (deployment: DeploymentState) =>
      buildScopedState(deployment, selector, RowCollector.search(deployment, members));
    const [before, now] = [select(pair.before), select(pair.now)];
    const { switches, routers } = listMembers([before, now]);
    if (switches.length + routers.length === known)
      return { before: inheritDownGateways(before, pair.before), now: inheritDownGateways(now, pair.now) };
    known = switches.length + routers.length;
    const rows = [before, now].flatMap((state) => selectCompared(state).rows ?? []);
    members = { switches: [...(selector.switches ?? []), ...switches], routers, rows };
  }
}

function listMembers(states: readonly DeploymentState[]) {
  const switches = states.flatMap(({ ic: { icNb, icSb } }) => [
    ...[...icNb.Transit_Switch, ...icNb.Transit_Router].map(({ name }) => name),
    ...[...icSb.Port_Binding].map((port) => port.transit_switch),
  ]);
  const routers = states.flatMap(({ zones }) =>
    [...zones.values()].flatMap((zone) =>
      isPeer(zone)
        ? []
        : [...zone.rows.nb.table("Logical_Router")].map(({ name, _uuid }) => `${zone.name}/${name || _uuid}`),
    ),
  );
  return { switches: [...new Set(switches)], routers: [...new Set(routers)] };
}

/** Returns the rows of the domains, the databases that lack some of them, and any reason why they cannot be selected. */
export function collectRows(deployment: DeploymentState, selector: DomainSelector, partial?: PartialRows) {
  const rows = RowCollector.search(deployment, selector, partial);
  const errors = rows.listIncomplete().length > 0 ? [] : listSelectionErrors(deployment, selector, rows);
  return { rows, missing: rows.listIncomplete(), error: errors.find((error) => error !== null) ?? null };
}

/**
 * Builds the state from the result of a complete search. The options are:
 * - `keepsOrder`: whether the rows keep their order, at the cost of a scan of each table. It is true by
 *   default, because analyses report the first of several equivalent rows.
 * - `shared`: a copy of the searched rows from which to build the state. Pass it if the state must stay valid
 *   after the searched rows change.
 */
export function buildScopedState(
  deployment: DeploymentState,
  selector: DomainSelector,
  rows: RowCollector,
  { keepsOrder = true, shared }: { keepsOrder?: boolean; shared?: DeploymentRows } = {},
): DeploymentState {
  const selected: DeploymentRows = {
    icNb: rows.icNb.toRowSource(keepsOrder, shared?.icNb),
    icSb: rows.icSb.toRowSource(keepsOrder, shared?.icSb),
    zones: rows.zones.map(({ nb, sb }, i) => ({
      nb: nb.toRowSource(keepsOrder, shared?.zones[i]?.nb),
      sb: sb.toRowSource(keepsOrder, shared?.zones[i]?.sb),
    })),
  };
  if (selector.isInterconnection) {
    const omittedDatapaths = rows.zones.map(({ nb }, i) => {
      const count = (table: "Logical_Switch" | "Logical_Router") =>
        selected.zones[i]?.nb.table(table).size ?? 0;
      const kept = count("Logical_Switch") + count("Logical_Router");
      return nb.listSwitchUuids().length + nb.listAll("Logical_Router").length - kept;
    });
    const { icNb, icSb } = shared ?? deployment.rows;
    return new DeploymentState({ ...deployment.dumps, omittedDatapaths }, { ...selected, icNb, icSb });
  }
  const { Transit_Switch: switches, Transit_Router: routers } = deployment.ic.icNb;
  const transitCount = deployment.scope?.transitCount ?? switches.size + routers.size;
  const scope = { selector, transitCount, assertedTransits: [...rows.assertedTransits] };
  return new DeploymentState({ ...deployment.dumps, scope }, selected);
}

/**
 * Returns a selector for the routers, switches and load balancers of the domains that have a transit switch or transit
 * router. In a later state, it distinguishes a row that was only disconnected from one that was deleted.
 */
export function selectAttached(deployment: DeploymentState): DomainSelector {
  const domains = listRoutingDomains(deployment).filter(hasTransit);
  const routers = domains.flatMap((domain) => domain.routers);
  const switches = domains.flatMap((domain) => domain.switches);
  const readRouters = getDomainRows(deployment, domains).listRouters();
  const loadBalancers = readRouters.flatMap(({ zone, view, router }) =>
    listLoadBalancers(view, router).map(({ _uuid: uuid }) => ({ zone, uuid })),
  );
  return {
    routers: routers.flatMap(({ zone, name }) => (name ? `${zone}/${name}` : [])),
    rows: [
      ...routers.map(({ zone, uuid }) => ({ zone, table: "Logical_Router", uuid })),
      ...switches.map(({ zone, uuid }) => ({ zone, table: "Logical_Switch", uuid })),
      ...loadBalancers.map(({ zone, uuid }) => ({ zone, table: "Load_Balancer", uuid })),
      ...readRouters.flatMap(listExternalRows),
    ],
  };
}

/** Lists a router's external networks and its ports on them. These rows belong to no domain, but paths end there. */
function listExternalRows({ zone, view, router }: ZoneRouter) {
  const ports = listRouterPorts(view, router).filter((port) => isExternalPort(view, port));
  const switches = ports.flatMap((port) => findAttachedSwitch(view, port) ?? []);
  const links = ports.flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name));
  return [
    ...switches.map(({ _uuid: uuid }) => ({ zone, table: "Logical_Switch", uuid })),
    ...links.map(({ _uuid: uuid }) => ({ zone, table: "Logical_Switch_Port", uuid })),
  ];
}

/** Like `selectAttached`, with the port groups, so that a group that has lost its members does not appear deleted. */
export function selectCompared(deployment: DeploymentState): DomainSelector {
  const rows = [...deployment.loadedZones.keys()].flatMap((zone) =>
    listAttachedPortGroups(deployment, zone).map(({ _uuid: uuid }) => ({ zone, table: "Port_Group", uuid })),
  );
  return uniteSelectors(selectAttached(deployment), { rows });
}

/** Lists the switches of a zone whose domain has a transit switch or transit router. */
export function listAttachedSwitches(deployment: DeploymentState, zone: string): LogicalSwitch[] {
  const table = deployment.loadedZones.get(zone)?.view.nb.Logical_Switch;
  return listRoutingDomains(deployment)
    .filter(hasTransit)
    .flatMap(({ switches }) => switches.flatMap(({ uuid }) => table?.get(uuid) ?? []));
}

/** Lists the port groups that have a member on such a switch. */
export function listAttachedPortGroups(deployment: DeploymentState, zone: string): PortGroup[] {
  const members = new Set(listAttachedSwitches(deployment, zone).flatMap(({ ports }) => ports));
  const groups = deployment.loadedZones.get(zone)?.view.nb.Port_Group ?? [];
  return [...groups].filter(({ ports }) => ports.some((port) => members.has(port)));
}

/** Returns an error or null for each switch and router of the selector, followed by one for the limits. */
function listSelectionErrors(deployment: DeploymentState, selector: DomainSelector, rows: RowCollector) {
  if (selector.isInterconnection) return [];
  return [...listUnknownNameErrors(deployment, selector, rows), findExceededLimitError(deployment, rows)];
}

function listUnknownNameErrors(deployment: DeploymentState, selector: DomainSelector, rows: RowCollector) {
  return [
    ...(selector.switches ?? []).map((text) => findUnknownSwitchError(deployment, text, rows)),
    ...(selector.routers ?? []).map((text) => findUnknownRouterError(deployment, text, rows)),
  ];
}

function findUnknownSwitchError(deployment: DeploymentState, text: string, rows: RowCollector) {
  const transit = findTenantNameTransit(deployment, text);
  if (isRouterName(deployment, text) && rows.findRouters(text).length > 0) return null;
  if (transit !== undefined)
    return listNamedMembers(deployment, text).length > 0
      ? null
      : createUnknownTenantError(deployment, text, transit);
  const { icSb, zones } = rows;
  const { icNb } = deployment.ic;
  const known = [...icNb.Transit_Switch, ...icNb.Transit_Router].map((row) => row.name);
  // Also accept a switch that was deleted from IC-NB, as long as IC-SB or a zone still has rows for it.
  const exists = (name: string) =>
    known.includes(name) ||
    icSb.list("Port_Binding", "transit_switch", name).length > 0 ||
    icSb.list("Datapath_Binding", "transit_switch", name).length > 0 ||
    zones.some(
      ({ nb }) => nb.list("Logical_Switch", "other_config", name, TRANSIT_SWITCH_KEY.name).length > 0,
    );
  return expandTransitName(deployment, text).some(exists) || !deployment.isAvailable("icNb")
    ? null
    : createUnknownNameError("transit switch or transit router", text, known.sort());
}

/** The owner in a tenant's name is stored in its zone, so the name may be correct if that zone is unreadable. */
function createUnknownTenantError(deployment: DeploymentState, text: string, transit: string) {
  const unread = listUnavailableDatabases(deployment).find(({ zone }) =>
    findSharedTransit(deployment, transit)?.ports.some((port) => port.zone === zone),
  );
  if (unread === undefined)
    return createUnknownNameError("tenant", text, [transit, ...listTenantNames(deployment, transit).sort()]);
  return new ProblemError(
    toPrintable(`cannot locate tenant ${text}: cannot read zone ${unread.zone}: ${unread.reason}`),
    {
      code: "unreachable",
      hints: [{ parts: ["select the whole switch with ", { option: "switches" }, " instead"] }],
    },
  );
}

function findUnknownRouterError(deployment: DeploymentState, text: string, rows: RowCollector) {
  if (rows.findRouters(text).length > 0) return null;
  const named = [...deployment.zones.keys()].find((zone) => text.startsWith(`${zone}/`));
  const unread = listUnavailableDatabases(deployment).find(
    ({ zone }) => zone !== null && zone === (named ?? zone),
  );
  if (unread !== undefined)
    return new ProblemError(
      toPrintable(`cannot locate router ${text}: cannot read zone ${unread.zone}: ${unread.reason}`),
      {
        code: "unreachable",
        hints: [{ parts: ["select its transit switch with ", { option: "switches" }, " instead"] }],
      },
    );
  const known = rows.zones.flatMap(({ name: zone, nb }) =>
    nb.listAll("Logical_Router").map(({ name }) => (text.includes("/") ? `${zone}/${name}` : name)),
  );
  return createUnknownNameError("router", text, [...new Set(known)].sort());
}

/** Above a limit, the rows of other domains decide which rows of the selected domains a zone imports. */
function findExceededLimitError({ loadedZones }: DeploymentState, { icSb }: RowCollector) {
  for (const { name, view } of loadedZones.values())
    for (const [option, table] of SHARED_LIMITS) {
      const limit = option.get(view);
      if (limit === null) continue;
      const owners = icSb.listAll(table).map((row) => row.availability_zone);
      const exceeds = (zone: string) =>
        zone !== view.zone && owners.filter((owner) => owner === zone).length > limit;
      if ([...new Set(owners)].some(exceeds))
        return new ProblemError(
          `cannot evaluate a routing domain on its own: the ${option.name} limit of zone ${name} is exceeded, and all domains share it`,
          {
            code: "failed-precondition",
            hints: [{ parts: ["omit ", { option: "switches" }, " and ", { option: "routers" }] }],
          },
        );
    }
  return null;
}
