/** Uuids that a transaction gives, and those that are in what a program gave it. */
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { isUuid } from "../schema/atom.ts";
import type { EncodeUuid } from "../wire/datum.ts";

/** JSON with each `["uuid", …]` in it written anew. */
export function withUuids(json: JsonValue, uuid: EncodeUuid): JsonValue {
  if (isJsonArray(json)) {
    const [tag, text] = json;
    const isReference = json.length === 2 && tag === "uuid" && typeof text === "string" && isUuid(text);
    return isReference ? uuid(text) : json.map((one) => withUuids(one, uuid));
  }
  if (!isJsonObject(json)) return json;
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [name, value === undefined ? value : withUuids(value, uuid)]),
  );
}

/**
 * A uuid for a new row (RFC 9562, version 4). All of it is random, since people and programs tell rows by
 * their first digits. Loading node:crypto for `randomUUID` would take a short program milliseconds.
 */
export function newUuid(): string {
  const variant = "89ab"[Math.floor(Math.random() * 4)];
  return `${digits(4)}${digits(4)}-${digits(4)}-4${digits(3)}-${variant}${digits(3)}-${digits(6)}${digits(6)}`;
}

/** Random hexadecimal digits, six at most: V8 takes much longer to write a number of 32 bits. */
function digits(count: number): string {
  const limit = 1 << (4 * count);
  return (limit | (Math.random() * limit)).toString(16).slice(1);
}
