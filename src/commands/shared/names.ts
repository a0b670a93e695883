import { InvalidArgumentError, Option } from "commander";

/** Parses an option that is repeatable and accepts comma-separated names. */
export function collectNames(text: string, previous: readonly string[] = []): string[] {
  const names = text.split(",");
  if (names.includes("")) throw new InvalidArgumentError("Expected comma-separated names.");
  return [...previous, ...names];
}

/** Creates `--zone`, the option that selects zones in every subcommand. */
export function zoneOption(description: string): Option {
  return new Option("--zone <ZONES>", `${description}; repeatable, comma-separated`).argParser(collectNames);
}
