// The effects of a plan on routing domains and paths.

import { countAllPaths } from "#analysis/paths/summary";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatImpact, MAX_IMPACT_ITEMS } from "#commands/shared/format/plan";
import { shortenLines, shortenList } from "#commands/shared/format/shorten";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import type { EditPlan, PathImpact } from "#operations/pipeline/index";
import type { PathListOptions } from "../format/paths.ts";
import { formatPathLines } from "../format/paths.ts";

/** Formats the effects of a plan as indented lines. */
export function formatPlanEffects(
  {
    domainJoins,
    connections,
    impact,
    paths,
    hasLocalPaths,
    predictedFailure,
    unknownZones,
    errors,
    annotate,
  }: EditPlan,
  palette: TerminalPalette,
  verbose = false,
): string[] {
  // Routes that an aggregate replaces would otherwise look like an outage.
  const isHarmlessLoss =
    unknownZones.length + errors.length === 0 &&
    impact.some(({ kind, effect }) => kind === "learned-route" && effect === "removed") &&
    paths.every(({ effect }) => effect !== "lost" && effect !== "unknown");
  const joins = domainJoins.map(({ text }) => palette.failed(toPrintable(text)));
  const pairs = connections.map(({ from, to, isMutual }) =>
    toPrintable(`connects ${annotate(from)} ${isMutual ? "and" : "to"} ${annotate(to)}`),
  );
  const formatLines = (lines: readonly string[], noun: string) =>
    shortenLines(lines, { verbose, maxItems: MAX_IMPACT_ITEMS, noun }).map((line) => `  ${line}`);
  return [
    ...formatLines(joins, "joins"),
    ...formatImpact(impact, palette, verbose),
    ...formatPathImpacts(paths, palette, { verbose, annotate }),
    ...formatLines(pairs, "pairs"),
    ...(predictedFailure === null
      ? []
      : [`  ${palette.failed(`the monitor will report a failure: ${toPrintable(predictedFailure)}`)}`]),
    ...(isHarmlessLoss ? [`  no reachable path ${hasLocalPaths ? "" : "between zones "}is lost`] : []),
    ...(unknownZones.length > 0
      ? [`  ${palette.warning(`not simulated in ${toPrintable(unknownZones.join(", "))}`)}`]
      : []),
  ];
}

/**
 * Up to `maxItems` effects on paths are shown in full. A longer list is cut to `maxLines` lines. For example,
 * the list for a drain can be long, because it has a separate cause in every zone.
 */
const PATH_IMPACT_LIMITS = { maxItems: 10, maxLines: 6 };

/** Formats the most severe effects on paths. A loss is followed by its first few paths. */
function formatPathImpacts(
  paths: readonly PathImpact[],
  palette: TerminalPalette,
  { verbose, annotate }: PathListOptions,
): string[] {
  return shortenList(paths, {
    verbose,
    ...PATH_IMPACT_LIMITS,
    format: ({ effect, text, sets }) => {
      const style =
        effect === "lost" ? palette.delete : effect === "gained" ? palette.insert : palette.update;
      const examples = effect === "lost" ? formatPathLines(sets, null, { verbose, annotate }) : [];
      return [palette.wrap(style(toPrintable(annotate(text))), 4), ...examples];
    },
    describeOmitted: (omitted) => {
      const countPaths = (some: readonly PathImpact[]) => countAllPaths(some.flatMap(({ sets }) => sets));
      const counts = [...groupByKeys(omitted, ({ effect }) => [effect])].map(
        ([effect, own]) => `${formatCountedNoun(countPaths(own), "more path")} ${effect.replace("-", " ")}`,
      );
      return `... and ${counts.join(", ")} (use -v)`;
    },
  })
    .flat()
    .map((line) => `  ${line}`);
}
