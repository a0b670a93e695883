/** Checks that pass on what planners say: these know what is wrong, and we how bad it is and what to do. */

import type { Fix } from "#core/diagnostics/fixes";
import type { Diagnostic, ReasonCode, RowRef } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import type { CheckMetadata, ZoneCheck } from "./check.ts";

interface DiagnosticCheckSpec extends CheckMetadata {
  /** The planners' reasons that it is about. */
  readonly reasons: readonly ReasonCode[];
  readonly fix: (diagnostic: Diagnostic, zone: LoadedZone, fleet: FleetState) => readonly Fix[];
  /** Whether a note says what is not so, or follows from something else; default: never. */
  readonly shouldIgnore?: (diagnostic: Diagnostic, zone: LoadedZone) => boolean;
  /** What is said instead of the fact, which a zone's controller says to its own people. */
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

/** The row of a decision, without what decided in it. */
export function toRowRef({ database, table, uuid, name }: RowRef): RowRef {
  return { database, table, uuid, name };
}
