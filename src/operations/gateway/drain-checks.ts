// The checks that `gateway drain` and `gateway undrain` run before and after their transaction.

import { suggestStandby, translatesAddresses } from "#analysis/fixes/gateway-fixes";
import { listPortPins } from "#analysis/fixes/port-pins";
import { hasRouterPortAcls, hasStatefulAcls } from "#analysis/routing/switch-acls";
import type { GatewayCandidate, PortGateways } from "#core/model/gateways/gateways";
import {
  listOtherGateways,
  listUsableStandbys,
  outranksActive,
  predictFailover,
  rankDrainedGateway,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { hasGatewayDrainRecord, listRouterPorts, parseRedirectPortName } from "#core/model/index";
import { findGatewayFault } from "#core/model/routing/router-link-faults";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Problem } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import { findGatewayUse } from "#deployment/gateways/gateway-drains";
import { assessGatewayLoss, ISOLATION_ADVICE } from "#deployment/gateways/gateway-isolation";
import { listOutdatedCopies, listUnpublishedChanges } from "#deployment/gateways/port-copies";
import {
  listActivePorts,
  listAttachedZones,
  listDeclaredPorts,
  listZoneTransitPorts,
} from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { ChangeSession } from "../pipeline/index.ts";
import { isPriorityOverwritten } from "./gateway-drain.ts";

/** A router port that has a given gateway among its gateway chassis. */
export interface AssignedPort {
  readonly name: string;
  readonly row: LogicalRouterPort;
  readonly router: LogicalRouter;
  readonly isTransit: boolean;
  readonly gateways: PortGateways;
  /** The entry of the given gateway. */
  readonly own: GatewayCandidate;
}

/** Selects the ports that a check covers. */
export type PortFilter = (port: AssignedPort) => boolean;

const ALL_PORTS: PortFilter = () => true;

/** Returns the router ports that a gateway can host, sorted by name. */
function listAssignedPorts(view: ZoneView, chassis: string): AssignedPort[] {
  return [...view.nb.Logical_Router]
    .flatMap((router) =>
      listRouterPorts(view, router).flatMap((row) => {
        const gateways = resolvePortGateways(view, row);
        const own = gateways.candidates.find((candidate) => candidate.chassis === chassis);
        if (own === undefined) return [];
        const isTransit = findTransitSwitchOfRouterPort(view, row) !== undefined;
        return { name: row.name, row, router, isTransit, gateways, own };
      }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the transit ports that a gateway can host, sorted by name. */
export function listAssignedTransitPorts(view: ZoneView, chassis: string): AssignedPort[] {
  return listAssignedPorts(view, chassis).filter(({ isTransit }) => isTransit);
}

/** Returns the transit switches on which a gateway can host a port. */
export function listGatewayTransits(view: ZoneView, chassis: string): string[] {
  const ports = listAssignedTransitPorts(view, chassis);
  return [...new Set(ports.flatMap(({ row }) => findTransitSwitchOfRouterPort(view, row) ?? []))];
}

/** Describes the transit ports that are bound to a gateway by a setting other than priorities. */
function findPinnedPorts(deployment: DeploymentState, zone: ZoneState, chassis: string): Problem[] {
  const pins = [...listZoneTransitPorts(deployment, zone), ...listDeclaredPorts(deployment)]
    .flatMap((port) => [...listPortPins(deployment, port)])
    // Skip the settings that are stored in another zone. The simulation reports the paths that they break,
    // with an error that the operator can waive.
    .filter((pin) => pin.chassis === chassis && (pin.fix.zone ?? zone.name) === zone.name);
  // Remove duplicates. A pinned router is found once for each of its ports, and a port that IC-NB declares
  // can be in both lists above.
  return [...new Map(pins.map(({ text, fix }) => [text, fix]))].map(([text, fix]) => ({
    zone: fix.zone ?? zone.name,
    text: `${text} and cannot fail over`,
    hints: [{ argv: fix.argv, placeholders: ["CHASSIS"] }],
  }));
}

/** Reports the transit ports that no other gateway can take over. */
export function findDrainErrors(
  deployment: DeploymentState,
  zone: LoadedZone,
  chassis: string,
  isPlanned = ALL_PORTS,
): Problem[] {
  const stranded = listAssignedTransitPorts(zone.view, chassis)
    .filter(isPlanned)
    .filter(({ gateways }) => listUsableStandbys(gateways, chassis).length === 0)
    .map(({ name, row, gateways }) => {
      const drained = listOtherGateways(gateways, chassis).find(({ isDrained }) => isDrained);
      return {
        zone: zone.name,
        text: `port ${name} has no usable standby gateway: a standby must be registered in IC-SB and must not be drained`,
        hints: [
          drained === undefined
            ? suggestStandby(zone, row, "add a standby gateway first")
            : {
                text: `if ${drained.chassis} can return to service`,
                argv: suggestArgv("gateway", "undrain", drained.chassis),
              },
        ],
      };
    });
  return [...stranded, ...findPinnedPorts(deployment, zone, chassis)];
}

/** Returns the transit switch ports that a drain moves off a gateway, or that an undrain moves back to it. */
export function listMovingPorts({ view }: LoadedZone, chassis: string, isDrain: boolean): string[] {
  const isMoving = (port: AssignedPort) =>
    isDrain
      ? port.gateways.active === chassis && listUsableStandbys(port.gateways, chassis).length > 0
      : outranksActive(port.own, port.gateways);
  return listAssignedTransitPorts(view, chassis)
    .filter(isMoving)
    .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.get(name)?.name ?? []);
}

/** Returns the transit switch ports that an earlier drain has moved off a gateway. */
export function listMovedPorts(zone: LoadedZone, chassis: string): string[] {
  return hasGatewayDrainRecord(zone.view, chassis) ? listMovingPorts(zone, chassis, false) : [];
}

/** Lists the gateway ports that are active on a chassis, and whose routers are not interconnected. */
export async function listUnattachedPorts(
  session: ChangeSession,
  { name, view }: LoadedZone,
  chassis: string,
): Promise<string[]> {
  await session.refresh({ chassis: [chassis] });
  const uuid = view.sbIndexes.chassisByName.get(chassis)?._uuid ?? "";
  const bindings = session.openZone("sb", name).table("Port_Binding").index(["chassis"]).find(uuid);
  // ovn-northd can also create such a binding for the switch port of a gateway port (observed in 26.03).
  const { routerPortByName, switchPortByName } = view.nbIndexes;
  return bindings
    .flatMap(
      ({ type, logical_port }) => (type === "chassisredirect" && parseRedirectPortName(logical_port)) || [],
    )
    .filter((port) => !routerPortByName.has(port) && !switchPortByName.has(port))
    .sort();
}

/** Checks whether the active gateway of a port tracks its connections. */
function hasConnectionState(view: ZoneView, { name, router }: AssignedPort): boolean {
  if (translatesAddresses(router)) return true;
  const link = view.nbIndexes.switchPortByRouterPort.get(name);
  const ls = link && hasRouterPortAcls(view, link) ? findPortSwitch(view, link) : undefined;
  return ls !== undefined && hasStatefulAcls(view, ls);
}

/**
 * Reports the side effects of a drain or undrain: other ports that move or remain on the gateway, lost
 * connection state, and ports that still depend on the drained gateway.
 *
 * @param unattached the result of `listUnattachedPorts`
 */
export function findMoveWarnings(
  state: LoadedZone,
  chassis: string,
  isDrain: boolean,
  unattached: readonly string[] = [],
): Problem[] {
  const { name: zone, view } = state;
  const ports = listAssignedPorts(view, chassis);
  const transitRows = new Set(ports.flatMap(({ isTransit, own }) => (isTransit ? own.row._uuid : [])));
  const willReturn = (port: AssignedPort) => port.own.isDrained && outranksActive(port.own, port.gateways);
  const staying = ports.flatMap(({ name, own, gateways }) =>
    isDrain && gateways.active === chassis && !transitRows.has(own.row._uuid) ? name : [],
  );
  const moving = ports.filter(
    (port) =>
      transitRows.has(port.own.row._uuid) && (isDrain ? port.gateways.active === chassis : willReturn(port)),
  );
  const sharing = moving.flatMap(({ isTransit, name }) => (isTransit ? [] : name));
  const stateful = new Set(
    moving.flatMap((port) => (hasConnectionState(view, port) ? port.router.name : [])),
  );
  const isDependent = ({ isTransit, name, router }: AssignedPort) => {
    const port = isTransit ? view.nbIndexes.routerPortByName.get(name) : undefined;
    return port !== undefined && assessGatewayLoss(state, router, port, chassis).isolation === "isolated";
  };
  const dependent = isDrain ? ports.filter(isDependent).map(({ name }) => name) : [];
  return [
    ...summarizeNames("port", sharing).map(
      (names) => `${names} will also move, because a transit port uses the same HA chassis group`,
    ),
    ...summarizeNames("port", [...staying, ...unattached]).map(
      (names) => `${names} will stay active on ${chassis}, because a drain moves only transit ports`,
    ),
    ...summarizeNames("router", [...stateful]).map(
      (names) =>
        `established connections may stall or be reset when the ports of ${names} move, because gateways do not share the state of NAT, load balancers and ACLs`,
    ),
    ...summarizeNames("port", dependent).map(
      (names) =>
        `the loss of ${chassis} will still stop the traffic of ${names}, because the remaining gateway needs a BFD session with a third chassis; stop ovn-controller on ${chassis} cleanly before the shutdown, ${ISOLATION_ADVICE}`,
    ),
  ].map((text) => ({ zone, text }));
}

/** Checks whether a drained gateway no longer has a lower priority than all gateways that are in service. */
function isDrainReset({ gateways, own }: AssignedPort): boolean {
  return rankDrainedGateway(gateways, own.chassis) !== "last";
}

/**
 * Reports the ports whose priorities another client has set since a gateway was drained.
 *
 * @param consequence how the command treats these priorities
 */
export function findResetWarnings(
  { name: zone, view }: LoadedZone,
  chassis: string,
  consequence: string,
  isPlanned = ALL_PORTS,
): Problem[] {
  if (!hasGatewayDrainRecord(view, chassis)) return [];
  const ports = listAssignedTransitPorts(view, chassis)
    .filter(isPlanned)
    .filter(
      (port) => isDrainReset(port) || port.gateways.candidates.some(({ row }) => isPriorityOverwritten(row)),
    )
    .map(({ name }) => name);
  return summarizeNames("port", ports).map((names) => ({
    zone,
    text: `another client set the gateway priorities of ${names} after the drain of ${chassis} was planned; ${consequence}`,
  }));
}

/** Returns a problem if another client has raised the priority of a drained gateway again on a planned port. */
export function findDrainRevert(
  { loadedZones }: DeploymentState,
  zone: string,
  chassis: string,
  isPlanned = ALL_PORTS,
): Problem | null {
  const view = loadedZones.get(zone)?.view;
  if (view === undefined || !hasGatewayDrainRecord(view, chassis)) return null;
  const ports = listAssignedTransitPorts(view, chassis).filter(isPlanned).filter(isDrainReset);
  const [names] = summarizeNames(
    "port",
    ports.map(({ name }) => name),
  );
  if (names === undefined) return null;
  return {
    zone,
    text: `${chassis} is not drained: another client reset the gateway priorities of ${names}`,
    hints: ["remove the gateway in the platform that manages these ports, such as kube-ovn or Neutron"],
  };
}

/** Checks whether a port is active on its gateway, or can become active there although the gateway is drained. */
export function needsDrain({ gateways, own: { chassis } }: AssignedPort): boolean {
  return (
    gateways.active === chassis ||
    rankDrainedGateway(gateways, chassis) !== "last" ||
    listUsableStandbys(gateways, chassis).length === 0
  );
}

/** Returns the reason why a drained gateway may still carry traffic between zones, or null if it does not. */
export function describePendingDrain(
  deployment: DeploymentState,
  name: string,
  chassis: string,
  waivedZones: readonly string[],
  isPlanned = ALL_PORTS,
): string | null {
  const zone = deployment.zones.get(name);
  if (!isLoaded(zone)) return describeUnreadableZone(name);
  const { view } = zone;
  if (!hasGatewayDrainRecord(view, chassis))
    return `${chassis} is not marked as drained in the NB of ${name}`;
  const [pinned] = findPinnedPorts(deployment, zone, chassis);
  if (pinned !== undefined) return pinned.text;
  const ports = listAssignedTransitPorts(view, chassis);
  for (const { name: port, router, gateways } of ports.filter(isPlanned)) {
    if (router.enabled === false) continue;
    const { active } = gateways;
    const standby = predictFailover(gateways, chassis).standby?.chassis;
    if (active === null)
      return `no standby gateway has claimed port ${port}; if ${chassis} can return to service, move the port back with ${suggestCommand("gateway", "undrain", chassis)}`;
    if (hasGatewayDrainRecord(view, active))
      return `port ${port} is still active on drained gateway ${active}; ${standby === undefined ? "the port has no standby gateway" : `check that ${standby} is up and runs ovn-controller`}`;
  }
  const pending = describePendingMove(deployment, name, chassis, waivedZones, isPlanned);
  if (pending !== null) return pending;
  // A later round verifies only the new ports that it changes.
  const late = ports.flatMap((port) => (!isPlanned(port) && needsDrain(port) ? port.name : []));
  // A port can still be bound to the gateway after the gateway was removed from the port's list.
  const [remaining] = listActivePorts(deployment, zone, chassis).filter((port) => !late.includes(port));
  if (remaining !== undefined) return `port ${remaining} is still active on ${chassis}`;
  const links = late.flatMap((port) => view.nbIndexes.switchPortByRouterPort.get(port)?.name ?? []);
  const use = findGatewayUse(deployment, view, chassis, new Set(links));
  return use === undefined ? null : `${use.zone ?? "IC-SB"} still binds port ${use.port} to ${chassis}`;
}

/** Returns the reason why an undrained gateway does not carry its transit ports yet, or null if it does. */
export function describePendingUndrain(
  deployment: DeploymentState,
  name: string,
  chassis: string,
  waivedZones: readonly string[],
  isPlanned = ALL_PORTS,
): string | null {
  const view = deployment.loadedZones.get(name)?.view;
  if (view === undefined) return describeUnreadableZone(name);
  if (hasGatewayDrainRecord(view, chassis)) return `${chassis} is marked as drained in the NB of ${name}`;
  const port = listAssignedTransitPorts(view, chassis)
    .filter(isPlanned)
    .find((assigned) => assigned.router.enabled !== false && outranksActive(assigned.own, assigned.gateways));
  if (port === undefined) return describePendingMove(deployment, name, chassis, waivedZones, isPlanned);
  const { active } = port.gateways;
  const state = active === null ? "has no active gateway" : `is still active on ${active}`;
  return `${chassis} has not taken back port ${port.name}, which ${state}; check that ${chassis} is up and runs ovn-controller`;
}

/**
 * Traces the binding of each transit port of a gateway from the zone's SB through IC-SB to the SB of every
 * attached zone. Describes the first database that does not show the port's current chassis, or returns null if
 * all databases agree.
 */
function describePendingMove(
  deployment: DeploymentState,
  name: string,
  chassis: string,
  waivedZones: readonly string[],
  isPlanned: PortFilter,
): string | null {
  const owner = deployment.zones.get(name);
  if (!isLoaded(owner)) return describeUnreadableZone(name);
  const { view } = owner;
  let unreadable: string | undefined;
  for (const { row, router } of listAssignedTransitPorts(view, chassis).filter(isPlanned)) {
    if (router.enabled === false) continue;
    const port = view.nbIndexes.switchPortByRouterPort.get(row.name)?.name ?? "";
    const fault = findGatewayFault({ name, view }, row) ?? listUnpublishedChanges({ name, view }, port)[0];
    if (fault !== undefined) return fault.text;
    for (const other of listAttachedZones(deployment, findTransitSwitchOfRouterPort(view, row) ?? "")) {
      if (!isLoaded(other) && !isPeer(other) && !waivedZones.includes(other.name)) unreadable ??= other.name;
      if (!isLoaded(other) || other === owner) continue;
      const [outdated] = listOutdatedCopies(other, owner, port);
      if (outdated !== undefined) return outdated.text;
    }
  }
  return unreadable === undefined ? null : describeUnreadableZone(unreadable);
}

function describeUnreadableZone(zone: string): string {
  return `the port bindings in ${zone} are unknown, because its databases cannot be read`;
}
