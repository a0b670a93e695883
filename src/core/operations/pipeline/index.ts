/** Plans, validates and verifies changes for all write commands. */

export type { ChangePlan, ChangeRequest, PlanStep } from "./change.ts";
export { describeEdit, getRowSignature, isDefaultValue } from "./describe-edit.ts";
export { summarizeForwarding } from "./forwarding-state.ts";
export type { Impact } from "./impact.ts";
export { computeZoneImpact } from "./impact.ts";
export { planChange } from "./plan-change.ts";
export type { Observation } from "./verify.ts";
export { observeOutcome } from "./verify.ts";
