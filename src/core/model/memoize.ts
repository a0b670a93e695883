/**
 * What follows from rows, and is asked for again and again: computed once, and kept as long as it is true.
 *
 * Planning is synchronous, so rows stay as they are during one round of it: what follows from all of them
 * together is a `memoizePerPass`. Outside of a round it is computed anew. What follows from one row alone is true as
 * long as that very object is in use, for a changed row is another one: that is a `memoizeByRow`.
 */
type CacheKey = string | number | object;
type Compute = (view: never, ...args: never[]) => unknown;

/** What has facts: the view. */
interface HasPassCache {
  readonly passCache: PassCache;
}

/** The facts of one view. */
export class PassCache {
  #entries: Map<Compute | CacheKey, unknown> | null = null;

  /** Keeps what is computed while `work` runs. */
  run<R>(work: () => R): R {
    this.#entries = new Map();
    try {
      return work();
    } finally {
      this.#entries = null;
    }
  }

  /** What was kept of one kind of fact; null outside of a round. */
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

/** Stands for what a fact without anything else is about. */
const NO_ARGUMENT = "";

/**
 * Makes a function of one that computes a fact: of the view alone, or about one or two things.
 *
 * @example const listTransitPorts = fact((view: View, router: LogicalRouter, transitSwitch: string) => ...);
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
    if (known !== undefined || entries.has(key)) return known as V; // what this very `compute` returned
    const value = compute(view, a, b ?? NO_ARGUMENT);
    entries.set(key, value);
    return value;
  };
}

/**
 * Makes a function of one that computes what follows from one object, which never changes.
 *
 * @example const createLazyNetworks = trait((port: LogicalRouterPort) => port.networks.flatMap((text) => parsePrefix(text) ?? []));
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
