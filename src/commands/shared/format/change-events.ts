// A change in words: a few things with which the same has happened have a line each, and many have one.

import type { ChangeEvent } from "#core/events/index";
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
  const { resources } = event;
  if (all || resources.length <= MAX_INDIVIDUAL_LINES)
    return resources.map((resource) => ({
      text: formatDifference({ ...event, resources: [resource] }),
      why: resource.cause === undefined ? "" : formatCause(resource.cause),
    }));
  const causes = new Set(resources.flatMap(({ cause }) => (cause === undefined ? [] : formatCause(cause))));
  const names = formatTruncatedNames(
    resources.map((resource) => resource.prefix ?? formatChangedResource(resource)),
  );
  return [
    {
      text: `${formatDifference(event)} (${names})`,
      why: [...causes].slice(0, MAX_INDIVIDUAL_LINES).join("; "),
    },
  ];
}
