/** Identifies the moves of gateway ports that cannot affect a routing domain, so that its paths need no trace. */
import {
  findBoundChassis,
  findRedirectChassis,
  isGatewayRouter,
  listGatewayChassis,
} from "#core/model/chassis";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizePerPass } from "#core/model/index";
import { isExternalPort } from "#core/model/next-hops";
import { listSwitchPorts } from "#core/model/switch-ports";
import type { LogicalRouter } from "#core/schema/nb";
import type { ResolvedTransitPort } from "#deployment/resolved-ports";
import { listAttachedZones } from "#deployment/resolved-ports";
import type { DomainDatapath, RoutingDomain } from "#deployment/routing-domains";
import { findRoutingDomain } from "#deployment/routing-domains";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { resolveTunnelBetween } from "#deployment/tunnels";
import { usesUserspaceDatapath } from "../trace/trace-state.ts";
import type { DomainState } from "./domains.ts";

/**
 * Checks whether a move only replaces the name of a chassis in each trace. Apart from tunnels and the datapath type, a
 * trace depends only on which ports share a chassis. Both gateways must be assigned to the port.
 */
export function areGatewaysInterchangeable(
  deployment: DeploymentState,
  port: ResolvedTransitPort,
  gateways: readonly [active: string, standby: string],
): boolean {
  const { zone } = port;
  const domain = findRoutingDomain(deployment, { kind: "transit-switch", name: port.transit });
  if (!isLoaded(zone) || port.kind === "Transit_Router_Port" || !domain?.complete) return false;
  const { name, view } = zone;
  const ports = countPortsByChassis(view, domain, name);
  if (ports?.get(gateways[0]) !== 1 || ports.has(gateways[1])) return false;
  const [active, standby] = gateways.map((one) => view.sbIndexes.chassisByName.get(one));
  if (!active || !standby || usesUserspaceDatapath(active) !== usesUserspaceDatapath(standby)) return false;

  const hasSameTunnels = (other: ZoneState, peer: string) => {
    const types = gateways.flatMap((gateway) =>
      [
        resolveTunnelBetween(view, other, { zone: name, from: gateway, to: peer }),
        isLoaded(other)
          ? resolveTunnelBetween(other.view, zone, { zone: other.name, from: peer, to: gateway })
          : null,
      ].map((result) => (result?.state === "usable" ? result.tunnel.type : null)),
    );
    return types.every((type) => type !== null && type === types[0]);
  };
  const remote = listAttachedZones(deployment, port.transit).filter((other) => other !== zone);
  return (
    [...ports.keys()].every((peer) => peer === active.name || hasSameTunnels(zone, peer)) &&
    remote.every(
      (other) => isLoaded(other) && getGateways(other.view).every((peer) => hasSameTunnels(other, peer.name)),
    )
  );
}

const getGateways = memoizePerPass(listGatewayChassis);

/**
 * Counts the VMs and gateway ports that a domain has on each chassis of a zone. Returns null if its packets can also
 * come from other chassis of the zone.
 */
const countPortsByChassis = memoizePerPass((view: ZoneView, domain: RoutingDomain, zone: string) => {
  const listOwn = (all: readonly DomainDatapath[]) => all.filter((one) => one.zone === zone);
  const routers = listOwn(domain.routers).flatMap(({ uuid }) => view.nb.Logical_Router.get(uuid) ?? []);
  const isOpen = (router: LogicalRouter) => isGatewayRouter(router) || hasExternalPort(view, router);
  if (domain.transitRouters.length > 0 || routers.some(isOpen)) return null;
  const switchPorts = [
    ...listOwn(domain.switches).flatMap(({ uuid }) => view.nb.Logical_Switch.get(uuid) ?? []),
    ...domain.transitSwitches.flatMap((name) => view.nbIndexes.switchByTransitSwitch.find(name)),
  ].flatMap((ls) => listSwitchPorts(view, ls));
  if (switchPorts.some(({ type }) => type === "switch" || type === "localnet")) return null;
  const bound = [
    ...switchPorts.map(({ type, name }) => (type === "remote" ? undefined : findBoundChassis(view, name))),
    ...routers
      .flatMap((router) => listRouterPorts(view, router))
      .map(({ name }) => findRedirectChassis(view, name)),
  ];
  const counts = new Map<string, number>();
  for (const chassis of bound) if (chassis) counts.set(chassis.name, (counts.get(chassis.name) ?? 0) + 1);
  return counts;
});

/** Checks whether the paths of a domain can pass a gateway port that is on another chassis in `after`. */
export function dependsOnMovedPort({ routers }: DomainState, after: DeploymentState): boolean {
  return routers.some(({ zone, view, router }) => {
    const later = after.loadedZones.get(zone)?.view;
    if (!later || hasExternalPort(view, router)) return true;
    return listRouterPorts(view, router).some(
      ({ name }) => findRedirectChassis(view, name)?.name !== findRedirectChassis(later, name)?.name,
    );
  });
}

/** An external network can lead to the routers of other domains. */
function hasExternalPort(view: ZoneView, router: LogicalRouter): boolean {
  return listRouterPorts(view, router).some((port) => isExternalPort(view, port));
}
