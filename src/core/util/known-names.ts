/** Errors for names that do not exist, with suggestions. */
import type { ErrorCode } from "./error-code.ts";
import { findClosestMatch } from "./nearest.ts";
import { toPrintable } from "./printable.ts";
import type { Fix, Hint } from "./problem.ts";
import { ProblemError } from "./problem.ts";

/**
 * Validates names that the user has given.
 *
 * @param kind a noun for the error message, e.g. "zone"
 * @throws ProblemError for the first unknown name. The error includes a suggestion.
 */
export function requireKnownNames(
  kind: NamedObjectKind,
  requested: readonly string[] | undefined,
  known: Iterable<string>,
): void {
  const names = [...known];
  const unknown = requested?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw createUnknownNameError(kind, unknown, names);
}

const MAX_LISTED_NAMES = 10;

/** The kinds of names that the errors distinguish. */
const NOT_FOUND_CODES = {
  zone: "unknown-zone",
  router: "unknown-router",
  "transit switch or transit router": "unknown-transit-switch",
  tenant: "unknown-transit-switch",
  table: "not-found",
  report: "not-found",
} as const satisfies Record<string, ErrorCode>;

type NamedObjectKind = keyof typeof NOT_FOUND_CODES;

/**
 * Creates the error for an unknown name. The error's hint suggests the closest match or lists the known
 * names.
 */
export function createUnknownNameError(
  kind: NamedObjectKind,
  name: string,
  known: readonly string[],
): ProblemError {
  const closest = findIntendedName(name, known);
  const listed = known.length > MAX_LISTED_NAMES ? [...known.slice(0, MAX_LISTED_NAMES), "..."] : known;
  const hint =
    closest !== undefined
      ? `did you mean "${closest}"?`
      : known.length > 0
        ? `expected one of ${listed.join(", ")}`
        : `no ${kind} was found`;
  return new ProblemError(`unknown ${kind} "${toPrintable(name)}"`, {
    code: NOT_FOUND_CODES[kind],
    hints: [toPrintable(hint)],
  });
}

/**
 * Builds the hint for a missing object. The name may be misspelled, so the hint asks to check it before it gives the
 * command that creates the object.
 */
export function buildCreationHint(name: string, known: Iterable<string>, create: Fix): Hint {
  const closest = findIntendedName(name, known);
  const check = closest === undefined ? "check the name." : `did you mean "${toPrintable(closest)}"?`;
  return { ...create, text: `${check} To create ${toPrintable(name)} instead, run` };
}

/**
 * Finds the known name that the user probably meant. A similar name is preferred. Otherwise, each part of
 * `name` between slashes is tried, so that `ts1/red` finds `ts1`.
 */
export function findIntendedName(name: string, known: Iterable<string>): string | undefined {
  const names = [...known];
  return findClosestMatch(name, names) ?? name.split("/").find((part) => names.includes(part));
}
