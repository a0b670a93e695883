import { hasGatewayDrainRecord } from "#core/model/index";
import { compareNatural } from "#core/util/natural-order";
import { suggestArgv } from "#core/util/suggested-commands";
import { usesIpsec } from "#deployment/gateways/tunnels";
import { listZoneComponents } from "#deployment/liveness/zone-components";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView, isLoaded, isPeer, iterateDumps } from "#deployment/state/deployment-state";
import type { DoctorFinding, DoctorReport } from "../doctor/index.ts";
import { groupByCause } from "../doctor/index.ts";
import type { PathGroup } from "../paths/paths.ts";
import { listTenantNetworks } from "../reachability/index.ts";
import type { DeploymentStatus, ZoneStatus } from "../status/health.ts";
import { getShownState, HEALTH_STATES, listTenantFaults } from "../status/health.ts";
import { listNextSteps } from "../status/next-steps.ts";
import { listSelectedPaths, omitOtherTenants, selectTransitStatuses } from "../status/selected-findings.ts";
import { deriveStatus, selectShownStatus } from "../status/status.ts";
import { markStoppedPaths } from "../status/stopped-paths.ts";
import { keepUnknownTenants } from "../status/tenant-states.ts";
import { summarizeStatus } from "../status/verdict.ts";
import { listCauses, listViolatedAssertions } from "./causes.ts";
import { buildDestinations } from "./destinations.ts";
import { FindingIndex } from "./finding-index.ts";
import { orderMatrix } from "./matrix-order.ts";
import type {
  Topology,
  TopologyGateway,
  TopologySelection,
  TopologyZone,
  TransitDatapath,
  TransitRoute,
} from "./model.ts";
import { indexTransitStates } from "./model.ts";
import { addMutedCounts } from "./muted-counts.ts";
import { buildTransitRoutes } from "./routes.ts";
import { addTenantLinks } from "./tenant-links.ts";
import { buildTenants } from "./tenants.ts";
import { buildTransits } from "./transits.ts";
import type { SelectedResults } from "./zone-selection.ts";
import { selectZoneResults } from "./zone-selection.ts";
import { summarizeZone } from "./zone-summary.ts";

/**
 * Builds the topology of a deployment. `report` must come from `runChecks` on the same deployment state.
 *
 * @param zones restricts the topology to the tenants that have a port in these zones
 * @param muted the findings that mutes have removed from `report`
 */
export function buildTopology(
  deployment: DeploymentState,
  report: DoctorReport,
  zones: readonly string[] = [],
  muted: readonly DoctorFinding[] = [],
): Topology {
  const shown = getTenantSelection(deployment) === null ? report : omitOtherTenants(deployment, report);
  return assembleTopology(deployment, shown, listSelectedPaths(deployment), zones, muted);
}

/** @internal Builds a topology from the results of an analysis. Its states, severities and path verdicts are those of `status`. */
export function assembleTopology(
  deployment: DeploymentState,
  wholeReport: DoctorReport,
  allPaths: readonly PathGroup[],
  selectedZones: readonly string[] = [],
  muted: readonly DoctorFinding[] = [],
): Topology {
  const selected = selectZoneResults(deployment, wholeReport, allPaths, selectedZones);
  const { report, hasTenant, hasPort } = selected;
  const paths = markStoppedPaths(selected.paths, report.findings);
  const status = deriveSelectedStatus(deployment, selected, wholeReport);
  const selection = describeSelection(deployment, selectedZones);
  const unchecked = new Set(
    report.skipped.flatMap(({ failed, zone, reason }) =>
      failed ? (zone === null ? reason : `${zone}: ${reason}`) : [],
    ),
  );
  const findings = groupByCause(deployment, report.findings);
  const findingIndex = new FindingIndex(deployment, findings);
  const faults = new Map(
    listTenantFaults(status).map(({ kind, name, state, text }) => [`${kind} ${name}`, { state, text }]),
  );
  const allTransits = buildTransits(deployment, findingIndex);
  const transits = allTransits
    .filter(({ name }) => hasTenant(name))
    .map((whole) => {
      const transit = { ...whole, ports: whole.ports.filter(({ name }) => hasPort(whole.name, name)) };
      const fault = faults.get(`transit-${transit.kind} ${transit.name}`);
      return fault === undefined ? transit : { ...transit, fault };
    });
  const tenantNames = new Set(status.transits.map(({ name }) => name));
  const isShown = (names: readonly string[]) =>
    selection === null || names.some((name) => tenantNames.has(name));
  const { destinations, prefixLists } = buildDestinations(deployment, paths, isShown);
  const tenants = buildTenants(deployment, status, { transits, destinations }, findingIndex);
  const shown = selectShownStatus(deployment, status);
  const judged = { ...status, zones: shown.zones };
  const causes = listCauses(judged, findings, paths, muted);
  const zones = status.zones.map((zone) => ({
    ...buildZone(deployment, zone, findingIndex),
    ...summarizeZone(status, zone, transits, causes),
  }));
  const { routes, ruleChains } = buildTransitRoutes(deployment, allTransits, hasPort);
  const networks = listTenantNetworks(deployment).filter((network) => isShown(network.tenants));
  const timestamps = [...iterateDumps(deployment.dumps)].map(([, dump]) => dump.timestamp).sort();
  const topology: Topology = {
    state: shown.state,
    timestamp: timestamps.at(-1) ?? null,
    ...(selection && { selection }),
    ...(unchecked.size > 0 && { uncheckedReasons: [...unchecked] }),
    verdict: summarizeStatus(judged, selection !== null),
    causes,
    violatedAssertions: listViolatedAssertions(report.findings),
    ...(status.ic.impact && { impact: status.ic.impact }),
    nextSteps: listNextSteps(judged),
    ...arrangeTopology(zones, transits, indexTransitStates(tenants)),
    tenants: addTenantLinks(
      deployment,
      tenants,
      markStoppedPaths(allPaths, wholeReport.findings),
      selectedZones,
    ),
    ruleChains,
    routes: routes.toSorted(byPrefix),
    networks,
    destinations,
    prefixLists,
    traceCommand: suggestArgv("trace", "SOURCE", "TARGET"),
    findings,
    unavailable: status.unavailable,
  };
  return addMutedCounts(deployment, topology, muted);
}

function deriveSelectedStatus(
  deployment: DeploymentState,
  { report, hasZone, hasTenant }: SelectedResults,
  wholeReport: DoctorReport,
): DeploymentStatus {
  const own = deriveStatus(deployment, report);
  const status =
    report === wholeReport ? own : keepUnknownTenants(own, deriveStatus(deployment, wholeReport));
  const isNarrowed = getTenantSelection(deployment) !== null;
  const transits = isNarrowed ? selectTransitStatuses(deployment, status.transits) : status.transits;
  return {
    ...status,
    zones: status.zones.filter(({ zone }) => hasZone(zone)),
    transits: transits.filter(({ name, transit }) =>
      transit === undefined ? hasTenant(name) : hasTenant(transit, name),
    ),
    unavailable: status.unavailable.filter(({ zone }) => zone === null || hasZone(zone)),
  };
}

function describeSelection({ scope }: DeploymentState, zones: readonly string[]): TopologySelection | null {
  if (scope === null && zones.length === 0) return null;
  return { switches: scope?.selector.switches ?? [], routers: scope?.selector.routers ?? [], zones };
}

function buildZone(
  deployment: DeploymentState,
  { zone: name, steps, ...health }: ZoneStatus,
  findingIndex: FindingIndex,
): Omit<TopologyZone, "text" | "nextSteps"> {
  const { icSb, icSbIndexes } = deployment.ic;
  const zone = deployment.zones.get(name);
  const row = zone?.row;
  const view = findView(zone);
  const rows = row === undefined ? [] : [...icSbIndexes.gatewayByZone.find(row._uuid)];
  const suffix = view && usesIpsec(view) ? " with IPsec" : "";
  const gateways = rows.map(({ name, hostname, encaps }): TopologyGateway => {
    const tunnels = icSb.Encap.follow(encaps);
    return {
      name,
      hostname,
      tunnels: tunnels.map(({ type, ip }) => `${type} ${ip}${suffix}`).sort(),
      drained: view === undefined ? null : hasGatewayDrainRecord(view, name),
    };
  });
  return {
    name,
    loaded: isLoaded(zone),
    ...(isPeer(zone) && { peer: true }),
    state: getShownState(health),
    steps,
    components: zone === undefined ? [] : listZoneComponents(zone),
    gateways: gateways.sort((left, right) => byName(left, right)),
    findings: findingIndex.forZone(name, row?._uuid, ...rows.map(({ _uuid }) => _uuid)),
  };
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return compareNatural(left.name, right.name);
}

/** Gives routes a stable order. Rows arrive in UUID order, which differs between databases. */
function byPrefix(left: TransitRoute, right: TransitRoute): number {
  return (
    compareNatural(left.prefix, right.prefix) ||
    compareNatural(left.zone, right.zone) ||
    compareNatural(left.transitSwitch, right.transitSwitch)
  );
}

/**
 * Sorts zones, transit switches and transit routers by name, and then reorders them so that connected
 * elements are next to each other. Transit datapaths with a worse state come first.
 */
function arrangeTopology(
  zones: readonly TopologyZone[],
  transits: readonly TransitDatapath[],
  getState: ReturnType<typeof indexTransitStates>,
): Pick<Topology, "zones" | "transits"> {
  const columns = zones.toSorted(byName);
  const rows = transits.toSorted(byName);
  const positions = new Map(columns.map(({ name }, position) => [name, position]));
  const marks = rows.flatMap(({ ports }, row) =>
    [...new Set(ports.map(({ zone }) => positions.get(zone)))].flatMap((column) =>
      column === undefined ? [] : [[row, column] as const],
    ),
  );
  const order = orderMatrix(rows.length, columns.length, marks);
  const ranks = rows.map((transit) => HEALTH_STATES.indexOf(getState(transit)));
  return {
    zones: order.columns.flatMap((position) => columns[position] ?? []),
    transits: order.rows
      .toSorted((left, right) => (ranks[left] ?? 0) - (ranks[right] ?? 0))
      .flatMap((position) => {
        const transit = rows[position];
        return transit === undefined
          ? []
          : [{ ...transit, ports: sortPortsByZone(transit, order.columns, positions) }];
      }),
  };
}

function sortPortsByZone(
  { ports }: TransitDatapath,
  order: readonly number[],
  positions: ReadonlyMap<string, number>,
): TransitDatapath["ports"] {
  const ranks = new Map(order.map((column, rank) => [column, rank]));
  const rankOf = (zone: string) => ranks.get(positions.get(zone) ?? -1) ?? order.length;
  return ports.toSorted((left, right) => rankOf(left.zone) - rankOf(right.zone) || byName(left, right));
}
