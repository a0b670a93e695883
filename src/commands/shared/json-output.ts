// What `--json` prints, whatever the subcommand.

import { toPrintableJson } from "#core/util/printable";

/** The version of what `--json` prints: it grows with what would break a reader. New members don't. */
const JSON_OUTPUT_VERSION = 1;

/** One line of JSON. */
export function formatJsonOutput(command: string, body: object): string {
  return `${toPrintableJson({ version: JSON_OUTPUT_VERSION, command, ...body })}\n`;
}
