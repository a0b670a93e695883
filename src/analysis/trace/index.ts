/** Traces a packet and its reply across zones. */

export type { TraceService } from "../routing/packet.ts";
export type { TraceEndpoint } from "./endpoints.ts";
export { findTraceEndpoints } from "./endpoints.ts";
export type { TraceObstacle, TraceStep } from "./steps.ts";
export type { PacketPath, TraceDirection, TraceResult } from "./trace.ts";
export { tracePacket } from "./trace.ts";
export { traceTraffic } from "./trace-traffic.ts";
export type { ZoneSegment } from "./zone-segments.ts";
