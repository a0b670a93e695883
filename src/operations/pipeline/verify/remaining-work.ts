/**
 * Predicts the outcome of a request whose rows are already written. An earlier run may have been interrupted or
 * may have timed out, so an empty plan does not prove that the change is in effect.
 */

import { findPreferredGateway, resolvePortGateways } from "#core/model/gateways/gateways";
import { joinKey } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import type { ForwardingEntry, ForwardingState } from "#core/sync/impact/forwarding-state";
import { diffForwarding, getEntryKey } from "#core/sync/impact/forwarding-state";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listAttachedZones, listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { ChangePlan, ChangeRequest, ChangeScope, Component } from "../plan/change.ts";
import { classifyComponents } from "../plan/components.ts";
import type { ControllerWork, ControllerWrite } from "../simulate/controller-writes.ts";
import { omitUnusedCopies, subtractWrites } from "../simulate/controller-writes.ts";
import { summarizeForwarding } from "../simulate/deployment-forwarding.ts";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";

/** Returns the work within the request's scopes that the controllers and gateways have not done yet. */
export async function predictRemainingWork(
  deployment: DeploymentState,
  request: ChangeRequest,
): Promise<Pick<ChangePlan, "outcome" | "unknownZones" | "components">> {
  const scopes: readonly ChangeScope[] =
    request.scopes ?? request.edits.flatMap(({ zone }) => (zone === null ? [] : { zone }));
  if (scopes.length === 0) return { outcome: null, unknownZones: [], components: [] };
  const resolved = resolveScopes(deployment, scopes);
  const { zones, attachments } = resolved;
  // Do not simulate the controller of an unregistered zone outside the scopes. Such a zone has been removed,
  // or has not been started yet.
  const absent = [...deployment.zones.values()].filter(
    ({ name, row }) => row === undefined && !zones.includes(name),
  );
  const retiredZones = [...(request.retiredZones ?? []), ...absent.map(({ name }) => name)];

  const simulation = new SimulatedDeployment(deployment, retiredZones);
  const before = summarizeForwarding(simulation.getState());
  const { changed, writes } = await simulation.converge();
  const after = changed ? summarizeForwarding(simulation.getState()) : before;
  const backlog = omitUnusedCopies(simulation.getState(), {
    diff: diffForwarding(before, after),
    writes: subtractWrites(writes, new Map()),
  });
  const work = selectWork(deployment, resolved, backlog, after);
  const diff = { ...work.diff, added: new Map([...work.diff.added, ...attachments.flatMap(predictClaim)]) };
  const gatewayPorts = attachments.map(({ name }) => name);
  const configuredRows = new Set<string>(
    attachments.flatMap(({ binding, switchPort, routerPort }) =>
      [binding, switchPort, routerPort].flatMap((row) => row?._uuid ?? []),
    ),
  );
  const remaining = zones.filter((zone) => !retiredZones.includes(zone));
  const unknownZones = remaining.filter((zone) => deployment.isUnloaded(zone));
  const northds = remaining.flatMap((zone): Component[] =>
    unknownZones.includes(zone) ? [] : [{ zone, kind: "northd" }],
  );
  return {
    outcome: {
      steps: [],
      before,
      after,
      diff,
      writes: work.writes,
      gatewayPorts,
      listKnownProblems: null,
      configuredRows,
      retiredZones,
    },
    unknownZones,
    components: classifyComponents(deployment, northds, request, { affected: remaining, diff }),
  };
}

/** Returns a scope for each zone that is registered and readable. */
export function listZoneScopes({ loadedZones }: DeploymentState): { readonly zone: string }[] {
  return [...loadedZones.values()].flatMap(({ name, row }) => (row ? { zone: name } : []));
}

/** Returns a scope for each transit switch and transit router of a zone. */
export function listTransitScopes(deployment: DeploymentState, name: string): ChangeScope[] {
  const zone = deployment.zones.get(name);
  const ports = zone === undefined ? [] : listZoneTransitPorts(deployment, zone);
  return [...new Set(ports.map(({ transit }) => transit))].map((transit) => ({ zone: name, transit }));
}

interface ResolvedScopes {
  readonly scopes: readonly ChangeScope[];
  /** The zones of the scopes, and those that are attached to their transit switches and routers. */
  readonly zones: readonly string[];
  /** The ports of the routers that the scopes name. */
  readonly attachments: readonly ResolvedTransitPort[];
  /** The attachments, and all ports of the zones that are in scope as a whole. */
  readonly ports: readonly ResolvedTransitPort[];
}

function resolveScopes(deployment: DeploymentState, scopes: readonly ChangeScope[]): ResolvedScopes {
  const [transits, zones] = [new Set<string>(), new Set<string>()];
  const attachments: ResolvedTransitPort[] = [];
  const zonePorts: ResolvedTransitPort[] = [];
  const portsByZone = new Map<string, readonly ResolvedTransitPort[]>();
  for (const { zone: name, transit, router } of scopes) {
    if (transit !== undefined) transits.add(transit);
    const zone = name === undefined ? undefined : deployment.zones.get(name);
    if (zone === undefined) continue;
    zones.add(zone.name);
    const ports = portsByZone.get(zone.name) ?? listZoneTransitPorts(deployment, zone);
    portsByZone.set(zone.name, ports);
    for (const port of ports) {
      if (transit === undefined) zonePorts.push(port);
      else if (port.transit === transit && router !== undefined && port.router?.name === router)
        attachments.push(port);
    }
  }
  for (const { transit } of zonePorts) transits.add(transit);
  for (const transit of transits)
    for (const { name } of listAttachedZones(deployment, transit)) zones.add(name);
  return { scopes, zones: [...zones].sort(), attachments, ports: [...attachments, ...zonePorts] };
}

/**
 * Selects the part of the controllers' pending work that belongs to the scopes. Selecting by transit switch
 * would not be enough, because other tenants can use the same switch.
 */
function selectWork(
  { ic }: DeploymentState,
  { scopes, ports }: ResolvedScopes,
  { diff, writes }: ControllerWork,
  after: ForwardingState,
): ControllerWork {
  const keys = new Set(
    scopes.map(({ zone = "", transit = "", router = "" }) => joinKey(zone, transit, router)),
  );
  const hasScope = (zone: string, transit = "", router = "") => keys.has(joinKey(zone, transit, router));
  const isPort = ({ kind }: ForwardingEntry) =>
    kind === "port" || kind === "remote-port" || kind === "gateway";
  const names = new Set(ports.map(({ name }) => name));
  // Include every deleted port on the transit switches of the scopes that name no router. A deleted port no
  // longer shows which router it belonged to.
  const kept = new Set([...after.values()].flatMap(({ kind, name }) => (kind === "port" ? name : [])));
  const removed = [...diff.removed.values()].filter(({ transitSwitch }) =>
    scopes.some(({ transit = transitSwitch, router }) => router === undefined && transit === transitSwitch),
  );
  for (const entry of removed) if (isPort(entry) && !kept.has(entry.name)) names.add(entry.name);
  const routesToDeletedPorts = new Set(
    removed.filter(({ kind, nexthopPort }) => kind === "learned-route" && !nexthopPort),
  );
  const getRouteKey = ({ name, nexthopPort = "" }: ForwardingEntry) => joinKey(name, nexthopPort);
  const unpublished = new Set(
    [...diff.added.values(), ...diff.removed.values()].flatMap((entry) =>
      entry.kind === "advertisement" ? getRouteKey(entry) : [],
    ),
  );
  const includesEntry = (entry: ForwardingEntry) => {
    const { kind, zone, name, router, transitSwitch = "", nexthopPort = "" } = entry;
    if (names.has(isPort(entry) ? name : nexthopPort)) return true;
    if (kind === "learned-route" && unpublished.has(getRouteKey(entry))) return false;
    if (routesToDeletedPorts.has(entry)) return true;
    if (kind === "switch" || kind === "connected-route")
      return hasScope(zone) || hasScope("", kind === "switch" ? name : transitSwitch);
    return hasScope(zone) || (router !== undefined && hasScope(zone, transitSwitch, router));
  };
  const includesWrite = ({ row: { table, action, name, uuid } }: ControllerWrite) => {
    if (table !== "Route") return names.has(name) || (name !== "" && hasScope("", name));
    const route = action === "update" ? ic.icSb.Route.get(uuid) : undefined;
    return route !== undefined && names.has(findAdvertisingPort(ic, route)?.logical_port ?? "");
  };
  const select = (state: ForwardingState) => new Map([...state].filter(([, entry]) => includesEntry(entry)));
  return {
    diff: { added: select(diff.added), removed: select(diff.removed) },
    writes: writes.filter(includesWrite),
  };
}

/** Returns the entry that appears when the preferred gateway claims a port. */
function predictClaim(port: ResolvedTransitPort): [string, ForwardingEntry][] {
  const { name, kind, zone, transit, router, routerPort, active, isEnabled } = port;
  if (kind !== "router" || !isEnabled || !isLoaded(zone) || !router || !routerPort) return [];
  const location = findPreferredGateway(resolvePortGateways(zone.view, routerPort))?.chassis;
  if (location === undefined || location === active) return [];
  const entry = {
    kind: "gateway",
    zone: zone.name,
    name,
    router: router.name,
    transitSwitch: transit,
    location,
  } as const;
  return [[getEntryKey(entry, location), entry]];
}
