import { InvalidArgumentError } from "commander";

/** Parses an option that is repeatable and accepts comma-separated names. */
export function collectNames(text: string, previous: readonly string[] = []): string[] {
  const names = text.split(",");
  if (names.includes("")) throw new InvalidArgumentError("Expected comma-separated names.");
  return [...previous, ...names];
}
