/**
 * Simulates the SB port bindings that the reconcilers and `trace` need. In a real zone, ovn-northd creates the
 * bindings and ovn-controller claims them. The tunnel keys are arbitrary until `applyRequestedKeys` has run.
 */

import { findRedirectBinding, getPinnedChassis, isGatewayRouter } from "#core/model/gateways/chassis";
import {
  findPreferredGateway,
  listAssignedGateways,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import {
  formatRedirectPortName,
  hasGatewayChassis,
  isLocalChassis,
  listGatewayPorts,
} from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { isExternalPort } from "#core/model/routing/next-hops";
import { findPeerRouterPort, findPortSwitch } from "#core/model/workloads/switch-ports";
import {
  CENTRALIZE_ROUTING_OPTION,
  PEER_OPTION,
  REQUESTED_CHASSIS_OPTION,
  ROUTER_CHASSIS_OPTION,
  ROUTER_PORT_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import { BindingWriter } from "./binding-writer.ts";
import type { SimulatedZone } from "./simulated-zone.ts";

/**
 * Creates the missing SB bindings for remote ports. If a planned change depends on a new binding, the
 * binding's creation is recorded as a precondition of the change. Returns whether any binding was created.
 */
export async function bindRemotePorts(zone: SimulatedZone): Promise<boolean> {
  const { view } = zone;
  const writer = new BindingWriter(zone);
  for (const { _uuid, name } of view.nbIndexes.switchPortByType.find("remote")) {
    const parent = view.nbIndexes.switchByPort.get(_uuid);
    if (parent === undefined || view.sbIndexes.portByName.has(name)) continue;
    const binding = writer.write(name, parent._uuid, "logical-switch", { type: "remote" });
    zone.preconditions.set(binding, "northd has bound the port");
  }
  return writer.commit();
}

/**
 * Updates the SB bindings of the transit ports whose NB rows differ from `original`, or that ovn-northd has not
 * processed yet. The bindings of all other ports stay as they are, so that existing faults remain visible.
 */
export async function bindChangedTransitPorts(zone: SimulatedZone, original: ZoneView): Promise<void> {
  const { view } = zone;
  const writer = new BindingWriter(zone);
  for (const { name } of listLocalTransitPorts(original))
    if (!view.nbIndexes.switchPortByName.has(name)) writer.remove(name, formatRedirectPortName(name));
  for (const { name } of original.nb.Logical_Router_Port)
    if (!view.nbIndexes.routerPortByName.has(name)) writer.remove(name, formatRedirectPortName(name));
  for (const port of listLocalTransitPorts(view)) {
    const peer = view.nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(port));
    const router = peer && view.nbIndexes.routerByPort.get(peer._uuid);
    const parent = view.nbIndexes.switchByPort.get(port._uuid);
    if (peer === undefined || router === undefined || parent === undefined) continue;
    if (isProcessed(view, peer) && serializeLink(view, port.name) === serializeLink(original, port.name))
      continue;
    if (router.enabled === false) continue;
    const mac = [[peer.mac, ...peer.networks].join(" ")];
    const datapath = [router._uuid, "logical-router"] as const;
    const link = describeLink(view, router);
    writer.write(port.name, parent._uuid, "logical-switch", {
      ...link,
      options: { [PEER_OPTION.name]: peer.name },
    });
    writer.write(peer.name, ...datapath, { ...link, options: { [PEER_OPTION.name]: port.name }, mac });
    writeRedirectBinding(writer, view, original, router, peer);
    writeSwitchRedirectBinding(writer, view, original, port);
  }
  await writer.commit();
}

/**
 * Updates the SB bindings that only `trace` needs, for the ports whose NB rows differ from `original`. It runs after
 * the reconcilers, which create and delete some of these ports.
 */
export async function bindRemainingPorts(zone: SimulatedZone, original: ZoneView): Promise<void> {
  const { view } = zone;
  const { nb, nbIndexes, sbIndexes } = view;
  const writer = new BindingWriter(zone);
  const findChassis = (name: string | undefined) => sbIndexes.chassisByName.get(name)?._uuid ?? null;
  for (const { name } of original.nbIndexes.switchPortByType.find("remote"))
    if (!nbIndexes.switchPortByName.has(name)) writer.remove(name);
  for (const port of nb.Logical_Switch_Port) {
    const chassis = REQUESTED_CHASSIS_OPTION.get(port);
    const parent = chassis === undefined ? undefined : nbIndexes.switchByPort.get(port._uuid);
    if (parent === undefined || port.type === "router") continue;
    if (chassis !== REQUESTED_CHASSIS_OPTION.get(original.nbIndexes.switchPortByName.get(port.name)))
      writer.write(port.name, parent._uuid, "logical-switch", {
        type: port.type,
        chassis: findChassis(chassis),
      });
  }
  for (const port of nb.Logical_Router_Port) {
    const router = nbIndexes.routerByPort.get(port._uuid);
    if (router === undefined || router.enabled === false) continue;
    if (serializeRouterPort(view, port.name) === serializeRouterPort(original, port.name)) continue;
    writeRedirectBinding(writer, view, original, router, port);
    const chassis = REQUESTED_CHASSIS_OPTION.get(port);
    if (chassis === undefined) continue;
    const columns = isLocalChassis(view, chassis)
      ? { type: "patch", chassis: null }
      : { type: "remote", chassis: findChassis(chassis) };
    writer.write(port.name, router._uuid, "logical-router", columns);
  }
  // These bindings also depend on the other ports of the router.
  for (const port of nbIndexes.switchPortByType.find("router")) {
    const old = original.nbIndexes.switchPortByName.get(port.name);
    const [before, after] = [old && findRedirectedPort(original, old), findRedirectedPort(view, port)];
    if (serializeRouterPort(original, before?.name ?? "") !== serializeRouterPort(view, after?.name ?? ""))
      writeSwitchRedirectBinding(writer, view, original, port);
  }
  await writer.commit();
}

/** Returns the columns of both ends of a router's link. The chassis of a gateway router claims them (ovn-sb(5)). */
function describeLink({ sbIndexes }: ZoneView, router: LogicalRouter) {
  const pinned = getPinnedChassis(router);
  return pinned === null
    ? { type: "patch", chassis: null }
    : { type: "l3gateway", chassis: sbIndexes.chassisByName.get(pinned)?._uuid ?? null };
}

function writeRedirectBinding(
  writer: BindingWriter,
  view: ZoneView,
  original: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
): void {
  const name = formatRedirectPortName(port.name);
  if (hasGatewayChassis(port) && !isGatewayRouter(router))
    writer.write(name, router._uuid, "logical-router", {
      type: "chassisredirect",
      mac: [[port.mac, ...port.networks].join(" ")],
      chassis: selectActiveChassis(view, original, port),
    });
  else writer.remove(name);
}

function writeSwitchRedirectBinding(
  writer: BindingWriter,
  view: ZoneView,
  original: ZoneView,
  port: LogicalSwitchPort,
): void {
  const name = formatRedirectPortName(port.name);
  const parent = findPortSwitch(view, port);
  const peer = findRedirectedPort(view, port);
  // A vendor's build can have the behavior before its release.
  const isBackported = original.sbIndexes.portByName.has(name) && !enablesRedirection(original, peer?.name);
  if (parent !== undefined && peer !== undefined && (isBackported || enablesRedirection(view, peer.name)))
    writer.write(name, parent._uuid, "logical-switch", {
      type: "chassisredirect",
      chassis: selectActiveChassis(view, original, peer),
    });
  else writer.remove(name);
}

/** Checks whether the zone's release and the options of a router port let its switch redirect the router's traffic. */
function enablesRedirection(view: ZoneView, routerPort: string | undefined): boolean {
  if (!hasBehavior(view, "redirects-switch-port")) return false;
  const port = view.nbIndexes.routerPortByName.get(routerPort);
  return !hasBehavior(view, "redirection-needs-option") || CENTRALIZE_ROUTING_OPTION.get(port);
}

/** Returns the peer of a switch port if that is the only gateway port of its router, and the switch has no localnet port. */
function findRedirectedPort(view: ZoneView, port: LogicalSwitchPort): LogicalRouterPort | undefined {
  const peer = findPeerRouterPort(view, port);
  if (peer === undefined || !hasGatewayChassis(peer) || isExternalPort(view, peer)) return undefined;
  const router = view.nbIndexes.routerByPort.get(peer._uuid);
  if (router === undefined || router.enabled === false || isGatewayRouter(router)) return undefined;
  return listGatewayPorts(view, router).length === 1 ? peer : undefined;
}

/** Checks whether SB has a router port with its current addresses. ovn-northd copies them verbatim. */
function isProcessed({ sbIndexes }: ZoneView, { name, mac, networks }: LogicalRouterPort): boolean {
  const addresses = sbIndexes.portByName.get(name)?.mac[0]?.split(" ") ?? [];
  return [mac, ...networks].every((address) => addresses.includes(address));
}

function listLocalTransitPorts({ nbIndexes }: ZoneView): LogicalSwitchPort[] {
  return nbIndexes.switchPortByType.find("router").filter(({ _uuid }) => nbIndexes.switchByPort.has(_uuid));
}

/** Serializes the NB values that determine the bindings of a switch port and its router port. */
function serializeLink(view: ZoneView, switchPort: string): string {
  const port = view.nbIndexes.switchPortByName.get(switchPort);
  return serializeRouterPort(view, ROUTER_PORT_OPTION.get(port) ?? "");
}

/** Serializes the NB values that determine the bindings of a router port. */
function serializeRouterPort(view: ZoneView, name: string): string {
  const { routerPortByName, routerByPort } = view.nbIndexes;
  const port = routerPortByName.get(name);
  if (port === undefined) return "";
  const router = routerByPort.get(port._uuid);
  const { mac, networks } = port;
  const gateways = listAssignedGateways(view, port).map(({ chassis, priority }) => [chassis, priority]);
  const pins = [ROUTER_CHASSIS_OPTION.get(router), REQUESTED_CHASSIS_OPTION.get(port)];
  const isCentralized = CENTRALIZE_ROUTING_OPTION.get(port);
  return JSON.stringify([name, mac, networks, gateways, router?.enabled, pins, isCentralized]);
}

/**
 * Predicts which chassis will claim a gateway port. If the order of the gateways is unchanged, the current
 * chassis keeps the port. This holds even if another chassis has a higher priority, because that chassis may
 * be down.
 */
function selectActiveChassis(view: ZoneView, original: ZoneView, port: LogicalRouterPort) {
  const gateways = listAssignedGateways(view, port);
  const oldPort = original.nbIndexes.routerPortByName.get(port.name);
  const current = findRedirectBinding(view, port.name)?.chassis ?? null;
  const oldGateways = oldPort === undefined ? [] : listAssignedGateways(original, oldPort);
  const isUnchanged =
    oldGateways.length === gateways.length &&
    gateways.every(({ chassis }, i) => chassis === oldGateways[i]?.chassis);
  if (isUnchanged && current !== null) return current;
  const best = findPreferredGateway(resolvePortGateways(view, port));
  return view.sbIndexes.chassisByName.get(best?.chassis)?._uuid ?? null;
}
