/**
 * Splits a command line at spaces, except for spaces inside single quotes. Other shell syntax is not
 * supported.
 */
export function splitCommandLine(line: string): string[] {
  return (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ""));
}

/** Combines ctl commands into one argument list, so that they run in a single transaction. */
export function joinCtlCommands(...lines: readonly string[]): string[] {
  return lines.flatMap((line, i) => [...(i === 0 ? [] : ["--"]), ...splitCommandLine(line)]);
}
