import type { ChangeEvent } from "#analysis/events/index";
import { formatChangedResource, formatDifference } from "./differences.ts";
import { formatCause, formatTruncatedNames } from "./route-explanation.ts";

/** One line of output from `watch`. */
export interface EventLine {
  readonly text: string;
  /** The cause, or "" if it is unknown. */
  readonly why: string;
}

const MAX_INDIVIDUAL_LINES = 3;

/**
 * Formats an event as one line per resource, or as a single summary line if the event affects many resources.
 *
 * @param all whether to list every resource, however many there are
 */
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
