/** Plans, validates, commits and verifies the changes of all operations. */

export { applyChange, applyUndo } from "./apply-change.ts";
export { acquireWriterLock } from "./commit/writer-lock.ts";
export type { ChangeDriver } from "./execute-change.ts";
export { executeChange } from "./execute-change.ts";
export type { PlanningSession } from "./plan/assumed-edits.ts";
export { assumeEdits } from "./plan/assumed-edits.ts";
export type { ChangeRequest, ChangeScope, Detachment, PlanStep, WaiverSigners } from "./plan/change.ts";
export type { PathImpact } from "./plan/path-effects.ts";
export { planChange } from "./plan/plan-change.ts";
export { listPortBindings } from "./plan/port-moves.ts";
export { redactRow } from "./plan/redact-row.ts";
export type {
  ApprovedPlan,
  ChangeOptions,
  ChangeReporter,
  ChangeResult,
  EditPlan,
  EditStep,
  LockEvent,
  PreparedPlan,
  Verification,
} from "./plan/run-types.ts";
export { CHANGE_OPTIONS, ChangeError } from "./plan/run-types.ts";
export { listSuspendedZones } from "./plan/validate.ts";
export type { Waiver } from "./plan/waivers.ts";
export {
  formatWaiver,
  getZoneWaiver,
  IDENTITY_FORMS,
  isCompleteIdentity,
  isWaived,
  listWaivedZones,
  REPLACE_MANIFEST_PREFIX,
} from "./plan/waivers.ts";
export type { IcTableSelection, OpenDatabase, SessionSettings } from "./session/session.ts";
export { ChangeSession, SESSION } from "./session/session.ts";
export type { StoredState } from "./session/stored-source.ts";
export { summarizeForwarding } from "./simulate/deployment-forwarding.ts";
export type { DescribedChange } from "./simulate/describe-edit.ts";
export { describeChanges, isDefaultValue } from "./simulate/describe-edit.ts";
export { SimulatedDeployment } from "./simulate/simulated-deployment.ts";
export { describeUntestedUnderlay } from "./verify/move-guard.ts";
export { listTransitScopes, listZoneScopes } from "./verify/remaining-work.ts";
