/**
 * Decisions on an enumerated column, such as the action of a router policy. A newer OVN release can store a value that
 * the schemas in `src/core/schema` lack. A comparison such as `action === "drop"` would treat that value like any other.
 */

/**
 * The type of an enumerated column in `npm run check`; see `scripts/lint/enumerated-columns.d.ts`. It can be printed and
 * stored, but a comparison with a value does not compile. `V` has the values of the known OVN releases.
 */
export type Enumerated<V extends string> = "(pass it to decide)" & { readonly values: V };

type KnownValue<T extends string> = T extends Enumerated<infer V> ? V : T;

/**
 * Returns the case for the value of an enumerated column. `cases` must list every known value, so a value that is added
 * to a schema fails each decision until it is handled. Any other value selects the case `unknown`.
 *
 * @example decide(nat.type, { snat: true, dnat: false, dnat_and_snat: true, unknown: false })
 */
export function decide<
  T extends string,
  const C extends Readonly<Record<KnownValue<T> | "unknown", unknown>>,
>(value: T, cases: C): C[keyof C] {
  // The cast is safe because `cases` has the key.
  return cases[(Object.hasOwn(cases, value) ? value : "unknown") as keyof C];
}

/** Returns a value for a write to another database, whose server rejects the values that its schema lacks. */
export function copyValue<T extends string | null>(value: T) {
  // The cast only removes `Enumerated`.
  return value as unknown as T extends string ? KnownValue<T> : null;
}
