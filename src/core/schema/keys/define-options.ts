/** Declares the interconnection options: the `ic-*` keys with which an operator configures a zone's controller. */
import type { LogicalRouter, LogicalRouterPort, NBGlobal } from "../nb.ts";
import type { ColumnKey, KeyEffect, RowWithColumn } from "./define-column.ts";
import { defineKey, isTrue, parseOptionNumber } from "./define-column.ts";

interface OptionRows {
  NB_Global: NBGlobal;
  Logical_Router: LogicalRouter;
  Logical_Router_Port: LogicalRouterPort;
}

/**
 * The first OVN release that supports an option, or `extension` if only this project's controller does. `23.03` means
 * 23.03 or earlier. Source: ovn-nb(5) of each release, and the option names in the tested programs.
 */
type OptionRelease = `${number}.${number}` | "extension";

interface OptionDeclaration {
  /** A `boolean` is disabled unless it is `true`. An `opt-out` is enabled unless it is `false`. Both ignore case. */
  readonly type: "string" | "number" | "boolean" | "opt-out";
  /** The tables in which the option takes effect. */
  readonly tables: readonly string[];
  readonly since: OptionRelease;
  /** A table in which only this project's controller reads the option. */
  readonly extendedTo: string | undefined;
}

const declarations = new Map<string, OptionDeclaration>();

/** The interconnection options by name. Each declaration in `ic-options.ts` adds itself. */
export const IC_OPTIONS: ReadonlyMap<string, OptionDeclaration> = declarations;

/**
 * Selects tables, in order to declare the options that take effect in them.
 *
 * @example
 * const zone = defineOptions("NB_Global");
 * const LEARN_LB_OPTION = zone.boolean("ic-route-learn-lb", "25.09", "starts-exchange");
 */
export function defineOptions<T extends keyof OptionRows>(...tables: T[]) {
  type Option<V> = ColumnKey<RowWithColumn<OptionRows[T], "options">, V>;
  function defineType<V>(type: OptionDeclaration["type"], parse: (text: string | undefined) => V) {
    return (name: `ic-${string}`, since: OptionRelease, effect: KeyEffect, extendedTo?: T): Option<V> => {
      declarations.set(name, { type, tables, since, extendedTo });
      return defineKey("options", name, parse, effect);
    };
  }
  return {
    string: defineType("string", (text) => text),
    number: defineType("number", parseOptionNumber),
    boolean: defineType("boolean", isTrue),
    optOut: defineType("opt-out", (text) => text?.toLowerCase() !== "false"),
  };
}
