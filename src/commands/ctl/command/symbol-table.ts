/**
 * Symbolic row names (`@name`). A name is defined by the `--id` option of `create` or `get`. A command line
 * may use a name before defining it.
 */
import type { BaseType, Uuid } from "ovsdb-client-ts";
import { ZERO_UUID } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import { getOrCreate } from "#core/util/maps";

interface RowSymbol {
  /** UUID of the row, or null if the name is not bound to a row yet. */
  uuid: Uuid | null;
  /** Whether an `--id` option has defined the name. */
  defined: boolean;
  /** Whether any value holds a strong or a weak reference to the row. */
  strong: boolean;
  weak: boolean;
}

export class SymbolTable {
  readonly #symbols = new Map<string, RowSymbol>();
  readonly #insertForwardReference: (name: string) => Uuid | null;

  /**
   * @param insertForwardReference a callback that is called when `name` is used before it is defined. If a
   * later `create` command defines the name, the callback inserts the row for that command in advance.
   * Otherwise, the callback returns null.
   */
  constructor(insertForwardReference: (name: string) => Uuid | null) {
    this.#insertForwardReference = insertForwardReference;
  }

  /**
   * Defines the `@name` given in an `--id` option. If a row was already inserted because the name was used
   * earlier, returns the UUID of that row.
   */
  define(name: string): Uuid | null {
    if (!name.startsWith("@")) throw new CommandError(`row id "${name}" does not begin with "@"`);
    const symbol = this.#getOrCreateSymbol(name);
    if (symbol.defined) throw new CommandError(`row id "${name}" may only be specified on one --id option`);
    symbol.defined = true;
    return symbol.uuid;
  }

  /**
   * Binds a defined name to a row. `isRoot` means that the row persists even if no other row refers to it.
   */
  assign(name: string, uuid: Uuid, isRoot: boolean): void {
    const symbol = this.#getOrCreateSymbol(name);
    symbol.uuid = uuid;
    if (isRoot) symbol.strong = true;
  }

  has(name: string): boolean {
    return this.#symbols.has(name);
  }

  /** Resolves an `@name` reference. `base` determines whether the reference is strong or weak. */
  readonly resolve = (name: string, base: BaseType): string => {
    const symbol = this.#getOrCreateSymbol(name);
    if (base.refType === "strong") symbol.strong = true;
    else if (base.refType === "weak") symbol.weak = true;
    // If no command defines the name, use a placeholder UUID. The `check` method reports the undefined name
    // later, unless another error occurs first.
    symbol.uuid ??= this.#insertForwardReference(name) ?? this.#createPlaceholderUuid();
    return symbol.uuid;
  };

  /** Validates the names after all commands have run, and returns warnings about unreferenced rows. */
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

  /** Returns an unused UUID. Each name needs its own placeholder, because a set cannot contain duplicates. */
  #createPlaceholderUuid(): Uuid {
    const number = this.#symbols.size.toString(16).padStart(12, "0");
    return ZERO_UUID.slice(0, -number.length) + number;
  }

  #getOrCreateSymbol(name: string): RowSymbol {
    const create = () => ({ uuid: null, defined: false, strong: false, weak: false });
    return getOrCreate(this.#symbols, name, create);
  }
}
