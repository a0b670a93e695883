/**
 * A planner owns one kind of object. It names its units, says which rows feed which unit, and plans one unit
 * at a time.
 *
 * Planners are pure: what they know comes from the view, what they want goes into the plan. They keep nothing
 * between calls.
 *
 * What a feed must do so that no unit is forgotten: from the old *and* the new row, follow the present
 * references to the unit. A path from a row to a unit that has been cut in the same batch was cut at some row
 * nearer to the unit; that row is in the batch too, and its own feed finds the unit. What only the rows on
 * the far side of the cut knew is in `batch`.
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

/** Every unit of the planner. */
export const ALL_KEYS: unique symbol = Symbol("all keys");

/**
 * Keys of units. What is in lists of its own is gone through once, however many changes of a batch name the
 * same list; long ones are found only then (`lazyKeys`).
 */
export type WorkKeys = readonly (string | Iterable<string>)[] | typeof ALL_KEYS;

/**
 * Keys of units that are looked for when somebody goes through them, perhaps some turns of the event loop
 * later. What cuts the way to one of them meanwhile is a change that feeds it.
 */
export function lazyKeys(find: () => Iterable<string>): Iterable<string> {
  return { [Symbol.iterator]: () => find()[Symbol.iterator]() };
}

/** The units that a changed row may concern. Too many is a waste, too few is an error. */
export type Watch<R> = (change: RowChange<R>, view: ZoneView, batch: ChangeBatchContext) => WorkKeys;

export type Watches = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: Watch<RowOf<D, T>> };
};

export interface Reconciler {
  readonly name: string;
  /**
   * Databases that its operations are for. While one of them answers a transaction, none of its units is
   * planned: but see `independent`.
   */
  readonly writes: readonly DatabaseName[];
  /** Whether it makes a difference to the units who holds the global lock. */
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
   * Whether what its units write has nothing to do with one another: then it doesn't matter which of them a
   * server has committed when others are planned.
   */
  readonly independent?: boolean;
  /**
   * Tables of which it can do with a part of the rows. Where what is missing might matter to a unit
   * (`ZoneView.incomplete`), it asks to be planned when everything is there (`Plan.wait`).
   */
  readonly partialTables?: readonly TableKey[];
  /**
   * Whether its unit is this zone's own row: to be made anew when another deployment has our name, too, and
   * has taken the row for its own.
   */
  readonly ownsZoneRow?: boolean;
  /** Whether it is planned only when no unit of any other planner has anything left to be done. */
  readonly runsLast?: boolean;
  /** What people know a unit by, where the parts of its key don't tell them. */
  formatKey?(key: string, view: ZoneView): string | undefined;
  /** The keys of all units that have, or should have, anything; but see `orphanKeys`. */
  keys(view: ZoneView): Iterable<string>;
  /**
   * The keys of units that have something, and that no row of the `partialTables` tables leads to: `keys` may
   * leave them out. They are asked for once these tables are known whole. Before that it would be nearly
   * all, and each would be planned only to wait.
   *
   * Null stands for a row that was looked at and is none: the search can be interrupted there.
   */
  orphanKeys?(view: ZoneView): Generator<string | null, void, void>;
  plan(key: string, view: ZoneView, plan: Plan): void;
}

/** The keys of all units of a planner, each once. */
export function listAllKeys(reconciler: Reconciler, view: ZoneView): Set<string> {
  const keys = new Set(reconciler.keys(view));
  for (const key of reconciler.orphanKeys?.(view) ?? []) if (key !== null) keys.add(key);
  return keys;
}

/** A reconciler for the failover path, which needs only SB and IC-SB and runs ahead of the scheduler. */
export interface FailoverReconciler extends Reconciler {
  /**
   * Returns the database that determines a key's desired state, and a value that changes whenever that state
   * does; null if the key has no desired state.
   */
  target(key: string, view: ZoneView): { readonly source: DatabaseName; readonly value: string } | null;
}

/** What a controller goes by: what should exist, and which rows that takes. */
export interface ControllerRules {
  /** In the order in which they are planned. */
  readonly reconcilers: readonly Reconciler[];
  /** At most one for each table. Tables without a condition are replicated in full. */
  readonly conditions: readonly MonitorCondition[];
  /** Reconcilers for gateway failover. Without them, moves wait for the scheduler and all four databases. */
  readonly failover?: {
    /** Runs on every instance that is not paused. */
    readonly moves: FailoverReconciler;
    /** Runs on the lock holder while the scheduler waits for a northbound database. */
    readonly gateways: FailoverReconciler;
  };
}

/** The tables that a planner reads: those that feed it. */
export const getWatchedTables = memoizeByRow((reconciler: Reconciler): readonly TableKey[] =>
  DATABASE_NAMES.flatMap((database) =>
    Object.keys(reconciler.watches[database] ?? {}).map((table): TableKey => `${database}.${table}`),
  ),
);
