/**
 * The part of a large message that has been decoded: the containers that are still open, outermost first,
 * each holding its complete members and, as its last member, the next one.
 */
import type { JsonObject, JsonValue } from "./json-value.ts";
import { isJsonArray, isJsonObject, setOwnProperty } from "./json-value.ts";

type Container = JsonValue[] | { [key: string]: JsonValue };

/** Some members of an object in a large message that is still arriving. */
export interface PartialMessage {
  /** As much of the message as has come before. */
  readonly message: JsonObject;
  /** The keys that lead to the object; arrays on the way have none. */
  readonly keys: readonly string[];
  /** The object, as it will be in the message. */
  readonly container: JsonObject;
  readonly members: JsonObject;
}

/** Says whether it has taken a part, which then is left out of the message. */
export type PartialMessageReader = (part: PartialMessage) => boolean;

export class PartialJsonBuilder {
  readonly #openContainers: Container[] = [];
  readonly #keys: (string | null)[] = [];
  readonly #reader: PartialMessageReader | undefined;
  #fresh = false;

  constructor(reader?: PartialMessageReader) {
    this.#reader = reader;
  }

  /** Number of open containers. */
  get depth(): number {
    return this.#openContainers.length;
  }

  /** Whether the last container has just been entered, so that no text of its members was taken yet. */
  get fresh(): boolean {
    return this.#fresh;
  }

  /** Opens a container as the last member of the last one: under `key` in an object, appended to an array. */
  enter(key: string | null, isObject: boolean): void {
    const child: Container = isObject ? {} : [];
    const parent = this.#openContainers.at(-1);
    if (Array.isArray(parent)) parent.push(child);
    else if (parent !== undefined) setOwnProperty(parent, key ?? "", child);
    this.#openContainers.push(child);
    this.#keys.push(key);
    this.#fresh = true;
  }

  /** Adds the members of `batch` to the last container, which is of the same kind. Returns their number. */
  add(batch: JsonValue): number {
    this.#fresh = false;
    const last = this.#openContainers.at(-1);
    if (Array.isArray(last)) {
      if (!isJsonArray(batch)) throw new TypeError("a batch for an array is an array");
      for (const value of batch) last.push(value);
      return batch.length;
    }
    if (last === undefined) return 0;
    if (!isJsonObject(batch)) throw new TypeError("a batch for an object is an object");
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

  /** Closes the last container and returns it. */
  leave(): JsonValue {
    this.#fresh = false;
    this.#keys.pop();
    return this.#openContainers.pop() ?? null;
  }
}
