/** Validates the command-line options of a benchmark. Each function exits with status 1 on invalid input. */

export function exitWithError(message: string): never {
  console.error(`bench: ${message}`);
  process.exit(1);
}

export function parseCount(option: string, text: string, minimum: number): number {
  const count = Number(text);
  if (Number.isInteger(count) && count >= minimum) return count;
  return exitWithError(`${option}: expected an integer of at least ${minimum}, got "${text}"`);
}

/** Returns the entries that a comma-separated list names, or all entries if the list is absent. */
export function selectEntries<T>(
  option: string,
  list: string | undefined,
  all: Readonly<Record<string, T>>,
): [string, T][] {
  const names = Object.keys(all);
  return (list?.split(",") ?? names).map((name) => [
    name,
    all[name] ?? exitWithError(`${option}: unknown name "${name}": expected ${names.join(", ")}`),
  ]);
}
