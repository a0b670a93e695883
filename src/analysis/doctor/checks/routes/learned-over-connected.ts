import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { selectBestRoute } from "#analysis/routing/best-route";
import { traceRequest } from "#analysis/trace/index";
import type { ZoneView } from "#core/model/index";
import {
  getLearnedRouteSource,
  isLearnedRoute,
  listStaticRoutes,
  memoizePerPass,
  networkKey,
  routerPortRef,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { findAttachedSwitch, findOutputPort } from "#core/model/routing/next-hops";
import type { Address, Prefix } from "#core/net/prefix";
import {
  formatPrefix,
  isDefaultRoute,
  isSameAddress,
  parsePrefix,
  parseRoutePrefix,
  prefixContains,
} from "#core/net/prefix";
import { ORIGIN_OPTION, OVERRIDE_CONNECTED_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { listRunningVms } from "#deployment/ports/running-vms";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/**
 * A learned route can divert traffic from a connected network only if the route's prefix is equal to or more
 * specific than the network's prefix.
 */
export const learnedOverConnected = defineCheck({
  code: "IC0610",
  name: "learned-over-connected",
  subject: "tenant",
  severity: "warning",
  title: "a learned route overrides a connected network",
  requires: "inferred-ic",
  inChange: { validation: "local-harm" },
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router) {
      const connected = router.ports.flatMap((uuid) => {
        const port = view.nb.Logical_Router_Port.get(uuid);
        const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
        return port === undefined ? [] : networks.map((network) => ({ port, network }));
      });
      if (connected.length === 0) continue;
      // A route competes with the most specific network that covers it.
      connected.sort((left, right) => right.network.length - left.network.length);
      for (const route of listStaticRoutes(view, router)) {
        const prefix = parseRoutePrefix(route.ip_prefix);
        const hit = prefix && connected.find(({ network }) => covers(network, prefix));
        // If a learned route and a connected route have the same prefix, ovn-northd usually prefers the
        // connected route.
        if (prefix === null || !hit || !isLearnedRoute(route)) continue;
        const best = findBestRoutes(view, router, networkKey(route.ip_prefix));
        if (!best.has(route._uuid)) continue;
        const [overrides, sends] = best.has(hit.port._uuid)
          ? ["may override", "may send"]
          : ["overrides", "sends"];
        const rows = [staticRouteRef(route), routerPortRef(hit.port)];
        const text = `router ${router.name} learned ${networkKey(route.ip_prefix)} via ${route.nexthop}, which ${overrides} connected network ${networkKey(formatPrefix(hit.network))} on port ${hit.port.name}`;
        const origin = view.icSb.Route.get(getLearnedRouteSource(route))?.origin ?? ORIGIN_OPTION.get(route);
        // Only on a static route does `override-connected` show the operator's intent. A controller also sets
        // the option by itself, on its copies of connected routes.
        if (origin === "static" && OVERRIDE_CONNECTED_OPTION.get(route)) continue;
        const ls = findAttachedSwitch(view, hit.port);
        const vm = (ls ? listRunningVms(view, ls) : [])
          .filter((host) => prefixContains(prefix, host.prefix))
          .find((host) => isDiverted(deployment, zone, { router, route }, host.prefix));
        yield {
          zone: name,
          text: vm ? `${text}, and ${sends} the traffic for ${vm.port.name} to another zone` : text,
          rows,
          // The mute of a harmless overlap must not hide an unreachable VM.
          ...(vm && { degrades: "vms-unreachable", key: [rows, "vm"] }),
          fix: inspectRouteFixes(name, staticRouteRef(route), route.ip_prefix),
        };
      }
    }
  },
});

/** Checks whether a router sends an address along a learned route, and the trace ends at no port with that address. */
function isDiverted(
  deployment: DeploymentState,
  { name: zone, view }: LoadedZone,
  { router, route }: { router: LogicalRouter; route: LogicalRouterStaticRoute },
  destination: Address,
): boolean {
  const port = findOutputPort(view, router, route);
  // The other zone can have the router's remaining addresses too, and would drop a packet from them.
  const source =
    port?.networks.map(parsePrefix).find((own) => own?.family === destination.family) ?? destination;
  const from = { at: { zone, row: routerRef(router) }, addresses: [source] };
  const packet = { source, destination, service: null, isReply: false };
  return traceRequest(deployment, from, { at: null, addresses: [destination] }, packet, [])
    .filter(({ steps }) =>
      steps.some((step) => step.kind === "router" && step.route?.row?.uuid === route._uuid),
    )
    .some((end) => end.deliveredTo?.database !== "nb" || !isSameAddress(end.packet.destination, destination));
}

/** Returns the UUIDs of the routes that the router prefers over its other routes to a network. */
const findBestRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter, network: string) => {
  const { candidates } = selectBestRoute(view, router, network);
  return new Set(candidates.filter(({ best }) => best).map(({ row }) => row.uuid));
});

function covers(network: Prefix, prefix: Prefix): boolean {
  return !isDefaultRoute(prefix) && prefixContains(network, prefix);
}
