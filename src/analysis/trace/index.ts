/** Traces a packet and its reply across zones. */

export type { TraceService } from "../routing/packet.ts";
export type { TraceEndpoint } from "./endpoints/endpoints.ts";
export { findTraceEndpoints } from "./endpoints/endpoints.ts";
export type { TraceObstacle, TraceStep } from "./state/steps.ts";
export type { ZoneSegment } from "./state/zone-segments.ts";
export type { PacketPath, TraceDirection, TraceResult } from "./trace.ts";
export { tracePacket } from "./trace.ts";
export { traceTraffic } from "./trace-traffic.ts";
