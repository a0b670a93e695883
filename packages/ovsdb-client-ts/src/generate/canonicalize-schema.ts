/**
 * Normalizes a schema so that the generated module is the same whether the schema comes from a file or from a
 * server. A schema file lists members in the author's order and may include default values. A server lists
 * members in hash order and omits default values.
 */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";

/**
 * Returns the canonical form of a schema. Invalid input is passed through unchanged, so that `parseSchema`
 * can report the error.
 */
export function canonicalizeSchema(schema: JsonValue): JsonValue {
  return mapMember(schema, "tables", (tables) =>
    mapSortedMembers(tables, (table) =>
      mapMember(table, "columns", (columns) =>
        mapSortedMembers(columns, (column) => mapMember(column, "type", (type) => canonicalizeType(type))),
      ),
    ),
  );
}

/**
 * Applies `change` to the object member called `name`. Returns `value` unchanged if it is not an object or
 * has no such member.
 */
function mapMember(value: JsonValue, name: string, change: (member: JsonValue) => JsonValue): JsonValue {
  const member = isJsonObject(value) ? value[name] : undefined;
  return isJsonObject(value) && member !== undefined ? { ...value, [name]: change(member) } : value;
}

function mapSortedMembers(value: JsonValue, change: (member: JsonValue) => JsonValue): JsonValue {
  if (!isJsonObject(value)) return value;
  const members = Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1));
  return Object.fromEntries(members.map(([name, member]) => [name, change(member)]));
}

/** Normalizes a `<type>` (RFC 7047 §3.2). */
function canonicalizeType(type: JsonValue): JsonValue {
  if (!isJsonObject(type) || type.key === undefined) return type;
  const { min = 1, max = 1 } = type;
  const key = canonicalizeBaseType(type.key);
  const value: JsonObject = type.value === undefined ? {} : { value: canonicalizeBaseType(type.value) };
  if (min !== 1 || max !== 1) return { key, ...value, min, max };
  return typeof key === "string" && type.value === undefined ? key : { key, ...value };
}

/** Normalizes a `<base-type>` (RFC 7047 §3.2). */
function canonicalizeBaseType(base: JsonValue): JsonValue {
  if (!isJsonObject(base) || base.type === undefined) return base;
  const { type, refTable, refType, enum: values, ...limits } = base;
  // Sort the limits in reverse alphabetical order, so that each `min*` limit comes before the `max*` limits.
  const ordered = Object.entries(limits).sort(([left], [right]) => (left < right ? 1 : -1));
  const members: JsonObject = {
    type,
    ...(values === undefined ? {} : { enum: canonicalizeEnum(values) }),
    ...Object.fromEntries(ordered),
    ...(refTable === undefined ? {} : { refTable }),
    ...(refType === undefined || refType === "strong" ? {} : { refType }),
  };
  return Object.keys(members).length === 1 ? type : members;
}

function canonicalizeEnum(values: JsonValue): JsonValue {
  const [tag, list] = isJsonArray(values) ? values : [];
  if (tag !== "set" || !isJsonArray(list)) return values;
  const [only] = list;
  return list.length === 1 && only !== undefined ? only : ["set", [...list].sort()];
}
