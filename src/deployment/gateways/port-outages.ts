/** Finds the common cause of transit ports that are down: a gateway, or their whole zone. */

import type { Fault, FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, getFaultId, isFaultOfKind } from "#core/model/diagnostics/faults";
import { describeUnusableChassis, listGatewayChassis } from "#core/model/gateways/chassis";
import { findActiveGateway, listAssignedGateways } from "#core/model/gateways/gateways";
import { icPortRef, memoizeByIdentity, memoizePerPass, routerRef } from "#core/model/index";
import type { PortFault } from "#core/model/routing/router-link-faults";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { listNearestTransits } from "../domains/local-parts.ts";
import { listRowTenantPorts } from "../domains/tenant-domains.ts";
import { listPortFaults } from "../ports/port-faults.ts";
import type { ResolvedTransitPort } from "../ports/resolved-ports.ts";
import {
  listInterconnectionPorts,
  listZoneTransitPorts,
  resolveZoneTransitPorts,
} from "../ports/resolved-ports.ts";
import type { DeploymentState, LoadedZone, ZoneState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";

/** A failure of a zone or of one of its gateways, which the transit ports show. */
export interface PortOutage {
  readonly id: FaultId;
  /** Describes the failure; null if it affects one port, whose own fault is the better description. */
  readonly text: string | null;
}

/** Builds the identity of the fault that a zone has no interconnection gateway. */
export function createNoGatewayId(zone: string): FaultId {
  return createFaultId("no-gateway-chassis", zone, "");
}

const hasGateway = memoizePerPass((view: LoadedZone["view"]) => listGatewayChassis(view).length > 0);

/** Returns the fault that keeps a chassis from being an interconnection gateway, or null if it is one. */
export function findUnusableGatewayFault({ name, view }: LoadedZone, chassis: string): FaultId | null {
  if (describeUnusableChassis(view, chassis) === null) return null;
  return hasGateway(view) ? createFaultId("gateway-not-interconn", name, chassis) : createNoGatewayId(name);
}

/** Returns the fault of a gateway that causes a port's fault, or null if the fault is the port's own. */
export function findGatewayCause({ zones, ic }: DeploymentState, fault: Fault): FaultId | null {
  const { cause, row } = fault;
  const zone = zones.get(fault.zone);
  const isUnbound = cause === "gateway-not-bound" || cause === "port-not-bound";
  if (zone === undefined || row === undefined || !(isUnbound || cause === "gateway-not-interconn"))
    return null;
  if (isLoaded(zone)) {
    const port = zone.view.nb.Logical_Router_Port.get(row.uuid);
    return port === undefined ? null : findResponsibleGateway(zone, port);
  }
  const binding = ic.icSb.Port_Binding.get(row.uuid);
  if (binding === undefined) return null;
  if (!ic.icSbIndexes.gatewayByZone.has(binding.availability_zone)) return createNoGatewayId(zone.name);
  return createFaultId(isUnbound ? "gateway-not-bound" : cause, zone.name, binding.gateway);
}

function findResponsibleGateway(zone: LoadedZone, port: LogicalRouterPort): FaultId | null {
  const active = findActiveGateway(zone.view, port);
  if (active !== undefined) return findUnusableGatewayFault(zone, active.name);
  const names = listAssignedGateways(zone.view, port).map(({ chassis }) => chassis);
  const stopped = zone.liveness.gateways.find(
    ({ name, liveness }) => names.includes(name) && liveness.state === "not-working",
  );
  if (stopped !== undefined) return createFaultId("gateway-not-working", zone.name, stopped.name);
  const [preferred] = names;
  if (preferred === undefined) return null;
  return (
    findUnusableGatewayFault(zone, preferred) ?? createFaultId("gateway-not-bound", zone.name, preferred)
  );
}

/** Returns the fault that IC-SB shows for a port of a zone that was not read. */
export function findUnreadPortFault(zone: ZoneState, port: ResolvedTransitPort): PortFault | null {
  const { name, kind, transit, binding, published } = port;
  if (kind !== "router" || binding === undefined || published !== null) return null;
  const reason = "not bound to a gateway";
  const text = `port ${name} on ${transit} is ${reason}`;
  return { cause: "port-not-bound", zone: zone.name, row: icPortRef(binding), reason, text };
}

const getOutages = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((zone: ZoneState) => {
    // A state that is restricted to some routing domains lacks the other ports. It cannot show that all ports
    // of a zone or gateway are down.
    const isComplete = deployment.scope === null;
    const ofZone = isComplete ? findZoneOutage(deployment, zone) : [];
    if (!isLoaded(zone)) return new Map([...ofZone, ...findUnregisteredGateways(deployment, zone)]);
    const { view } = zone;
    const ports = [...view.nb.Logical_Router].flatMap((router) =>
      listInterconnectionPorts(view, router).map((row) => ({
        router,
        row,
        gateways: listAssignedGateways(view, row).map(({ chassis }) => chassis),
      })),
    );
    return new Map([
      ...(isComplete ? findIdleGateways(zone, ports) : []),
      ...ofZone,
      ...findUnusableGateways(deployment, zone, ports),
    ]);
  }),
);

/** Returns the outages of a zone, by the identity of each fault that is part of one. */
export function findPortOutages(
  deployment: DeploymentState,
  zone: ZoneState,
): ReadonlyMap<FaultId, PortOutage> {
  return getOutages(deployment)(zone);
}

type OutageEntry = readonly [FaultId, PortOutage];

function findFirstFault(
  deployment: DeploymentState,
  zone: ZoneState,
  port: ResolvedTransitPort,
): PortFault | null {
  if (!isLoaded(zone)) return findUnreadPortFault(zone, port);
  const { kind, switchPort } = port;
  if (switchPort === undefined || (kind !== "router" && kind !== "switch")) return null;
  return listPortFaults(deployment, zone, switchPort)[0] ?? null;
}

/**
 * Detects an outage of a whole zone: all of its transit ports are down, and more than half have the same kind
 * of fault. The other ports may have failed earlier for unrelated reasons, so they are not part of the
 * outage.
 */
function findZoneOutage(deployment: DeploymentState, zone: ZoneState): OutageEntry[] {
  const { name } = zone;
  // Stop at the first working port, without resolving the others. The `monitor` command runs this function
  // after every change.
  for (const port of resolveZoneTransitPorts(deployment, zone))
    if (findFirstFault(deployment, zone, port) === null) return [];
  const ports = listZoneTransitPorts(deployment, zone);
  const faults = ports.flatMap((port) => findFirstFault(deployment, zone, port) ?? []);
  const byKind = groupByKeys(faults, ({ cause }) => [cause]);
  const common = [...byKind.values()].find(({ length }) => length > ports.length / 2) ?? [];
  const [first] = common;
  if (first === undefined) return [];
  const reason = common.every((fault) => fault.reason === first.reason) ? first.reason : first.text;
  const count = common.length < ports.length ? `, ${common.length} for one reason` : "";
  const text = `all ${ports.length} transit ports of zone ${name} are down${count}: ${reason}`;
  const outage = { id: createFaultId(first.cause, name, "*"), text: ports.length > 1 ? text : null };
  return common.map((fault) => {
    const id = findGatewayCause(deployment, fault);
    // Report each stopped or misconfigured gateway separately, instead of merging it into the zone's outage.
    if (id !== null && !isFaultOfKind(id, "gateway-not-bound")) return [id, { id, text: null }];
    return [id ?? getFaultId(fault), outage];
  });
}

/** A router port that connects zones, and the names of its gateway chassis by decreasing priority. */
interface GatewayPort {
  readonly router: LogicalRouter;
  readonly row: LogicalRouterPort;
  readonly gateways: readonly string[];
}

/**
 * Finds the gateways that have claimed no transit port, although they have the highest priority on some. A
 * gateway is omitted if another gateway has taken over any of those ports.
 */
function findIdleGateways(zone: LoadedZone, ports: readonly GatewayPort[]): OutageEntry[] {
  const { name, view } = zone;
  const active = new Set(ports.map(({ row }) => findActiveGateway(view, row)?.name));
  if (!active.has(undefined)) return [];
  const byGateway = groupByKeys(ports, ({ gateways }) => gateways.slice(0, 1));
  return [...byGateway].flatMap(([gateway, own]) => {
    if (active.has(gateway) || own.some(({ row }) => findActiveGateway(view, row))) return [];
    const id = createFaultId("gateway-not-bound", name, gateway);
    const text = `gateway ${gateway} of zone ${name} has claimed none of its ${own.length} transit ports`;
    return [[id, { id, text: own.length > 1 ? text : null }] as const];
  });
}

/**
 * Finds the chassis that are assigned to transit ports, but are missing or are not interconnection gateways.
 * A chassis counts only if several tenants use it. Otherwise, the assignment is one tenant's mistake.
 *
 * Two routers count as different tenants if they differ in their transit switches, transit routers or route
 * tags. For example, a router on ts-hub and ts-red differs from a router on ts-hub and ts-blue.
 */
function findUnusableGateways(
  deployment: DeploymentState,
  zone: LoadedZone,
  ports: readonly GatewayPort[],
): OutageEntry[] {
  const { name, view } = zone;
  const getTenant = ({ router }: GatewayPort) =>
    [
      ...listNearestTransits(deployment, { kind: "router", zone: name, uuid: router._uuid }),
      ...listRowTenantPorts(deployment, routerRef(router)).map(({ tenantName }) => tenantName),
    ].join();
  return [...groupByKeys(ports, ({ gateways }) => gateways)].flatMap(([chassis, own]) => {
    const id = findUnusableGatewayFault(zone, chassis);
    if (id === null || own.length < 2 || new Set(own.map(getTenant)).size < 2) return [];
    const text = `gateway chassis ${chassis} of zone ${name} ${describeUnusableChassis(view, chassis)}, but ${own.length} transit ports use it`;
    return [[id, { id, text }] as const];
  });
}

/**
 * For a zone that was not read, finds the gateways that its IC-SB ports refer to, but that are not
 * registered. A gateway counts only if several routers, or all ports of the zone, use it. Otherwise, the
 * reference is one tenant's mistake.
 */
function findUnregisteredGateways({ ic, scope }: DeploymentState, { name, row }: ZoneState): OutageEntry[] {
  const { portByZone, gatewayByName } = ic.icSbIndexes;
  const ports = portByZone.find(row?._uuid);
  const isShared = (own: typeof ports) =>
    (scope === null && own.length === ports.length) ||
    new Set(own.map((port) => PORT_ROUTER_KEY.get(port) ?? port.transit_switch)).size > 1;
  return [...groupByKeys(ports, ({ gateway }) => [gateway])]
    .filter(([gateway, own]) => gateway !== "" && !gatewayByName.has(gateway) && isShared(own))
    .map(([gateway]) => createFaultId("gateway-not-interconn", name, gateway))
    .map((id) => [id, { id, text: null }]);
}
