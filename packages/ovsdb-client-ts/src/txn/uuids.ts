import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { isUuid } from "../schema/atom.ts";
import type { EncodeUuid } from "../wire/datum.ts";

/** Re-encodes every `["uuid", …]` in a JSON value. */
export function rewriteUuids(json: JsonValue, uuid: EncodeUuid): JsonValue {
  if (isJsonArray(json)) {
    const [tag, text] = json;
    const isReference = json.length === 2 && tag === "uuid" && typeof text === "string" && isUuid(text);
    return isReference ? uuid(text) : json.map((element) => rewriteUuids(element, uuid));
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
 * Generates a version 4 UUID (RFC 9562). The first digits are random rather than sequential, because users
 * often identify a row by a prefix of its UUID. `randomUUID` is not used, because loading node:crypto adds
 * milliseconds to startup.
 */
export function newUuid(): string {
  // The UUID is built from character codes. Concatenation would produce a rope (a tree of substrings), which
  // the JavaScript engine must flatten before use.
  for (let i = 0; i < UUID_TEMPLATE.length; i++) {
    if (UUID_TEMPLATE[i] === "x") uuidCharCodes[i] = randomCharCode("0123456789abcdef");
    else uuidCharCodes[i] = UUID_TEMPLATE[i] === "v" ? randomCharCode("89ab") : UUID_TEMPLATE.charCodeAt(i);
  }
  return String.fromCharCode.apply(null, uuidCharCodes);
}

let sequencePrefix: string | undefined;
let sequenceNumber = 0;

/** Generates a UUID that sorts after the earlier results, and after practically all random UUIDs. */
export function newSequentialUuid(): string {
  sequencePrefix ??= `ffffffff${newUuid().slice(8, 24)}`;
  return sequencePrefix + (sequenceNumber++).toString(16).padStart(12, "0");
}

/** Checks whether a UUID is a result of `newSequentialUuid`, and therefore belongs to a row that no server has. */
export function isSequentialUuid(uuid: string): boolean {
  return sequencePrefix !== undefined && uuid.startsWith(sequencePrefix);
}

const UUID_TEMPLATE = "xxxxxxxx-xxxx-4xxx-vxxx-xxxxxxxxxxxx";
const uuidCharCodes: number[] = [];

function randomCharCode(characters: string): number {
  return characters.charCodeAt((Math.random() * characters.length) | 0);
}
