/** How far a route of the global database gets on its way into the other zones: to each router there. */
import type { Subject, View } from "../../model/index.ts";
import {
  learnedFrom,
  networkKey,
  routerSubject,
  routersOnSwitch,
  STATIC_ROUTES_BY_NETWORK,
} from "../../model/index.ts";
import { judgeOffers } from "../../planners/index.ts";
import type { Route } from "../../schema/ic-sb.ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import type { World, Zone } from "../world.ts";
import { approachesOf } from "./approaches.ts";
import { registered } from "./departures.ts";
import type { Rung } from "./ladder.ts";
import { controllerRuling, ladderOf, stopsOf } from "./ladder.ts";
import type { Stopped } from "./mends.ts";

/**
 * `not-reached`: the route doesn't get out of its zone. `undetermined`: the zone's databases were not read.
 */
export type ArrivalState = "learned" | "stopped" | "not-reached" | "undetermined";

export interface Arrival {
  readonly zone: string;
  /** null if it isn't known. */
  readonly router: string | null;
  /** The router's port by which it comes. */
  readonly port: string | null;
  readonly state: ArrivalState;
  readonly ladder: readonly Rung[];
  /** What was learned: its row in the zone's northbound database. */
  readonly learned: Subject | null;
}

/** Which zone, and which router of it, somebody asks about. */
export interface Place {
  readonly zone: string;
  readonly router: string | null;
}

export function isAt(place: Place | null, zone: string, router: string | null): boolean {
  if (place === null) return true;
  return place.zone === zone && (place.router === null || router === null || place.router === router);
}

/**
 * @param written whether the route is there, or only would be
 * @param to where it is asked about; null: wherever it could get to
 */
export function arrivalsIn(
  world: World,
  zone: Zone,
  route: Route,
  written: boolean,
  to: Place | null,
): Arrival[] {
  const { view, name } = zone;
  if (!isAt(to, name, null)) return [];
  if (view === null) {
    const ports = world.global.icSbIndexes.portBySwitch.find(route.transit_switch);
    const isThere = ports.some((port) => port.availability_zone === zone.row?._uuid);
    const isOwn = route.availability_zone === zone.row?._uuid;
    if (isOwn || (!isThere && to === null)) return [];
    return [{ zone: name, router: null, port: null, state: "undetermined", ladder: [], learned: null }];
  }
  // Nobody wonders that a router doesn't learn from itself, unless it is asked for by name.
  const isAsked = (router: LogicalRouter) =>
    isAt(to, name, router.name) &&
    ((to?.router ?? null) !== null || route.external_ids.get("lr-id") !== router._uuid);
  const found = routersOnSwitch(view, route.transit_switch)
    .flatMap((uuid) => view.nb.Logical_Router.get(uuid) ?? [])
    .filter(isAsked)
    .flatMap((router) => arrivalsAtRouter(view, name, router, route, written));
  if (found.length > 0 || to === null) return found;
  return [...view.nb.Logical_Router]
    .filter(isAsked)
    .map((router) => keptAway(view, name, router, route, written));
}

function arrivalsAtRouter(
  view: View,
  zone: string,
  router: LogicalRouter,
  route: Route,
  written: boolean,
): Arrival[] {
  const row = STATIC_ROUTES_BY_NETWORK.of(view, router, networkKey(route.ip_prefix)).find(
    (one) => learnedFrom(one) === route._uuid,
  );
  const learned: Subject | null =
    row === undefined
      ? null
      : { database: "nb", table: "Logical_Router_Static_Route", uuid: row._uuid, name: row.ip_prefix };
  return judgeOffers(view, router, route).map(({ port, rulings }) => {
    const all = [registered(view), { rule: "transit-port", drop: null }, ...rulings];
    const last = controllerRuling(all, !written || learned !== null, "not-learned-yet", view);
    const ladder = ladderOf(view, [...all, last], stopped(view, route), written);
    const state = !written ? "not-reached" : stopsOf(ladder).length === 0 ? "learned" : "stopped";
    return { zone, router: router.name, port: port.routerPort.name, state, ladder, learned };
  });
}

/** A router that somebody asks about, and that has no port there. */
function keptAway(view: View, zone: string, router: LogicalRouter, route: Route, written: boolean): Arrival {
  const approach = approachesOf(view, router).find(
    ({ transitSwitch }) => transitSwitch === route.transit_switch,
  );
  const drop = approach?.drop ?? { reason: "no-transit-port", decidedBy: routerSubject(router) };
  const ladder = ladderOf(
    view,
    [registered(view), { rule: "transit-port", drop }],
    stopped(view, route),
    written,
  );
  return {
    zone,
    router: router.name,
    port: null,
    state: written ? "stopped" : "not-reached",
    ladder,
    learned: null,
  };
}

function stopped(view: View, { ip_prefix: prefix, availability_zone: zone }: Route): Stopped {
  return { prefix, routes: view.icSbIndexes.routeByZone.count(zone) };
}
