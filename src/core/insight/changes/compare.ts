/**
 * What is other in one world than in another, told by what follows from it: a zone withdraws routes, a
 * gateway moves.
 */
import { grouped } from "../../model/index.ts";
import type { World } from "../world.ts";
import type { Kind, KindName, Thing } from "./things.ts";
import { KINDS, placesOf } from "./things.ts";

export interface Changed extends Pick<Thing, "name" | "transitSwitch" | "prefix" | "router"> {
  /** What it was, and what it is, as far as it was and is there. */
  readonly old?: string;
  readonly new?: string;
}

/** Things of one kind and zone with which the same has happened. */
export interface Difference {
  readonly kind: KindName;
  readonly zone: string | null;
  readonly change: "added" | "removed" | "changed";
  readonly things: readonly Changed[];
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** What could be read in one of them only: nothing is said of it. */
  readonly unknown: readonly string[];
}

/** @example compare(new World(before), new World(now)).differences.length === 0 */
export function compare(before: World, now: World): Comparison {
  const known = (world: World, { database }: Kind) =>
    database === "nb" || database === "sb" || world.isKnown(database);
  const zones = [...new Set([...before.zones.keys(), ...now.zones.keys()])];
  const isRead = (world: World, zone: string) => (world.zones.get(zone)?.view ?? null) !== null;
  const inBoth = new Set(zones.filter((zone) => isRead(before, zone) && isRead(now, zone)));
  return {
    differences: KINDS.filter((kind) => known(before, kind) && known(now, kind)).flatMap((kind) =>
      differencesOf(kind.name, [...thingsOf(kind, before, inBoth)], [...thingsOf(kind, now, inBoth)]),
    ),
    unknown: [
      ...(["icNb", "icSb"] as const)
        .filter((database) => before.isKnown(database) !== now.isKnown(database))
        .map((database) => (database === "icNb" ? "OVN_IC_Northbound" : "OVN_IC_Southbound")),
      ...zones
        .filter((zone) => isRead(before, zone) !== isRead(now, zone))
        .map((zone) => `the databases of zone ${zone}`),
    ],
  };
}

function* thingsOf(kind: Kind, world: World, zones: ReadonlySet<string>): Generator<Thing> {
  for (const { rows, zone } of placesOf(kind, world))
    if (zone === null || zones.has(zone.name)) for (const row of rows) yield* kind.things(row, world, zone);
}

/**
 * Compares lists of things of one kind, zone by zone; each in the order of names. Several may have one name,
 * as routers may.
 */
export function differencesOf(kind: KindName, before: readonly Thing[], now: readonly Thing[]): Difference[] {
  const old = grouped(before, ({ zone }) => [zone]);
  const current = grouped(now, ({ zone }) => [zone]);
  const zones = [...new Set([...old.keys(), ...current.keys()])].sort((a, b) => order(a ?? "", b ?? ""));
  return zones.flatMap((zone) => {
    const unequal = match(old.get(zone) ?? [], current.get(zone) ?? [], byNameAndValue);
    const { gone, come, pairs } = match(unequal.gone, unequal.come, byName);
    const all = {
      added: come.map((thing) => changed(thing, null, thing)),
      removed: gone.map((thing) => changed(thing, thing, null)),
      changed: pairs.map(([former, thing]) => changed(thing, former, thing)),
    };
    return (["added", "removed", "changed"] as const).flatMap((change): Difference[] =>
      all[change].length === 0 ? [] : [{ kind, zone, change, things: all[change] }],
    );
  });
}

const order = (a: string, b: string) => (a === b ? 0 : a < b ? -1 : 1);
const byName = (a: Thing, b: Thing) => order(a.name, b.name);
const byNameAndValue = (a: Thing, b: Thing) => byName(a, b) || order(a.value, b.value);

/** Pairs things that are equal by some order, and says which are left; all in that order. */
function match(before: readonly Thing[], now: readonly Thing[], by: typeof byName) {
  const [gone, come, pairs]: [Thing[], Thing[], [Thing, Thing][]] = [[], [], []];
  const formers = before.toSorted(by);
  let at = 0;
  for (const thing of now.toSorted(by)) {
    let former = formers[at];
    for (; former !== undefined && by(former, thing) < 0; former = formers[++at]) gone.push(former);
    if (former === undefined || by(former, thing) > 0) come.push(thing);
    else {
      pairs.push([former, thing]);
      at++;
    }
  }
  return { gone: gone.concat(formers.slice(at)), come, pairs };
}

function changed(
  { zone: _zone, value: _value, ...facts }: Thing,
  old: Thing | null,
  now: Thing | null,
): Changed {
  return {
    ...facts,
    ...(old === null ? {} : { old: old.value }),
    ...(now === null ? {} : { new: now.value }),
  };
}
