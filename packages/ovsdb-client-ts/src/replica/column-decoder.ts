/**
 * Decodes the values of one column so that rows share equal values. Many rows have the same zone, next hop
 * or options. With 100,000 routes, sharing reduces memory use by a third.
 */
import type { Datum } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import { decodeDatum, defaultDatum, jsonEqualsDatum } from "../wire/datum.ts";

/**
 * The maximum number of distinct strings that are kept for one column. A column with more probably has a
 * different string in each row, so that looking them up would only cost time.
 */
const MAX_SHARED_STRINGS = 256;

export class ColumnDecoder {
  readonly #column: ColumnSchema;
  /** Whether the column's value can be a single string, which is its own JSON encoding. */
  readonly #holdsString: boolean;
  /** The most recently decoded value. */
  #last: Datum;
  /** The strings that have been decoded; null if there were more than `MAX_SHARED_STRINGS`. */
  #strings: Map<string, string> | null = new Map();

  constructor(column: ColumnSchema) {
    this.#column = column;
    this.#holdsString =
      column.key.type === "string" && (column.kind === "scalar" || column.kind === "optional");
    this.#last = defaultDatum(column);
  }

  /**
   * Decodes a value. An equal value that was returned earlier may be returned again.
   *
   * @throws ProtocolError when the JSON is not a value of the column's type.
   */
  decode(json: unknown): Datum {
    if (typeof json === "string" && this.#holdsString) {
      if (json !== this.#last) this.#last = this.#share(json);
      return this.#last;
    }
    if (jsonEqualsDatum(json, this.#last, this.#column)) return this.#last;
    const datum = decodeDatum(json, this.#column);
    if (typeof datum === "string") this.#last = this.#share(datum);
    else if (!Array.isArray(datum) || !datumEquals(datum, this.#last)) this.#last = datum;
    return this.#last;
  }

  #share(text: string): string {
    const strings = this.#strings;
    if (strings === null) return text;
    const known = strings.get(text);
    if (known !== undefined) return known;
    if (strings.size < MAX_SHARED_STRINGS) strings.set(text, text);
    else this.#strings = null;
    return text;
  }
}
