import { findArgumentError } from "ovsdb-client-ts/internal";
import { toPrintable } from "./printable.ts";
import { ProblemError } from "./problem.ts";

export { is } from "ovsdb-client-ts/internal";

/**
 * Checks the arguments of a public function. Declare the rule for an options type next to that type.
 *
 * @throws ProblemError with the code `invalid-argument`
 * @example requireArguments(arguments, { session: SESSION, zone: is.name, options: CHANGE_OPTIONS });
 */
export function requireArguments(...call: Parameters<typeof findArgumentError>): void {
  const error = findArgumentError(...call);
  if (error !== undefined) throw new ProblemError(toPrintable(error), { code: "invalid-argument" });
}

/** Removes the undefined properties from options that are absent on purpose, such as those of a command line. */
export function omitUndefined<T extends object>(options: T): Partial<T> {
  // The cast is safe because the entries are a subset of those of `options`.
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Partial<T>;
}
