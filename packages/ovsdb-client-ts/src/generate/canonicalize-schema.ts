/**
 * A schema as it is the same from every source. Files have tables and columns in an order that their authors
 * like, and say what is the default anyway; servers have them in the order of a hash table, and leave it out.
 */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";

/** @returns the schema itself, where it is none: whoever reads it says what is wrong */
export function canonicalizeSchema(schema: JsonValue): JsonValue {
  return mapMember(schema, "tables", (tables) =>
    mapSortedMembers(tables, (table) =>
      mapMember(table, "columns", (columns) =>
        mapSortedMembers(columns, (column) => mapMember(column, "type", (type) => canonicalizeType(type))),
      ),
    ),
  );
}

/** An object with one of its members changed; anything else as it is. */
function mapMember(value: JsonValue, name: string, change: (member: JsonValue) => JsonValue): JsonValue {
  const member = isJsonObject(value) ? value[name] : undefined;
  return isJsonObject(value) && member !== undefined ? { ...value, [name]: change(member) } : value;
}

function mapSortedMembers(value: JsonValue, change: (member: JsonValue) => JsonValue): JsonValue {
  if (!isJsonObject(value)) return value;
  const members = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(members.map(([name, member]) => [name, change(member)]));
}

/** `<type>` of RFC 7047, §3.2. */
function canonicalizeType(type: JsonValue): JsonValue {
  if (!isJsonObject(type) || type.key === undefined) return type;
  const { min = 1, max = 1 } = type;
  const key = canonicalizeBaseType(type.key);
  const value: JsonObject = type.value === undefined ? {} : { value: canonicalizeBaseType(type.value) };
  if (min !== 1 || max !== 1) return { key, ...value, min, max };
  return typeof key === "string" && type.value === undefined ? key : { key, ...value };
}

/** `<base-type>` of it. */
function canonicalizeBaseType(base: JsonValue): JsonValue {
  if (!isJsonObject(base) || base.type === undefined) return base;
  const { type, refTable, refType, enum: values, ...limits } = base;
  // The least before the greatest, as people have them.
  const ordered = Object.entries(limits).sort(([a], [b]) => (a < b ? 1 : -1));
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
