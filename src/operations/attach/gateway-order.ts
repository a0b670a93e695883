/**
 * Keeps the ports that exchange packets within a zone on one gateway. OVN can drop the packets between two ports of
 * one zone and transit switch that are active on different gateways.
 */

import { listConfiguredOrder, resolvePortGateways } from "#core/model/gateways/gateways";
import type { GatewayPriority } from "#core/model/index";
import { hasGatewayChassis, joinKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { arePartners, isMeantToReach, servesHub } from "#deployment/domains/tenant-intent";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PlanningSession } from "../pipeline/index.ts";
import { SimulatedDeployment } from "../pipeline/simulate/simulated-deployment.ts";
import { listLocalRouterPorts } from "./local-ports.ts";

/** A router port on a transit switch for which a request names no gateways. It need not exist yet. */
export interface UnassignedPort {
  readonly zone: string;
  readonly transitSwitch: string;
  readonly routerPort: string;
  /** The zone's interconnection gateways. */
  readonly gateways: readonly GatewayPriority[];
  /** Whether the request lists another port of the zone on the switch, which may be new and name its gateways. */
  readonly hasListedNeighbor?: boolean;
  /** Whether the port gives up the gateways that it has. Default: false. */
  readonly isReset?: boolean;
}

/** A router port of one zone on one transit switch, as it is after the change. */
interface LocalPort {
  readonly name: string;
  readonly router: RouterMember;
  readonly isService: boolean;
  /** The names of its gateways in the configured order, which ignores drains. */
  readonly order: readonly string[];
}

/**
 * Gives each port that has no gateways yet the gateway order of its partners: the ports of its zone and switch that it
 * is meant to reach. If their orders differ, a service takes precedence, and then the first port by name. The gateways
 * that the partner lacks come last, so that the port keeps every standby.
 *
 * @param edits the change, with the gateways that the ports get if they have no partner
 * @returns the gateways of the ports that have a partner
 * @throws PreconditionError if an edit cannot be applied
 */
export async function copyGatewayOrders<P extends UnassignedPort>(
  session: PlanningSession,
  ports: readonly P[],
  edits: readonly DatabaseEdit[],
): Promise<Map<P, GatewayPriority[]>> {
  const findView = (state: DeploymentState, { zone }: P) => state.loadedZones.get(zone)?.view;
  const unassigned = ports.filter((port) => {
    const row = findView(session.deployment(), port)?.nbIndexes.routerPortByName.get(port.routerPort);
    return (
      port.gateways.length > 1 && (port.isReset === true || row === undefined || !hasGatewayChassis(row))
    );
  });
  const result = new Map<P, GatewayPriority[]>();
  if (unassigned.length === 0) return result;
  const deployment = await session.refresh({ switches: unassigned.map((port) => port.transitSwitch) });
  // Most switches have one port per zone, and need no simulation.
  const groups = [
    ...groupByKeys(unassigned, (port) => [joinKey(port.zone, port.transitSwitch)]).values(),
  ].filter(
    ([first, second]) =>
      second !== undefined ||
      first?.hasListedNeighbor === true ||
      (first !== undefined &&
        listLocalRouterPorts(findView(deployment, first), first.transitSwitch).length > 0),
  );
  if (groups.length === 0) return result;
  const simulation = new SimulatedDeployment(deployment);
  for (const edit of edits) await simulation.apply(edit);
  const planned = simulation.getState();
  for (const group of groups) {
    const byName = new Map(group.map((port) => [port.routerPort, port]));
    const local = group.slice(0, 1).flatMap((port) => listLocalPorts(planned, port));
    for (const [{ name }, order] of findPartnerOrders(planned, local, (port) => byName.has(port.name))) {
      const port = byName.get(name);
      if (port !== undefined) result.set(port, reorderGateways(port.gateways, order));
    }
  }
  return result;
}

/** Lists the ports that have a usable gateway and are in the zone and on the switch of `port`. */
function listLocalPorts(
  planned: DeploymentState,
  { zone, transitSwitch, gateways }: UnassignedPort,
): LocalPort[] {
  const view = planned.loadedZones.get(zone)?.view;
  if (view === undefined) return [];
  return listLocalRouterPorts(view, transitSwitch).flatMap((port) => {
    const uuid = view.nbIndexes.routerByPort.get(port._uuid)?._uuid;
    const { pinnedTo, candidates } = resolvePortGateways(view, port);
    const configured = listConfiguredOrder(candidates);
    const order = (pinnedTo === null ? configured : [pinnedTo]).filter((name) =>
      gateways.some(({ chassis }) => chassis === name),
    );
    if (uuid === undefined || order.length === 0) return [];
    const router = { kind: "router", zone, uuid } as const;
    return { name: port.name, router, isService: servesHub(planned, router, transitSwitch), order };
  });
}

/** Returns the order that each new port copies. A new port that no partner precedes keeps its own, and is omitted. */
function findPartnerOrders(
  planned: DeploymentState,
  ports: readonly LocalPort[],
  isNew: (port: LocalPort) => boolean,
): Map<LocalPort, readonly string[]> {
  const ranked = ports.toSorted(
    (a, b) => Number(b.isService) - Number(a.isService) || compareNatural(a.name, b.name),
  );
  const tenants = new Map(ranked.map((port) => [port, findTenant(planned, port.router)]));
  const findPartner = (port: LocalPort, isEligible: (other: LocalPort) => boolean) => {
    const tenant = tenants.get(port);
    // This test is much cheaper than `isMeantToReach`, and excludes most ports of a hub.
    const isPartner = (other: Tenant | null | undefined) =>
      tenant && other && arePartners(planned, tenant, other);
    return ranked.find(
      (other) =>
        isPartner(tenants.get(other)) &&
        isEligible(other) &&
        (isMeantToReach(planned, port.router, other.router) ||
          isMeantToReach(planned, other.router, port.router)),
    );
  };
  const pending = new Set(ranked.filter(isNew));
  const copied = new Map<LocalPort, readonly string[]>();
  const settle = (port: LocalPort, mustCopy: boolean) => {
    const partner = findPartner(port, (other) => !pending.has(other));
    if (partner !== undefined) copied.set(port, copied.get(partner) ?? partner.order);
    if (partner !== undefined || !mustCopy) pending.delete(port);
  };
  // The services come first, because the other ports prefer their order.
  for (const port of pending) if (port.isService) settle(port, false);
  // A port keeps its own order only after all ports that can follow an existing one have done so.
  for (const port of pending) settle(port, true);
  for (const port of pending) settle(port, false);
  return copied;
}

/** Assigns the priorities of `gateways` to the chassis of `order`, and then to the remaining ones. */
function reorderGateways(gateways: readonly GatewayPriority[], order: readonly string[]): GatewayPriority[] {
  const names = [...new Set([...order, ...gateways.map(({ chassis }) => chassis)])];
  return gateways.map(({ chassis, priority }, i) => ({ chassis: names[i] ?? chassis, priority }));
}
