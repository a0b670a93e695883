/** What would be written, played to its end in memory. What others may use of it. */
export { copyDatabase, SimulatedZone } from "./copy.ts";
export type { Simulation } from "./rehearsal.ts";
export { simulate, simulateInPlace } from "./rehearsal.ts";
export type { SavedPlan } from "./saved-plan.ts";
export { comparePlans, PlanAllowlist, PlanFileError, parsePlan, serializePlan } from "./saved-plan.ts";
