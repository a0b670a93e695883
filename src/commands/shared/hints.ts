/** Formats errors and hints for the command line. The library refers to options without naming their flags. */

import { formatHint } from "#core/util/format-hint";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { Hint, OptionReference, Problem } from "#core/util/problem";
import { getErrorHints } from "#core/util/problem";

const FLAGS: Readonly<Record<Exclude<OptionReference["option"], "configuredZones">, string>> = {
  addresses: "--address",
  adopt: "--adopt",
  allow: "--allow",
  dryRun: "--dry-run",
  except: "--except",
  force: "--force",
  gateways: "--gateway",
  icNb: "--ic-nb-db",
  icNbListen: "--ic-nb-listen",
  icSb: "--ic-sb-db",
  icSbListen: "--ic-sb-listen",
  learn: "--learn",
  learnTags: "--learn-tags",
  prune: "--prune",
  routerPort: "--router-port",
  routers: "--router",
  switches: "--switch",
  timeout: "--timeout",
  zones: "--zone",
};

function formatFlag({ option, values = [] }: OptionReference): string {
  const [first] = values;
  if (option === "configuredZones")
    return first === undefined
      ? "the config file or the --az option"
      : `the config file or pass --az ${toPrintable(first)},nb=REMOTES,sb=REMOTES`;
  const flag = FLAGS[option];
  if (first === undefined) return flag;
  return shellQuote(option === "zones" ? [flag, values.join(",")] : values.flatMap((value) => [flag, value]));
}

/** Like `formatHint`, with the options named as on the command line. */
export function formatCommandHint(hint: Hint): string {
  return formatHint(hint, formatFlag);
}

/** A problem in the JSON output of a command that writes. See `changeFindings` in json-schema/common.json. */
export interface ProblemJson extends Pick<Problem, "zone" | "text" | "code" | "waiver"> {
  /** All hints of the problem, separated by semicolons. */
  readonly hint?: string;
}

/** Converts a problem for JSON output, in which the hints are one string. */
export function toProblemJson({ zone, text, code, waiver, hints = [] }: Problem): ProblemJson {
  return {
    zone,
    text,
    ...(code !== undefined && { code }),
    ...(waiver !== undefined && { waiver }),
    ...(hints.length > 0 && { hint: hints.map(formatCommandHint).join("; ") }),
  };
}

/** Returns one `hint: ...` line for each hint, without line terminators. The text is not escaped. */
export function formatHintLines(hints: readonly Hint[], indent = ""): string[] {
  return hints.map((hint) => `${indent}hint: ${formatCommandHint(hint)}`);
}

/**
 * Returns the message of a thrown value, followed by one line for each hint. The result has no final newline and
 * is not escaped. Call this function only to produce output.
 *
 * @param prepareHint adapts each hint to the place where it is printed
 */
export function formatError(error: unknown, prepareHint = (hint: Hint) => hint): string {
  const message = error instanceof Error ? error.message : String(error);
  return [message, ...formatHintLines(getErrorHints(error).map((hint) => prepareHint(hint)))].join("\n");
}
