import { toPrintableJson } from "#core/util/printable";

/**
 * The version of the `--json` format. The version is incremented for incompatible changes, but not when
 * properties are added.
 */
export const JSON_OUTPUT_VERSION = 1;

/** Adds the members that identify the format of a command's result. */
export function toJsonDocument(command: string, body: object): object {
  return { version: JSON_OUTPUT_VERSION, command, ...body };
}

/** Formats a command's result as one line of JSON. */
export function formatJsonOutput(command: string, body: object): string {
  return `${toPrintableJson(toJsonDocument(command, body))}\n`;
}
