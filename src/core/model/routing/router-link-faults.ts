/** Detects the faults that keep other zones from reaching a router. The controller and the analyses both report them. */

import { ROUTER_PORT_OPTION } from "../../schema/keys/index.ts";
import type { LogicalRouterPort, LogicalSwitchPort } from "../../schema/nb.ts";
import type { RowRef } from "../diagnostics/diagnostic.ts";
import { routerPortRef, switchPortRef } from "../diagnostics/diagnostic.ts";
import type { FaultKindIn } from "../diagnostics/fault-kinds.ts";
import type { Fault, FaultKind } from "../diagnostics/faults.ts";
import { createLagId } from "../diagnostics/faults.ts";
import {
  findRedirectBinding,
  findRedirectChassis,
  isGatewayRouter,
  isIcGateway,
} from "../gateways/chassis.ts";
import { hasGatewayChassis } from "../gateways/gateway-ports.ts";
import { findTransitSwitchOfPort } from "../transit/transit-claims.ts";
import { findTransitSwitchOfRouterPort } from "../transit/transit-ports.ts";
import { findPeerRouterPort, findPortSwitch } from "../workloads/switch-ports.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/** The part of a zone that its faults depend on. */
export interface FaultZone {
  readonly name: string;
  readonly view: ZoneView;
}

/** A fault of a port, or of its router. */
export interface PortFault<K extends FaultKind = FaultKind> extends Fault {
  readonly cause: K;
  readonly zone: string;
  readonly row: RowRef;
  /** The text without the name of the port, for output that already names it. */
  readonly reason: string;
}

type GatewayFault = PortFault<FaultKindIn<"no-gateway">>;

/** Checks that a port of type `router` names an existing router port. */
export function findRouterLinkFault(
  { name: zone, view }: FaultZone,
  port: LogicalSwitchPort,
): PortFault | null {
  if (port.type !== "router" || findPeerRouterPort(view, port) !== undefined) return null;
  const peer = ROUTER_PORT_OPTION.get(port);
  const reason = `options:router-port is ${peer === undefined ? "not set" : `${peer}, but that router port does not exist`}`;
  const text = `${describeSwitchPort(view, port)}: ${reason}`;
  return { cause: "no-router", zone, row: switchPortRef(port), reason, text };
}

/**
 * Returns the first gateway fault of a router port. Later faults would be its effects.
 *
 * @param hasBinding whether the peer switch port has an SB Port_Binding
 */
export function findGatewayFault(
  { name: zone, view }: FaultZone,
  port: LogicalRouterPort,
  hasBinding = true,
): GatewayFault | null {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  const report = (cause: GatewayFault["cause"], reason: string): GatewayFault => {
    const transit = findTransitSwitchOfRouterPort(view, port);
    const subject = `port ${port.name} of router ${router?.name ?? "?"}${transit === undefined ? "" : ` on ${transit}`}`;
    return { cause, zone, row: routerPortRef(port), reason, text: `${subject}: ${reason}` };
  };
  if (!hasBinding) return report("no-southbound-port-binding", "no SB Port_Binding");
  // ovn-northd omits all ports of a disabled router, regardless of their gateways.
  if (router?.enabled === false) return null;
  if (router !== undefined && isGatewayRouter(router))
    return report(
      "gateway-router",
      "unreachable from other zones: ports of a gateway router (options:chassis) cannot have gateway chassis",
    );
  if (findRedirectBinding(view, port.name) === undefined) {
    const fault = report("no-gateway-chassis", "no gateway chassis, so other zones cannot reach it");
    return isGatewayBindingPending(view, port)
      ? { ...fault, causedBy: [createLagId(zone, "northd")] }
      : fault;
  }
  const chassis = findRedirectChassis(view, port.name);
  if (chassis === undefined)
    return report("gateway-not-bound", "not claimed by any gateway chassis, so other zones cannot reach it");
  if (isIcGateway(chassis)) return null;
  return report(
    "gateway-not-interconn",
    `gateway chassis ${chassis.name} is not enabled for interconnection`,
  );
}

/** Returns whether a router port has a gateway chassis but no chassis-redirect binding yet. */
export function isGatewayBindingPending(view: ZoneView, port: LogicalRouterPort): boolean {
  if (!hasGatewayChassis(port) || findRedirectBinding(view, port.name) !== undefined) return false;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  // ovn-northd does not create chassis-redirect bindings for disabled routers or gateway routers.
  return router !== undefined && router.enabled !== false && !isGatewayRouter(router);
}

export function describeSwitchPort(view: ZoneView, port: LogicalSwitchPort): string {
  return `port ${port.name} on ${findTransitSwitchOfPort(view, port) ?? findPortSwitch(view, port)?.name}`;
}
