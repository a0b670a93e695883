/** What can be said of all zones without being one of their controllers. What others may use of it. */
export { moveBackend } from "./backends.ts";
export type { Needs, Reading, TableNeeds } from "./capture.ts";
export { capture, describeUnreachable, isCapture, loadCapture } from "./capture.ts";
export type {
  Cause,
  ChangeEvent,
  Comparison,
  Difference,
  Happened,
  KindName,
  Touched,
} from "./changes/index.ts";
export { CHANGE_NEEDS, Chronicle, compare, eventsOf, Flaps, KIND_NAMES } from "./changes/index.ts";
export type { Echoes } from "./echo.ts";
export { askForEchoes } from "./echo.ts";
export type { FollowedClients, FollowedDatabase } from "./follow.ts";
export { Follower, requestsOf } from "./follow.ts";
export type { GlobalClients, Goal, Judgement } from "./goals.ts";
export { acknowledged, bound, gone, routed } from "./goals.ts";
export type { Entry, Recording } from "./recording.ts";
export {
  isRecording,
  readingsAt,
  readRecording,
  recordedReading,
  recordedRows,
  recordingEnd,
  recordingHead,
} from "./recording.ts";
export { Replay } from "./replay.ts";
export type {
  Arrival,
  Explanation,
  ListedRoute,
  Outline,
  Path,
  Place,
  RouterState,
  RouteState,
  Rung,
  Stop,
} from "./routes/index.ts";
export {
  explainRoute,
  forbiddenBy,
  hasRouteLimit,
  isUnderWay,
  listRoutes,
  needsOfNetwork,
  nextStopOf,
  outlineRoutes,
  PREFIX_NEEDS,
  ROUTE_NEEDS,
  ROUTE_STATES,
  stopsOf,
  TAKING_PART,
  unreadOf,
  writtenPrefixes,
} from "./routes/index.ts";
export type { Severity } from "./severity.ts";
export { SEVERITIES } from "./severity.ts";
export type { Reports } from "./snapshot.ts";
export { readSnapshot, SnapshotError, writeSnapshot } from "./snapshot.ts";
export type { Status, Step, StepState, ZoneStatus } from "./status.ts";
export {
  COUNTED_STATUS_NEEDS,
  count,
  decisiveStep,
  needsMore,
  STATUS_NEEDS,
  statusOf,
  withMore,
} from "./status.ts";
export { suppose } from "./suppose.ts";
export type { Readings, Zone, ZoneReadings } from "./world.ts";
export { capturesOf, NO_NAME, narrowed, World } from "./world.ts";
