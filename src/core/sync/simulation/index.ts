/** Dry runs: reconciles in-memory copies of the databases, and saves and compares the resulting plans. */

export type { SavedPlan } from "./saved-plan.ts";
export { comparePlans, PlanAllowlist, PlanFileError, parsePlan, serializePlan } from "./saved-plan.ts";
export type { Simulation } from "./simulate.ts";
export { simulate, simulateInPlace } from "./simulate.ts";
export { bindChangedTransitPorts } from "./simulated-northd.ts";
export type { MemoryDatabases } from "./simulated-zone.ts";
export { copyDatabase, SimulatedZone } from "./simulated-zone.ts";
