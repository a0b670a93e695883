/**
 * Memoization of values that are derived from rows.
 *
 * Planning is synchronous, so rows do not change during a pass. Use `memoizePerPass` for values that depend
 * on several rows. Rows are immutable, so use `memoizeByRow` for values that depend on a single row.
 */
type CacheKey = string | number | object;
type Compute = (view: never, ...args: never[]) => unknown;

interface HasPassCache {
  readonly passCache: PassCache;
}

/** The memoized values of one view. */
export class PassCache {
  #entries: Map<Compute | CacheKey, unknown> | null = null;

  /**
   * Runs `work` with an empty cache, and discards the cache afterwards. A nested call shares the cache of the
   * outer call.
   */
  run<R>(work: () => R): R {
    if (this.#entries !== null) return work();
    this.#entries = new Map();
    try {
      return work();
    } finally {
      this.#entries = null;
    }
  }

  /** Returns the cached results of `compute`, or null outside a pass. */
  getEntries(compute: Compute): Map<CacheKey, unknown> | null {
    return this.#entries === null ? null : getOrCreateMap(this.#entries, compute);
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
 * Memoizes `compute` for the duration of one reconciliation pass. The cache key consists of the view and up
 * to two other arguments. Outside a pass, nothing is cached.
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
  return (view, a = NO_ARGUMENT, b) => {
    const all = view.passCache.getEntries(compute);
    if (all === null) return compute(view, a, b ?? NO_ARGUMENT);
    const entries = b === undefined ? all : getOrCreateMap(all, a);
    const key = b ?? a;
    const known = entries.get(key);
    if (known !== undefined || entries.has(key)) return known as V; // The cast is safe because every entry in this cache was returned by `compute`.
    const value = compute(view, a, b ?? NO_ARGUMENT);
    entries.set(key, value);
    return value;
  };
}

/**
 * Memoizes `compute`, which must take an immutable argument. Each result stays cached for as long as the
 * argument exists.
 *
 * @example const getNetworks = memoizeByRow((port: LogicalRouterPort) => port.networks.map(parsePrefix));
 */
export function memoizeByRow<R extends object, V extends object>(compute: (row: R) => V): (row: R) => V {
  const values = new WeakMap<R, V>();
  return (row) => {
    const known = values.get(row);
    if (known !== undefined) return known;
    const value = compute(row);
    values.set(row, value);
    return value;
  };
}
