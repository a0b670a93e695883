/** Dry runs: reconciles in-memory copies of the databases. */

export type { Simulation } from "./simulate.ts";
export { simulate, simulateInPlace } from "./simulate.ts";
export { copyChangedAddressSets } from "./simulated-address-sets.ts";
export { applyRequestedKeys } from "./simulated-keys.ts";
export { bindChangedTransitPorts, bindRemainingPorts } from "./simulated-northd.ts";
export type { MemoryDatabases } from "./simulated-zone.ts";
export { copyDatabase, SimulatedZone } from "./simulated-zone.ts";
