/**
 * Rows that routers have, found by router and key. No index can do that, for the router is in one table and
 * the key in another. And either side may be large: a router has 50,000 routes, or 1000 routers of tenants
 * have a route to the same network each.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { grouped } from "./grouped.ts";
import { fact } from "./memo.ts";
import type { CountedIndex } from "./tables.ts";
import type { View } from "./view.ts";

/** So many rows, or routers, are looked at one by one. */
export const FEW = 4;

/** One kind of rows, from both sides. */
export interface Holding<R> {
  /** The rows of all routers, by key. */
  index(view: View): CountedIndex<R>;
  /** The keys that a row is there under, none twice. */
  keysOf(row: R): readonly string[];
  routersOf(view: View, row: R): readonly LogicalRouter[];
  /** Whether a router is among these, where there is a quicker way to tell. */
  has?(view: View, router: LogicalRouter, row: R): boolean;
  rowsOf(view: View, router: LogicalRouter): readonly R[];
  /** About how many keys these have. */
  countOf(view: View, router: LogicalRouter): number;
}

export class Held<R extends { readonly _uuid: Uuid }> {
  readonly #holding: Holding<R>;

  constructor(holding: Holding<R>) {
    this.#holding = holding;
  }

  /** The rows that a router has with a key, in the order of their uuids. */
  of(view: View, router: LogicalRouter, key: string): readonly R[] {
    const rows = this.#find(view, router, key);
    return rows.length < 2 ? rows : rows.toSorted((a, b) => (a._uuid < b._uuid ? -1 : 1));
  }

  #find(view: View, router: LogicalRouter, key: string): readonly R[] {
    const index = this.#holding.index(view);
    const count = index.count(key);
    if (count === 0) return [];
    if (count <= FEW) return index.find(key).filter((row) => this.#has(view, router, row));
    // A round may ask for all keys of one router, or for one key of all routers: which side is worth sorting
    // out isn't known before. Each question pays the same towards both, until one is paid for. That reads at
    // most twice as many rows as the best choice.
    const [ofRouter, ofKey] = [this.#unpaid(view, router), this.#unpaid(view, key)];
    const paid = Math.min(ofRouter.rows, ofKey.rows);
    ofRouter.rows -= paid;
    ofKey.rows -= paid;
    return (
      (ofKey.rows === 0 ? this.#byRouter(view, key).get(router) : this.#byKey(view, router).get(key)) ?? []
    );
  }

  /** What several routers have with a key. Some of them may be gone. */
  among(view: View, routers: ReadonlySet<Uuid>, key: string): { router: LogicalRouter; row: R }[] {
    const index = this.#holding.index(view);
    const count = index.count(key);
    if (count === 0) return [];
    if (routers.size <= Math.max(count, FEW)) {
      const all = [...routers].flatMap((uuid) => view.nb.Logical_Router.get(uuid) ?? []);
      return all.flatMap((router) => this.of(view, router, key).map((row) => ({ router, row })));
    }
    return index.find(key).flatMap((row) => {
      const some = this.#holding.routersOf(view, row).filter(({ _uuid }) => routers.has(_uuid));
      return some.map((router) => ({ router, row }));
    });
  }

  #has(view: View, router: LogicalRouter, row: R): boolean {
    return this.#holding.has?.(view, router, row) ?? this.#holding.routersOf(view, row).includes(router);
  }

  readonly #unpaid = fact((view: View, side: LogicalRouter | string) => ({
    rows:
      typeof side === "string" ? this.#holding.index(view).count(side) : this.#holding.countOf(view, side),
  }));

  readonly #byKey = fact((view: View, router: LogicalRouter) =>
    grouped(this.#holding.rowsOf(view, router), this.#holding.keysOf),
  );

  readonly #byRouter = fact((view: View, key: string) =>
    grouped(this.#holding.index(view).find(key), (row) => this.#holding.routersOf(view, row)),
  );
}
