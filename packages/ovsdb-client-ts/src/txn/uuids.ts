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
  // Character by character: a text that is joined of pieces has to be copied before anything can read it.
  for (let i = 0; i < FORM.length; i++) {
    if (FORM[i] === "x") codes[i] = oneOf("0123456789abcdef");
    else codes[i] = FORM[i] === "v" ? oneOf("89ab") : FORM.charCodeAt(i);
  }
  return String.fromCharCode.apply(null, codes);
}

const FORM = "xxxxxxxx-xxxx-4xxx-vxxx-xxxxxxxxxxxx";
const codes: number[] = [];

function oneOf(characters: string): number {
  return characters.charCodeAt((Math.random() * characters.length) | 0);
}
