/** Problems that somebody knows of already: muted for some time, or there in an earlier diagnosis. */

import type { DoctorProblem, DoctorReport } from "./run-checks.ts";

/** What is not to be told for some time. */
export interface Mute {
  readonly code: string;
  /** The uuid or name of a row; null: whatever it is about. */
  readonly row: string | null;
  /** ISO 8601; null: for good. */
  readonly until: string | null;
  /** How many problems there were then: with more it is a new one that somebody has to hear of. */
  readonly problems: number;
}

export interface MuteState {
  readonly mute: Mute;
  /** `active`: it holds something back. `idle`: there is nothing of the kind. `ended`: it has got worse. */
  readonly state: "active" | "idle" | "ended";
  /** How many problems it is about now. */
  readonly problems: number;
}

/** Whether a mute is about a problem. */
export function matchesMute({ code, row }: Pick<Mute, "code" | "row">, problem: DoctorProblem): boolean {
  if (code !== problem.code) return false;
  return row === null || problem.rows.some(({ uuid, name }) => uuid === row || name === row);
}

/** Leaves out what is muted, and says what has become of each mute that is not over. */
export function applyMutes(
  diagnosis: DoctorReport,
  mutes: readonly Mute[],
  now: Date,
): { readonly diagnosis: DoctorReport; readonly mutes: readonly MuteState[] } {
  const current = mutes.filter(({ until }) => until === null || new Date(until) > now);
  const hidden = new Set<DoctorProblem>();
  const states = current.map((mute): MuteState => {
    const found = diagnosis.problems.filter((problem) => matchesMute(mute, problem));
    if (found.length === 0) return { mute, state: "idle", problems: 0 };
    if (found.length > mute.problems) return { mute, state: "ended", problems: found.length };
    for (const problem of found) hidden.add(problem);
    return { mute, state: "active", problems: found.length };
  });
  const problems = diagnosis.problems.filter((problem) => !hidden.has(problem));
  return { diagnosis: { ...diagnosis, problems }, mutes: states };
}
