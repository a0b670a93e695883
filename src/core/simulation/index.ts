/** What would be written, played to its end in memory. What others may use of it. */

export type { SavedPlan } from "./saved-plan.ts";
export { comparePlans, PlanAllowlist, PlanFileError, parsePlan, serializePlan } from "./saved-plan.ts";
export type { Simulation } from "./simulate.ts";
export { simulate, simulateInPlace } from "./simulate.ts";
export { copyDatabase, SimulatedZone } from "./simulated-zone.ts";
