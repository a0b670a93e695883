/**
 * A pending change that a transaction makes to one column of one row. The change either overwrites the column
 * or applies a sequence of mutations. Consecutive writes are merged, and no-op writes are dropped.
 *
 * Invariants: if the row has not changed since it was read, the merged write has the same `result` as the
 * individual writes. The mutations sent to the server affect only the elements that the caller specified.
 */
import type { JsonValue } from "../jsonrpc/json.ts";
import type { Datum } from "../schema/atom.ts";
import { datumEquals, toElementMap } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import type { ArithmeticMutator } from "../wire/arithmetic.ts";
import { applyMutator } from "../wire/arithmetic.ts";
import type { EncodeUuid } from "../wire/datum.ts";
import { encodeDatum } from "../wire/datum.ts";
import type { Elements } from "./element-changes.ts";
import { ElementChanges } from "./element-changes.ts";

interface Arithmetic {
  readonly mutator: ArithmeticMutator;
  readonly operand: Datum;
}

/**
 * A shared empty list of mutations. Most columns are overwritten and never mutated, so sharing the list
 * avoids one allocation per column.
 */
const EMPTY: readonly never[] = [];

export class ColumnWrite {
  readonly column: ColumnSchema;
  /** The column's value when the row was read; undefined if the value is unknown. */
  readonly #old: Datum | undefined;
  /** The column's new value if the transaction overwrites the whole column; otherwise undefined. */
  #replacement: Datum | undefined;
  /** The mutations to send, in order. Unused if the column is overwritten. */
  #steps: readonly (ElementChanges | Arithmetic)[] = EMPTY;

  constructor(column: ColumnSchema, old: Datum | undefined) {
    this.column = column;
    this.#old = old;
  }

  /** The column's value after the transaction; undefined if the result depends on an unknown value. */
  get result(): Datum | undefined {
    if (this.#replacement !== undefined) return this.#replacement;
    const last = this.#steps.at(-1);
    // If the last step is an `ElementChanges` object, its result already includes the effect of all earlier
    // steps.
    if (last instanceof ElementChanges) return last.result;
    let value = this.#old;
    for (const step of this.#steps) {
      if (step instanceof ElementChanges) value = step.result;
      else if (value !== undefined) value = applyMutator(value, step.mutator, step.operand, this.column);
    }
    return value;
  }

  /** Whether there is nothing to write. */
  get isEmpty(): boolean {
    if (this.#replacement !== undefined)
      return this.#old !== undefined && datumEquals(this.#replacement, this.#old);
    return this.#steps.every((step) => step instanceof ElementChanges && step.isEmpty);
  }

  /**
   * Whether a requested write was skipped because the column already had the requested contents when it was
   * read.
   */
  get hasSkippedWrite(): boolean {
    if (this.#replacement !== undefined) return this.isEmpty;
    return this.#steps.some((step) => step instanceof ElementChanges && step.hasSkippedWrite);
  }

  /** The value that overwrites the column; undefined if the column is mutated rather than overwritten. */
  get replacement(): Datum | undefined {
    return this.#replacement;
  }

  /**
   * The set elements or map keys that the commit adds and removes; null if the write cannot be expressed as
   * additions and removals.
   */
  get delta(): ElementChanges["net"] | null {
    const [step] = this.#steps;
    return this.#steps.length === 1 && step instanceof ElementChanges ? step.net : null;
  }

  /** The set elements or map pairs that the commit writes. */
  get writtenElements(): Elements {
    if (this.#replacement !== undefined) return toElementMap(this.#replacement);
    return new Map(this.#steps.flatMap((step) => (step instanceof ElementChanges ? step.inserted : [])));
  }

  overwrite(value: Datum): void {
    this.#replacement = value;
    this.#steps = EMPTY;
  }

  /** Adds and removes elements. */
  changeElements(change: (elements: ElementChanges) => void): void {
    if (this.#replacement !== undefined) {
      const elements = new ElementChanges(this.column, this.#replacement);
      change(elements);
      this.#replacement = elements.result;
      return;
    }
    let last = this.#steps.at(-1);
    if (!(last instanceof ElementChanges)) {
      last = new ElementChanges(this.column, this.result);
      this.#steps = [...this.#steps, last];
    }
    change(last);
  }

  /** Adds elements to a set or pairs to a map. See `ElementChanges.insert`. */
  insert(elements: Elements, replace: boolean): void {
    this.changeElements((changes) => changes.insert(elements, replace));
  }

  /** Applies an arithmetic mutator to a number or to each element of a set. */
  applyArithmetic(mutator: ArithmeticMutator, operand: Datum): void {
    if (isNoOp(mutator, operand)) return;
    if (this.#replacement !== undefined)
      this.#replacement = applyMutator(this.#replacement, mutator, operand, this.column);
    else this.#steps = [...this.#steps, { mutator, operand }];
  }

  /** Encodes the mutations (RFC 7047 §5.1). Returns an empty list if the column is overwritten. */
  mutations(uuid: EncodeUuid): JsonValue[] {
    const operandColumn: ColumnSchema = { ...this.column, kind: "scalar", value: null };
    return this.#steps.flatMap((step): JsonValue[] =>
      step instanceof ElementChanges
        ? step.mutations(uuid)
        : [[this.column.name, step.mutator, encodeDatum(step.operand, operandColumn, uuid)]],
    );
  }
}

function isNoOp(mutator: ArithmeticMutator, operand: Datum): boolean {
  return mutator === "+=" || mutator === "-="
    ? operand === 0
    : (mutator === "*=" || mutator === "/=") && operand === 1;
}
