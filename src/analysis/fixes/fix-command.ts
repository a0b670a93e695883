/**
 * States where the command of a fix applies, for the terminal and the web UI. Without `--db`, a pasted ctl command
 * changes the default database of the shell, which can belong to another zone.
 */

import type { DatabaseName } from "#core/util/default-remotes";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import { nameZone } from "#core/util/zone-name";

/** The program that edits each database. */
export const CTL_PROGRAMS = { nb: "ovn-nbctl", sb: "ovn-sbctl", icNb: "ovn-ic-nbctl", icSb: "ovn-ic-sbctl" };

const DATABASES_BY_PROGRAM = new Map(
  Object.entries(CTL_PROGRAMS).map(([database, program]) => [program, database as DatabaseName]),
);

/** The options with which a ctl program connects to a database. */
export interface CtlConnection {
  readonly database: DatabaseName;
  /** Null for an IC database. */
  readonly zone: string | null;
  /** @example ["--db=tcp:10.0.0.1:6641"] */
  readonly options: readonly string[];
}

/**
 * Adds the connection options to a ctl command. For any other command, returns `fix` itself.
 *
 * @param findOptions returns `CtlConnection.options`, or undefined to get `--db=REMOTE` with a placeholder
 */
export function addCtlOptions<T extends Fix>(
  fix: T,
  findOptions: (database: DatabaseName, zone: string | null) => readonly string[] | undefined,
): T {
  const [program = "", ...args] = fix.argv;
  const database = DATABASES_BY_PROGRAM.get(program);
  if (database === undefined) return fix;
  const options = findOptions(database, database === "nb" || database === "sb" ? fix.zone : null);
  if (options !== undefined) return { ...fix, argv: [program, ...options, ...args] };
  return {
    ...fix,
    argv: [program, "--db=REMOTE", ...args],
    placeholders: [...(fix.placeholders ?? []), "REMOTE"],
  };
}

/** Returns the phrases of the comment on a command, such as "inspection", "on gw1" and "in az1". */
export function listFixNotes({ zone, host, isInspection }: Fix): string[] {
  return [
    ...(isInspection ? ["inspection"] : []),
    ...(host === undefined ? [] : [`on ${quoteInComment(host)}`]),
    ...(zone === null ? [] : [`in ${quoteInComment(nameZone(zone))}`]),
  ];
}

/** Returns the comment that follows a command on its line, such as "  # in az1", or "" if it needs none. */
export function formatFixComment(fix: Fix): string {
  const notes = listFixNotes(fix);
  return notes.length === 0 ? "" : `  # ${notes.join(", ")}`;
}

/** Turns the command line of an alternative into a comment. An argument can contain a line break. */
export function commentOutAlternative({ isAlternative }: Pick<Fix, "isAlternative">, line: string): string {
  return isAlternative ? `# ${line.replaceAll("\n", "\n# ")}` : line;
}

/**
 * Quotes a name for use in a shell comment. Quoting is needed because interactive zsh treats a comment as
 * part of the command unless INTERACTIVE_COMMENTS is set.
 */
export function quoteInComment(name: string): string {
  return /^[\w .:-]+$/.test(name) ? name : shellQuote([toPrintable(name)]);
}
