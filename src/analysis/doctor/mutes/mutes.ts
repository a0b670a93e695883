/** Suppression of known findings. */

import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "../run/run-checks.ts";

/** A rule that hides the findings that one check reported when the rule was created. */
export interface Mute {
  readonly code: string;
  /** The identity, row UUID or row name that selected the findings; null if all findings of the check were selected. */
  readonly row: string | null;
  /** The expiry time in ISO 8601 format, or null if the mute rule never expires. */
  readonly until: string | null;
  /**
   * The identities of the hidden findings. The list can include effects that other checks report. These are
   * hidden only while a listed finding with the mute's own `code` still occurs.
   */
  readonly ids: readonly string[];
}

export interface MuteState {
  readonly mute: Mute;
  /** The number of hidden findings that still occur. */
  readonly findings: number;
  /** Set if the check was skipped anywhere, or the report is incomplete. Further findings may then still occur. */
  readonly skipped?: true;
}

/** A state with its findings, from a direct read or from the monitor. */
export interface MutedDiagnosis {
  readonly deployment: DeploymentState;
  /** The report without the muted findings. */
  readonly diagnosis: DoctorReport;
  readonly mutes: readonly MuteState[];
  /** The number of hidden findings. A finding that several mutes hide counts once. */
  readonly mutedCount: number;
}

export function omitExpiredMutes(mutes: readonly Mute[], now: Date): Mute[] {
  return mutes.filter(({ until }) => until === null || new Date(until) > now);
}

/** Removes muted findings from a report and returns the state of each mute rule that has not expired. */
export function applyMutes<
  Report extends Pick<DoctorReport, "findings"> & Partial<Pick<DoctorReport, "skipped">>,
>(
  diagnosis: Report,
  mutes: readonly Mute[],
  now: Date,
): { readonly diagnosis: Report; readonly mutedFindings: DoctorReport["findings"] } & Pick<
  MutedDiagnosis,
  "mutes" | "mutedCount"
> {
  const codeById = new Map(diagnosis.findings.map(({ id, code }) => [id, code]));
  const current = omitExpiredMutes(mutes, now).map((mute) => {
    const hasCause = mute.ids.some((id) => codeById.get(id) === mute.code);
    return { mute, ids: hasCause ? mute.ids.filter((id) => codeById.has(id)) : [] };
  });
  const hidden = new Set(current.flatMap(({ ids }) => ids));
  // An unreadable zone also hides the findings of the checks that compare zones, although those checks run.
  const isSkipped = ({ code }: Mute) =>
    diagnosis.skipped?.some(({ failed, checks }) => failed || checks.some((own) => own === code));
  return {
    diagnosis: { ...diagnosis, findings: diagnosis.findings.filter(({ id }) => !hidden.has(id)) },
    mutes: current.map(({ mute, ids }) => ({
      mute,
      findings: ids.length,
      ...(isSkipped(mute) && { skipped: true as const }),
    })),
    mutedFindings: diagnosis.findings.filter(({ id }) => hidden.has(id)),
    mutedCount: hidden.size,
  };
}
