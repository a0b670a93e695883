/** Describes the effect of `options:lb_force_snat_ip` on a distributed router. Such a router ignores `router_ip`. */

import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { Address } from "#core/net/prefix";
import { parsePrefix, toHostPrefix } from "#core/net/prefix";
import { FORCED_SNAT_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";

/** Checks whether a router leaves the replies of its load balancers untranslated (lr_out_undnat). */
export function skipsLoadBalancerReplies(view: ZoneView, router: LogicalRouter): boolean {
  return listForcedAddresses(router).length > 0 && hasBehavior(view, "forced-snat-skips-replies");
}

/** Finds the source that a distributed router gives to the balanced requests that leave through a gateway port. */
export function findForcedSource(view: ZoneView, router: LogicalRouter, family: 4 | 6) {
  const found = listForcedAddresses(router).find((address) => address.family === family);
  return found === undefined || hasBehavior(view, "forced-snat-skips-replies")
    ? undefined
    : toHostPrefix(found);
}

function listForcedAddresses(router: LogicalRouter): Address[] {
  const text = FORCED_SNAT_OPTION.get(router);
  if (text === undefined || isGatewayRouter(router)) return [];
  const addresses = text.split(" ").map(parsePrefix);
  return addresses[0] === null ? [] : addresses.filter((address) => address !== null);
}
