/**
 * Validates values against a server's schema before they are sent. A value that was read from one server may
 * be invalid on another, because the schema versions differ or the source server is faulty.
 */
import type { Atom, BaseType, ColumnSchema, DatumInput } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import { isPlaceholder } from "./operations.ts";

/**
 * Returns the reason why a value is invalid for a column, or null if the value is valid. Placeholders are
 * treated as UUIDs.
 *
 * @example validateColumnValue(70000, port); // "70000 is greater than 65535"
 */
export function validateColumnValue(value: DatumInput, column: ColumnSchema): string | null {
  if (typeof value !== "object") {
    return column.kind === "map" ? `${formatValue(value)} is not a map` : validateAtom(value, column.key);
  }
  if (column.kind === "map") return validateMap(value, column);
  if (value !== null && !(value instanceof Set) && !Array.isArray(value))
    return `${formatValue(value)} is not a ${column.kind === "set" ? "set" : "single value"}`;
  const elements = new Set<Atom>(value ?? []);
  return validateCount(elements.size, column) ?? validateAtoms(elements, column.key);
}

function validateMap(value: object | null, column: ColumnSchema): string | null {
  if (value === null || value instanceof Set || Array.isArray(value))
    return `${formatValue(value)} is not a map`;
  const map: ReadonlyMap<Atom, Atom> = value instanceof Map ? value : new Map(Object.entries(value));
  let error = validateCount(map.size, column);
  map.forEach((atom, key) => {
    error ??= validateAtom(key, column.key) ?? (column.value && validateAtom(atom, column.value));
  });
  return error;
}

function validateCount(count: number, { min, max }: ColumnSchema): string | null {
  if (count > max) return `${count} elements exceed the maximum of ${max}`;
  return count < min ? "must not be empty" : null;
}

function validateAtoms(elements: Iterable<Atom>, base: BaseType): string | null {
  for (const element of elements) {
    const error = validateAtom(element, base);
    if (error !== null) return error;
  }
  return null;
}

const PRINTABLE_ASCII = /^[ -~]*$/;
/**
 * The characters that are rejected by the server's JSON parser. If the server receives such a character, it
 * closes the connection, and all pending requests fail.
 */
const UNSENDABLE = /\0|\p{Surrogate}/u;

function validateAtom(value: Atom, base: BaseType): string | null {
  if (isPlaceholder(value)) return base.type === "uuid" ? null : "a row reference is not allowed";
  if (!isOfType(value, base)) return `${formatValue(value)} is not a valid ${base.type}`;
  if (base.enum !== null && !base.enum.includes(value))
    return `${formatValue(value)} is not one of ${base.enum.join(", ")}`;
  if (typeof value === "string") {
    if (!PRINTABLE_ASCII.test(value) && UNSENDABLE.test(value))
      return `${formatValue(value)} contains a null character or an unpaired surrogate`;
    if (base.type === "uuid" || (base.min === null && base.max === null)) return null;
    // The server counts code points, not UTF-16 code units.
    return validateRange([...value].length, base, `the length of ${formatValue(value)}`);
  }
  return typeof value === "boolean" ? null : validateRange(value, base, formatValue(value));
}

function validateRange(value: number | bigint, { min, max }: BaseType, label: string): string | null {
  if (min !== null && value < min) return `${label} is less than ${min}`;
  return max !== null && value > max ? `${label} is greater than ${max}` : null;
}

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;

function isOfType(value: Atom, { type }: BaseType): boolean {
  switch (type) {
    case "string":
      return typeof value === "string";
    case "uuid":
      return typeof value === "string" && isUuid(value);
    case "boolean":
      return typeof value === "boolean";
    case "real":
      return typeof value === "number" && Number.isFinite(value);
    case "integer":
      return typeof value === "bigint"
        ? value >= INT64_MIN && value <= INT64_MAX
        : Number.isSafeInteger(value);
  }
}

const MAX_VALUE_CHARS = 60;

function formatValue(value: DatumInput): string {
  const plain = value instanceof Set ? [...value] : value instanceof Map ? Object.fromEntries(value) : value;
  const text = JSON.stringify(plain, (_key, element: unknown) =>
    typeof element === "bigint" ? String(element) : element,
  );
  return text.length > MAX_VALUE_CHARS ? `${text.slice(0, MAX_VALUE_CHARS)}…` : text;
}
