/** Builds the commands that assign a gateway chassis to a router port. */

import { getPinnedChassis, listGatewayChassis } from "#core/model/chassis";
import { listAssignedGateways } from "#core/model/gateways";
import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis, hasGatewayDrainRecord, listNatPorts, listRouterPorts } from "#core/model/index";
import { REQUESTED_CHASSIS_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { listInterconnectionPorts } from "#deployment/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { addCondition, nbctlFix, uniqueNameOrUuid } from "./fixes.ts";

/** Returns whether a router has NAT rules or load balancers, both of which depend on its gateway ports. */
export function translatesAddresses({ nat, load_balancer, load_balancer_group }: LogicalRouter): boolean {
  return nat.length + load_balancer.length + load_balancer_group.length > 0;
}

/** Returns the names of the zone's gateways that are neither drained nor assigned to a port yet. */
export function listUnassignedGateways({ view }: LoadedZone, port: LogicalRouterPort): string[] {
  const assigned = listAssignedGateways(view, port).map(({ chassis }) => chassis);
  return listGatewayChassis(view)
    .map(({ name }) => name)
    .filter((name) => !assigned.includes(name) && !hasGatewayDrainRecord(view, name));
}

/**
 * Returns the gateway to add to a transit port: the gateway on which the router is pinned, or else the only
 * unassigned one. Returns undefined if the operator must choose. That includes every other kind of port, because an
 * interconnection gateway need not be connected to the port's network.
 */
export function findEvidentGateway(zone: LoadedZone, port: LogicalRouterPort): string | undefined {
  const router = zone.view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined || !listInterconnectionPorts(zone.view, router).includes(port)) return undefined;
  const gateways = listUnassignedGateways(zone, port);
  return gateways.find((name) => gateways.length === 1 || name === getPinnedChassis(router));
}

/** Checks whether a port has an HA chassis group that a port of another router also uses. */
function hasSharedGroup({ nb, nbIndexes: { routerByPort } }: ZoneView, port: LogicalRouterPort): boolean {
  if (port.ha_chassis_group === null) return false;
  return [...nb.Logical_Router_Port].some(
    ({ _uuid, ha_chassis_group: group }) =>
      group === port.ha_chassis_group && routerByPort.get(_uuid) !== routerByPort.get(port._uuid),
  );
}

/** Gives a port another HA chassis group. A change to a shared group would move the ports of other routers too. */
function replaceGroupFix(zone: string, port: LogicalRouterPort): Fix {
  const getGroup = ["--", "--id=@group", "get", "HA_Chassis_Group", "GROUP"];
  const argv = [...getGroup, "--", "set", "Logical_Router_Port", port.name, "ha_chassis_group=@group"];
  return nbctlFix(zone, argv, { placeholders: ["GROUP"] });
}

/**
 * Adds a gateway to a port, with a lower priority than the port's other gateways. If the port has an HA
 * chassis group, the gateway is added to the group, because ovn-northd ignores Gateway_Chassis rows for such
 * a port. The command contains a placeholder if `findEvidentGateway` finds no gateway, or if the group is shared.
 */
export function addGatewayFix(zone: LoadedZone, port: LogicalRouterPort): Fix {
  const { view } = zone;
  if (hasSharedGroup(view, port)) return replaceGroupFix(zone.name, port);
  const chassis = findEvidentGateway(zone, port);
  const gateways = listAssignedGateways(view, port);
  const lowest = gateways.filter(({ isDrained }) => !isDrained).at(-1)?.priority ?? 0;
  // The new gateway must take precedence over the port's drained gateways.
  const minimum = (gateways.find(({ isDrained }) => isDrained)?.priority ?? -1) + 1;
  const priority = gateways.length === 0 ? [] : [String(Math.max(lowest - 1, minimum))];
  const group = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  const argv =
    group === undefined
      ? ["lrp-set-gateway-chassis", port.name, chassis ?? "CHASSIS", ...priority]
      : [
          "ha-chassis-group-add-chassis",
          uniqueNameOrUuid(group, view.nb.HA_Chassis_Group),
          chassis ?? "CHASSIS",
          priority[0] ?? "0",
        ];
  const { natArgs = [], condition } = hasGatewayChassis(port) ? {} : planNatChanges(view, port);
  return {
    ...nbctlFix(zone.name, [...argv, ...natArgs], chassis === undefined ? { placeholders: ["CHASSIS"] } : {}),
    ...(condition === undefined ? {} : { condition }),
  };
}

/**
 * Determines how a router's NAT rules and load balancers are affected when `port` becomes a gateway port. In
 * the result, `natArgs` holds the arguments that keep each NAT rule on its current port, and `condition`
 * describes the behavior that cannot be preserved.
 */
function planNatChanges(view: ZoneView, port: LogicalRouterPort): { natArgs?: string[]; condition?: string } {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined || !translatesAddresses(router)) return {};
  const ports = listRouterPorts(view, router);
  const [uplink, ...others] = ports.filter(hasGatewayChassis);
  if (uplink === undefined)
    return { condition: "the router's NAT rules and load balancers should apply to traffic between zones" };
  if (others.length > 0) return {};
  const natArgs = view.nb.NAT.follow(router.nat)
    .filter((rule) => rule.gateway_port === null && listNatPorts(router, ports, rule).includes(uplink))
    .flatMap(({ _uuid }) => ["--", "set", "NAT", _uuid, `gateway_port=${uplink._uuid}`]);
  return router.load_balancer.length + router.load_balancer_group.length === 0
    ? { natArgs }
    : {
        natArgs,
        condition: "ovn-northd supports load balancers on a router with two gateway ports (23.03 does not)",
      };
}

/**
 * Removes a chassis from a port's list of gateway chassis. If the port has an HA chassis group, the chassis
 * is removed from that group instead. If the group is shared, the command contains a placeholder.
 */
export function removeGatewayFix(
  { name: zone, view }: LoadedZone,
  port: LogicalRouterPort,
  chassis: string,
): Fix {
  if (hasSharedGroup(view, port)) return replaceGroupFix(zone, port);
  const group = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  if (group !== undefined) {
    const record = uniqueNameOrUuid(group, view.nb.HA_Chassis_Group);
    const fix = nbctlFix(zone, ["ha-chassis-group-remove-chassis", record, chassis]);
    return addCondition(fix, "no other port in the group needs the chassis");
  }
  // `lrp-del-gateway-chassis PORT gw10` can remove gw1 instead (findings/gateway-removal-by-prefix.sh).
  const rows = listAssignedGateways(view, port).flatMap((one) =>
    one.chassis === chassis ? one.row._uuid : [],
  );
  return nbctlFix(zone, ["remove", "Logical_Router_Port", port.name, "gateway_chassis", ...rows]);
}

/**
 * Builds the commands that replace some of a port's gateways.
 *
 * @param keepsGateway whether a usable gateway remains, so that none has to be added
 */
export function replaceGatewaysFixes(
  zone: LoadedZone,
  port: LogicalRouterPort,
  removed: readonly string[],
  keepsGateway: boolean,
): Fix[] {
  if (hasSharedGroup(zone.view, port)) return [replaceGroupFix(zone.name, port)];
  return [
    ...(keepsGateway ? [] : [addGatewayFix(zone, port)]),
    ...removed.map((chassis) => removeGatewayFix(zone, port, chassis)),
  ];
}

/** Suggests pinning a port of type `switch` to a gateway, which the operator must choose. */
export function requestChassisFix(zone: string, port: string): Fix {
  const argv = ["set", "Logical_Switch_Port", port, `options:${REQUESTED_CHASSIS_OPTION.name}=CHASSIS`];
  return { ...nbctlFix(zone, argv), placeholders: ["CHASSIS"] };
}
