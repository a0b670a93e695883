/** What is wrong, why, and what mends it. What others may use of it. */
export { DOCTOR_CHECKS } from "./all.ts";
export type { DoctorCheck, Fix } from "./check.ts";
export { CHECK_GROUPS, getCheckGroup } from "./check.ts";
export type { DoctorProblem, DoctorReport, SkippedChecks } from "./examine.ts";
export { runChecks } from "./examine.ts";
export { buildJoinChecklist } from "./join.ts";
export type { Mute, MuteState } from "./known.ts";
export { applyMutes, excludeBaseline, matchesMute } from "./known.ts";
