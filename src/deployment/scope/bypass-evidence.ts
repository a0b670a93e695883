/**
 * Finds the rows that show which gateways are down. A port that has failed over is such evidence for every tenant of
 * its former gateway, so a selection of routing domains needs it even if the port belongs to another domain.
 */

import { isIcGateway } from "#core/model/gateways/chassis";
import { formatRedirectPortName } from "#core/model/gateways/gateway-ports";
import { compareGateways } from "#core/model/gateways/gateways";
import { joinKey } from "#core/model/index";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { RowCollector } from "./row-collector.ts";
import { ROUTER_LINKS } from "./scoped-database.ts";
import type { ScopedZone } from "./scoped-zone.ts";

/**
 * Selects a few routing domains in which `listDownGateways` has the same result as in the whole deployment: one for each
 * pair of an active gateway and a gateway that outranks it on a transit port. Usually, no domain is selected. The
 * result is complete only if `rows` lacks nothing afterwards.
 */
export function selectBypassEvidence(rows: RowCollector): DomainSelector {
  return {
    rows: rows.zones.flatMap((zone) => {
      const pairs = listMovablePorts(rows, zone).flatMap(({ port, active }) =>
        listPreferredChassis(zone, port, active).map((chassis) => ({ port, key: joinKey(active, chassis) })),
      );
      return selectDistinct(pairs, ({ key }) => key).map(({ port }) => ({
        zone: zone.name,
        table: "Logical_Router_Port",
        uuid: port._uuid,
      }));
    }),
  };
}

/** Lists the bound transit ports for which the zone has another gateway, with the names of their chassis. */
function listMovablePorts({ icNb, icSb }: RowCollector, { nb, sb }: ScopedZone) {
  const gateways = sb.listAll("Chassis").filter(isIcGateway);
  const activeByPort = new Map<string, string>();
  for (const { logical_port: name, chassis: uuid } of sb.list("Port_Binding", "type", "chassisredirect")) {
    const [chassis] = sb.follow("Chassis", uuid === null ? [] : [uuid]);
    if (chassis !== undefined && gateways.some((other) => other !== chassis))
      activeByPort.set(name, chassis.name);
  }
  if (activeByPort.size === 0) return [];
  const registered = new Set(icSb.listAll("Port_Binding").map(({ logical_port: name }) => name));
  const onSwitches = (nb.find("Logical_Switch_Port", ROUTER_LINKS) ?? [])
    .flatMap((link) => (registered.has(link.name) ? (ROUTER_PORT_OPTION.get(link) ?? []) : []))
    .filter((name) => activeByPort.has(formatRedirectPortName(name)))
    .flatMap((name) => nb.list("Logical_Router_Port", "name", name));
  const onRouters = icNb
    .listAll("Transit_Router_Port")
    .flatMap(({ name }) => nb.list("Logical_Router_Port", "peer", name));
  return [...onSwitches, ...onRouters].flatMap((port) => {
    const active = activeByPort.get(formatRedirectPortName(port.name));
    return active === undefined ? [] : { port, active };
  });
}

/** Lists the chassis that outrank the active one on a port. */
function listPreferredChassis({ nb }: ScopedZone, port: LogicalRouterPort, active: string): string[] {
  const { ha_chassis_group: group, gateway_chassis: own } = port;
  const rows =
    group === null
      ? nb.follow("Gateway_Chassis", own.length > 1 ? own : [])
      : nb.follow("HA_Chassis_Group", [group]).flatMap((row) => nb.follow("HA_Chassis", row.ha_chassis));
  const ranked = rows
    .map(({ chassis_name: chassis, priority }) => ({ chassis, priority }))
    .sort(compareGateways)
    .map(({ chassis }) => chassis);
  return ranked.slice(0, Math.max(0, ranked.indexOf(active)));
}
