/** What can be said of all zones without being one of their controllers. What others may use of it. */

export { simulateIcChange } from "./admin/simulate-ic-change.ts";
export { buildBackendZoneArgs } from "./diagnostics/backend-fix.ts";
export type { Severity } from "./diagnostics/severity.ts";
export { SEVERITIES } from "./diagnostics/severity.ts";
export type {
  ChangeCause,
  ChangedRowIds,
  ChangeEvent,
  ExplainedChange,
  FleetComparison,
  ResourceDiff,
  ResourceKindName,
} from "./events/index.ts";
export {
  buildChangeEvents,
  CHANGE_TABLES,
  ChangeTracker,
  compareFleets,
  FlapDampener,
  RESOURCE_KIND_NAMES,
} from "./events/index.ts";
export { RecordingPlayer } from "./events/replay.ts";
export type {
  FailedRule,
  LearnResult,
  ListedRoute,
  RouteExplanation,
  RoutePath,
  RouterOutcome,
  RouterSelector,
  RouteState,
  RouteSummary,
  RuleResult,
} from "./explain/index.ts";
export {
  collectStoredPrefixes,
  explainRoute,
  findBlockingOption,
  findNextFailedRule,
  hasRouteLimit,
  isPropagationPending,
  listFailedRules,
  listRoutes,
  listUnavailableDatabases,
  PARTICIPATION_RULES,
  PREFIX_TABLES,
  ROUTE_STATES,
  ROUTE_TABLES,
  selectTablesForNetwork,
  summarizeRoutes,
} from "./explain/index.ts";
export type { DatabaseSelection, DumpResult, TableSelection } from "./state/database-dump.ts";
export { describeUnreachable, dumpDatabase, isDatabaseDump, loadDump } from "./state/database-dump.ts";
export type { FleetClients, MonitoredDatabase } from "./state/fleet-monitor.ts";
export { buildTableRequests, FleetMonitor } from "./state/fleet-monitor.ts";
export type { FleetDumps, ZoneDumps, ZoneState } from "./state/fleet-state.ts";
export { FleetState, filterFleetDumps, iterateDumps, UNNAMED_ZONE } from "./state/fleet-state.ts";
export type { Recording, RecordingEntry } from "./state/recording.ts";
export {
  encodeDumpEntry,
  encodeHeartbeatEntry,
  encodeRecordingHeader,
  encodeRowsEntry,
  isRecording,
  readRecording,
  reconstructDumpsAt,
} from "./state/recording.ts";
export type { SnapshotReports } from "./state/snapshot.ts";
export { readSnapshot, SnapshotError, writeSnapshot } from "./state/snapshot.ts";
export type { PingResults } from "./status/ping-controllers.ts";
export { pingControllers } from "./status/ping-controllers.ts";
export type { FleetStatus, StageResult, StageState, ZoneStatus } from "./status/status.ts";
export {
  COUNTED_STATUS_TABLES,
  computeStatus,
  findDecisiveStage,
  formatCountedNoun,
  requiresPortDetails,
  STATUS_TABLES,
  withPortDetailTables,
} from "./status/status.ts";
export type { IcClients, WaitCondition, WaitResult } from "./status/wait-conditions.ts";
export {
  portBoundCondition,
  routePresentCondition,
  zoneAcknowledgedCondition,
  zoneRemovedCondition,
} from "./status/wait-conditions.ts";
