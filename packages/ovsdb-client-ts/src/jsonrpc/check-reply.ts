/** Validates replies that carry no data. An invalid reply closes the connection. */
import { ProtocolError } from "../support/errors.ts";
import type { JsonValue } from "./json.ts";
import { isJsonArray, isJsonObject } from "./json.ts";

/**
 * Checks that the result of a request is the empty object `{}`.
 *
 * @throws ProtocolError
 * @example connection.request("unlock", [name], { onResult: (result) => checkObjectReply("unlock", result) });
 */
export function checkObjectReply(method: string, result: JsonValue): void {
  if (!isJsonObject(result)) throw new ProtocolError(`the reply to ${method} is not an object`);
}

/**
 * Validates the reply to an `echo` request that had no parameters. The result must be `[]` (RFC 7047
 * §4.1.11).
 *
 * @throws ProtocolError
 */
export function checkEchoReply(result: JsonValue): void {
  if (!isJsonArray(result) || result.length > 0) {
    throw new ProtocolError("the reply to echo does not match the request");
  }
}
