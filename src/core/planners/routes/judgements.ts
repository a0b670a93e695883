/**
 * What each rule says of routes, for who asks why. Planning stops at the first rule that holds; here all are
 * asked, so that it can be told what comes next once that is mended.
 */

import type { TransitPort, View } from "../../model/index.ts";
import { joinKey, networkKey, prefixKey, routesOnSwitch } from "../../model/index.ts";
import { parsePrefix } from "../../net/prefix.ts";
import type { Route } from "../../schema/ic-sb.ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import type { Drop } from "../drops.ts";
import { SILENT } from "../drops.ts";
import type { Ruling } from "../rules.ts";
import { judge } from "../rules.ts";
import type { Candidate } from "./advertising-rules.ts";
import { ADVERTISING_RULES, nexthopOf } from "./advertising-rules.ts";
import { learningPorts, routesTo } from "./learned-routes.ts";
import { judgeOffer } from "./learning-rules.ts";
import { advertisement, candidates, placeOf } from "./route-candidates.ts";

/** Something that could be advertised on a transit switch. */
export interface JudgedCandidate {
  readonly candidate: Candidate;
  readonly rulings: readonly Ruling[];
  /** What stands for it in the global database, or would if no rule held; null if nothing can. */
  readonly route: Route | null;
  /** Whether that row is there. */
  readonly written: boolean;
}

/** A router's port by which a route could be learned. */
export interface JudgedOffer {
  readonly port: TransitPort;
  readonly rulings: readonly Ruling[];
}

/** Judges all that a zone could advertise under a prefix (canonical text) on a transit switch. */
export function judgeCandidates(view: View, transitSwitch: string, text: string): JudgedCandidate[] {
  const prefix = parsePrefix(text);
  const earlier: Contender[] = [];
  return distinct(candidates(view, transitSwitch, text)).map((candidate) => {
    const { port, kind } = candidate;
    const rulings = judge(ADVERTISING_RULES[kind], { view, plan: SILENT, port, candidate, text, prefix });
    const nexthop = prefix === null ? null : nexthopOf(port, prefix);
    if (nexthop === null) return { candidate, rulings, route: null, written: false };
    const contender = { candidate, place: placeOf(candidate, nexthop), obstacles: obstaclesOf(rulings) };
    const holder = earlier.find((one) => goesBefore(one, contender));
    earlier.push(contender);
    const drop: Drop | null =
      holder === undefined ? null : { reason: "duplicate-route", decidedBy: holder.candidate.source };
    const route = routeOf(view, candidate, text, nexthop);
    return { candidate, rulings: [...rulings, { rule: "place", drop }], ...route };
  });
}

/** What northd has learned from several neighbours is one thing that its router could advertise. */
function distinct(all: readonly Candidate[]): Candidate[] {
  const keyOf = ({ source, kind, port, routeTable }: Candidate) =>
    joinKey(source.uuid, kind, port.binding._uuid, routeTable);
  return [...new Map(all.map((candidate) => [keyOf(candidate), candidate])).values()];
}

interface Contender {
  readonly candidate: Candidate;
  readonly place: string;
  readonly obstacles: ReadonlySet<string>;
}

/** What has to be mended for a candidate to pass. */
function obstaclesOf(rulings: readonly Ruling[]): ReadonlySet<string> {
  const drops = rulings.flatMap(({ drop }) => drop ?? []);
  return new Set(
    drops.map(({ reason, decidedBy }) => joinKey(reason, decidedBy?.uuid ?? "", decidedBy?.option ?? "")),
  );
}

/**
 * Whether an earlier candidate has the place of a later one, or will have it once all is mended that keeps
 * the later one back.
 */
function goesBefore(earlier: Contender, later: Contender): boolean {
  const isFree = [...earlier.obstacles].every((obstacle) => later.obstacles.has(obstacle));
  return earlier.place === later.place && isFree;
}

function routeOf(view: View, candidate: Candidate, text: string, nexthop: string) {
  const { columns, mapKeys } = advertisement(view, candidate, text, nexthop);
  const known = routesOnSwitch(view, columns.transit_switch, networkKey(text)).find(
    (route) =>
      prefixKey(route.ip_prefix) === text &&
      route.availability_zone === columns.availability_zone &&
      route.route_table === columns.route_table &&
      route.nexthop === nexthop &&
      // Another one may have the place.
      route.origin === columns.origin &&
      (route.external_ids.get("nb-id") ?? candidate.source.uuid) === candidate.source.uuid,
  );
  if (known !== undefined) return { route: known, written: true };
  const { options, external_ids } = mapKeys;
  const route: Route = {
    _uuid: "",
    ...columns,
    options: present(options),
    external_ids: present(external_ids),
  };
  return { route, written: false };
}

function present(keys: Readonly<Record<string, string | null>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(keys).flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

/** Judges a route for each port by which a router could learn it. */
export function judgeOffers(view: View, router: LogicalRouter, route: Route): JudgedOffer[] {
  const { own } = routesTo(view, router, networkKey(route.ip_prefix));
  return learningPorts(view, router, route).map((port) => ({
    port,
    rulings: judgeOffer({ view, plan: SILENT, port, route, own }),
  }));
}
