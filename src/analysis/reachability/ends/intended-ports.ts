/** Lists the transit ports that a router would have if every fault were repaired, and what they could advertise. */

import {
  getPortAggregates,
  listDynamicRoutes,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
} from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import type { Prefix } from "#core/net/prefix";
import { parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";
import type { LogicalRouterPort } from "#core/schema/nb";
import { passesPrefixRules } from "#core/sync/reconcilers/index";
import { findFormerSwitch, isDisconnectedGatewayPort } from "#deployment/domains/former-switches";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { DomainState } from "./domains.ts";

/** A router port that is on a transit switch, or that a fault has disconnected from it. */
export interface IntendedPort extends Omit<ZoneRouter, "zone"> {
  readonly routerPort: LogicalRouterPort;
  readonly transit: string;
}

/** Lists the ports of a router that are on a transit switch, or are meant to be. */
export function listIntendedPorts(domain: DomainState, owner: ZoneRouter): IntendedPort[] {
  const { view } = omitIgnoredOptions(domain.deployment).loadedZones.get(owner.zone) ?? owner;
  const router = view.nb.Logical_Router.get(owner.router._uuid) ?? owner.router;
  return listRouterPorts(view, router).flatMap((routerPort) => {
    const transit =
      findTransitSwitchOfRouterPort(view, routerPort) ??
      (isDisconnectedGatewayPort(view, routerPort) ? findFormerSwitch(view, routerPort) : undefined);
    return transit === undefined ? [] : { view, router, routerPort, transit };
  });
}

/** Lists the prefixes that a port could advertise. Routes that were learned from other zones are never advertised. */
export const listOwnPrefixes = memoizeByIdentity((port: IntendedPort): Prefix[] => {
  const { view, router } = port;
  const routes = [...listOwnStaticRoutes(view, router), ...listDynamicRoutes(view, router)];
  return [
    ...listRouterPorts(view, router).flatMap(({ networks }) => networks),
    ...routes.map(({ ip_prefix }) => ip_prefix),
    ...getPortAggregates(port).aggregates.map(({ text }) => text),
  ].flatMap((text) => parseRoutePrefix(text) ?? []);
});

/** Returns a test for whether the filters let a port advertise a route that overlaps a prefix, even if a fault withholds it. */
export function createAdvertisingTest(domain: DomainState): (target: Prefix) => boolean {
  const offers = [...domain.routers, ...domain.lostAttachments]
    .flatMap((owner) => listIntendedPorts(domain, owner))
    .flatMap((port) => listOwnPrefixes(port).map((prefix) => ({ view: port.view, port, prefix })));
  return (target) =>
    offers.some((offer) => prefixesOverlap(offer.prefix, target) && passesPrefixRules("adv", offer));
}
