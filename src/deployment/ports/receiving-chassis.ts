/** Locates a router's transit port that has no gateway chassis. Each sending zone chooses the chassis of such a port. */

import {
  findBoundChassis,
  findRequestedChassis,
  isGatewayRouter,
  listGatewayChassis,
} from "#core/model/gateways/chassis";
import { hasGatewayChassis } from "#core/model/gateways/gateway-ports";
import { findActiveGateway } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import type { Chassis } from "#core/schema/sb";
import { findDatapathLocality } from "./local-datapaths.ts";
import { findConnectedRouterPort } from "./resolved-ports.ts";

/** Lists the gateways that have flows for the router behind a switch port. The list is empty for a gateway port. */
export const listReceivingChassis = memoizePerPass((view: ZoneView, name: string): Chassis[] => {
  const port = findConnectedRouterPort(view, name);
  const router = view.nbIndexes.routerByPort.get(port?._uuid);
  if (port === undefined || router === undefined) return [];
  return listGatewayChassis(view).filter((chassis) =>
    isGatewayRouter(router)
      ? chassis.name === findActiveGateway(view, port)?.name
      : !hasGatewayChassis(port) && findDatapathLocality(view, router, chassis.name) !== "elsewhere",
  );
});

/**
 * Returns the chassis to which a zone must send a port's traffic: the one that it has chosen if that works, or else
 * another one. Returns undefined if the zone has chosen none, or if none works.
 */
export function findReceivingChassis(sender: ZoneView, owner: ZoneView, port: string): Chassis | undefined {
  const chosen = findRequestedChassis(sender, port) ?? findBoundChassis(sender, port)?.name;
  const usable = chosen === undefined ? [] : listReceivingChassis(owner, port);
  return usable.find(({ name, hostname }) => name === chosen || hostname === chosen) ?? usable[0];
}
