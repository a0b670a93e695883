/** Checks that report rejected routes, with one finding for each row or option that rejects them. */

import type { Fix } from "#core/diagnostics/fixes";
import type { ReasonCode } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { CheckMetadata, ZoneCheck } from "./check.ts";
import { toRowRef } from "./diagnostic-check.ts";
import type { RejectionGroup } from "./zone-dry-run.ts";

interface RejectedRouteCheckSpec extends CheckMetadata {
  /** Rejection reasons that the check reports. */
  readonly reasons: readonly ReasonCode[];
  /**
   * Reports only routes that this option rejected. Needed when several options produce the same reason code.
   */
  readonly option?: string;
  /** Returns whether the check applies to a zone. Default: always. */
  readonly appliesTo?: (zone: LoadedZone, fleet: FleetState) => boolean;
  /** Returns whether the rejection is a misconfiguration rather than transient. Default: always. */
  readonly isPersistent?: (dropped: RejectionGroup, zone: LoadedZone) => boolean;
  /** Returns the explanation that ends the message. */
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
