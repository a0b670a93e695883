/** Plans, validates, commits and verifies the changes of all operations. */

export { applyChange, applyUndo } from "./apply-change.ts";
export type { ChangeRequest, ChangeScope, Detachment } from "./change.ts";
export { summarizeForwarding } from "./deployment-forwarding.ts";
export { isDefaultValue } from "./describe-edit.ts";
export type { ChangeDriver } from "./execute-change.ts";
export { executeChange } from "./execute-change.ts";
export type { PathImpact } from "./path-effects.ts";
export { planChange } from "./plan-change.ts";
export { listPortBindings } from "./port-moves.ts";
export { listTransitScopes, listZoneScopes } from "./remaining-work.ts";
export type {
  ChangeOptions,
  ChangeReporter,
  ChangeResult,
  EditPlan,
  EditStep,
  LockEvent,
  PreparedPlan,
  Verification,
} from "./run-types.ts";
export { ChangeError } from "./run-types.ts";
export type { IcTableSelection, OpenDatabase } from "./session.ts";
export { ChangeSession } from "./session.ts";
export { SimulatedDeployment } from "./simulated-deployment.ts";
export { getZoneWaiver, isWaived, listWaivedZones } from "./waivers.ts";
export { acquireWriterLock } from "./writer-lock.ts";
