/**
 * The entry point for reading a deployment. A caller states its `Need`, and either reads one state with `readDeployment`
 * or follows the changes with a `LiveDeployment`. The reader decides how the rows are fetched.
 */

export { findEndpoint } from "./deployment-replicas.ts";
export type { DumpOptions } from "./dump-database.ts";
export { dumpDatabase } from "./dump-database.ts";
export type { LivenessMode } from "./dump-deployment.ts";
export { isDatabasePath } from "./files/candidates.ts";
export type { DatabaseFileSet } from "./files/database-files.ts";
export { readDatabaseFiles } from "./files/database-files.ts";
export { waitForConditions } from "./followed-rows.ts";
export { LiveDeployment } from "./live-deployment.ts";
export type { Need } from "./need.ts";
export { EVERYTHING, needInterconnection } from "./need.ts";
export type { DeploymentSource, StoredSource } from "./read-deployment.ts";
export { loadStoredRows, readDeployment, readDumps, selectStoredRows } from "./read-deployment.ts";
export type { NameKind } from "./read-names.ts";
export { readNames, readRegisteredZones } from "./read-names.ts";
export type { ReplicatedDatabase } from "./replicated-database.ts";
export { getUnavailableReason } from "./unavailable-reason.ts";
export { identifyUnlistedZone } from "./unlisted-zone.ts";
