/** Validates OVSDB atoms. The error messages are the same as in the OVS library. */
import type { Atom, BaseType } from "ovsdb-client-ts";
import { CommandError } from "../index.ts";
import { formatAtom, formatBareAtom } from "./format.ts";

/**
 * Checks an atom against the enum, range and length constraints of its base type.
 *
 * @throws CommandError "constraint violation: …".
 */
export function checkConstraints(atom: Atom, base: BaseType): void {
  const problem = base.enum !== null ? findEnumViolation(atom, base.enum) : findRangeViolation(atom, base);
  if (problem !== null) throw new CommandError(`constraint violation: ${problem}`);
}

function findEnumViolation(atom: Atom, allowed: readonly Atom[]): string | null {
  if (allowed.includes(atom)) return null;
  const values = allowed.map((value) => formatAtom(value)).join(", ");
  return `${formatAtom(atom)} is not one of the allowed values ([${values}])`;
}

function findRangeViolation(atom: Atom, { min, max }: BaseType): string | null {
  if (typeof atom === "boolean") return null;
  if (typeof atom === "string") return findLengthViolation(atom, Number(min ?? 0), Number(max ?? Infinity));
  if ((min === null || atom >= min) && (max === null || atom <= max)) return null;
  const text = formatBareAtom(atom);
  if (min !== null && max !== null) return `${text} is not in the valid range ${min} to ${max} (inclusive)`;
  if (min !== null) return `${text} is less than minimum allowed value ${min}`;
  return `${text} is greater than maximum allowed value ${max}`;
}

/** Checks the length of a string, measured in Unicode code points. */
function findLengthViolation(text: string, min: number, max: number): string | null {
  if (min === 0 && max === Infinity) return null;
  const length = [...text].length;
  if (length < min) return `"${text}" length ${length} is less than minimum allowed length ${min}`;
  if (length > max) return `"${text}" length ${length} is greater than maximum allowed length ${max}`;
  return null;
}
