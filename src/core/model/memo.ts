/**
 * What follows from rows, and is asked for again and again: computed once, and kept as long as it is true.
 *
 * Planning is synchronous, so rows stay as they are during one round of it: what follows from all of them
 * together is a `fact`. Outside of a round it is computed anew. What follows from one row alone is true as
 * long as that very object is in use, for a changed row is another one: that is a `trait`.
 */
type About = string | number | object;

/** What has facts: the view. */
interface Factual {
  readonly facts: Facts;
}

/** What is known of one kind of fact. */
interface Kept {
  readonly all: Map<About, unknown>;
  /** What was asked last, and the answer: the routes of a router come one after the other. */
  a: About | undefined;
  b: About | undefined;
  value: unknown;
}

/** How many kinds of facts there are: each has a number. */
let kinds = 0;

/** The facts of one view. */
export class Facts {
  #kept: (Kept | undefined)[] | null = null;

  /** Keeps what is computed while `work` runs. */
  during<R>(work: () => R): R {
    this.#kept = new Array(kinds).fill(undefined);
    try {
      return work();
    } finally {
      this.#kept = null;
    }
  }

  /** What was kept of one kind of fact; null outside of a round. */
  of(kind: number): Kept | null {
    if (this.#kept === null) return null;
    this.#kept[kind] ??= { all: new Map(), a: undefined, b: undefined, value: undefined };
    return this.#kept[kind];
  }
}

function level(map: Map<About, unknown>, key: About): Map<About, unknown> {
  const known = map.get(key);
  if (known instanceof Map) return known;
  const next = new Map<About, unknown>();
  map.set(key, next);
  return next;
}

/** Stands for what a fact without anything else is about. */
const ALL = "";

/**
 * Makes a function of one that computes a fact: of the view alone, or about one or two things.
 *
 * @example const transitPortsOn = fact((view: View, router: LogicalRouter, transitSwitch: string) => ...);
 */
export function fact<S extends Factual, V>(compute: (view: S) => V): (view: S) => V;
export function fact<S extends Factual, V, A extends About>(
  compute: (view: S, a: A) => V,
): (view: S, a: A) => V;
export function fact<S extends Factual, V, A extends About, B extends About>(
  compute: (view: S, a: A, b: B) => V,
): (view: S, a: A, b: B) => V;
export function fact<V>(
  compute: (view: Factual, a: About, b: About) => V,
): (view: Factual, a?: About, b?: About) => V {
  const kind = kinds++;
  return (view, a = ALL, b) => {
    const kept = view.facts.of(kind);
    if (kept === null) return compute(view, a, b ?? ALL);
    if (kept.a !== a || kept.b !== b) {
      const facts = b === undefined ? kept.all : level(kept.all, a);
      const key = b ?? a;
      if (!facts.has(key)) facts.set(key, compute(view, a, b ?? ALL));
      kept.a = a;
      kept.b = b;
      kept.value = facts.get(key);
    }
    return kept.value as V; // what this very `compute` returned
  };
}

/**
 * Makes a function of one that computes what follows from one object, which never changes.
 *
 * @example const networksOf = trait((port: LogicalRouterPort) => port.networks.flatMap((text) => parsePrefix(text) ?? []));
 */
export function trait<R extends object, V extends object>(compute: (row: R) => V): (row: R) => V {
  const values = new WeakMap<R, V>();
  return (row) => {
    const known = values.get(row);
    if (known !== undefined) return known;
    const value = compute(row);
    values.set(row, value);
    return value;
  };
}
