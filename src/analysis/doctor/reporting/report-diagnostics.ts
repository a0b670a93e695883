/** Converts reconciler diagnostics to findings. */

import type { KeyPart } from "#analysis/fixes/finding";
import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, createLagId, createMissingGatewayId } from "#core/model/diagnostics/faults";
import type { Diagnostic, ReasonCode } from "#core/model/index";
import { toRowRef } from "#core/model/index";
import { FORMER_ZONE_REASON, UNNAMED_ZONE_REASON } from "#core/sync/reconcilers/index";
import type { Fix } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { ZoneCheck } from "../model/check.ts";

interface DiagnosticReportSpec {
  /** The diagnostic reasons that are reported by this check. */
  readonly reasons: readonly ReasonCode[];
  /** Selects the diagnostics that do not apply to the zone's own controller. */
  readonly isIgnored?: (diagnostic: Diagnostic, zone: LoadedZone) => boolean;
  readonly fix: (diagnostic: Diagnostic, zone: LoadedZone, deployment: DeploymentState) => readonly Fix[];
  /**
   * Rewrites the diagnostic's message for the doctor report. The original message is worded from the point of
   * view of a single zone.
   */
  readonly formatMessage?: (fact: string, diagnostic: Diagnostic, zone: LoadedZone) => string;
  /** See `Finding.severity`. */
  readonly getSeverity?: (diagnostic: Diagnostic, zone: LoadedZone) => Severity;
  /** See `Finding.family`. */
  readonly getFamily?: (diagnostic: Diagnostic, zone: LoadedZone) => 4 | 6;
  /** Returns a `Finding.key` that is the same in all zones that observe the fault. */
  readonly getKey?: (diagnostic: Diagnostic, zone: LoadedZone) => readonly KeyPart[];
  /** See `Finding.causedBy`. By default, the diagnostics that one row or option decides have one cause. */
  readonly getCause?: (diagnostic: Diagnostic) => FaultId | null;
  /** Restates a diagnostic that another zone must repair. The other functions receive the result. */
  readonly reassign?: (
    diagnostic: Diagnostic,
    zone: LoadedZone,
    deployment: DeploymentState,
  ) => readonly [Diagnostic, LoadedZone] | null;
}

/** Builds the `findIn` of a check that reports the diagnostics of a dry run. */
export function reportDiagnostics({
  reasons,
  isIgnored,
  fix,
  formatMessage,
  getSeverity,
  getFamily,
  getKey,
  getCause,
  reassign,
}: DiagnosticReportSpec): ZoneCheck["findIn"] {
  return function* (observer, { diagnostics }, deployment) {
    for (const observed of diagnostics) {
      if (!reasons.includes(observed.reason) || isIgnored?.(observed, observer)) continue;
      const [diagnostic, zone] = reassign?.(observed, observer, deployment) ?? [observed, observer];
      const { subject, decidedBy, text, summary: fact = text } = diagnostic;
      const faults = listFaults(observer.name, observed);
      const cause = getCause ? getCause(diagnostic) : decidedBy && faults[0];
      yield {
        zone: zone.name,
        text: formatMessage?.(fact, diagnostic, zone) ?? fact,
        ...(getSeverity && { severity: getSeverity(diagnostic, zone) }),
        rows: decidedBy === undefined ? [subject] : [subject, toRowRef(decidedBy)],
        fix: fix(diagnostic, zone, deployment),
        faults,
        family: getFamily?.(diagnostic, zone),
        ...(cause && { causedBy: [cause] }),
        ...(getKey && { key: getKey(diagnostic, zone), isShared: true }),
      };
    }
  };
}

/**
 * Lists the faults that a diagnostic of the controller explains: the fault of the row that decides the
 * rejection, and any missing gateway or outdated zone that results from it.
 */
function listFaults(zone: string, { reason, subject, decidedBy = subject }: Diagnostic): FaultId[] {
  const faults = [createFaultId(reason, zone, decidedBy.uuid)];
  if (subject.table === "Gateway" || subject.table === "Chassis")
    faults.push(createMissingGatewayId(subject.name));
  if (reason === UNNAMED_ZONE_REASON || reason === FORMER_ZONE_REASON) faults.push(createLagId(zone));
  return faults;
}
