import { InvalidArgumentError, Option } from "commander";

/** Parses a repeatable option whose values may contain commas. */
export function collectValues(value: string, previous: readonly string[] = []): string[] {
  return [...previous, value];
}

/** Parses an option that is repeatable and accepts comma-separated names. */
export function collectNames(text: string, previous: readonly string[] = []): string[] {
  const names = text.split(",");
  if (names.includes("")) throw new InvalidArgumentError("Expected comma-separated names.");
  // A name can start or end with a space, so trimming could select the wrong object.
  if (/\s,|,\s/.test(text)) throw new InvalidArgumentError("Expected no spaces around the commas.");
  return [...previous, ...names];
}

/** Creates `--zone` for a subcommand that selects any number of existing zones. */
export function zoneOption(description: string): Option {
  return new Option("--zone <ZONES>", `${description}; repeatable, comma-separated`).argParser(collectNames);
}
