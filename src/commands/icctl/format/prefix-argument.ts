import { InvalidArgumentError } from "commander";
import type { Prefix } from "#core/net/prefix";
import { parsePrefix } from "#core/net/prefix";

/** Parses an option value as an IP prefix. */
export function parsePrefixArgument(text: string): Prefix {
  const prefix = parsePrefix(text);
  if (prefix === null) throw new InvalidArgumentError(`${text} is not a valid prefix (e.g. 10.0.0.0/8).`);
  return prefix;
}
