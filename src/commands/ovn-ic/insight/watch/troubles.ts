// Which databases can't be read: said when they have been away for a while, and when they are back.

import type { ChangeEvent, FollowedDatabase, World } from "../../../../core/insight/index.ts";

/** Milliseconds: a leader that moves is no trouble. */
const PATIENCE = 3000;

const NAMES = {
  nb: "OVN_Northbound",
  sb: "OVN_Southbound",
  icNb: "OVN_IC_Northbound",
  icSb: "OVN_IC_Southbound",
};

export class Troubles {
  readonly #databases: readonly FollowedDatabase[];
  /** Since when they are away, in milliseconds since 1970, and whether that was said. */
  readonly #away = new Map<FollowedDatabase, { readonly since: number; said: boolean }>();

  /** @param databases those that nobody said where to find are no trouble */
  constructor(databases: readonly FollowedDatabase[]) {
    this.#databases = databases.filter(({ isFollowed }) => isFollowed);
  }

  /** What is to be said now. */
  events(at: string, world: World): ChangeEvent[] {
    return this.#databases.flatMap((database): ChangeEvent[] => {
      const { trouble, zone, database: name } = database;
      const away = this.#away.get(database);
      const readings = zone === null ? null : world.readings.zones[zone];
      const owner = [...world.zones.values()].find((one) => one.readings === readings)?.name ?? null;
      const event = { at, kind: "database", zone: readings === null ? null : owner } as const;
      if (trouble === null) {
        this.#away.delete(database);
        return away?.said === true ? [{ ...event, change: "added", things: [{ name: NAMES[name] }] }] : [];
      }
      const since = away?.since ?? Date.parse(at);
      const isLong = Date.parse(at) - since >= PATIENCE;
      this.#away.set(database, { since, said: isLong });
      if (!isLong || away?.said === true) return [];
      return [{ ...event, change: "removed", things: [{ name: NAMES[name], cause: { reason: trouble } }] }];
    });
  }

  /** When there may be more to say, in milliseconds since 1970. */
  get next(): number {
    const waiting = [...this.#away.values()].filter(({ said }) => !said);
    return waiting.reduce((first, { since }) => Math.min(first, since + PATIENCE), Number.POSITIVE_INFINITY);
  }
}
