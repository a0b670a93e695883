/** Detects the faults of a port in its own zone. `trace`, `doctor`, `gateway list` and the drains all use them. */

import { describeUnusableChassis, findRequestedChassis } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort, routerPortRef, routerRef, switchPortRef } from "#core/model/index";
import { hasLimitation } from "#core/model/releases/releases";
import type { FaultZone, PortFault } from "#core/model/routing/router-link-faults";
import {
  describeSwitchPort,
  findGatewayFault,
  findRouterLinkFault,
} from "#core/model/routing/router-link-faults";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { findPeerRouterPort, findPeerSwitchPort, findPortSwitch } from "#core/model/workloads/switch-ports";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { DeploymentState } from "../state/deployment-state.ts";
import { describeMissingDatapath, findDatapathLocality } from "./local-datapaths.ts";
import { findReceivingChassis, listReceivingChassis } from "./receiving-chassis.ts";
import { resolveRegisteredPort } from "./resolved-ports.ts";

/** Lists the faults of a zone's own port on a transit switch, including those of the router behind it. */
export function listPortFaults(
  deployment: DeploymentState,
  zone: FaultZone,
  port: LogicalSwitchPort,
): PortFault[] {
  const { view } = zone;
  // The other faults matter only if the operator keeps the port.
  if (WITHDRAWN_KEY.has(port)) return [createSwitchPortFault(zone, port)];
  const routerPort = findPeerRouterPort(view, port);
  return [
    port.enabled === false ? createSwitchPortFault(zone, port) : null,
    ...(routerPort === undefined ? [] : listDisabledFaults(zone, routerPort)),
    routerPort === undefined
      ? (findRouterLinkFault(zone, port) ?? findSwitchLinkFault(zone, port))
      : findGatewayFault(zone, routerPort, view.sbIndexes.portByName.has(port.name)),
  ]
    .filter((fault) => fault !== null)
    .filter(
      ({ cause }) =>
        !WITHOUT_GATEWAY_CHASSIS.includes(cause) ||
        !(isPortInEveryZone(view, port.name) || isReachedDirectly(deployment, view, port.name)),
    );
}

const WITHOUT_GATEWAY_CHASSIS: readonly PortFault["cause"][] = ["gateway-router", "no-gateway-chassis"];

/**
 * Checks whether the other zones have a chassis for a port without gateway chassis. If IC-SB does not have the port,
 * a wrong chassis is the fault of the sending zone, which `listOutdatedCopies` reports.
 */
export function isReachedDirectly(deployment: DeploymentState, owner: ZoneView, name: string): boolean {
  const binding = deployment.ic.icSbIndexes.portByName.get(name);
  if (binding === undefined) {
    const senders = [...deployment.loadedZones.values()].filter(
      ({ view }) => view.nbIndexes.switchPortByName.get(name)?.type === "remote",
    );
    return senders.length > 0 && senders.every(({ view }) => findReceivingChassis(view, owner, name));
  }
  const { published, declaration } = resolveRegisteredPort(deployment, binding);
  // The gateway in IC-SB must be the chassis that IC-NB declares, or else empty. The controller is about to remove
  // any other value.
  if (binding.gateway !== (declaration?.chassis ?? "")) return false;
  return listReceivingChassis(owner, name).some((chassis) => chassis.name === published);
}

/** Lists the faults of a router port that is disabled, or whose router is. */
export function listDisabledFaults(zone: FaultZone, port: LogicalRouterPort): PortFault[] {
  const router = zone.view.nbIndexes.routerByPort.get(port._uuid);
  return [
    ...(router?.enabled === false ? [createDisabledFault(zone, "router-disabled", routerRef(router))] : []),
    ...(port.enabled === false
      ? [createDisabledFault(zone, "router-port-disabled", routerPortRef(port))]
      : []),
  ];
}

const DISABLED_NOUNS = {
  "port-disabled": "port",
  "router-port-disabled": "router port",
  "router-disabled": "router",
};

/** Creates the fault of a switch port that is withdrawn or disabled. The controller disables a port that it withdraws. */
export function createSwitchPortFault(zone: FaultZone, port: LogicalSwitchPort): PortFault {
  const row = switchPortRef(port);
  if (!WITHDRAWN_KEY.has(port)) return createDisabledFault(zone, "port-disabled", row);
  const reason = "withdrawn, because the switch was deleted and its name was reused";
  const text = `${describeSwitchPort(zone.view, port)} is ${reason}`;
  return { cause: "port-withdrawn", zone: zone.name, row, reason, text };
}

/** Creates the fault of a row that has `enabled=false`. */
function createDisabledFault(
  { name: zone }: FaultZone,
  cause: keyof typeof DISABLED_NOUNS,
  row: RowRef,
): PortFault {
  const reason = `the ${cause === "router-disabled" ? "router" : "port"} is disabled`;
  return { cause, zone, row, reason, text: `${DISABLED_NOUNS[cause]} ${row.name} is disabled` };
}

/** Checks that a port of type `switch` on a transit switch can receive traffic from other zones. */
export function findSwitchLinkFault(zone: FaultZone, port: LogicalSwitchPort): PortFault | null {
  const reason = port.type === "switch" ? describeUnusableLink(zone.view, port) : null;
  return reason === null ? null : createSwitchLinkFault(zone, port, reason);
}

/** Finds a link from a switch to a transit switch whose ports are not each other's peers of type `switch`. */
export function findIncompleteLinkFault(zone: FaultZone, ls: LogicalSwitch): PortFault | null {
  const { view } = zone;
  for (const port of view.nbIndexes.switchPortByType.find("switch")) {
    const peer = view.nbIndexes.switchPortByName.get(port.peer);
    if (peer === undefined || findPeerSwitchPort(view, port) !== undefined) continue;
    const [near, far] = ls.ports.includes(port._uuid) ? [port, peer] : [peer, port];
    if (ls.ports.includes(near._uuid) && findTransitSwitchOfPort(view, far) !== undefined)
      return createSwitchLinkFault(
        zone,
        far,
        `it and ${near.name} are not each other's peers of type switch`,
      );
  }
  return null;
}

function createSwitchLinkFault(
  { name: zone, view }: FaultZone,
  port: LogicalSwitchPort,
  reason: string,
): PortFault {
  const text = `other zones cannot reach ${describeSwitchPort(view, port)}: ${reason}`;
  return { cause: "switch-port-unusable", zone, row: switchPortRef(port), reason, text };
}

function describeUnusableLink(view: ZoneView, port: LogicalSwitchPort): string | null {
  if (findPeerSwitchPort(view, port) === undefined)
    return "the port has no peer of type switch that names it as its own peer";
  const chassis =
    findRequestedChassis(view, port.name) ?? view.icNbIndexes.transitSwitchPortByName.get(port.name)?.chassis;
  if (!chassis) return "options:requested-chassis is not set";
  const problem = describeUnusableChassis(view, chassis);
  if (problem !== null) return `${chassis} ${problem}`;
  const ls = findPortSwitch(view, port);
  const hasNoFlows =
    ls !== undefined &&
    findDatapathLocality(view, ls, chassis) === "elsewhere" &&
    hasLimitation(view, "pinned-port-needs-local-datapath");
  return hasNoFlows ? describeMissingDatapath(chassis, ls.name) : null;
}
