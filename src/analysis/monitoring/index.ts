/**
 * Keeps the health of a changing deployment up to date, for `monitor` and `watch`. Start at `IncrementalHealth`, which
 * evaluates only the routing domains whose rows have changed.
 *
 * | Directory | Contents                                                                                   |
 * |-----------|--------------------------------------------------------------------------------------------|
 * | `shards`  | Groups of routing domains that are evaluated together, their inputs, and their results     |
 * | `losses`  | The earlier states in which lost paths worked, and the findings that follow from them      |
 * | `reports` | The latest results as a diagnosis, a topology and component states                         |
 *
 * `incidents` follows the findings from one report to the next, and records when and why each has ended.
 *
 * Invariants:
 *
 * - The monitor has no rules of its own. A shard runs the analyses of `status` and `doctor`, and `losses` makes the
 *   same comparison as `doctor --baseline`.
 * - A loss is stored with its baseline, so the same comparison decides after a restart whether it continues.
 * - A limit on the kept rows never ends a loss. The loss continues with a list of its paths, and without an undo command.
 * - `reports` runs no check and traces no path, so a request does not repeat an analysis.
 */

// The evaluation, and the pauses that limit its share of the CPU.

export { IncrementalHealth } from "./incremental-health.ts";
export { excuseReconnectingProcesses } from "./reconnections.ts";
export { RoundPause } from "./round-pause.ts";
export { WorkloadPause } from "./workload-pause.ts";

// The losses and the working paths that outlast a restart.

export type { LossRecord, LossRecords } from "./losses/loss-records.ts";
export { selectBaselines } from "./losses/loss-records.ts";
export type { MemorySnapshot } from "./losses/memory-snapshot.ts";
export type { PathList, RecordedCause, RecordedPaths } from "./losses/path-list.ts";
export type { ZoneIdentity } from "./losses/zone-renames.ts";
export { identifyZones } from "./losses/zone-renames.ts";
export { SavedState } from "./shards/saved-state.ts";

// The incidents.

export type { HistoryTiming } from "./incidents/coverage.ts";
export type { IncidentChange } from "./incidents/incident-history.ts";
export { IncidentHistory } from "./incidents/incident-history.ts";
export type { IncidentRecord, RecordedTenant, StoredHistory } from "./incidents/incident-record.ts";
export { HISTORY_LIMITS } from "./incidents/incident-store.ts";
export { selectIncidents } from "./incidents/select-incidents.ts";

// The results.

export { listComponentStates, listDatabaseStates, listZoneStates } from "./reports/infrastructure.ts";
export { buildMonitorDiagnosis } from "./reports/monitor-diagnosis.ts";
export type { MonitorReport } from "./reports/monitor-report.ts";
export { buildMonitorTopology } from "./reports/monitor-topology.ts";
export { listStateFaults } from "./reports/state-faults.ts";
