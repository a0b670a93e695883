export type { Degradation } from "../fixes/finding.ts";
export { groupByCause, selectWithEffects } from "./causes.ts";
export { findCutOffZones } from "./checks/routes/path-lost.ts";
export { identifyComponentFault } from "./component-codes.ts";
export { confirmFindings } from "./confirm-findings.ts";
export {
  checkRows,
  diagnoseChange,
  isZoneRenamed,
  subtractFindings,
  toChangeProblem,
} from "./diagnose-change.ts";
export { FindingConfirmer } from "./finding-confirmer.ts";
export type { DoctorCheck, StatusStage } from "./framework/check.ts";
export { CHECK_GROUPS, getAssertionKind } from "./framework/check.ts";
export type { DoctorFinding, Occurrences, PeerContact } from "./framework/doctor-finding.ts";
export { listFixesWithTrace } from "./framework/doctor-finding.ts";
export { findIdentityCode, formatIdentity } from "./framework/identity.ts";
export { buildPeerContact } from "./framework/peer-contact.ts";
export { getFindingState } from "./framework/severity.ts";
export { ZoneDryRuns } from "./framework/zone-dry-run.ts";
export { findInconsistentZones } from "./inconsistent-zones.ts";
export { applyTunnelMutes } from "./muted-tunnels.ts";
export type { Mute, MutedDiagnosis, MuteState } from "./mutes.ts";
export { applyMutes, isObsoleteMute, omitExpiredMutes } from "./mutes.ts";
export type { BaselineOptions, DoctorReport } from "./run-checks.ts";
export { DOCTOR_CHECKS, getCheck, isLossCode, runChecks } from "./run-checks.ts";
export type { SkippedChecks } from "./skipped-checks.ts";
