/** Checks that add a severity and a fix to reconciler diagnostics. */

import type { Fix } from "#core/diagnostics/fixes";
import type { Diagnostic, ReasonCode, RowRef } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import type { CheckMetadata, ZoneCheck } from "./check.ts";

interface DiagnosticCheckSpec extends CheckMetadata {
  /** Diagnostic reasons that the check reports. */
  readonly reasons: readonly ReasonCode[];
  readonly fix: (diagnostic: Diagnostic, zone: LoadedZone, fleet: FleetState) => readonly Fix[];
  /** Returns true for a diagnostic that is misleading or caused by another problem. Default: report all. */
  readonly shouldIgnore?: (diagnostic: Diagnostic, zone: LoadedZone) => boolean;
  /** Rewrites the message, which the reconciler phrases from its own zone's point of view. */
  readonly formatMessage?: (fact: string, diagnostic: Diagnostic, zone: LoadedZone) => string;
  /** See `Finding.key`. */
  readonly getKey?: (diagnostic: Diagnostic) => string;
}

export function defineDiagnosticCheck({
  reasons,
  fix,
  shouldIgnore,
  formatMessage,
  getKey: keyOf,
  ...about
}: DiagnosticCheckSpec): ZoneCheck {
  return {
    ...about,
    *findIn(zone, { diagnostics }, fleet) {
      for (const diagnostic of diagnostics) {
        if (!reasons.includes(diagnostic.reason) || shouldIgnore?.(diagnostic, zone) === true) continue;
        const { subject, decidedBy, text, summary: fact = text } = diagnostic;
        yield {
          zone: zone.name,
          text: formatMessage?.(fact, diagnostic, zone) ?? fact,
          rows: decidedBy === undefined ? [subject] : [subject, toRowRef(decidedBy)],
          fix: fix(diagnostic, zone, fleet),
          ...(keyOf === undefined ? {} : { key: keyOf(diagnostic) }),
        };
      }
    },
  };
}

/** Returns only the `RowRef` fields of a larger object. */
export function toRowRef({ database, table, uuid, name }: RowRef): RowRef {
  return { database, table, uuid, name };
}
