import wrapAnsi from "wrap-ansi";

/** Matches inline code, or a command at the end of a line, as in "hint: ovn-nbctl show". */
const COMMAND = /`[^`]+`|(?<=^|: |\b(?:run|see) )(?:ov[ns]-[a-z-]*ctl|ovsdb-client) .*/gm;

/**
 * A placeholder that replaces the spaces inside a command, so that wrapping does not split the command.
 * Escaped text never contains this character.
 */
const PROTECTED_SPACE = "\u2028";

/**
 * Wraps printable text at word boundaries. Words and commands are never split, even if they do not fit.
 *
 * @param indent the column at which the caller prints the first line. The remaining lines are indented to the
 * same column.
 */
export function wrapText(text: string, columns: number, indent = 0): string {
  const guarded = text.replace(COMMAND, (command) => command.replaceAll(" ", PROTECTED_SPACE));
  return wrapAnsi(guarded, Math.max(columns - indent, 1))
    .replaceAll("\n", `\n${" ".repeat(indent)}`)
    .replaceAll(PROTECTED_SPACE, " ");
}
