// The effects of a plan on routing domains and paths.

import { countAllPaths } from "#analysis/reachability/index";
import type { TerminalPalette } from "#commands/shared/colours";
import { formatImpact, MAX_IMPACT_ITEMS } from "#commands/shared/format/plan";
import { shortenList } from "#commands/shared/format/shorten";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import type { EditPlan, PathImpact } from "#operations/pipeline/index";
import { formatPathLines } from "../format/paths.ts";

/** Formats the effects of a plan as indented lines. */
export function formatPlanEffects(
  { domainJoins, impact, paths, unknownZones, errors }: EditPlan,
  palette: TerminalPalette,
  verbose = false,
): string[] {
  // Routes that an aggregate replaces would otherwise look like an outage.
  const isHarmlessLoss =
    unknownZones.length + errors.length === 0 &&
    impact.some(({ kind, effect }) => kind === "learned-route" && effect === "removed") &&
    paths.every(({ effect }) => effect !== "lost" && effect !== "unknown");
  return [
    ...domainJoins.map(({ text }) => `  ${palette.failed(toPrintable(text))}`),
    ...formatImpact(impact, palette, verbose),
    ...formatPathImpacts(paths, palette, verbose),
    ...(isHarmlessLoss ? ["  no reachable path is lost"] : []),
    ...(unknownZones.length > 0
      ? [`  ${palette.warning(`not simulated in ${toPrintable(unknownZones.join(", "))}`)}`]
      : []),
  ];
}

/** Like the limits in `formatImpact`, for the effects on paths. A drain has a separate cause in every zone. */
const PATH_IMPACT_LIMITS = { maxItems: 10, maxLines: 6 };

/** Formats the most severe effects on paths. A loss is followed by its first few paths, and a gain by its routers. */
function formatPathImpacts(
  paths: readonly PathImpact[],
  palette: TerminalPalette,
  verbose: boolean,
): string[] {
  return shortenList(paths, {
    verbose,
    ...PATH_IMPACT_LIMITS,
    format: ({ effect, text, sets, connectedRouters = [] }) => {
      const style =
        effect === "lost" ? palette.delete : effect === "gained" ? palette.insert : palette.update;
      const examples = effect === "lost" ? formatPathLines(sets, null, { verbose }) : [];
      const pairs = shortenList(connectedRouters, {
        verbose,
        maxItems: MAX_IMPACT_ITEMS,
        maxLines: MAX_IMPACT_ITEMS,
        format: (pair) => [`  connects ${toPrintable(pair.join(" and "))}`],
        describeOmitted: ({ length }) => `  ... and ${formatCountedNoun(length, "more pair")} (use -v)`,
      });
      return [palette.wrap(style(toPrintable(text)), 4), ...examples, ...pairs.flat()];
    },
    describeOmitted: (omitted) => {
      const countPaths = (some: readonly PathImpact[]) => countAllPaths(some.flatMap(({ sets }) => sets));
      const counts = [...groupByKeys(omitted, ({ effect }) => [effect])].map(
        ([effect, own]) => `${countPaths(own)} ${effect.replace("-", " ")}`,
      );
      return `... and ${formatCountedNoun(countPaths(omitted), "more path")}: ${counts.join(", ")} (use -v)`;
    },
  })
    .flat()
    .map((line) => `  ${line}`);
}
