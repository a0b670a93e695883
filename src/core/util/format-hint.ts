import { is, requireArguments } from "./arguments.ts";
import { formatCommandLine } from "./printable.ts";
import type { Hint, OptionReference } from "./problem.ts";

/**
 * Returns a hint as text, with its command quoted for a shell. The text is not escaped.
 *
 * @param formatOption returns the name of an option in the caller's interface. Default: its name in this library.
 * @example formatHint({ text: "undo it", argv: ["ovn-icctl", "detach", "a b"] }); // "undo it: ovn-icctl detach 'a b'"
 */
export function formatHint(hint: Hint, formatOption?: (reference: OptionReference) => string): string {
  if (typeof hint === "string") return hint;
  requireArguments([hint], { hint: is.having("a Hint", "parts", "argv") });
  // `hints.map(formatHint)` passes an index as the second argument.
  const format = typeof formatOption === "function" ? formatOption : formatLibraryOption;
  if ("parts" in hint)
    return hint.parts.map((part) => (typeof part === "string" ? part : format(part))).join("");
  return hint.text === undefined ? formatCommandLine(hint) : `${hint.text}: ${formatCommandLine(hint)}`;
}

function formatLibraryOption({ option, values }: OptionReference): string {
  if (option === "configuredZones") return "the configured zones";
  return values === undefined ? `the ${option} option` : `${option}: ${JSON.stringify(values)}`;
}
