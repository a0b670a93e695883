/** Recognizes zones that use static routes instead of the route exchange. */
import type { ZoneView } from "#core/model/index";
import { listAttachedTransitSwitches } from "#core/model/index";
import { listTransitRoutes } from "#core/routing/transit-routes";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";

/** Checks whether a zone has a manually added route whose next hop is on a transit switch. */
export function hasStaticTransitRoute(view: ZoneView): boolean {
  return [...view.nb.Logical_Router].some(
    (router) => listTransitRoutes(view, router, "static").next().done !== true,
  );
}

/**
 * Checks whether every readable zone that shares a transit switch with `zone` uses static routes. If no such
 * zone is readable, the zone's own routes decide.
 */
export function isReachedByStaticRoutes(zone: LoadedZone, { zones }: FleetState): boolean {
  const listSwitches = (view: ZoneView) =>
    [...view.nb.Logical_Router].flatMap(({ _uuid }) => listAttachedTransitSwitches(view, _uuid));
  const own = new Set(listSwitches(zone.view));
  const peers = [...zones.values()]
    .flatMap(({ name, view }) => (view === null || name === zone.name ? [] : [view]))
    .filter((view) => listSwitches(view).some((name) => own.has(name)));
  return (peers.length > 0 ? peers : [zone.view]).every(hasStaticTransitRoute);
}
