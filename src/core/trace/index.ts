/** Whether packets get from one place to another, and by which ways. What others may use of it. */
export type { TraceEndpoint } from "./endpoints.ts";
export { findTraceEndpoints } from "./endpoints.ts";
export type { TraceService } from "./packet.ts";
export type { TraceObstacle, TraceStep } from "./steps.ts";
export { TRACE_TABLES } from "./tables.ts";
export type { PacketPath, TraceDirection, TraceResult } from "./trace.ts";
export { tracePacket } from "./trace.ts";
export type { ZoneSegment } from "./zone-segments.ts";
