export { confirmProblems } from "./confirm-problems.ts";
export type { DoctorCheck } from "./framework/check.ts";
export { CHECK_GROUPS, getCheckGroup } from "./framework/check.ts";
export { ZoneDryRuns } from "./framework/zone-dry-run.ts";
export { findInconsistentZones } from "./inconsistent-zones.ts";
export type { Mute, MuteState } from "./mutes.ts";
export { applyMutes, matchesMute } from "./mutes.ts";
export type { DoctorProblem, DoctorReport, SkippedChecks } from "./run-checks.ts";
export { DOCTOR_CHECKS, runChecks } from "./run-checks.ts";
