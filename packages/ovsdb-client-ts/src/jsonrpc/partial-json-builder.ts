/**
 * Builds a large JSON message incrementally. The builder keeps a stack of the containers (arrays and objects)
 * that are still open, outermost first. Each container holds the members that have been fully decoded so far.
 * The next container on the stack is stored after those members.
 */
import type { JsonObject, JsonValue } from "./json-value.ts";
import { isJsonArray, isJsonObject, setOwnProperty } from "./json-value.ts";

type Container = JsonValue[] | { [key: string]: JsonValue };

/** A batch of object members from a large message that is still arriving. */
export interface PartialMessage {
  /** The message as decoded so far. */
  readonly message: JsonObject;
  /**
   * The path of keys from the root of the message to the object that contains the members. Array indexes are
   * omitted.
   */
  readonly keys: readonly string[];
  /** The object that contains the members. The final message uses the same object instance. */
  readonly container: JsonObject;
  readonly members: JsonObject;
}

/**
 * Receives a part of a large message. If the reader returns true, the part is omitted from the final message.
 */
export type PartialMessageReader = (part: PartialMessage) => boolean;

export class PartialJsonBuilder {
  readonly #openContainers: Container[] = [];
  readonly #keys: (string | null)[] = [];
  readonly #reader: PartialMessageReader | undefined;
  #fresh = false;

  constructor(reader?: PartialMessageReader) {
    this.#reader = reader;
  }

  /** Number of JSON arrays and objects that are currently open. */
  get depth(): number {
    return this.#openContainers.length;
  }

  /** Whether the innermost container was just opened and has no members yet. */
  get fresh(): boolean {
    return this.#fresh;
  }

  /**
   * Opens a new array or object inside the innermost open container. If the container is an object, the new
   * value is stored under `key`. If the container is an array, the new value is appended.
   */
  enter(key: string | null, isObject: boolean): void {
    const child: Container = isObject ? {} : [];
    const parent = this.#openContainers.at(-1);
    if (Array.isArray(parent)) parent.push(child);
    else if (parent !== undefined) setOwnProperty(parent, key ?? "", child);
    this.#openContainers.push(child);
    this.#keys.push(key);
    this.#fresh = true;
  }

  /**
   * Adds the members of `batch` to the innermost container, and returns the number of members added. `batch`
   * and the container must both be arrays or both be objects.
   */
  add(batch: JsonValue): number {
    this.#fresh = false;
    const last = this.#openContainers.at(-1);
    if (Array.isArray(last)) {
      if (!isJsonArray(batch)) throw new TypeError("the next part of an array is not an array");
      for (const value of batch) last.push(value);
      return batch.length;
    }
    if (last === undefined) return 0;
    if (!isJsonObject(batch)) throw new TypeError("expected an object batch");
    const keys = Object.keys(batch);
    if (!this.#offerToReader(last, batch))
      for (const key of keys) setOwnProperty(last, key, batch[key] ?? null);
    return keys.length;
  }

  #offerToReader(container: JsonObject, members: JsonObject): boolean {
    const [message] = this.#openContainers;
    if (this.#reader === undefined || !isJsonObject(message)) return false;
    return this.#reader({ message, keys: this.#keys.filter((key) => key !== null), container, members });
  }

  /** Closes and returns the innermost container. */
  leave(): JsonValue {
    this.#fresh = false;
    this.#keys.pop();
    return this.#openContainers.pop() ?? null;
  }
}
