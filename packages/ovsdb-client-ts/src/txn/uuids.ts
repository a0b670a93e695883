/** Uuids that a transaction gives, and those that are in what a program gave it. */
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { isUuid } from "../schema/atom.ts";
import type { EncodeUuid } from "../wire/datum.ts";

/** JSON with each `["uuid", …]` in it written anew. */
export function rewriteUuids(json: JsonValue, uuid: EncodeUuid): JsonValue {
  if (isJsonArray(json)) {
    const [tag, text] = json;
    const isReference = json.length === 2 && tag === "uuid" && typeof text === "string" && isUuid(text);
    return isReference ? uuid(text) : json.map((one) => rewriteUuids(one, uuid));
  }
  if (!isJsonObject(json)) return json;
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [
      name,
      value === undefined ? value : rewriteUuids(value, uuid),
    ]),
  );
}

/**
 * A uuid for a new row (RFC 9562, version 4). All of it is random, since people and programs tell rows by
 * their first digits. Loading node:crypto for `randomUUID` would take a short program milliseconds.
 */
export function newUuid(): string {
  // Character by character: a text that is joined of pieces has to be copied before anything can read it.
  for (let i = 0; i < UUID_TEMPLATE.length; i++) {
    if (UUID_TEMPLATE[i] === "x") uuidCharCodes[i] = randomCharCode("0123456789abcdef");
    else uuidCharCodes[i] = UUID_TEMPLATE[i] === "v" ? randomCharCode("89ab") : UUID_TEMPLATE.charCodeAt(i);
  }
  return String.fromCharCode.apply(null, uuidCharCodes);
}

const UUID_TEMPLATE = "xxxxxxxx-xxxx-4xxx-vxxx-xxxxxxxxxxxx";
const uuidCharCodes: number[] = [];

function randomCharCode(characters: string): number {
  return characters.charCodeAt((Math.random() * characters.length) | 0);
}
