/** Finds the destinations that routes and policies never see, because the router translates them first. */

import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import {
  hasGatewayChassis,
  listLoadBalancers,
  listNatPorts,
  listRouterPorts,
  memoizePerPass,
} from "#core/model/index";
import { translatesDestination } from "#core/model/tables/enumerations";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import type { LogicalRouter, LogicalRouterPort, NAT } from "#core/schema/nb";

/** Checks whether a NAT rule or a VIP rewrites the destination of every request that enters through a port. */
export function isTranslatedOnIngress(
  view: ZoneView,
  router: LogicalRouter,
  inport: LogicalRouterPort,
  destination: Address,
): boolean {
  return listTranslatedAddresses(view, router, inport).has(formatAddress(destination));
}

/** Returns whether a rule translates an address regardless of the other end of the connection. */
export function isUnconditionalNat(rule: NAT): boolean {
  return rule.match === "" && rule.allowed_ext_ips === null && rule.exempted_ext_ips === null;
}

const listTranslatedAddresses = memoizePerPass(
  (view: ZoneView, router: LogicalRouter, inport: LogicalRouterPort): ReadonlySet<string> => {
    if (!isGatewayRouter(router) && !hasGatewayChassis(inport)) return new Set();
    const ports = listRouterPorts(view, router);
    const externals = view.nb.NAT.follow(router.nat)
      .filter((rule) => translatesDestination(rule.type) && isUnconditionalNat(rule))
      .filter((rule) => listNatPorts(router, ports, rule).some(({ _uuid }) => _uuid === inport._uuid))
      .map((rule) => rule.external_ip);
    const vips = listLoadBalancers(view, router)
      .flatMap((loadBalancer) => [...loadBalancer.vips.keys()])
      .filter((vip) => parseVipPort(vip) === null);
    return new Set([...externals, ...vips].flatMap((text) => parseVip(text) ?? []).map(formatAddress));
  },
);
