/** Finds the common cause of transit ports that are down: a gateway, or their whole zone. */

import { describeUnusableChassis, listGatewayChassis } from "#core/model/chassis";
import type { Fault, FaultId } from "#core/model/faults";
import { createFaultId, getFaultId, isFaultOfKind } from "#core/model/faults";
import { findActiveGateway, listAssignedGateways } from "#core/model/gateways";
import { icPortRef, memoizeByIdentity, memoizePerPass, routerPortRef } from "#core/model/index";
import type { PortFault } from "#core/model/router-link-faults";
import type { LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { listPortFaults } from "./port-faults.ts";
import type { ResolvedTransitPort } from "./resolved-ports.ts";
import { listZoneTransitPorts } from "./resolved-ports.ts";
import { listRowDomains } from "./row-domains.ts";
import type { DeploymentState, LoadedZone, ZoneState } from "./state/deployment-state.ts";
import { isLoaded } from "./state/deployment-state.ts";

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
  const usable = names.find((name) => findUnusableGatewayFault(zone, name) === null);
  if (usable !== undefined) return createFaultId("gateway-not-bound", zone.name, usable);
  return names[0] === undefined ? null : findUnusableGatewayFault(zone, names[0]);
}

/** Returns the fault that IC-SB shows for a port of a zone that was not read. */
export function findUnreadPortFault(zone: ZoneState, port: ResolvedTransitPort): PortFault | null {
  const { name, kind, transit, binding } = port;
  if (kind !== "router" || binding?.gateway !== "") return null;
  const reason = "not bound to a gateway";
  const text = `port ${name} on ${transit} is ${reason}`;
  return { cause: "port-not-bound", zone: zone.name, row: icPortRef(binding), reason, text };
}

/** A transit port, with its first fault and the identity of that fault's cause. */
interface AssessedPort {
  readonly routerPort: LogicalRouterPort | undefined;
  readonly down: { readonly fault: PortFault; readonly cause: FaultId } | null;
}

const getOutages = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((zone: ZoneState) => {
    const ports = listZoneTransitPorts(deployment, zone).map((port) => assessPort(deployment, zone, port));
    // The ports of some routing domains do not show that all ports are down.
    const isComplete = deployment.scope === null;
    return new Map([
      ...(isComplete && isLoaded(zone) ? findIdleGateways(zone, ports) : []),
      ...(isComplete ? findZoneOutage(zone, ports) : []),
      ...(isLoaded(zone)
        ? findUnusableGateways(deployment, zone, ports)
        : findUnregisteredGateways(deployment, zone)),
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

function assessPort(deployment: DeploymentState, zone: ZoneState, port: ResolvedTransitPort): AssessedPort {
  const { kind, switchPort, routerPort } = port;
  const isLocal = switchPort !== undefined && (kind === "router" || kind === "switch");
  const fault = isLoaded(zone)
    ? isLocal && listPortFaults(zone, switchPort)[0]
    : findUnreadPortFault(zone, port);
  if (!fault) return { routerPort, down: null };
  return { routerPort, down: { fault, cause: findGatewayCause(deployment, fault) ?? getFaultId(fault) } };
}

type OutageEntry = readonly [FaultId, PortOutage];

/** Finds out whether all ports of a zone are down, and most for one reason. A few may have been down before. */
function findZoneOutage({ name }: ZoneState, ports: readonly AssessedPort[]): OutageEntry[] {
  const failed = ports.flatMap(({ down }) => down ?? []);
  if (failed.length < ports.length) return [];
  const byKind = groupByKeys(failed, ({ fault }) => [fault.cause]);
  const common = [...byKind.values()].find(({ length }) => length > ports.length / 2) ?? [];
  const first = common[0]?.fault;
  if (first === undefined) return [];
  const reason = common.every(({ fault }) => fault.reason === first.reason) ? first.reason : first.text;
  const count = common.length < ports.length ? `, ${common.length} for one reason` : "";
  const text = `all ${ports.length} transit ports of zone ${name} are down${count}: ${reason}`;
  const outage = { id: createFaultId(first.cause, name, "*"), text: ports.length > 1 ? text : null };
  return common.map(({ cause, fault }) => {
    // Two gateways that have stopped, or that are misconfigured, remain two causes.
    const isUnexplained = cause === getFaultId(fault) || isFaultOfKind(cause, "gateway-not-bound");
    return [cause, isUnexplained ? outage : { id: cause, text: null }];
  });
}

/** Finds the gateways that have claimed none of the ports that prefer them, while no other gateway has either. */
function findIdleGateways(zone: LoadedZone, ports: readonly AssessedPort[]): OutageEntry[] {
  const { name, view } = zone;
  const causes = new Set(ports.map(({ down }) => down?.cause));
  const byGateway = groupByKeys(listRouterPorts(ports), (port) => {
    const gateways = listAssignedGateways(view, port).map(({ chassis }) => chassis);
    return gateways.filter((one) => findUnusableGatewayFault(zone, one) === null).slice(0, 1);
  });
  const active = new Set(listRouterPorts(ports).map((port) => findActiveGateway(view, port)?.name));
  return [...byGateway].flatMap(([gateway, own]) => {
    const id = createFaultId("gateway-not-bound", name, gateway);
    if (!causes.has(id) || active.has(gateway) || own.some((port) => findActiveGateway(view, port)))
      return [];
    const text = `gateway ${gateway} of zone ${name} has claimed none of its ${own.length} transit ports`;
    return [[id, { id, text: own.length > 1 ? text : null }] as const];
  });
}

/**
 * Finds the assigned chassis that are missing or are not gateways. A chassis counts only if several routing domains
 * use it, because it is otherwise one tenant's mistake. A state with only some domains cannot rule out other users.
 */
function findUnusableGateways(
  deployment: DeploymentState,
  zone: LoadedZone,
  ports: readonly AssessedPort[],
): OutageEntry[] {
  const { name, view } = zone;
  const byChassis = groupByKeys(listRouterPorts(ports), (port) =>
    listAssignedGateways(view, port).map(({ chassis }) => chassis),
  );
  return [...byChassis].flatMap(([chassis, own]) => {
    const id = findUnusableGatewayFault(zone, chassis);
    if (id === null) return [];
    const domains = new Set(own.flatMap((port) => listRowDomains(deployment, routerPortRef(port))));
    if (domains.size < 2 && deployment.scope === null) return [];
    const text = `gateway chassis ${chassis} of zone ${name} ${describeUnusableChassis(view, chassis)}, but ${own.length} transit ports use it`;
    return [[id, { id, text: own.length > 1 ? text : null }] as const];
  });
}

/** Finds the gateways that the ports of an unread zone name, but that the zone has not registered. */
function findUnregisteredGateways({ ic }: DeploymentState, { name, row }: ZoneState): OutageEntry[] {
  const { portByZone, gatewayByName } = ic.icSbIndexes;
  const named = new Set(portByZone.find(row?._uuid).map(({ gateway }) => gateway));
  return [...named]
    .filter((gateway) => gateway !== "" && !gatewayByName.has(gateway))
    .map((gateway) => createFaultId("gateway-not-interconn", name, gateway))
    .map((id) => [id, { id, text: null }]);
}

function listRouterPorts(ports: readonly AssessedPort[]): LogicalRouterPort[] {
  return ports.flatMap(({ routerPort }) => routerPort ?? []);
}
