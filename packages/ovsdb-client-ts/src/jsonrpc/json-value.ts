/** An immutable JSON value. Integers beyond 2^53−1 are bigints; see json.ts. */
export type JsonValue =
  null | boolean | number | bigint | string | readonly JsonValue[] | { readonly [key: string]: JsonValue };

/** A JSON object. A key "__proto__" is an ordinary own property. */
export type JsonObject = { readonly [key: string]: JsonValue };

/**
 * Checks whether a value is a JSON object rather than null, an array or a scalar.
 * @example
 *   if (isJsonObject(reply)) console.log(reply["error"]);
 */
export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Checks whether a value is a JSON array. Unlike Array.isArray, this narrows readonly arrays. */
export function isJsonArray(value: JsonValue | undefined): value is readonly JsonValue[] {
  return Array.isArray(value);
}

/**
 * Sets an own property on an object. Unlike an assignment, this function does not change the object's
 * prototype if the key is "__proto__".
 * @example
 *   setOwnProperty({}, "__proto__", 1); // an object whose prototype is still Object.prototype
 */
export function setOwnProperty(object: { [key: string]: JsonValue }, key: string, value: JsonValue): void {
  if (key === "__proto__") {
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  } else {
    object[key] = value;
  }
}
