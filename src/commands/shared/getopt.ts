/**
 * Parses options in the same way as glibc's getopt_long(3), for compatibility with OVN's programs. The parser
 * accepts unique prefixes (`--no-head`), `--name=value`, `--name value` and combined short options (`-fcsv`),
 * and produces the same error messages. Parsing stops at `--` or at the first argument that is not an option.
 *
 * Commander is not used, because it does not support prefixes, and it does not support options before a
 * command's name. It would also add 5 ms to the 25 ms startup time.
 */
import { findKeyMaterialError } from "ovsdb-client-ts/internal";
import { CommandError } from "./errors.ts";

/**
 * The syntax of an option. If the option's value is optional, it must be part of the same argument:
 * `--name=value` or `-nVALUE`.
 */
export interface OptionSpec {
  readonly name: string;
  readonly short?: string;
  readonly value: "none" | "required" | "optional";
  /**
   * True if OVN's programs do not have this option. Such an option cannot be abbreviated, because an
   * abbreviation that works in OVN's programs could otherwise become ambiguous.
   */
  readonly isExtension?: boolean;
}

export interface ParsedOption<S extends OptionSpec = OptionSpec> {
  readonly spec: S;
  readonly value: string | null;
  /** Whether the option's value was taken from the next command-line argument. */
  readonly consumedNext: boolean;
}

/**
 * Returns the error for an option of `ovn-icctl` that is followed by another option instead of its value. The
 * message does not quote the next argument, because that may be a private key, which also begins with "--".
 */
export function describeMissingValue(flag: string): string {
  return `option '${flag}' requires a value, but the next argument begins with "--" (for such a value, use ${flag}=VALUE)`;
}

/**
 * Yields the options at the start of `args`, and returns the index of the first argument that is not an
 * option. Parsing is lazy, so that `--help` takes effect even if a later option is invalid.
 *
 * @throws CommandError with the same messages as getopt_long(3)
 * @example [...readOptions(["--time=5", "ts-list"], [{ name: "timeout", value: "required" }])]; // timeout, "5"
 */
export function* readOptions<S extends OptionSpec>(
  args: readonly string[],
  specs: readonly S[],
): Generator<ParsedOption<S>, number, void> {
  let position = 0;
  for (;;) {
    const word = args[position];
    if (word === "--") return position + 1;
    if (word === undefined || word.length < 2 || !word.startsWith("-")) return position;
    position += 1;
    if (word.startsWith("--")) {
      const option = parseLongOption(word.slice(2), args[position], specs);
      if (option.consumedNext) position += 1;
      yield option;
      continue;
    }
    for (let at = 1; at < word.length; at++) {
      const option = parseShortOption(word.charAt(at), word.slice(at + 1), args[position], specs);
      if (option.consumedNext) position += 1;
      if (option.value !== null) at = word.length;
      yield option;
    }
  }
}

function parseLongOption<S extends OptionSpec>(
  word: string,
  next: string | undefined,
  specs: readonly S[],
): ParsedOption<S> {
  const equals = word.indexOf("=");
  const spec = findLongOption(equals === -1 ? word : word.slice(0, equals), word, specs);
  if (equals !== -1) {
    if (spec.value === "none") throw new CommandError(`option '--${spec.name}' doesn't allow an argument`);
    return { spec, value: word.slice(equals + 1), consumedNext: false };
  }
  if (spec.value !== "required") return { spec, value: null, consumedNext: false };
  if (next === undefined) throw new CommandError(`option '--${spec.name}' requires an argument`);
  return { spec, value: next, consumedNext: true };
}

/** Finds an option by its full name or a unique prefix. */
function findLongOption<S extends OptionSpec>(name: string, word: string, specs: readonly S[]): S {
  const exact = specs.find((spec) => spec.name === name);
  if (exact !== undefined) return exact;
  const candidates = specs.filter((spec) => spec.isExtension !== true && spec.name.startsWith(name));
  const [first, ...others] = candidates;
  if (first === undefined)
    throw new CommandError(
      findKeyMaterialError(`--${word}`, "argument") ?? `unrecognized option '--${word}'`,
    );
  if (others.length > 0) {
    const names = candidates.map((spec) => ` '--${spec.name}'`).join("");
    throw new CommandError(`option '--${word}' is ambiguous; possibilities:${names}`);
  }
  return first;
}

function parseShortOption<S extends OptionSpec>(
  letter: string,
  rest: string,
  next: string | undefined,
  specs: readonly S[],
): ParsedOption<S> {
  const spec = specs.find((candidate) => candidate.short === letter);
  if (spec === undefined) throw new CommandError(`invalid option -- '${letter}'`);
  if (spec.value === "none") return { spec, value: null, consumedNext: false };
  if (rest !== "") return { spec, value: rest, consumedNext: false };
  if (spec.value === "optional") return { spec, value: null, consumedNext: false };
  if (next === undefined) throw new CommandError(`option requires an argument -- '${letter}'`);
  return { spec, value: next, consumedNext: true };
}

/** Defines an option whose `apply` function stores its value in a program's settings. */
export function option<Settings>(
  name: string,
  value: OptionSpec["value"],
  apply: (settings: Settings, value: string) => unknown,
  short?: string,
): OptionSpec & { readonly apply: typeof apply } {
  return short === undefined ? { name, value, apply } : { name, value, apply, short };
}
