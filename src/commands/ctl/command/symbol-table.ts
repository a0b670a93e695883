/**
 * The `@names` of a line: rows that it creates (`--id=@name create`) or names (`--id=@name get`), which its
 * values may refer to, before or after.
 */
import type { BaseType, Uuid } from "ovsdb-client-ts";
import { ZERO_UUID } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";

interface RowSymbol {
  /** The row, once it exists. */
  uuid: Uuid | null;
  /** Whether an `--id` option has defined it. */
  defined: boolean;
  /** Kinds of reference to it in values. */
  strong: boolean;
  weak: boolean;
}

export class SymbolTable {
  readonly #symbols = new Map<string, RowSymbol>();
  readonly #insertForwardReference: (name: string) => Uuid | null;

  /**
   * @param insertForwardReference inserts the row that a later command of the line will `create` under a
   *   name; null: none will.
   */
  constructor(insertForwardReference: (name: string) => Uuid | null) {
    this.#insertForwardReference = insertForwardReference;
  }

  /**
   * Defines a name as an `--id` option does. Returns the row, if a reference has brought it into being
   * already.
   */
  define(name: string): Uuid | null {
    if (!name.startsWith("@")) throw new CommandError(`row id "${name}" does not begin with "@"`);
    const symbol = this.#getOrCreateSymbol(name);
    if (symbol.defined) throw new CommandError(`row id "${name}" may only be specified on one --id option`);
    symbol.defined = true;
    return symbol.uuid;
  }

  /** Says which row a defined name is. `isRoot`: it is there even if nothing refers to it. */
  assign(name: string, uuid: Uuid, isRoot: boolean): void {
    const symbol = this.#getOrCreateSymbol(name);
    symbol.uuid = uuid;
    if (isRoot) symbol.strong = true;
  }

  has(name: string): boolean {
    return this.#symbols.has(name);
  }

  /** The row that a value refers to by `@name`; `base` says what kind of reference it is. */
  readonly resolve = (name: string, base: BaseType): string => {
    const symbol = this.#getOrCreateSymbol(name);
    if (base.refType === "strong") symbol.strong = true;
    else if (base.refType === "weak") symbol.weak = true;
    // A name that nothing will ever be called by is an error in the end, if no other comes first.
    symbol.uuid ??= this.#insertForwardReference(name) ?? this.#createPlaceholderUuid();
    return symbol.uuid;
  };

  /** Checks the names when all commands have run. Returns what there is to warn of. */
  check(): string[] {
    const warnings: string[] = [];
    for (const [name, { defined, strong, weak }] of this.#symbols) {
      if (!defined) {
        throw new CommandError(
          `row id "${name}" is referenced but never created (e.g. with "-- --id=${name} create ...")`,
        );
      }
      if (strong) continue;
      const which = weak ? "only a weak reference to it was" : "no reference to it was";
      warnings.push(
        `row id "${name}" was created but ${which} inserted, so it will not actually appear in the database`,
      );
    }
    return warnings;
  }

  /** A uuid that no row has: another one for each name, since a set holds none twice. */
  #createPlaceholderUuid(): Uuid {
    const number = this.#symbols.size.toString(16).padStart(12, "0");
    return ZERO_UUID.slice(0, -number.length) + number;
  }

  #getOrCreateSymbol(name: string): RowSymbol {
    let symbol = this.#symbols.get(name);
    if (symbol === undefined) {
      symbol = { uuid: null, defined: false, strong: false, weak: false };
      this.#symbols.set(name, symbol);
    }
    return symbol;
  }
}
