import type { PeerContact } from "#analysis/doctor/index";
import { commentOutAlternative, formatFixComment, quoteInComment } from "#analysis/fixes/fix-command";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatCommandLine, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { addCtlTarget } from "../databases/ctl-target.ts";

/** Formats the line of a fix that has the command, without its notes. An alternative is a comment. */
export function formatFixCommand(fix: Fix, ctlTargets?: CtlTargets): string {
  return commentOutAlternative(fix, formatCommandLine(addCtlTarget(fix, ctlTargets)));
}

/**
 * Formats a command so that it can be pasted into a shell. A trailing comment states where to run the
 * command. A comment on the preceding line states when to run the command.
 */
export function formatFixLines(fix: Fix, palette: TerminalPalette, ctlTargets?: CtlTargets): string[] {
  const comment = formatFixComment(fix);
  const command = formatFixCommand(fix, ctlTargets) + (comment && palette.dim(comment));
  return fix.condition === undefined
    ? [command]
    : [palette.dim(`# if ${toPrintable(fix.condition)}:`), command];
}

/**
 * Formats the message for the operator of a peer. It is not wrapped, so that it can be copied. It is a comment, because it
 * stands among commands, and a shell would expand the names in it.
 */
export function formatContactLines({ zone, message }: PeerContact, palette: TerminalPalette): string[] {
  return [
    palette.dim(`# contact the operator of ${quoteInComment(zone)}, and send:`),
    `# "${toPrintable(message)}"`,
  ];
}

/** Formats a ctl command line with a continuation line for each `--`. */
export function formatTransaction(fix: Omit<Fix, "condition">, ctlTargets?: CtlTargets): string {
  const { argv, placeholders } = addCtlTarget(fix, ctlTargets);
  const commands: string[][] = [[]];
  for (const word of argv)
    if (word === "--") commands.push([]);
    else commands.at(-1)?.push(word);
  const lines = commands.map((words) => formatCommandLine({ argv: words, placeholders }));
  return lines.join(" \\\n    -- ") + formatFixComment(fix);
}
