/**
 * Memoization of values that are derived from rows.
 *
 * Planning is synchronous, so rows do not change during a pass. Use `memoizePerPass` for values that depend
 * on several rows. Rows are immutable, so use `memoizeByIdentity` for values that depend on a single row.
 */
import type { Steps } from "../../util/steps.ts";

type CacheKey = string | number | object;

interface HasPassCache {
  readonly passCache: PassCache;
}

/**
 * The results of one function in one pass. A router's routes are planned one after the other, so most calls
 * repeat the arguments of the previous call. These calls need no lookup in `values`.
 */
interface CachedResults {
  readonly values: Map<CacheKey, unknown>;
  lastA: CacheKey | undefined;
  lastB: CacheKey | undefined;
  lastValue: unknown;
}

/** The number of functions that are memoized per pass. Each of them is identified by its position. */
let functionCount = 0;

/** The memoized values of one zone's rows. */
export class PassCache {
  #entries: (CachedResults | undefined)[] | null = null;

  /**
   * Runs `work` with an empty cache, and discards the cache afterwards. A nested call shares the cache of the
   * outer call.
   */
  run<R>(work: () => R): R {
    if (this.#entries !== null) return work();
    this.#entries = new Array(functionCount);
    try {
      return work();
    } finally {
      this.#entries = null;
    }
  }

  /** Like `run`, for a computation in steps. The cache is kept while the computation is suspended. */
  *runInSteps<R>(steps: Steps<R>): Steps<R> {
    if (this.#entries !== null) return yield* steps;
    this.#entries = new Array(functionCount);
    try {
      return yield* steps;
    } finally {
      this.#entries = null;
    }
  }

  /** Returns the cached results of a memoized function, or null outside a pass. */
  getResults(id: number): CachedResults | null {
    if (this.#entries === null) return null;
    this.#entries[id] ??= { values: new Map(), lastA: undefined, lastB: undefined, lastValue: undefined };
    return this.#entries[id];
  }
}

function getOrCreateMap<K>(map: Map<K, unknown>, key: K): Map<CacheKey, unknown> {
  const known = map.get(key);
  if (known instanceof Map) return known;
  const next = new Map<CacheKey, unknown>();
  map.set(key, next);
  return next;
}

/** The cache key for an omitted argument. */
const NO_ARGUMENT = "";

/**
 * Memoizes `compute` for the duration of one reconciliation pass. The cache key consists of the view's cache and up
 * to two other arguments. Outside a pass, nothing is cached. Each value of the first of two arguments needs a map, so
 * the argument with fewer values should come first.
 *
 * @example const listPorts = memoizePerPass((view: ZoneView, router: LogicalRouter) => ...);
 */
export function memoizePerPass<S extends HasPassCache, V>(compute: (view: S) => V): (view: S) => V;
export function memoizePerPass<S extends HasPassCache, V, A extends CacheKey>(
  compute: (view: S, a: A) => V,
): (view: S, a: A) => V;
export function memoizePerPass<S extends HasPassCache, V, A extends CacheKey, B extends CacheKey>(
  compute: (view: S, a: A, b: B) => V,
): (view: S, a: A, b: B) => V;
export function memoizePerPass<V>(
  compute: (view: HasPassCache, a: CacheKey, b: CacheKey) => V,
): (view: HasPassCache, a?: CacheKey, b?: CacheKey) => V {
  const id = functionCount++;
  return (view, a = NO_ARGUMENT, b) => {
    const results = view.passCache.getResults(id);
    if (results === null) return compute(view, a, b ?? NO_ARGUMENT);
    if (results.lastA !== a || results.lastB !== b) {
      const values = b === undefined ? results.values : getOrCreateMap(results.values, a);
      const key = b ?? a;
      let value = values.get(key);
      if (value === undefined && !values.has(key)) {
        value = compute(view, a, b ?? NO_ARGUMENT);
        values.set(key, value);
      }
      results.lastA = a;
      results.lastB = b;
      results.lastValue = value;
    }
    return results.lastValue as V; // The cast is safe because every cached value was returned by `compute`.
  };
}

/**
 * Memoizes `compute`, which must take an immutable object, such as a row or a `DeploymentState`. Each result stays
 * cached for as long as the object exists.
 *
 * @example const getNetworks = memoizeByIdentity((port: LogicalRouterPort) => port.networks.map(parsePrefix));
 */
export function memoizeByIdentity<A extends object, V extends object>(
  compute: (argument: A) => V,
): (argument: A) => V {
  const values = new WeakMap<A, V>();
  return (argument) => {
    const known = values.get(argument);
    if (known !== undefined) return known;
    const value = compute(argument);
    values.set(argument, value);
    return value;
  };
}
