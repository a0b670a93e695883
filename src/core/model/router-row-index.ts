/**
 * Rows that routers have, found by router and key. No index can do that, for the router is in one table and
 * the key in another. And either side may be large: a router has 50,000 routes, or 1000 routers of tenants
 * have a route to the same network each.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { groupByKeys } from "../util/group-by.ts";
import type { CountedIndex } from "./counted-tables.ts";
import { memoizePerPass } from "./memoize.ts";
import type { ZoneView } from "./zone-view.ts";

/** So many rows, or routers, are looked at one by one. */
export const MAX_LINEAR_SCAN_ROWS = 4;

/** One kind of rows, from both sides. */
export interface RouterRowAccessors<R> {
  /** The rows of all routers, by key. */
  index(view: ZoneView): CountedIndex<R>;
  /** The keys that a row is there under, none twice. */
  getKeys(row: R): readonly string[];
  getRouters(view: ZoneView, row: R): readonly LogicalRouter[];
  /** Whether a router is among these, where there is a quicker way to tell. */
  has?(view: ZoneView, router: LogicalRouter, row: R): boolean;
  getRows(view: ZoneView, router: LogicalRouter): readonly R[];
  /** About how many keys these have. */
  countKeys(view: ZoneView, router: LogicalRouter): number;
}

export class RouterRowIndex<R extends { readonly _uuid: Uuid }> {
  readonly #accessors: RouterRowAccessors<R>;

  constructor(accessors: RouterRowAccessors<R>) {
    this.#accessors = accessors;
  }

  /** The rows that a router has with a key, in the order of their uuids. */
  find(view: ZoneView, router: LogicalRouter, key: string): readonly R[] {
    const rows = this.#find(view, router, key);
    return rows.length < 2 ? rows : rows.toSorted((a, b) => (a._uuid < b._uuid ? -1 : 1));
  }

  #find(view: ZoneView, router: LogicalRouter, key: string): readonly R[] {
    const index = this.#accessors.index(view);
    const count = index.count(key);
    if (count === 0) return [];
    if (count <= MAX_LINEAR_SCAN_ROWS) return index.find(key).filter((row) => this.#has(view, router, row));
    // A round may ask for all keys of one router, or for one key of all routers: which side is worth sorting
    // out isn't known before. Each question pays the same towards both, until one is paid for. That reads at
    // most twice as many rows as the best choice.
    const [routerBudget, keyBudget] = [this.#scanBudget(view, router), this.#scanBudget(view, key)];
    const cost = Math.min(routerBudget.rows, keyBudget.rows);
    routerBudget.rows -= cost;
    keyBudget.rows -= cost;
    return (
      (keyBudget.rows === 0 ? this.#byRouter(view, key).get(router) : this.#byKey(view, router).get(key)) ??
      []
    );
  }

  /** What several routers have with a key. Some of them may be gone. */
  findForRouters(
    view: ZoneView,
    routers: ReadonlySet<Uuid>,
    key: string,
  ): { router: LogicalRouter; row: R }[] {
    const index = this.#accessors.index(view);
    const count = index.count(key);
    if (count === 0) return [];
    if (routers.size <= Math.max(count, MAX_LINEAR_SCAN_ROWS)) {
      const all = [...routers].flatMap((uuid) => view.nb.Logical_Router.get(uuid) ?? []);
      return all.flatMap((router) => this.find(view, router, key).map((row) => ({ router, row })));
    }
    return index.find(key).flatMap((row) => {
      const some = this.#accessors.getRouters(view, row).filter(({ _uuid }) => routers.has(_uuid));
      return some.map((router) => ({ router, row }));
    });
  }

  #has(view: ZoneView, router: LogicalRouter, row: R): boolean {
    return this.#accessors.has?.(view, router, row) ?? this.#accessors.getRouters(view, row).includes(router);
  }

  readonly #scanBudget = memoizePerPass((view: ZoneView, side: LogicalRouter | string) => ({
    rows:
      typeof side === "string"
        ? this.#accessors.index(view).count(side)
        : this.#accessors.countKeys(view, side),
  }));

  readonly #byKey = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
    groupByKeys(this.#accessors.getRows(view, router), this.#accessors.getKeys),
  );

  readonly #byRouter = memoizePerPass((view: ZoneView, key: string) =>
    groupByKeys(this.#accessors.index(view).find(key), (row) => this.#accessors.getRouters(view, row)),
  );
}
