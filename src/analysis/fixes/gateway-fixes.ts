/** Builds the commands that assign a gateway chassis to a router port. */

import { getPinnedChassis, listGatewayChassis } from "#core/model/gateways/chassis";
import {
  FIRST_GATEWAY_PRIORITY,
  getConfiguredPriority,
  listAssignedGateways,
  MAX_GATEWAY_PRIORITY,
} from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis, hasGatewayDrainRecord, listNatPorts, listRouterPorts } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { REQUESTED_CHASSIS_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix, Hint } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { addCondition, icNbctlFix, nbctlFix, uniqueNameOrUuid } from "./fixes.ts";
import type { NbWrite } from "./nb-writes.ts";
import { changeElement, formatNbctlArgv, listNbWrites, nbCommand, setColumn, setKey } from "./nb-writes.ts";

/** Returns whether a router has NAT rules or load balancers, both of which depend on its gateway ports. */
export function translatesAddresses({ nat, load_balancer, load_balancer_group }: LogicalRouter): boolean {
  return nat.length + load_balancer.length + load_balancer_group.length > 0;
}

/**
 * Checks whether the NAT rules or load balancers of a gateway router need `options:chassis`. They do not if its uplink
 * is a distributed gateway port, because they then apply at that port.
 */
export function needsPinnedChassis(view: ZoneView, router: LogicalRouter): boolean {
  const transitPorts = listInterconnectionPorts(view, router);
  const isUplink = (port: LogicalRouterPort) => hasGatewayChassis(port) && !transitPorts.includes(port);
  return translatesAddresses(router) && !listRouterPorts(view, router).some(isUplink);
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
 * unassigned gateway. Returns undefined if the operator must choose.
 *
 * The operator must always choose for a port that is not a transit port, because an interconnection gateway
 * need not be connected to that port's network.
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
  const getGroup = nbCommand("get", ["HA_Chassis_Group", "GROUP"], ["--", "--id=@group"]);
  const setGroup = setColumn("Logical_Router_Port", port.name, "ha_chassis_group", "GROUP", "@group");
  return nbctlFix(zone, [getGroup, setGroup], { placeholders: ["GROUP"] });
}

/**
 * Suggests a standby for a port that may carry traffic. The standby ranks below every gateway of the port. If a gateway
 * has priority 0, all priorities rise by 1, because the name would decide a tie.
 *
 * The command is `attach`, which is simulated and verified. It would remove a port from its HA chassis group, so a
 * group gets an `ovn-nbctl` command, or no command if that could move a port.
 *
 * @param text the advice that precedes the command
 * @param chassis default: the result of `findEvidentGateway`, or else a placeholder
 */
export function suggestStandby(
  zone: LoadedZone,
  port: LogicalRouterPort,
  text: string,
  chassis = findEvidentGateway(zone, port),
): Hint {
  const { nb, nbIndexes } = zone.view;
  const assigned = listAssignedGateways(zone.view, port);
  const priorities = assigned.map(({ row }) => getConfiguredPriority(row)).sort((a, b) => a - b);
  const [lowest = FIRST_GATEWAY_PRIORITY + 1] = priorities;
  const raise = lowest === 0 ? 1 : 0;
  if (priorities.some((priority) => priority + raise > MAX_GATEWAY_PRIORITY)) return text;
  const kept = assigned.map(({ chassis, row }) => [chassis, String(getConfiguredPriority(row) + raise)]);
  const standby = [chassis ?? "CHASSIS", String(lowest + raise - 1)];
  const hint = { text, ...(chassis === undefined && { placeholders: ["CHASSIS"] }) };
  const group = nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  if (group !== undefined) {
    // The standby would outrank a drained member, and another port, such as an uplink, may be unable to use it.
    const isShared = [...nb.Logical_Router_Port].some(
      (other) => other._uuid !== port._uuid && other.ha_chassis_group === group._uuid,
    );
    if (assigned.some(({ isDrained }) => isDrained) || isShared) return text;
    const record = uniqueNameOrUuid(group, nb.HA_Chassis_Group);
    const members = raise === 0 ? [standby] : [...kept, standby];
    const writes = members.map((member) => nbCommand("ha-chassis-group-add-chassis", [record, ...member]));
    return { ...hint, argv: formatNbctlArgv(writes) };
  }
  const router = nbIndexes.routerByPort.get(port._uuid);
  const transit = findTransitSwitchOfRouterPort(zone.view, port);
  if (router === undefined || transit === undefined) return text;
  const target = [`${zone.name}/${uniqueNameOrUuid(router, nb.Logical_Router)}`, transit];
  const options = [...kept, standby].flatMap((gateway) => ["--gateway", gateway.join(":")]);
  return { ...hint, argv: suggestArgv("attach", ...target, "--router-port", port.name, ...options) };
}

/**
 * Adds a gateway to a port that has no working gateway; see `suggestStandby` for other ports. The priority is above 0,
 * and below those of the port's other gateways if that is possible. If the port has an HA chassis group, the gateway is
 * added to the group, because ovn-northd ignores Gateway_Chassis rows for such a port. The command contains a
 * placeholder if `findEvidentGateway` finds no gateway, or if the group is shared.
 */
export function addGatewayFix(zone: LoadedZone, port: LogicalRouterPort): Fix {
  const { view } = zone;
  if (hasSharedGroup(view, port)) return replaceGroupFix(zone.name, port);
  const chassis = findEvidentGateway(zone, port);
  const gateways = listAssignedGateways(view, port);
  const lowest = gateways.filter(({ isDrained }) => !isDrained).at(-1)?.priority ?? 0;
  // The new gateway must take precedence over the port's drained gateways.
  const minimum = (gateways.find(({ isDrained }) => isDrained)?.priority ?? 0) + 1;
  const priority = String(gateways.length === 0 ? FIRST_GATEWAY_PRIORITY : Math.max(lowest - 1, minimum));
  const group = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  const write =
    group === undefined
      ? nbCommand("lrp-set-gateway-chassis", [port.name, chassis ?? "CHASSIS", priority])
      : nbCommand("ha-chassis-group-add-chassis", [
          uniqueNameOrUuid(group, view.nb.HA_Chassis_Group),
          chassis ?? "CHASSIS",
          priority,
        ]);
  const { writes = [], condition } = hasGatewayChassis(port) ? {} : planNatChanges(view, port);
  return {
    ...nbctlFix(zone.name, [write, ...writes], chassis === undefined ? { placeholders: ["CHASSIS"] } : {}),
    ...(condition === undefined ? {} : { condition }),
  };
}

/**
 * Determines how a router's NAT rules and load balancers are affected when `port` becomes a gateway port. In
 * the result, `writes` holds the writes that keep each NAT rule on its current port, and `condition`
 * describes the behavior that cannot be preserved.
 */
function planNatChanges(view: ZoneView, port: LogicalRouterPort): { writes?: NbWrite[]; condition?: string } {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined || !translatesAddresses(router)) return {};
  const ports = listRouterPorts(view, router);
  const [uplink, ...others] = ports.filter(hasGatewayChassis);
  if (uplink === undefined)
    return { condition: "the router's NAT rules and load balancers should apply to traffic between zones" };
  if (others.length > 0) return {};
  const writes = view.nb.NAT.follow(router.nat)
    .filter((rule) => rule.gateway_port === null && listNatPorts(router, ports, rule).includes(uplink))
    .map(({ _uuid }) => setColumn("NAT", _uuid, "gateway_port", uplink._uuid));
  return router.load_balancer.length + router.load_balancer_group.length === 0
    ? { writes }
    : {
        writes,
        condition: "ovn-northd supports load balancers on a router with two gateway ports (23.03 does not)",
      };
}

/**
 * Removes a chassis from a port's list of gateway chassis. If the port has an HA chassis group, the chassis
 * is removed from that group instead.
 */
function removeGatewayFix({ name: zone, view }: LoadedZone, port: LogicalRouterPort, chassis: string): Fix {
  const group = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group);
  if (group !== undefined) {
    const record = uniqueNameOrUuid(group, view.nb.HA_Chassis_Group);
    const fix = nbctlFix(zone, [nbCommand("ha-chassis-group-remove-chassis", [record, chassis])]);
    return addCondition(fix, "no other port in the group needs the chassis");
  }
  // `lrp-del-gateway-chassis PORT gw10` can remove gw1 instead (test/ovn-behavior/gateway-removal-by-prefix.sh).
  const writes = listAssignedGateways(view, port)
    .filter((gateway) => gateway.chassis === chassis)
    .map(({ row }) =>
      changeElement("remove", "Logical_Router_Port", port.name, "gateway_chassis", row._uuid),
    );
  return nbctlFix(zone, writes);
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
  const removals = removed.map((chassis) => removeGatewayFix(zone, port, chassis));
  return keepsGateway ? removals : mergeIfIncomplete([addGatewayFix(zone, port), ...removals]);
}

/**
 * Merges the commands that replace a gateway into one transaction if the operator must name the new gateway. Otherwise
 * the shell would reject the addition, and still run the removal.
 */
export function mergeIfIncomplete(fixes: Fix[]): Fix[] {
  const incomplete = fixes.find(({ placeholders }) => placeholders !== undefined);
  if (incomplete === undefined) return fixes;
  const argv = formatNbctlArgv(fixes.flatMap((fix) => listNbWrites(fix.argv)));
  const conditions = new Set(fixes.flatMap((fix) => (fix === incomplete ? [] : (fix.condition ?? []))));
  return [[...conditions].reduce<Fix>(addCondition, { ...incomplete, argv })];
}

/** Suggests pinning a port of type `switch` to a gateway, which the operator must choose. */
export function requestChassisFix(zone: string, port: string): Fix {
  const write = setKey("Logical_Switch_Port", port, "options", REQUESTED_CHASSIS_OPTION.name, "CHASSIS");
  return nbctlFix(zone, [write], { placeholders: ["CHASSIS"] });
}

/** Suggests another gateway for a port that a table of IC-NB declares. The operator must choose it. */
export function declareChassisFix(table: string, port: string): Fix {
  return { ...icNbctlFix("set", table, port, "chassis=CHASSIS"), placeholders: ["CHASSIS"] };
}
