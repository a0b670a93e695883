/**
 * Finds the networks that a faulty port has taken out of their routing domain. No trace can start or end there, so
 * their paths would otherwise disappear instead of breaking.
 */

import type { Fault } from "#core/model/diagnostics/faults";
import { describeUnusableChassis } from "#core/model/gateways/chassis";
import { isLocalChassis, memoizeByIdentity, routerPortRef } from "#core/model/index";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { groupByKeys } from "#core/util/group-by";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { findFormerSwitch, listDisconnectedGatewayPorts } from "#deployment/domains/former-switches";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { findRoutingDomain, hasTransit } from "#deployment/domains/routing-domains";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listDeclaredPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** A router that a fault separates from a transit switch or transit router. */
export interface LostAttachment extends ZoneRouter {
  readonly transit: string;
  readonly fault: Fault;
  /** Set for a zone's copy of a transit router: the networks of the port that the copy lacks. */
  readonly networks?: readonly string[];
}

/** Lists the lost attachments of a domain, at most one for each router that has no other transit port. */
export function listLostAttachments(deployment: DeploymentState, domain: RoutingDomain): LostAttachment[] {
  const byTransit = groupLostAttachments(deployment);
  const all = [...domain.transitSwitches, ...domain.transitRouters].flatMap(
    (name) => byTransit.get(name) ?? [],
  );
  return [
    ...new Map(all.map((attachment) => [attachment.networks ?? attachment.router, attachment])).values(),
  ];
}

/** Returns a fault if a declared port has a chassis that is not one gateway, whether or not the port is bound. */
export function findDeclaredChassisFault(
  deployment: DeploymentState,
  { name, kind, transit, zone, declaration }: ResolvedTransitPort,
): Fault | null {
  const { ic, loadedZones } = deployment;
  if (declaration === undefined) return null;
  const { chassis, _uuid: uuid } = declaration;
  if (isPortInEveryZone(ic, name) || ic.icSbIndexes.gatewayByName.has(chassis)) return null;
  const home = [...loadedZones.values()].find(({ view }) => isLocalChassis(view, chassis));
  // Other checks report a gateway that its zone has yet to register.
  if (home !== undefined && describeUnusableChassis(home.view, chassis) === null) return null;
  const why = home ? `chassis ${chassis} is not a gateway` : `no zone has a gateway named ${chassis}`;
  return {
    cause: "port-not-bound",
    zone: (home ?? zone)?.name ?? null,
    row: { database: "icNb", table: kind, uuid, name },
    text: `port ${name} on ${transit} has no gateway: ${why}`,
  };
}

const groupLostAttachments = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys(
    [
      ...[...deployment.loadedZones.values()].flatMap((zone) => listWithoutSwitchPort(deployment, zone)),
      ...listDeclaredPorts(deployment).flatMap((port) => listWithoutChassis(deployment, port)),
    ].sort((left, right) => (left.fault.text < right.fault.text ? -1 : 1)),
    ({ transit }) => [transit],
  ),
);

function listWithoutSwitchPort(deployment: DeploymentState, zone: LoadedZone): LostAttachment[] {
  return listDisconnectedGatewayPorts(zone.view).flatMap((port) => {
    const routers = listSeparatedRouters(deployment, zone, port._uuid);
    const transit = routers.length === 0 ? undefined : findFormerSwitch(zone.view, port);
    if (transit === undefined) return [];
    const text = `router port ${port.name} is no longer connected to transit switch ${transit}`;
    const fault: Fault = { cause: "no-switch-port", zone: zone.name, row: routerPortRef(port), text };
    return routers.map((router) => ({ ...router, transit, fault }));
  });
}

/**
 * Lists the attachments that are lost because a declared port has no usable chassis. The controller deletes
 * such a port of a transit router, and makes such a port of a transit switch remote.
 */
function listWithoutChassis(deployment: DeploymentState, port: ResolvedTransitPort): LostAttachment[] {
  const { name, transit, zone, declaration } = port;
  const fault = findDeclaredChassisFault(deployment, port);
  if (fault === null || declaration === undefined || !isLoaded(zone)) return [];
  const { view } = zone;
  // A port on a hypervisor remains, so its paths can be traced.
  if (view.sbIndexes.chassisByName.has(declaration.chassis)) return [];
  const peer =
    "peer" in declaration
      ? view.nbIndexes.routerPortByName.get(declaration.peer)
      : view.nb.Logical_Router_Port.index("peer").get(name);
  if (peer !== undefined)
    return listSeparatedRouters(deployment, zone, peer._uuid).map((separated) => ({
      ...separated,
      transit,
      fault,
    }));
  const router = view.nbIndexes.routerByTransitRouter.get(transit);
  if (router === undefined || !view.nbIndexes.switchPortByRouterPort.has(name)) return [];
  return [{ zone: zone.name, view, router, transit, fault, networks: port.addresses }];
}

/** Lists the routers in the domain of a router port, unless that domain still has a transit switch or router. */
function listSeparatedRouters(
  deployment: DeploymentState,
  { name: zone, view }: LoadedZone,
  portUuid: string,
): readonly ZoneRouter[] {
  const router = view.nbIndexes.routerByPort.get(portUuid);
  const domain = router && findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid });
  return !domain || hasTransit(domain) ? [] : getDomainRows(deployment, [domain]).listRouters();
}
