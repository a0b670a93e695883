/** Suppression of known problems. */

import type { DoctorProblem } from "./framework/problem.ts";
import type { DoctorReport } from "./run-checks.ts";

/** A rule that hides the problems reported by one check. */
export interface Mute {
  readonly code: string;
  /** Row UUID or name; null matches any row. */
  readonly row: string | null;
  /** The expiry time in ISO 8601 format, or null if the mute rule never expires. */
  readonly until: string | null;
  /**
   * The number of problems that matched the mute rule when the rule was created. If more problems match
   * later, the rule stops hiding problems.
   */
  readonly problems: number;
}

export interface MuteState {
  readonly mute: Mute;
  /**
   * The state of a mute rule. `active` means that the rule hides problems. `idle` means that no problem
   * matches the rule. `ended` means that more problems match now than when the rule was created.
   */
  readonly state: "active" | "idle" | "ended";
  /** Current number of matching problems. */
  readonly problems: number;
}

/** Returns whether a mute rule applies to a problem. */
export function matchesMute({ code, row }: Pick<Mute, "code" | "row">, problem: DoctorProblem): boolean {
  if (code !== problem.code) return false;
  return row === null || problem.rows.some(({ uuid, name }) => uuid === row || name === row);
}

/** Removes muted problems from a report and returns the state of each mute rule that has not expired. */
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
