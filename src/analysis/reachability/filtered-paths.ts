/** Finds the branches that end somewhere else because a filter rejects the route to their network. */

import { isOnTransitSwitch } from "#core/model/transit-ports";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { findConnectedRouterPort } from "#deployment/resolved-ports";
import { leadsToRouter } from "../routing/route-lookup.ts";
import type { PacketPath, TraceStep } from "../trace/index.ts";
import type { RouterStep } from "../trace/missed-routes.ts";
import { explainMissingRoute, hasTransitPort } from "../trace/missed-routes.ts";
import { describeRouteRejection, findRouteFilter } from "./causes.ts";
import type { LocatedNetwork } from "./networks.ts";
import { isConnected } from "./networks.ts";
import type { PathCause } from "./paths.ts";

/**
 * Returns the filter that blocks a branch which another route has taken away from its network. The result is null if
 * the branch leads towards the network, as with a static route or an aggregate, so that its faults count.
 */
export function findBlockingFilter(
  path: PacketPath,
  target: LocatedNetwork,
): Omit<PathCause, "trace"> | null {
  const step = mayReachNetwork(path, target) ? undefined : findStrayStep(path, target);
  if (step?.route == null) return null;
  // A translated packet does not need a route to the network.
  if (path.steps.slice(0, path.steps.indexOf(step)).some(isDestinationTranslation)) return null;
  const { zone, row, route } = step;
  const { domain, owner, key } = target;
  // Other tenants can advertise the same prefix.
  const offers = explainMissingRoute(domain.deployment, zone, row.name, key).paths.filter(
    (offer) =>
      offer.zone === target.zone &&
      (owner === null ||
        owner.view.nb.Logical_Router.index("name")
          .find(offer.router ?? "")
          .some((router) => servesNetwork(router, target))),
  );
  const filter = findRouteFilter(offers);
  if (filter === null) return null;
  // A prefix filter or a drain can select another zone's copy of a default route or VIP. Tags separate tenants.
  const usesCopy =
    path.verdict !== "unreachable" && !isConnected(target) && getLastZone(path) !== target.zone;
  if (usesCopy && filter.reason !== "tag") return null;
  const text = `router ${row.name} sends the packet elsewhere with route ${route.network}; ${describeRouteRejection(filter)}`;
  return { verdict: "blocked", cause: "no-route", zone, row: filter.decidedBy ?? row, text };
}

export function isDestinationTranslation(step: TraceStep): boolean {
  return step.kind === "load-balancer" || (step.kind === "nat" && step.side === "destination");
}

function getLastZone({ steps }: PacketPath): string | undefined {
  return steps.map((step) => (step.kind === "transit" ? step.to : step.zone)).at(-1);
}

/** Checks whether a branch passes a router of the network, or may arrive without one. */
function mayReachNetwork({ verdict, steps, obstacles }: PacketPath, target: LocatedNetwork): boolean {
  const { owner, peer, kind } = target;
  if (obstacles.some(({ cause }) => cause === "unsupported")) return true;
  if (owner === null)
    return (
      peer === undefined ||
      verdict === "unknown" ||
      steps.some(
        (step) => step.kind === "transit" && peer.ports.some((one) => one.logical_port === step.port),
      )
    );
  // Any router on a network's switch can deliver the packet.
  if (verdict === "reachable" && isConnected(target)) return true;
  const last = steps.findLast((step) => step.kind === "router");
  // A device outside of OVN can forward the packet, unless it is the host of another connected network.
  if (verdict === "unknown" && (kind !== "connected" || last?.route?.kind !== "connected")) return true;
  const { nb, nbIndexes } = owner.view;
  const findRouter = (step: TraceStep) =>
    step.kind === "transit"
      ? step.to === owner.zone &&
        nbIndexes.routerByPort.get(findConnectedRouterPort(owner.view, step.port)?._uuid)
      : step.kind === "router" && step.zone === owner.zone && nb.Logical_Router.get(step.row.uuid);
  return steps.map(findRouter).some((router) => router && servesNetwork(router, target));
}

function servesNetwork(router: LogicalRouter, { owner, prefix }: LocatedNetwork): boolean {
  return owner !== null && leadsToRouter(owner.view, router, owner.router, prefix);
}

/** Finds the router that has sent the packet to its own zone, or to a router that has the address itself. */
function findStrayStep({ steps, obstacles }: PacketPath, target: LocatedNetwork): RouterStep | undefined {
  // These causes already take the filters into account.
  if (obstacles.some(({ cause }) => cause === "no-route" || cause === "policy-diverts")) return undefined;
  const hops = steps.flatMap((step) => {
    const view = target.domain.deployment.loadedZones.get(step.zone)?.view;
    return step.kind === "router" && view !== undefined ? { step, view } : [];
  });
  const crossing = hops.findLast(({ step, view }) =>
    isOnTransitSwitch(view, view.nbIndexes.routerPortByName.get(step.port)),
  );
  if (crossing === undefined)
    return steps.some(({ kind }) => kind === "transit")
      ? undefined
      : hops.findLast(({ step, view }) => hasTransitPort(view, view.nb.Logical_Router.get(step.row.uuid)))
          ?.step;
  const { step, view } = crossing;
  const origin = ORIGIN_OPTION.get(view.nb.Logical_Router_Static_Route.get(step.route?.row.uuid));
  if (step.route?.kind === "learned" && (origin === "connected" || origin === "loadbalancer")) return step;
  const last = hops.at(-1) === crossing ? undefined : hops.at(-1)?.step.route;
  return last?.kind === "connected" || (target.kind === "routed" && last?.network === target.key)
    ? step
    : undefined;
}
