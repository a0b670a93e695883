/**
 * Looks up rows by router and key. A plain index cannot do this, because the router and the key are in
 * different tables. A single router can have many rows (for example, 50,000 routes). A single key can also
 * have many rows (for example, when 1000 tenant routers each have a route to the same network).
 */
import type { Uuid } from "ovsdb-client-ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import { groupByKeys } from "../../util/group-by.ts";
import type { CountedIndex } from "../tables/counted-tables.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/** Maximum number of rows or routers that are scanned without an index. */
export const MAX_LINEAR_SCAN_ROWS = 4;

/** The functions that look up one kind of row by key and by router. */
export interface RouterRowAccessors<R> {
  /** The rows of all routers, by key. */
  index(view: ZoneView): CountedIndex<R>;
  /** Returns the distinct index keys of a row. */
  getKeys(row: R): readonly string[];
  getRouters(view: ZoneView, row: R): readonly LogicalRouter[];
  /** A faster alternative to `getRouters(view, row).includes(router)`. */
  has?(view: ZoneView, router: LogicalRouter, row: R): boolean;
  getRows(view: ZoneView, router: LogicalRouter): readonly R[];
  /** Estimates the number of keys in a router's rows. */
  countKeys(view: ZoneView, router: LogicalRouter): number;
}

export class RouterRowIndex<R extends { readonly _uuid: Uuid }> {
  readonly #accessors: RouterRowAccessors<R>;

  constructor(accessors: RouterRowAccessors<R>) {
    this.#accessors = accessors;
  }

  /** Returns the router's rows that have the given key, sorted by UUID. */
  find(view: ZoneView, router: LogicalRouter, key: string): readonly R[] {
    const rows = this.#find(view, router, key);
    return rows.length < 2 ? rows : rows.toSorted((a, b) => (a._uuid < b._uuid ? -1 : 1));
  }

  #find(view: ZoneView, router: LogicalRouter, key: string): readonly R[] {
    const index = this.#accessors.index(view);
    const count = index.count(key);
    if (count === 0) return [];
    if (count <= MAX_LINEAR_SCAN_ROWS) return index.find(key).filter((row) => this.#has(view, router, row));
    // Decide which index to build: one for this router's rows, or one for the rows with this key. The cheaper
    // choice is not known in advance, because a reconciliation pass may query all keys of one router, or one
    // key of all routers. Each index therefore has a counter, and each query adds the same amount to both
    // counters. An index is built as soon as its counter reaches the cost of building the index. This
    // strategy reads at most twice as many rows as the optimal choice.
    const [routerBudget, keyBudget] = [this.#scanBudget(view, router), this.#scanBudget(view, key)];
    const cost = Math.min(routerBudget.rows, keyBudget.rows);
    routerBudget.rows -= cost;
    keyBudget.rows -= cost;
    return (
      (keyBudget.rows === 0 ? this.#byRouter(view, key).get(router) : this.#byKey(view, router).get(key)) ??
      []
    );
  }

  /**
   * Returns the rows that have the given key and belong to any of the given routers. Deleted routers are
   * skipped.
   */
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
