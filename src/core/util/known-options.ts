/** Validates the options that a JavaScript caller passes to the library. */
import { findClosestMatch } from "./nearest.ts";
import { toPrintable } from "./printable.ts";
import { ProblemError } from "./problem.ts";

/** Lists the properties of `T`. The compiler rejects an incomplete list. */
export type OptionNames<T> = Readonly<Record<keyof T, true>>;

/**
 * Rejects a value that is not an object, or that has an unknown property. An ignored option would select the
 * default databases, which may belong to another deployment.
 *
 * @param subject the name of the argument in the error message
 * @throws ProblemError with the code `invalid-argument`
 */
export function requireKnownOptions(
  subject: string,
  options: unknown,
  known: Readonly<Record<string, true>>,
): void {
  if (typeof options !== "object" || options === null || Array.isArray(options))
    throw new ProblemError(`invalid ${subject}: expected an object`, { code: "invalid-argument" });
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  const closest = findClosestMatch(unknown, Object.keys(known));
  throw new ProblemError(`invalid ${subject}: unknown property "${toPrintable(unknown)}"`, {
    code: "invalid-argument",
    hints: closest === undefined ? [] : [`did you mean "${closest}"?`],
  });
}
