/** What is wrong, why, and what mends it. What others may use of it. */

export type { DoctorCheck, Fix } from "../diagnostics/check.ts";
export { CHECK_GROUPS, getCheckGroup } from "../diagnostics/check.ts";
export { buildJoinChecklist } from "./join-checklist.ts";
export type { Mute, MuteState } from "./mutes.ts";
export { applyMutes, excludeBaseline, matchesMute } from "./mutes.ts";
export { DOCTOR_CHECKS } from "./registry.ts";
export type { DoctorProblem, DoctorReport, SkippedChecks } from "./run-checks.ts";
export { runChecks } from "./run-checks.ts";
