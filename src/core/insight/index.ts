/** What can be said of all zones without being one of their controllers. What others may use of it. */
export { buildBackendZoneArgs } from "./backends.ts";
export type { DatabaseSelection, DumpResult, TableSelection } from "./capture.ts";
export { describeUnreachable, dumpDatabase, isDatabaseDump, loadDump } from "./capture.ts";
export type {
  ChangeCause,
  ChangedRowIds,
  ChangeEvent,
  ExplainedChange,
  FleetComparison,
  ResourceDiff,
  ResourceKindName,
} from "./changes/index.ts";
export {
  buildChangeEvents,
  CHANGE_TABLES,
  ChangeTracker,
  compareFleets,
  FlapDampener,
  RESOURCE_KIND_NAMES,
} from "./changes/index.ts";
export type { PingResults } from "./echo.ts";
export { pingControllers } from "./echo.ts";
export type { FleetClients, MonitoredDatabase } from "./follow.ts";
export { buildTableRequests, FleetMonitor } from "./follow.ts";
export type { IcClients, WaitCondition, WaitResult } from "./goals.ts";
export {
  portBoundCondition,
  routePresentCondition,
  zoneAcknowledgedCondition,
  zoneRemovedCondition,
} from "./goals.ts";
export type { Recording, RecordingEntry } from "./recording.ts";
export {
  encodeDumpEntry,
  encodeHeartbeatEntry,
  encodeRecordingHeader,
  encodeRowsEntry,
  isRecording,
  readRecording,
  reconstructDumpsAt,
} from "./recording.ts";
export { RecordingPlayer } from "./replay.ts";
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
} from "./routes/index.ts";
export {
  collectStoredPrefixes,
  explainRoute,
  findBlockingOption,
  findNextFailedRule,
  hasRouteLimit,
  isPropagationPending,
  listFailedRules,
  listRoutes,
  listUnreadDatabases,
  PARTICIPATION_RULES,
  PREFIX_TABLES,
  ROUTE_STATES,
  ROUTE_TABLES,
  selectTablesForNetwork,
  summarizeRoutes,
} from "./routes/index.ts";
export type { Severity } from "./severity.ts";
export { SEVERITIES } from "./severity.ts";
export type { SnapshotReports } from "./snapshot.ts";
export { readSnapshot, SnapshotError, writeSnapshot } from "./snapshot.ts";
export type { FleetStatus, StageResult, StageState, ZoneStatus } from "./status.ts";
export {
  COUNTED_STATUS_TABLES,
  computeStatus,
  findDecisiveStage,
  formatCountedNoun,
  requiresPortDetails,
  STATUS_TABLES,
  withPortDetailTables,
} from "./status.ts";
export { simulateIcChange } from "./suppose.ts";
export type { FleetDumps, ZoneDumps, ZoneState } from "./world.ts";
export { FleetState, filterFleetDumps, iterateDumps, UNNAMED_ZONE } from "./world.ts";
