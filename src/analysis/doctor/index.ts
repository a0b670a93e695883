/**
 * Finds the faults of a deployment, assigns the broken paths to them, and suggests fixes. Start at `runChecks`.
 * A directory imports only directories that are listed before it.
 *
 * | Directory      | Contents                                                                       |
 * |----------------|--------------------------------------------------------------------------------|
 * | `identity`     | The natural keys of rows, and the identity of a finding                        |
 * | `facts`        | The facts that several checks derive from rows, in the same groups as `checks` |
 * | `baseline`     | The comparison with an earlier state                                           |
 * | `dry-run`      | The changes that each zone's controller would make                             |
 * | `model`        | `defineCheck`, and the types of a check and a finding                          |
 * | `reporting`    | The conversion of diagnostics, faults and pending changes to findings          |
 * | `assessment`   | The broken paths, the severity and the next step of a finding                  |
 * | `checks`       | One module and one help page for each check, and the registry                  |
 * | `run`          | `runChecks`, and the list of checks that it had to skip                        |
 * | `confirmation` | The distinction between a fault and a change in progress                       |
 * | `mutes`        | The suppression of known findings                                              |
 */

export type { Degradation } from "../fixes/finding.ts";
export { buildPeerContact } from "./assessment/peer-contact.ts";
export { getFindingState } from "./assessment/severity.ts";
export { groupByCause, selectWithEffects } from "./causes.ts";
export { findCutOffZones } from "./checks/routes/path-lost.ts";
export { identifyComponentFault } from "./component-codes.ts";
export { confirmFindings } from "./confirmation/confirm-findings.ts";
export { FindingConfirmer } from "./confirmation/finding-confirmer.ts";
export {
  checkRows,
  diagnoseChange,
  isZoneRenamed,
  subtractFindings,
  toChangeProblem,
} from "./diagnose-change.ts";
export { ZoneDryRuns } from "./dry-run/zone-dry-run.ts";
export { getStoredAssertionKey } from "./facts/routes/assertion-findings.ts";
export { findIdentityCode, formatIdentity } from "./identity/identity.ts";
export type { DoctorCheck, StatusStage } from "./model/check.ts";
export { CHECK_GROUPS, getAssertionKind } from "./model/check.ts";
export type { DoctorFinding, Occurrences, PeerContact } from "./model/doctor-finding.ts";
export { listFixesWithTrace } from "./model/doctor-finding.ts";
export { applyTunnelMutes, identifyObservedFault } from "./mutes/muted-tunnels.ts";
export type { Mute, MutedDiagnosis, MuteState } from "./mutes/mutes.ts";
export { applyMutes, omitExpiredMutes } from "./mutes/mutes.ts";
export type { Refusal, RefusalSubjects } from "./refusals.ts";
export { findInconsistentZones } from "./run/inconsistent-zones.ts";
export type { BaselineOptions, DoctorReport } from "./run/run-checks.ts";
export { DOCTOR_CHECKS, getCheck, isLossCode, runChecks } from "./run/run-checks.ts";
export type { SkippedChecks } from "./run/skipped-checks.ts";
