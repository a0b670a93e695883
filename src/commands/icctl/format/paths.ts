/** Lists the paths of a cause or of a change, for plans, `reachability` and `snapshot diff`. */

import { describePathSet } from "#analysis/paths/descriptions";
import type { PathSet } from "#analysis/paths/paths";
import { splitByRouter } from "#analysis/paths/paths";
import { countAllPaths } from "#analysis/paths/summary";
import { shortenList } from "#commands/shared/format/shorten";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import type { NameAnnotator } from "#deployment/names/neutron-names";

const MAX_LISTED_SETS = 3;
/** Up to `maxItems` causes are shown in full. A longer list is cut to `maxLines` lines. */
const CAUSE_LIMITS = { maxItems: 10, maxLines: 30 };

export interface PathListOptions {
  /** Lists all causes and all sets of paths. */
  readonly verbose?: boolean | undefined;
  readonly annotate: NameAnnotator;
}

/**
 * Formats an indented line for each set of paths, followed by the `trace` command.
 * @param trace the arguments of the command, or null to omit the command
 */
export function formatPathLines(
  all: readonly PathSet[],
  trace: readonly string[] | null,
  { verbose, annotate }: PathListOptions,
): string[] {
  const sets = all.flatMap(splitByRouter);
  const shown = verbose === true ? sets : sets.slice(0, MAX_LISTED_SETS);
  const more = countAllPaths(sets.slice(shown.length));
  return [
    ...shown.map((set) => toPrintable(annotate(describePathSet(set)))),
    ...(more === 0 ? [] : [`and ${formatCountedNoun(more, "more path")}`]),
    ...(trace === null ? [] : [`Next: ${suggestCommand("trace", ...trace)}`]),
  ].map((line) => `  ${line}`);
}

/** Returns the lines of each of the first causes, followed by the number of omitted causes. */
export function truncateCauses<T>(
  causes: readonly T[],
  { verbose }: PathListOptions,
  format: (cause: T) => string[],
): (readonly string[])[] {
  return shortenList(causes, {
    verbose,
    ...CAUSE_LIMITS,
    format,
    describeOmitted: ({ length }) => `${formatCountedNoun(length, "more cause")} not shown (use -v).`,
  });
}
