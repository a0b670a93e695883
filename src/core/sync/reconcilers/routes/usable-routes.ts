/**
 * The rules of the option `ic-route-usable-only`, which restricts route exchange to the routes and transit
 * ports that can forward traffic. OVN's ovn-ic has no such option.
 */

import type { RowChange, RowRef, TransitPort, ZoneView } from "#core/model/index";
import {
  findLocalRouterIds,
  isColumnChanged,
  memoizePerPass,
  oldAndNewRows,
  resolveOwnTransitPort,
  routerPortRef,
  routerRef,
  switchPortRef,
} from "#core/model/index";
import { DISCARD_NEXTHOP, findDownBfdSession, findOutputPort } from "#core/model/routing/next-hops";
import type { Gateway, PortBinding } from "#core/schema/ic-sb";
import { isTrue, ROUTER_PORT_OPTION, USABLE_ONLY_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalRouterStaticRoute, LogicalSwitchPort } from "#core/schema/nb";
import { ControllerView } from "#core/sync/plan/controller-view";
import type { GraceSubject } from "#core/sync/plan/grace-timers";
import type { Reconciler } from "#core/sync/plan/index";
import type { RouteRejection } from "../shared/rejection.ts";
import { resolvePortOption } from "./route-guards.ts";
import { usesUsableOnly } from "./tables.ts";

/**
 * How long a transit port keeps its routes without a gateway. A gateway failover must finish within this time;
 * with OVN's default BFD timers, it takes up to 3 s.
 */
const GATEWAY_GRACE_PERIOD_MS = 5000;

const isUsableOnly = memoizePerPass((view: ZoneView, port: TransitPort) =>
  isTrue(resolvePortOption(view, port, USABLE_ONLY_OPTION)?.value),
);

/**
 * Rejects a route if its transit port is disabled or has had no gateway for the grace period.
 *
 * If it is unknown how long the port has had no gateway, the port keeps its routes but gets no new ones. A
 * restart therefore neither withdraws routes during a failover nor restores the routes of a dead port.
 *
 * @param isInstalled checks whether the route is already advertised or learned through the port
 */
export function checkPortUsable<C extends { readonly view: ZoneView; readonly port: TransitPort }>(
  context: C,
  isInstalled: (context: C) => boolean,
): RouteRejection | null {
  const { view, port } = context;
  if (!isUsableOnly(view, port)) return null;
  const { router, routerPort, binding } = port;
  if (router.enabled === false) return { reason: "router-disabled", decidedBy: routerRef(router) };
  const disabled = findDisabledEnd(view, routerPort);
  if (disabled !== undefined) return { reason: "transit-port-disabled", decidedBy: disabled };
  if (hasGateway(view, binding)) return null;
  // The rows do not show when a fault began, so only a controller has this information.
  const state = view instanceof ControllerView ? view.graceTimers.getState(binding.logical_port) : "unknown";
  if (state === "running" || (state === "unknown" && isInstalled(context))) return null;
  return { reason: "transit-port-without-gateway", decidedBy: routerPortRef(routerPort) };
}

/** Rejects a static route that ovn-northd ignores, or whose output port is disabled. */
export function checkStaticRouteUsable(
  view: ZoneView,
  port: TransitPort,
  route: LogicalRouterStaticRoute,
): RouteRejection | null {
  if (!isUsableOnly(view, port) || route.nexthop === DISCARD_NEXTHOP) return null;
  const session = findDownBfdSession(view, route);
  if (session !== undefined) {
    const { _uuid: uuid, dst_ip: name } = session;
    return { reason: "bfd-down", decidedBy: { database: "nb", table: "BFD", uuid, name } };
  }
  const output = findOutputPort(view, port.router, route);
  return output === undefined ? { reason: "no-output-port" } : checkOutputPortUsable(view, port, output);
}

/**
 * Rejects a route whose output port is disabled. ovn-northd creates the routing flows for such a route, but
 * drops the packets at the port.
 */
export function checkOutputPortUsable(
  view: ZoneView,
  port: TransitPort,
  output: LogicalRouterPort,
): RouteRejection | null {
  const disabled = isUsableOnly(view, port) ? findDisabledEnd(view, output) : undefined;
  return disabled === undefined ? null : { reason: "output-port-disabled", decidedBy: disabled };
}

/** Finds the disabled end of the link between a router port and its switch port. */
const findDisabledEnd = memoizePerPass((view: ZoneView, port: LogicalRouterPort): RowRef | undefined => {
  if (port.enabled === false) return routerPortRef(port);
  const peer = view.nbIndexes.switchPortByRouterPort.find(port.name).find(isDisabledRouterPeer);
  return peer && switchPortRef(peer);
});

function isDisabledRouterPeer({ type, enabled }: LogicalSwitchPort): boolean {
  return type === "router" && enabled === false;
}

/**
 * Checks whether other zones have a gateway to send a port's traffic to. IC-SB decides instead of SB, because it
 * also shows that a port is claimed by a chassis that is not an interconnection gateway.
 */
function hasGateway(view: ZoneView, { gateway: name }: PortBinding): boolean {
  const gateway = name === "" ? undefined : view.icSbIndexes.gatewayByName.get(name);
  return gateway !== undefined && view.isOwnRow(gateway);
}

/** Lists the transit ports that lose their routes if they have no gateway. A subject's name is the port's name. */
function listGatewaySubjects(view: ZoneView): GraceSubject[] {
  if (view.zone === null || !usesUsableOnly(view)) return [];
  return view.icSbIndexes.portByZone.find(view.zone).flatMap((binding) => {
    const port = resolveOwnTransitPort(view, binding);
    if (port === undefined || !isUsableOnly(view, port)) return [];
    const isFaulty = !hasGateway(view, binding);
    return { name: binding.logical_port, isFaulty, periodMs: GATEWAY_GRACE_PERIOD_MS };
  });
}

/** Creates the grace period that requeues a router's routes when one of its transit ports stays without a gateway. */
export function createGatewayGracePeriod(
  keysForRouter: (view: ZoneView, uuid: string) => Iterable<string>,
): NonNullable<Reconciler["gracePeriod"]> {
  return {
    listSubjects: listGatewaySubjects,
    keysForSubject: (view, name) =>
      view.icSbIndexes.portByName
        .find(name)
        .flatMap((binding) => findLocalRouterIds(view, binding))
        .map((uuid) => keysForRouter(view, uuid)),
  };
}

/** Returns the router of a changed IC-SB port if the port has regained a gateway and may lack routes. */
export function findRoutersRestoredByPort(view: ControllerView, change: RowChange<PortBinding>): string[] {
  if (change.new === null || !isColumnChanged(change, "gateway") || !usesUsableOnly(view)) return [];
  return findRestoredRouters(view, change.new);
}

/** Returns the routers whose transit ports have regained a gateway, because the gateway was registered. */
export function findRoutersRestoredByGateway(view: ControllerView, change: RowChange<Gateway>): string[] {
  const { new: gateway } = change;
  if (gateway === null || view.zone === null || !usesUsableOnly(view)) return [];
  if (!isColumnChanged(change, "name") && !isColumnChanged(change, "availability_zone")) return [];
  return view.icSbIndexes.portByZone
    .find(view.zone)
    .flatMap((binding) => (binding.gateway === gateway.name ? findRestoredRouters(view, binding) : []));
}

/**
 * A failover requeues no routes: losing a gateway has no effect until the grace timer expires, and a port whose
 * timer is still running has all of its routes.
 */
function findRestoredRouters(view: ControllerView, binding: PortBinding): string[] {
  if (!hasGateway(view, binding) || view.graceTimers.getState(binding.logical_port) === "running") return [];
  return findLocalRouterIds(view, binding);
}

/** Returns the router ports whose switch port may have been disabled or enabled by a change. */
export function findPortsToggledByPeer(
  view: ZoneView,
  change: RowChange<LogicalSwitchPort>,
): LogicalRouterPort[] {
  const disabled = oldAndNewRows(change).filter(isDisabledRouterPeer);
  if (disabled.length === 0 || !usesUsableOnly(view)) return [];
  return disabled.flatMap((port) => view.nbIndexes.routerPortByName.find(ROUTER_PORT_OPTION.get(port)));
}
