// A change in words: a few things with which the same has happened have a line each, and many have one.

import type { ChangeEvent } from "#core/insight";
import { formatChangedResource, formatDifference } from "./differences.ts";
import { formatCause, formatTruncatedNames } from "./route-explanation.ts";

export interface EventLine {
  readonly text: string;
  /** "" if it is not known. */
  readonly why: string;
}

const MAX_INDIVIDUAL_LINES = 3;

/** @param all whether many have a line each, too */
export function formatEventLines(event: ChangeEvent, all = false): EventLine[] {
  const { things } = event;
  if (all || things.length <= MAX_INDIVIDUAL_LINES)
    return things.map((resource) => ({
      text: formatDifference({ ...event, things: [resource] }),
      why: resource.cause === undefined ? "" : formatCause(resource.cause),
    }));
  const causes = new Set(things.flatMap(({ cause }) => (cause === undefined ? [] : formatCause(cause))));
  const names = formatTruncatedNames(
    things.map((resource) => resource.prefix ?? formatChangedResource(resource)),
  );
  return [
    {
      text: `${formatDifference(event)} (${names})`,
      why: [...causes].slice(0, MAX_INDIVIDUAL_LINES).join("; "),
    },
  ];
}
