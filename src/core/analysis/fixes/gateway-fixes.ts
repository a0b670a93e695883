/** Builds the commands that assign a gateway chassis to a router port. */

import { listGatewayChassis } from "#core/deployment/chassis";
import { listAssignedGateways } from "#core/deployment/gateways";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis, hasGatewayDrainRecord, listNatPorts, listRouterPorts } from "#core/model/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { nbctlFix, uniqueNameOrUuid } from "./fixes.ts";

/** Returns whether a router has NAT rules or load balancers, both of which depend on its gateway ports. */
export function translatesAddresses({ nat, load_balancer, load_balancer_group }: LogicalRouter): boolean {
  return nat.length + load_balancer.length + load_balancer_group.length > 0;
}

/** Returns the name of the zone's first gateway that is neither drained nor assigned to a port yet. */
export function findUnassignedGateway(zone: LoadedZone, port: LogicalRouterPort): string | undefined {
  const assigned = listAssignedGateways(zone.view, port).map(({ chassis }) => chassis);
  return listGatewayChassis(zone.view).find(
    ({ name }) => !assigned.includes(name) && !hasGatewayDrainRecord(zone.view, name),
  )?.name;
}

/**
 * Adds a gateway to a port, with a lower priority than the port's other gateways. If the port has an HA
 * chassis group, the gateway is added to the group, because ovn-northd ignores Gateway_Chassis rows for such
 * a port. If the zone has no unassigned gateway, the command contains a placeholder.
 */
export function addGatewayFix(zone: LoadedZone, port: LogicalRouterPort): Fix {
  const { view } = zone;
  const chassis = findUnassignedGateway(zone, port);
  const gateways = listAssignedGateways(view, port);
  const lowest = gateways.filter(({ isDrained }) => !isDrained).at(-1)?.priority ?? 0;
  // The new gateway must take precedence over the port's drained gateways.
  const minimum = (gateways.find(({ isDrained }) => isDrained)?.priority ?? -1) + 1;
  const priority = gateways.length === 0 ? [] : [String(Math.max(lowest - 1, minimum))];
  const group = view.nb.HA_Chassis_Group.get(port.ha_chassis_group ?? "");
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
  const natArgs = router.nat
    .flatMap((uuid) => view.nb.NAT.get(uuid) ?? [])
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
 * is removed from that group instead.
 */
export function removeGatewayFix(
  { name: zone, view }: LoadedZone,
  port: LogicalRouterPort,
  chassis: string,
  condition: string,
): Fix {
  const group = view.nb.HA_Chassis_Group.get(port.ha_chassis_group ?? "");
  if (group === undefined)
    return { ...nbctlFix(zone, ["lrp-del-gateway-chassis", port.name, chassis]), condition };
  const record = uniqueNameOrUuid(group, view.nb.HA_Chassis_Group);
  return {
    ...nbctlFix(zone, ["ha-chassis-group-remove-chassis", record, chassis]),
    condition: `${condition}, and no other port in the group needs it`,
  };
}

/** Suggests pinning a port of type `switch` to a gateway, which the operator must choose. */
export function requestChassisFix(zone: string, port: string): Fix {
  const argv = ["set", "Logical_Switch_Port", port, "options:requested-chassis=CHASSIS"];
  return { ...nbctlFix(zone, argv), placeholders: ["CHASSIS"] };
}
