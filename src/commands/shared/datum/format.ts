/** Formats column values in the three `--data` formats. */
import type { Atom, ColumnSchema, Datum } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import { datumToElements } from "./elements.ts";

const PLAIN_STRING = /^[A-Za-z_][A-Za-z0-9_.-]*$/;
const UUID_LENGTH = 36;

/** Type of a column or of `_uuid`. */
export type DatumType = Pick<ColumnSchema, "kind" | "key" | "value">;

/**
 * Formats a value in the "string" format, which is the format that the `set` command accepts. Examples:
 * `{a=b, c="d e"}`, `[1, 2]`, `"10.0.0.1"`.
 * @example formatDatum(["a", "b c"], column); // '[a, "b c"]'
 */
export function formatDatum(datum: Datum, type: DatumType): string {
  if (typeof datum === "object") return formatCollection(datum, type);
  // Fast path: most values are single atoms, and a table may have a million of them.
  return type.key.type === "uuid" ? String(datum) : formatAtom(datum);
}

function formatCollection(datum: Datum, type: DatumType): string {
  const elements = datumToElements(datum);
  const [open, close] = selectBrackets(type, elements.length);
  const texts = elements.map(([key, value]) => {
    const text = formatAtom(key, type.key.type === "uuid");
    if (value === undefined) return text;
    return `${text}=${formatAtom(value, type.value?.type === "uuid")}`;
  });
  return `${open}${texts.join(", ")}${close}`;
}

function selectBrackets(type: DatumType, count: number): readonly [string, string] {
  if (type.kind === "map") return ["{", "}"];
  if (type.kind === "set" || count === 0) return ["[", "]"];
  return ["", ""];
}

/** Formats an atom in the "string" format. Strings are quoted unless they are unambiguous identifiers. */
export function formatAtom(atom: Atom, uuid = false): string {
  if (typeof atom !== "string" || uuid) return formatBareAtom(atom);
  if (!PLAIN_STRING.test(atom) || atom === "true" || atom === "false") return JSON.stringify(atom);
  return atom.length === UUID_LENGTH && isUuid(atom.toLowerCase()) ? JSON.stringify(atom) : atom;
}

/** Formats a value in the "bare" format: unquoted elements separated by spaces. */
export function formatBareDatum(datum: Datum): string {
  if (typeof datum !== "object") return formatBareAtom(datum);
  return datumToElements(datum)
    .map(([key, value]) =>
      value === undefined ? formatBareAtom(key) : `${formatBareAtom(key)}=${formatBareAtom(value)}`,
    )
    .join(" ");
}

/**
 * Formats an atom without quotes. Real numbers are printed with up to 15 digits, as with printf's `%.15g`.
 */
export function formatBareAtom(atom: Atom): string {
  if (typeof atom !== "number" || Number.isInteger(atom)) return String(atom);
  return String(Number(atom.toPrecision(15)));
}

/**
 * Formats a value as JSON (RFC 7047 §5.1). Integers beyond 2^53 stay exact.
 * @example formatJsonDatum(["a", "b"], column); // '["set",["a","b"]]'
 */
export function formatJsonDatum(datum: Datum, type: DatumType): string {
  if (typeof datum !== "object") return formatJsonAtom(datum, type.key.type === "uuid");
  const elements = datumToElements(datum);
  const keys = type.key.type === "uuid";
  if (type.kind === "map") {
    const values = type.value?.type === "uuid";
    const pairs = elements.map(
      ([key, value = ""]) => `[${formatJsonAtom(key, keys)},${formatJsonAtom(value, values)}]`,
    );
    return `["map",[${pairs.join(",")}]]`;
  }
  const atoms = elements.map(([key]) => formatJsonAtom(key, keys));
  return atoms.length === 1 ? atoms.join() : `["set",[${atoms.join(",")}]]`;
}

function formatJsonAtom(atom: Atom, uuid: boolean): string {
  if (uuid) return `["uuid",${JSON.stringify(atom)}]`;
  return typeof atom === "string" ? JSON.stringify(atom) : formatBareAtom(atom);
}
