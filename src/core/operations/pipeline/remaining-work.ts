/**
 * Predicts the outcome of a request whose rows are already written. An earlier run may have been interrupted or
 * may have timed out, so an empty plan does not prove that the change is in effect.
 */

import { findPreferredGateway, resolvePortGateways } from "#core/deployment/gateways";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { ResolvedTransitPort } from "#core/deployment/transit-ports";
import { listAttachedZones, listZoneTransitPorts } from "#core/deployment/transit-ports";
import type { ChangePlan, ChangeRequest, ChangeScope, Component } from "./change.ts";
import { classifyComponents } from "./components.ts";
import type { ForwardingEntry, ForwardingState } from "./forwarding-state.ts";
import { diffForwarding, getEntryKey, summarizeForwarding } from "./forwarding-state.ts";
import { SimulatedFleet } from "./simulated-fleet.ts";

/** Returns the work within the request's scopes that the controllers and gateways have not done yet. */
export async function predictRemainingWork(
  fleet: FleetState,
  request: ChangeRequest,
): Promise<Pick<ChangePlan, "outcome" | "unknownZones" | "components">> {
  const scopes: readonly ChangeScope[] =
    request.scopes ?? request.edits.flatMap(({ zone }) => (zone === null ? [] : { zone }));
  if (scopes.length === 0) return { outcome: null, unknownZones: [], components: [] };
  const { transits, zones, attachments } = resolveScopes(fleet, scopes);
  // Another zone that is configured but not registered has been removed, or has not been started yet.
  const absent = [...fleet.zones.values()].filter(
    ({ name, row }) => row === undefined && !zones.includes(name),
  );
  const retiredZones = [...(request.retiredZones ?? []), ...absent.map(({ name }) => name)];
  const wholeZones = new Set(scopes.flatMap(({ zone, transit }) => (transit === undefined ? zone : [])));
  const isInScope = ({ kind, zone, name, transitSwitch }: ForwardingEntry) =>
    wholeZones.has(zone) || transits.has(kind === "switch" ? name : (transitSwitch ?? ""));
  const select = (state: ForwardingState) => [...state].filter(([, entry]) => isInScope(entry));

  const simulation = new SimulatedFleet(fleet, retiredZones);
  const before = summarizeForwarding(simulation.getState());
  const { changed } = await simulation.converge();
  const after = changed ? summarizeForwarding(simulation.getState()) : before;
  const { added, removed } = diffForwarding(before, after);
  const diff = {
    added: new Map([...select(added), ...attachments.flatMap(predictClaim)]),
    removed: new Map(select(removed)),
  };
  const gatewayPorts = attachments.map(({ name }) => name);
  const remaining = zones.filter((zone) => !retiredZones.includes(zone));
  const unknownZones = remaining.filter((zone) => fleet.zones.get(zone)?.view === null);
  const northds = remaining.flatMap((zone): Component[] =>
    unknownZones.includes(zone) ? [] : [{ zone, kind: "northd" }],
  );
  return {
    outcome: { steps: [], before, after, diff, gatewayPorts, knownProblems: null, retiredZones },
    unknownZones,
    components: classifyComponents(fleet, northds, request, { affected: remaining, diff }),
  };
}

/** Returns a scope for each zone that is registered and readable. */
export function listZoneScopes({ zones }: FleetState): { readonly zone: string }[] {
  return [...zones.values()].flatMap(({ name, row, view }) => (row && view ? { zone: name } : []));
}

/** Lists the transit switches and routers of the scopes, the zones that use them, and the ports of the routers. */
function resolveScopes(fleet: FleetState, scopes: readonly ChangeScope[]) {
  const [transits, zones] = [new Set<string>(), new Set<string>()];
  const attachments: ResolvedTransitPort[] = [];
  const portsByZone = new Map<string, readonly ResolvedTransitPort[]>();
  for (const { zone: name, transit, router } of scopes) {
    if (transit !== undefined) transits.add(transit);
    const zone = name === undefined ? undefined : fleet.zones.get(name);
    if (zone === undefined) continue;
    zones.add(zone.name);
    const ports = portsByZone.get(zone.name) ?? listZoneTransitPorts(fleet, zone);
    portsByZone.set(zone.name, ports);
    for (const port of ports) {
      if (transit === undefined) transits.add(port.transit);
      else if (port.transit === transit && router !== undefined && port.router?.name === router)
        attachments.push(port);
    }
  }
  for (const transit of transits) for (const { name } of listAttachedZones(fleet, transit)) zones.add(name);
  return { transits, zones: [...zones].sort(), attachments };
}

/** Returns the entry that appears when the preferred gateway claims an unbound port. */
function predictClaim(port: ResolvedTransitPort): [string, ForwardingEntry][] {
  const { name, kind, zone, transit, routerPort, active, isEnabled } = port;
  if (kind !== "router" || active !== null || !isEnabled || zone?.view == null || !routerPort) return [];
  const location = findPreferredGateway(resolvePortGateways(zone.view, routerPort))?.chassis;
  if (location === undefined) return [];
  const entry = { kind: "gateway", zone: zone.name, name, transitSwitch: transit, location } as const;
  return [[getEntryKey(entry, location), entry]];
}
