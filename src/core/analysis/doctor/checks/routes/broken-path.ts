import type { PathCheck } from "#core/analysis/doctor/framework/check";
import { countAllPaths, describeCause, getCauseKey } from "#core/analysis/reachability/index";
import { joinKey, toRowRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";

export const brokenPath: PathCheck = {
  code: "IC0650",
  name: "broken-path",
  severity: "error",
  title: "a fault stops traffic between the networks of two zones",
  describePaths(causes, explainedBy) {
    const [first] = causes;
    // A set of paths can have several causes.
    const sets = new Map(
      causes.flatMap(({ paths }) =>
        paths.map((set) => [
          joinKey(JSON.stringify(set.sources[0]), JSON.stringify(set.destinations[0])),
          set,
        ]),
      ),
    );
    const count = countAllPaths([...sets.values()]);
    const [from, to] = [first.paths[0]?.sources[0], first.paths[0]?.destinations[0]];
    const example = `from ${from?.prefix} in ${from?.zone} to ${to?.prefix} in ${to?.zone}`;
    const more = count === 1 ? "" : ` (and ${formatCountedNoun(count - 1, "more path")})`;
    const reason = explainedBy ? `see ${explainedBy.code} ${explainedBy.name}` : describeCause(first);
    return {
      zone: first.zone ?? from?.zone ?? null,
      text: `the path ${example}${more} is broken: ${reason}`,
      rows: causes.flatMap(({ row }) => (row === undefined ? [] : toRowRef(row))),
      key: getCauseKey(first),
      fix: [
        ...(first.trace === null ? [] : [{ zone: null, argv: ["ovn-icctl", "trace", ...first.trace] }]),
        ...(explainedBy === undefined && first.fix !== undefined ? [first.fix] : []),
      ],
    };
  },
};
