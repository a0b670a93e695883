/** Replays the routes in a database file. Unlike a monitor, the file never merges transactions. */
import { closeSync, fstatSync, openSync, readFileSync, statSync } from "node:fs";
import type { PrefixNode } from "./route-model.ts";
import { getSlots, SLOT_COUNT } from "./route-model.ts";

interface LoggedRoute {
  readonly ip_prefix?: string;
  readonly nexthop?: string;
  readonly external_ids?: unknown;
}

/** The routes of one database that lead to one transit port. */
export class ObservedRoutes {
  /** The prefix of each row, by UUID. */
  readonly rows = new Map<string, PrefixNode>();
  /** The slots that every committed state must route. */
  required: Uint8Array = new Uint8Array(SLOT_COUNT);
  /** The number of rows that cover each slot. */
  readonly #counts = new Int32Array(SLOT_COUNT);

  add(uuid: string, node: PrefixNode): void {
    if (this.rows.has(uuid)) return;
    this.rows.set(uuid, node);
    const { start, end } = getSlots(node);
    for (let slot = start; slot < end; slot++) this.#counts[slot] = (this.#counts[slot] ?? 0) + 1;
  }

  /** Deletes a row. Returns its prefix if a required slot has lost its last route. */
  delete(uuid: string): PrefixNode | null {
    const node = this.rows.get(uuid);
    if (node === undefined) return null;
    this.rows.delete(uuid);
    const { start, end } = getSlots(node);
    let isGap = false;
    for (let slot = start; slot < end; slot++) {
      this.#counts[slot] = (this.#counts[slot] ?? 0) - 1;
      isGap ||= this.#counts[slot] === 0 && this.required[slot] === 1;
    }
    return isGap ? node : null;
  }
}

/** Finds the routes that a row belongs to, and the row's prefix. */
export type RouteResolver = (prefix: string, nexthop: string) => readonly [ObservedRoutes, PrefixNode];

/** Follows the routes that controllers write to one table of a standalone database. */
export class RouteHistory {
  /** The number of transactions that changed the table. */
  transactions = 0;
  readonly #file: string;
  readonly #table: string;
  readonly #resolve: RouteResolver;
  readonly #owners = new Map<string, ObservedRoutes>();
  #descriptor: number;
  #partialLine = "";

  constructor(file: string, table: string, resolve: RouteResolver) {
    this.#file = file;
    this.#table = table;
    this.#resolve = resolve;
    this.#descriptor = openSync(file, "r");
  }

  /** Applies the new transactions. Returns the prefixes whose deletion left a required slot without a route. */
  replay(): [ObservedRoutes, PrefixNode][] {
    // Compaction replaces the file. The new file starts with the last state of the old file.
    const isReplaced = statSync(this.#file).ino !== fstatSync(this.#descriptor).ino;
    const lines = (this.#partialLine + readFileSync(this.#descriptor, "utf8")).split("\n");
    this.#partialLine = lines.pop() ?? "";
    const records = lines.filter((line) => line.startsWith("{"));
    const gaps = records.flatMap((record) => this.#apply(JSON.parse(record)));
    if (!isReplaced) return gaps;
    this.close();
    this.#descriptor = openSync(this.#file, "r");
    return [...gaps, ...this.replay()];
  }

  #apply(record: Record<string, Record<string, LoggedRoute | null>>): [ObservedRoutes, PrefixNode][] {
    const rows = Object.entries(record[this.#table] ?? {});
    if (rows.length > 0) this.transactions++;
    for (const [uuid, row] of rows) {
      // Only the controller's rows have external IDs. Its updates do not change a prefix or next hop.
      if (row?.external_ids === undefined || row.nexthop === undefined || row.nexthop === "discard") continue;
      const [routes, node] = this.#resolve(row.ip_prefix ?? "", row.nexthop);
      this.#owners.set(uuid, routes);
      routes.add(uuid, node);
    }
    return rows.flatMap(([uuid, row]): [ObservedRoutes, PrefixNode][] => {
      const routes = row === null ? this.#owners.get(uuid) : undefined;
      if (routes === undefined) return [];
      this.#owners.delete(uuid);
      const gap = routes.delete(uuid);
      return gap === null ? [] : [[routes, gap]];
    });
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
