/** Diagnostics that several reconcilers report. */
import type { Diagnostic, RowRef, ZoneOwnedRow, ZoneView } from "#core/model/index";
import type { Plan } from "#core/sync/plan/index";

/** Prefixes the text of a diagnostic with the zone's name. */
export function prefixWithZone(view: ZoneView, diagnostic: Diagnostic): Diagnostic {
  const { text, summary = text } = diagnostic;
  return { ...diagnostic, text: `zone ${view.zoneName || view.identity.name}: ${text}`, summary };
}

/**
 * Reports that another client reassigned one of this zone's rows to a different zone, and that the controller
 * is reverting the change.
 */
export function reportReclaimedRow(
  view: ZoneView,
  plan: Plan,
  subject: RowRef,
  row: ZoneOwnedRow,
  evidence: string,
): void {
  const zone = view.icSb.Availability_Zone.follow(row.availability_zone)?.name ?? row.availability_zone;
  plan.reject({
    reason: "row-reassigned",
    text:
      `another client reassigned ${subject.table} ${subject.name} from this zone to zone ${zone}: ` +
      `reclaiming it because ${evidence}`,
    subject,
  });
}
