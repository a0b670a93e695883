/** Checks of routes that planners leave out for some reason: one finding for all that one row decides. */

import type { Fix } from "#core/diagnostics/fixes";
import type { ReasonCode } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { CheckMetadata, ZoneCheck } from "./check.ts";
import { toRowRef } from "./diagnostic-check.ts";
import type { RejectionGroup } from "./zone-dry-run.ts";

interface RejectedRouteCheckSpec extends CheckMetadata {
  /** The planners' reasons that it is about. */
  readonly reasons: readonly ReasonCode[];
  /** The option that must have decided, where a reason is given for several. */
  readonly option?: string;
  /** Whether it is worth a word in this zone; default: always. */
  readonly appliesTo?: (zone: LoadedZone, fleet: FleetState) => boolean;
  /** Whether what decided is a mistake, not a matter of time; default: always. */
  readonly isPersistent?: (dropped: RejectionGroup, zone: LoadedZone) => boolean;
  /** Why, as the end of a sentence. */
  readonly because: (dropped: RejectionGroup) => string;
  readonly fix: (dropped: RejectionGroup, zone: LoadedZone) => readonly Fix[];
}

export function defineRejectedRouteCheck({
  reasons,
  option,
  appliesTo,
  isPersistent,
  because,
  fix,
  ...about
}: RejectedRouteCheckSpec): ZoneCheck {
  return {
    ...about,
    *findIn(zone, { rejections: dropped }, fleet) {
      if (appliesTo?.(zone, fleet) === false) return;
      for (const one of dropped) {
        const { reason, decidedBy, example, count: all } = one;
        if (!reasons.includes(reason) || (option !== undefined && decidedBy?.option !== option)) continue;
        if (isPersistent?.(one, zone) === false) continue;
        const more = all === 1 ? "" : ` (and ${formatCountedNoun(all - 1, "more route", "more routes")})`;
        const row = toRowRef(decidedBy ?? example.subject);
        yield {
          zone: zone.name,
          text: `${example.text}${more}: ${because(one)}`,
          rows: [row],
          fix: fix(one, zone),
        };
      }
    },
  };
}
