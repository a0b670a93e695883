import type { PeerContact } from "#analysis/doctor/index";
import type { TerminalPalette } from "#commands/shared/colors";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { formatCommandLine, shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import { nameZone } from "#deployment/state/deployment-state";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { addCtlTarget } from "../databases/ctl-target.ts";

/**
 * Formats a command so that it can be pasted into a shell. A trailing comment states where to run the
 * command. A comment on the preceding line states when to run the command.
 */
export function formatFixLines(fix: Fix, palette: TerminalPalette, ctlTargets?: CtlTargets): string[] {
  const command = formatCommandLine(addCtlTarget(fix, ctlTargets)) + formatComment(fix, palette);
  return fix.condition === undefined
    ? [command]
    : [palette.dim(`# if ${toPrintable(fix.condition)}:`), command];
}

/** Formats the message for the operator of a peer. It is not wrapped, so that it can be copied. */
export function formatContactLines({ zone, message }: PeerContact, palette: TerminalPalette): string[] {
  return [
    palette.dim(`# contact the operator of ${quoteInComment(zone)}, and send:`),
    `"${toPrintable(message)}"`,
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
  return lines.join(" \\\n    -- ") + formatComment(fix, PLAIN_PALETTE);
}

/** Returns the phrases of the comment on a command, such as "inspection", "on gw1" and "in az1". */
export function listFixNotes({ zone, host, isInspection }: Fix): string[] {
  return [
    ...(isInspection ? ["inspection"] : []),
    ...(host === undefined ? [] : [`on ${quoteInComment(host)}`]),
    ...(zone === null ? [] : [`in ${quoteInComment(nameZone(zone))}`]),
  ];
}

function formatComment(fix: Fix, palette: TerminalPalette): string {
  const notes = listFixNotes(fix);
  return notes.length === 0 ? "" : palette.dim(`  # ${notes.join(", ")}`);
}

/**
 * Quotes a name for use in a shell comment. Quoting is needed because interactive zsh treats a comment as
 * part of the command unless INTERACTIVE_COMMENTS is set.
 */
function quoteInComment(name: string): string {
  return /^[\w .:-]+$/.test(name) ? name : shellQuote([toPrintable(name)]);
}
