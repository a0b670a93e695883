/** Decides whether a request reaches the router of its destination through the interconnection. */

import type { PathCause } from "#analysis/paths/paths";
import type { PacketPath, TraceStep } from "#analysis/trace/index";
import { findTransitRouterOfLink } from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import type { LocatedNetwork } from "../ends/networks.ts";
import { listPassedRouters } from "./filtered-paths.ts";

/**
 * The progress of a request that the configuration does not stop, from the furthest to the shortest.
 *
 * - `delivered`: it passes over a transit switch or transit router to the destination's router, or to its port in a
 *   peer. Delivery through an uplink, or to another tenant with the same prefix, does not count.
 * - `obstructed`: the routes lead there, but a fault drops the request, or a setting that is not simulated may drop it.
 * - `interrupted`: a fault ends the trace earlier.
 */
export const DELIVERIES = ["delivered", "obstructed", "interrupted"] as const;
export type Delivery = (typeof DELIVERIES)[number];

/** @param cause the decisive cause of the branch; null if it works */
export function findDelivery(
  path: PacketPath,
  cause: PathCause | null | undefined,
  target: LocatedNetwork,
): Delivery | undefined {
  if (cause?.verdict === "blocked" || cause?.verdict === "not-connected") return undefined;
  if (entersRouter(path, target) && path.steps.some((step) => usesTransit(step, target)))
    return cause ? "obstructed" : "delivered";
  return cause?.verdict === "broken" && cause.cause !== "duplicate-address" ? "interrupted" : undefined;
}

function entersRouter(path: PacketPath, { owner, peer }: LocatedNetwork): boolean {
  if (owner !== null) return listPassedRouters(path, owner).includes(owner.router);
  // Several routers of a peer can advertise the prefix. The first one represents the network.
  const router = PORT_ROUTER_KEY.get(peer?.ports[0]);
  const ports = peer?.ports.filter((port) => PORT_ROUTER_KEY.get(port) === router) ?? [];
  return path.steps.some(
    (step) => step.kind === "transit" && ports.some((port) => port.logical_port === step.port),
  );
}

function usesTransit(step: TraceStep, { domain }: LocatedNetwork): boolean {
  if (step.kind !== "router") return step.kind === "transit";
  const view = domain.deployment.loadedZones.get(step.zone)?.view;
  const port = view?.nbIndexes.routerPortByName.get(step.port);
  if (view === undefined || port === undefined) return false;
  return isOnTransitSwitch(view, port) || findTransitRouterOfLink(view, port) !== undefined;
}
