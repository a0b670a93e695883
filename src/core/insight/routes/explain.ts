/**
 * Why a route is, or is not, where somebody expects it: from the row that it comes from, through every rule
 * that could keep it back, to each router that could learn it.
 */
import { grouped, joinKey, networkKey } from "../../model/index.ts";
import { parseAddress } from "../../net/prefix.ts";
import type { World } from "../world.ts";
import type { Arrival, ArrivalState, Place } from "./arrivals.ts";
import { arrivalsIn, isAt } from "./arrivals.ts";
import type { Choice } from "./choice.ts";
import { choiceOf } from "./choice.ts";
import type { Departure, Offered } from "./departures.ts";
import { departuresOf } from "./departures.ts";
import type { Detour } from "./detours.ts";
import { detoursOf, partsOf } from "./detours.ts";
import type { Near } from "./prefixes.ts";
import { nearPrefixes, networkAskedFor, networksOf, prefixTextsOf } from "./prefixes.ts";
import type { Redistribution } from "./redistribution.ts";
import { redistributionOf } from "./redistribution.ts";
import { settled } from "./settled.ts";
import type { Unread } from "./unread.ts";
import { unreadOf } from "./unread.ts";

/**
 * `learned`: by all routers that could, as far as they are known. `advertised`: there is no other router that
 * could learn it. `not-seen`: no zone has it. `undetermined`: what it takes to tell could not be read.
 */
export type Verdict = "learned" | "advertised" | "stopped" | "not-seen" | "undetermined";

export interface Question {
  /** A prefix or an address. */
  readonly text: string;
  readonly from: Place | null;
  readonly to: Place | null;
  /** Only as it goes over this transit switch; absent: over any. */
  readonly over?: string;
}

/** One way from a row of one zone over one transit switch. */
export interface Path extends Departure {
  readonly arrivals: readonly Arrival[];
}

export interface Explanation {
  readonly asked: string;
  /** The network that is explained; null if there is none that covers the address. */
  readonly prefix: string | null;
  readonly verdict: Verdict;
  readonly paths: readonly Path[];
  /** How each router fares, by its best way. */
  readonly routers: readonly RouterState[];
  /** If nobody has it: what there is instead. */
  readonly near: readonly Near[];
  /** What was not read, and could have to do with it. */
  readonly unread: readonly Unread[];
}

export interface RouterState {
  readonly zone: string;
  readonly router: string | null;
  readonly state: ArrivalState;
  /** Which of its routes to the network takes the packets; null if the zone's databases were not read. */
  readonly choice: Choice | null;
  /** What takes packets for the network another way, where it is learned. */
  readonly detours: readonly Detour[];
  /** Whether the route leaves it by a routing protocol; null if the router speaks none. */
  readonly redistribution: Redistribution | null;
}

/**
 * @param written how all networks are written, if `world` has only what explains this one (`needsOfNetwork`)
 * @example explainRoute(world, { text: "10.0.1.0/24", from: null, to: { zone: "az2", router: null } }).verdict
 */
export function explainRoute(world: World, question: Question, written?: ReadonlySet<string>): Explanation {
  const { text, from } = question;
  return settled(world, () => {
    const networks = networksOf(world, written);
    const network = networkAskedFor(networks, text);
    const offers =
      network === null ? [] : [...world.zones.values()].flatMap((zone) => departuresOf(world, zone, network));
    const paths = pathsOf(world, offers, question);
    // The longest prefix that covers an address has no part that does.
    const parts =
      network === null || parseAddress(text) !== null
        ? new Set<string>()
        : partsOf(written ?? prefixTextsOf(world), network);
    const routers = network === null ? [] : routersOf(world, network, paths, parts);
    const unread = unreadOf(world);
    return {
      asked: text,
      prefix: network,
      verdict: verdictOf(
        paths,
        unread.some(({ zone }) => zone === null || isAt(from, zone, null)),
      ),
      paths,
      routers,
      near: paths.length > 0 || network === null ? [] : nearPrefixes(networks, network),
      unread,
    };
  });
}

/** How far a network gets, without what routers do with it. */
export type Outline = Pick<Explanation, "asked" | "verdict" | "paths">;

/**
 * The outlines of all networks that a router has for a transit switch. To explain each would take a look at
 * all the others.
 */
export function outlineRoutes(world: World, from: Place, over: string): Outline[] {
  const zone = world.zones.get(from.zone);
  if (zone === undefined) return [];
  return settled(world, () => {
    const own = departuresOf(world, zone, null).filter(({ departure }) => departure.router === from.router);
    const networks = grouped(pathsOf(world, own, { from, to: null, over }), ({ prefix }) => [
      networkKey(prefix),
    ]);
    return [...networks].map(([asked, paths]) => ({ asked, paths, verdict: verdictOf(paths, false) }));
  });
}

function pathsOf(
  world: World,
  offers: readonly Offered[],
  { from, to, over }: Omit<Question, "text">,
): Path[] {
  return offers
    .filter(
      ({ departure: { zone, router, transitSwitch } }) =>
        isAt(from, zone, router) && (over === undefined || transitSwitch === over),
    )
    .map(({ departure, route }) => ({
      ...departure,
      arrivals:
        route === null
          ? []
          : [...world.zones.values()].flatMap((zone) =>
              arrivalsIn(world, zone, route, departure.advertised !== null, to),
            ),
    }));
}

const BEST: readonly ArrivalState[] = ["learned", "undetermined", "stopped", "not-reached"];

/** One for each router. */
function bestArrivals(paths: readonly Path[]): Arrival[] {
  const best = new Map<string, Arrival>();
  for (const arrival of paths.flatMap(({ arrivals }) => arrivals)) {
    const key = joinKey(arrival.zone, arrival.router ?? "");
    const known = best.get(key);
    if (known === undefined || BEST.indexOf(arrival.state) < BEST.indexOf(known.state))
      best.set(key, arrival);
  }
  return [...best.values()];
}

function routersOf(
  { zones }: World,
  network: string,
  paths: readonly Path[],
  parts: ReadonlySet<string>,
): RouterState[] {
  return bestArrivals(paths).map(({ zone, router: name, state }): RouterState => {
    const view = zones.get(zone)?.view ?? null;
    const router = [...(view?.nb.Logical_Router ?? [])].find((one) => one.name === name);
    const isKnown = view !== null && router !== undefined;
    return {
      zone,
      router: name,
      state,
      choice: isKnown ? choiceOf(view, router, network) : null,
      detours: isKnown && state === "learned" ? detoursOf(view, router, network, parts) : [],
      redistribution: isKnown ? redistributionOf(view, router, network) : null,
    };
  });
}

function verdictOf(paths: readonly Path[], isPartlyUnread: boolean): Verdict {
  if (paths.length === 0) return isPartlyUnread ? "undetermined" : "not-seen";
  const states = new Set(bestArrivals(paths).map(({ state }) => state));
  if (states.has("stopped") || states.has("not-reached")) return "stopped";
  if (states.has("learned")) return "learned";
  if (states.has("undetermined")) return "undetermined";
  return paths.some(({ advertised }) => advertised !== null) ? "advertised" : "stopped";
}
