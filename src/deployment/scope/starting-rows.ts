/** Finds the rows from which a search starts: those that a `DomainSelector` names. */

import { hasGatewayChassis } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import { NEUTRON_PORT_NAME_KEY } from "#core/schema/keys/index";
import { findTenantNameTransit } from "../names/tenant-names.ts";
import { expandTransitName, isRouterName } from "../names/transit-names.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { listAttachedRows, listExchangedSetNames, listTransitNames } from "./interconnection.ts";
import type { LinkFollower } from "./link-follower.ts";
import type { ScopedDeployment } from "./scoped-deployment.ts";
import { splitZone } from "./scoped-deployment.ts";
import type { ScopedZone } from "./scoped-zone.ts";

/** Adds all transit switches and routers, and the backends that IC-SB monitors. */
export function addIcRows({ icNb, icSb }: ScopedDeployment, links: LinkFollower): void {
  for (const name of listTransitNames(icNb, icSb)) links.addTransit(name);
  for (const row of icSb.listAll("Service_Monitor")) links.addBackend(row.logical_port);
}

/** Adds the rows that the selector names. Of the interconnection, it adds only the rows in the zones. */
export function addSelectorRows(
  { icSb, zones }: ScopedDeployment,
  links: LinkFollower,
  deployment: DeploymentState,
  selector: DomainSelector,
): void {
  if (selector.isInterconnection) addAttachedRows(zones, links);
  for (const { zone: name, table, uuid } of selector.rows ?? [])
    for (const zone of zones) if (zone.name === name) links.addOwners(zone, table, uuid, { onlyNew: true });
  for (const text of selector.switches ?? []) {
    const transit = findTenantNameTransit(deployment, text);
    for (const name of transit ? [transit] : expandTransitName(deployment, text)) links.addTransit(name);
    if (isRouterName(deployment, text)) links.addNamedRouters(text);
  }
  const { routers = [], endpoints = [] } = selector;
  for (const text of [...routers, ...endpoints]) links.addNamedRouters(text);
  for (const text of endpoints) addNamedPorts(zones, links, text);
  if (selector.network) addNetworkOwners(zones, links, selector.network);
  for (const { sb } of zones)
    for (const { _uuid } of selector.chassis?.flatMap((name) => sb.list("Chassis", "name", name)) ?? [])
      sb.request("Port_Binding", { column: "chassis", value: _uuid });
  for (const name of selector.names ?? []) links.addNamesakes(name);
  for (const zone of zones)
    for (const name of listExchangedSetNames(icSb, zone)) links.addNamedSet(zone, `$${name}`);
}

function addAttachedRows(zones: readonly ScopedZone[], links: LinkFollower): void {
  for (const zone of zones) {
    const { routers, switches, monitors, bindings } = listAttachedRows(zone);
    for (const row of routers) links.addRouter(zone, row);
    for (const row of switches) links.addSwitch(zone, row);
    for (const row of monitors) links.addBackend(row.logical_port);
    for (const row of bindings) zone.sb.select("Port_Binding", row);
  }
}

function addNamedPorts(zones: readonly ScopedZone[], links: LinkFollower, text: string): void {
  for (const [zone, name] of splitZone(zones, text)) {
    links.addPortName(name, [zone]);
    const ports = zone.nb.list("Logical_Switch_Port", "external_ids", name, NEUTRON_PORT_NAME_KEY.name);
    // The lookup by Neutron name is dropped from later monitor conditions. Request the ports by their NB
    // names too, so that they stay in the replica.
    for (const port of ports) links.addPortName(port.name, [zone]);
  }
}

/**
 * Adds the routers that have a port whose network contains an address. Gateway ports do not count, because
 * all routers of a zone can have one on the same external network.
 */
function addNetworkOwners(
  zones: readonly ScopedZone[],
  links: LinkFollower,
  { address: text, minLength }: NonNullable<DomainSelector["network"]>,
): void {
  const address = parseAddress(text);
  if (address === null) return;
  const isMatch = (prefix: Prefix | null) =>
    prefix !== null && prefix.length >= minLength && prefixContains(prefix, address);
  for (const zone of zones)
    for (const port of zone.nb.listAll("Logical_Router_Port"))
      if (!hasGatewayChassis(port) && port.networks.some((network) => isMatch(parsePrefix(network))))
        links.addRouterOf(zone, port);
}
