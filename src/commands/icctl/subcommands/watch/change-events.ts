import type { ChangeCause, ChangeEvent } from "#analysis/events/index";
import { formatChangedResource, formatDifference } from "#commands/icctl/format/differences";
import { formatCause, formatTruncatedNames } from "#commands/icctl/format/route-explanation";
import { isRouteReason, REASON_CODES } from "#core/model/diagnostics/reason-codes";
import { normalizeRouteName } from "#core/model/index";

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
      why: resource.cause === undefined ? "" : describeCause(resource.cause),
    }));
  const causes = new Set(resources.flatMap(({ cause }) => (cause === undefined ? [] : describeCause(cause))));
  const names = formatTruncatedNames(
    resources.map((resource) => normalizeRouteName(resource.prefix ?? formatChangedResource(resource))),
  );
  return [
    {
      text: `${formatDifference(event)} (${names})`,
      why: [...causes].slice(0, MAX_INDIVIDUAL_LINES).join("; "),
    },
  ];
}

/** Describes a reason in words if no row explains its code. */
function describeCause(cause: ChangeCause): string {
  const { reason = "", decidedBy } = cause;
  if (decidedBy !== undefined || !isRouteReason(reason)) return formatCause(cause);
  return REASON_CODES[reason].replace(/^./, (first) => first.toLowerCase()).replace(/\.$/, "");
}
