/**
 * A reconciler manages one kind of object. It lists its work keys, maps row changes to keys with watches, and
 * plans one work item at a time. Reconcilers are stateless: they read the view and write to the plan.
 *
 * To find every affected key, a watch must follow the current references from both the old and the new row.
 * If the same batch removed a reference on that path, the row that held it is also in the batch, and its
 * watch finds the key. `batch.getOldRow` provides the rows that are no longer reachable.
 */
import type {
  ChangeBatchContext,
  DatabaseName,
  RowChange,
  RowOf,
  SchemaFeature,
  TableKey,
  TableOf,
  ZoneView,
} from "../model/index.ts";
import { DATABASE_NAMES, memoizeByRow } from "../model/index.ts";
import type { MonitorCondition } from "./monitor-condition.ts";
import type { Plan } from "./plan.ts";

/** Selects every work item of a reconciler. */
export const ALL_KEYS: unique symbol = Symbol("all keys");

/**
 * The result of a watch. A nested list is iterated once per batch, even if many changes return the same list.
 * Use `lazyKeys` for long lists.
 */
export type WorkKeys = readonly (string | Iterable<string>)[] | typeof ALL_KEYS;

/**
 * Creates a key list that is computed on iteration, possibly in a later turn of the event loop. A change that
 * removes a key from the list in the meantime enqueues that key through its own watch.
 */
export function lazyKeys(find: () => Iterable<string>): Iterable<string> {
  return { [Symbol.iterator]: () => find()[Symbol.iterator]() };
}

/** Returns the work keys that a row change may affect. Extra keys are harmless; a missing key is a bug. */
export type Watch<R> = (change: RowChange<R>, view: ZoneView, batch: ChangeBatchContext) => WorkKeys;

export type Watches = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: Watch<RowOf<D, T>> };
};

export interface Reconciler {
  readonly name: string;
  /**
   * The databases that the reconciler writes. Unless it is `independent`, it is not planned while any of them
   * has a transaction in flight.
   */
  readonly writes: readonly DatabaseName[];
  /** Whether the plans depend on holding the IC-SB lock. */
  readonly dependsOnLeader: boolean;
  readonly watches: Watches;
  /**
   * Monitor conditions for large tables; a table without one is replicated in full. A table can have only one
   * condition, which must select the rows that every reconciler needs.
   */
  readonly conditions?: readonly MonitorCondition[];
  /** Schema features that the reconciler checks with `view.supports`. Unsupported ones are reported to the user. */
  readonly features?: readonly SchemaFeature[];
  /**
   * Whether the work items do not depend on each other's writes, so that their transactions can be pipelined.
   */
  readonly independent?: boolean;
  /**
   * Tables that may be incomplete during planning. A work item that could depend on missing rows must check
   * `ZoneView.incompleteTables` and call `Plan.waitForRows`.
   */
  readonly partialTables?: readonly TableKey[];
  /**
   * Whether the work item manages this zone's Availability_Zone row. The zone abandons that row if another
   * deployment with the same zone name takes it over.
   */
  readonly ownsZoneRow?: boolean;
  /** Whether the reconciler is planned only after all other work items are done or stalled. */
  readonly runsLast?: boolean;
  /** Returns the display name of a work item. Default: the parts of its key. */
  formatKey?(key: string, view: ZoneView): string | undefined;
  /** Returns the keys of all existing and desired objects. May omit `orphanKeys`. */
  keys(view: ZoneView): Iterable<string>;
  /**
   * Yields the keys of existing objects that no row of `partialTables` refers to. Called only once those
   * tables are complete, because until then nearly every object looks orphaned.
   *
   * Yields null for each row that is not an orphan, so that the caller can interrupt the scan.
   */
  orphanKeys?(view: ZoneView): Generator<string | null, void, void>;
  plan(key: string, view: ZoneView, plan: Plan): void;
}

/** Returns the distinct keys of a reconciler, including orphans. */
export function listAllKeys(reconciler: Reconciler, view: ZoneView): Set<string> {
  const keys = new Set(reconciler.keys(view));
  for (const key of reconciler.orphanKeys?.(view) ?? []) if (key !== null) keys.add(key);
  return keys;
}

/** A reconciler for the failover path, which needs only SB and IC-SB and runs ahead of the scheduler. */
export interface FailoverReconciler extends Reconciler {
  /**
   * Returns the database that determines a key's desired state, and a value that changes whenever that state
   * changes. Returns null if the key has no desired state.
   */
  target(key: string, view: ZoneView): { readonly source: DatabaseName; readonly value: string } | null;
}

/** The reconcilers and monitor conditions of a controller. */
export interface ControllerRules {
  /** In planning order. */
  readonly reconcilers: readonly Reconciler[];
  /** At most one for each table. Tables without a condition are replicated in full. */
  readonly conditions: readonly MonitorCondition[];
  /**
   * Reconcilers for gateway failover. If omitted, a port's move to another gateway is handled by the
   * scheduler, which needs all four databases.
   */
  readonly failover?: {
    /** Runs on every instance that is not paused. */
    readonly moves: FailoverReconciler;
    /** Runs on the lock holder while the scheduler waits for a northbound database. */
    readonly gateways: FailoverReconciler;
  };
}

/** Returns the tables that a reconciler watches, which are also the tables that it reads. */
export const getWatchedTables = memoizeByRow((reconciler: Reconciler): readonly TableKey[] =>
  DATABASE_NAMES.flatMap((database) =>
    Object.keys(reconciler.watches[database] ?? {}).map((table): TableKey => `${database}.${table}`),
  ),
);
