// Keeps the output of a command with `--switch` or `--router` from referring to the whole deployment.

import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { formatNameList, summarizeNames } from "#core/util/summarize-names";
import type { ScopeOptions } from "../databases/scope-options.ts";

/** The options that determine which rows a command reads and reports. */
export interface SelectionOptions extends ScopeOptions {
  readonly baseline?: string | undefined;
  readonly zone?: readonly string[];
}

/** Checks whether the options select routing domains. */
export function hasSelection(options: SelectionOptions): boolean {
  return [...(options.switch ?? []), ...(options.router ?? [])].length > 0;
}

/** Returns the sentence that follows a verdict about selected zones or routing domains, and otherwise none. */
export function describeSelection(options: SelectionOptions): string[] {
  const describe = (noun: string, names: readonly string[] = []) =>
    names.length === 0
      ? []
      : `the ${noun}${names.length === 1 ? "" : "s"} of ${toPrintable(formatNameList(names))}`;
  // Several tenants can share a routing domain, so --router and the name of a tenant can select less.
  const noun = options.switch?.some((name) => name.includes("/")) ? "tenant" : "routing domain";
  const parts = [describe(noun, options.switch), describe("tenant", options.router)].flat();
  const zones = summarizeNames("zone", options.zone ?? []).map((names) => toPrintable(names));
  const subject = [parts.join(" and ") || [], zones].flat().join(" in ");
  return subject === "" ? [] : [`Checked only ${subject}.`];
}

/**
 * Formats a suggested command that reads the same routing domains from the same source.
 *
 * @example formatFollowUp(["doctor"], { switch: ["ts1"] }); // "ovn-icctl doctor --switch=ts1"
 */
export function formatFollowUp(words: readonly string[], options: SelectionOptions): string {
  const kept = Object.entries({ switch: options.switch, router: options.router }).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name}=${value.join(",")}`,
  );
  const { baseline } = options;
  const compared = baseline !== undefined && words[0] === "doctor" ? [`--baseline=${baseline}`] : [];
  return suggestCommand(...words, ...kept, ...compared);
}
