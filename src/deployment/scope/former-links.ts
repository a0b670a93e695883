/**
 * Guesses the other end of a link that was deleted, from names, addresses and reservations. No row refers to that end
 * anymore, but the analyses need both ends to report the fault.
 */

import { hasGatewayChassis } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { listPortAddresses } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import { parseAddress } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { listImpliedSwitchNames } from "../domains/port-naming.ts";
import type { ScopedDeployment } from "./scoped-deployment.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { isDisconnected, listPorts, listUnroutedSwitches } from "./scoped-zone.ts";

/**
 * Lists the routers with a disconnected port that was probably on a transit switch: the port is named after the
 * switch, or it is the zone's only port in the switch's subnet. It reads all router ports of the zone.
 */
export function* listDetachedRouters(
  { icSb }: ScopedDeployment,
  zone: ScopedZone,
  name: string,
): Generator<LogicalRouter> {
  const { nb } = zone;
  const ports = nb.listAll("Logical_Router_Port");
  const bindings = icSb.list("Port_Binding", "transit_switch", name);
  const peers = hostKeys(bindings.map(({ address }) => address)).flatMap((key) => parseAddress(key) ?? []);
  const inSubnet = ports.filter((port) => peers.some((peer) => isOnPortNetwork(port, peer)));
  const only = inSubnet.length === 1 ? inSubnet[0] : undefined;
  for (const port of ports) {
    if ((port !== only && !port.name.endsWith(name)) || !isDisconnected(zone, port)) continue;
    for (const router of nb.list("Logical_Router", "ports", port._uuid))
      if (port === only || listImpliedSwitchNames(port.name, [router.name, zone.name]).includes(name))
        yield router;
  }
}

/**
 * Lists the transit switches to which a disconnected router port may have belonged. A switch qualifies if
 * the port is named after it, as `lrp-lr1-ts1` is after ts1, or if the router has an address reservation on
 * it. Unless a gateway port is named after a switch, the only switch that uses its subnet qualifies too.
 */
export function listFormerTransits(
  { icNb, icSb }: ScopedDeployment,
  zone: ScopedZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
): string[] {
  const implied = listImpliedSwitchNames(port.name, [router.name, zone.name]);
  const owner = `${zone.name}/${router.name}`;
  const linked = icNb
    .listAll("Transit_Switch")
    .filter(({ name, external_ids }) => implied.includes(name) || [...external_ids.values()].includes(owner));
  const names = linked.map(({ name }) => name);
  if (names.some((name) => implied.includes(name)) || !hasGatewayChassis(port)) return names;
  const bindings = icSb
    .listAll("Port_Binding")
    .filter(({ address }) => hostKeys([address]).some((key) => isInSubnet(port, key)));
  const [only, ...others] = new Set(bindings.map((binding) => binding.transit_switch));
  return only !== undefined && others.length === 0 ? [...names, only] : names;
}

/**
 * Lists the switches that a router port without a link may have lost: those with no router and with a VM on the
 * port's network. No row refers to such a switch, so this function reads the ports of all switches without a router.
 */
export function listStrandedSwitches(zone: ScopedZone, port: LogicalRouterPort): LogicalSwitch[] {
  const isNeighbor = (vmPort: LogicalSwitchPort) =>
    vmPort.type === "" && listPortAddresses(vmPort).some((text) => isInSubnet(port, text));
  return listUnroutedSwitches(zone).filter((row) => listPorts(zone, row).some(isNeighbor));
}

function isInSubnet(port: LogicalRouterPort, text: string): boolean {
  const address = parseAddress(text);
  return address !== null && isOnPortNetwork(port, address);
}
