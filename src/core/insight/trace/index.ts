/** Whether packets get from one place to another, and by which ways. What others may use of it. */
export type { TraceEndpoint } from "./ends.ts";
export { findTraceEndpoints } from "./ends.ts";
export type { ZoneSegment } from "./hops/passages.ts";
export { TRACE_TABLES } from "./needs.ts";
export type { TraceService } from "./packet.ts";
export type { TraceObstacle, TraceStep } from "./steps.ts";
export type { PacketPath, TraceDirection, TraceResult } from "./trace.ts";
export { tracePacket } from "./trace.ts";
