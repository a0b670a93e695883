/**
 * What happens, told from the rows that were touched: what a change costs doesn't grow with all that there
 * is.
 *
 * That a row moves from one holder to another, as no program does it, goes untold.
 *
 * Invariant: after `tell` it knows of each row the things that were told of it last.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { DatabaseName } from "../../model/index.ts";
import type { World } from "../world.ts";
import type { Difference } from "./compare.ts";
import { differencesOf } from "./compare.ts";
import type { Kind, Thing } from "./things.ts";
import { KINDS, placesOf } from "./things.ts";

/** A database that is followed: a zone's own, by its place among those that were read, or a global one. */
export interface Followed {
  readonly database: DatabaseName;
  readonly zone: number | null;
}

/** Rows of a database that have come, gone or changed, by table. */
export type Touched = ReadonlyMap<string, ReadonlySet<Uuid>>;

const NOTHING: readonly Thing[] = [];

export class Chronicle {
  /** By table, as `keyOf` calls it. */
  readonly #known = new Map<string, Map<Uuid, readonly Thing[]>>();
  readonly #touched = new Map<string, Set<Uuid>>();
  #names = "";

  /** @param world what there is: nothing is told of that */
  constructor(world: World) {
    this.learn(world);
  }

  /** Takes all that there is for known. */
  learn(world: World): void {
    this.#touched.clear();
    this.#names = namesOf(world);
    for (const kind of KINDS)
      for (const { rows, zone, index } of placesOf(kind, world)) {
        const things = [...rows].map((row) => [row._uuid, kind.things(row, world, zone)] as const);
        this.#known.set(keyOf(kind, index), new Map(things.filter(([, { length }]) => length > 0)));
      }
  }

  /** Rows have come, gone or changed. */
  touch({ database, zone }: Followed, touched: Touched): void {
    for (const [table, uuids] of touched) {
      const key = keyOf({ database, table }, zone);
      const all = this.#touched.get(key) ?? new Set();
      for (const uuid of uuids) all.add(uuid);
      this.#touched.set(key, all);
    }
  }

  /** What has become of it since it was asked last. What came and went meanwhile is nothing. */
  tell(world: World): Difference[] {
    // Things are known by the names of their zones and routers, too.
    const names = namesOf(world);
    const isRenamed = names !== this.#names;
    this.#names = names;
    const told = KINDS.flatMap((kind) => this.#tellOf(kind, world, isRenamed));
    this.#touched.clear();
    return told;
  }

  /** @param all whether all things may be others */
  #tellOf(kind: Kind, world: World, all: boolean): Difference[] {
    const [before, now]: [Thing[], Thing[]] = [[], []];
    for (const { rows, zone, index } of placesOf(kind, world)) {
      const key = keyOf(kind, index);
      const known = this.#known.get(key) ?? new Map<Uuid, readonly Thing[]>();
      this.#known.set(key, known);
      const everything = all ? [...known.keys(), ...[...rows].map(({ _uuid }) => _uuid)] : [];
      for (const uuid of new Set([...everything, ...this.#touchedOf(kind, key, index, world)])) {
        const row = rows.get(uuid);
        const things = row === undefined ? NOTHING : kind.things(row, world, zone);
        for (const thing of known.get(uuid) ?? NOTHING) before.push(thing);
        for (const thing of things) now.push(thing);
        if (things.length === 0) known.delete(uuid);
        else known.set(uuid, things);
      }
    }
    return differencesOf(kind.name, before, now);
  }

  #touchedOf({ database, parts }: Kind, key: string, index: number | null, world: World): Set<Uuid> {
    const touched = new Set(this.#touched.get(key));
    if (parts === undefined) return touched;
    for (const part of this.#touched.get(keyOf({ database, table: parts.table }, index)) ?? [])
      for (const holder of parts.holders(part, world)) touched.add(holder);
    return touched;
  }
}

function namesOf({ global, zones }: World): string {
  const registered = [...global.icSb.Availability_Zone].map(({ _uuid, name }) => `${_uuid} ${name}`);
  const routers = [...zones.values()].map(({ name, view }) => [
    name,
    [...(view?.nb.Logical_Router ?? [])].map((router) => `${router._uuid} ${router.name}`).sort(),
  ]);
  return JSON.stringify([registered.sort(), routers]);
}

function keyOf({ database, table }: Pick<Kind, "database" | "table">, zone: number | null): string {
  return `${zone ?? ""}/${database}/${table}`;
}
